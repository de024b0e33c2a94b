package io.minidote.server.peers;

import static java.util.Objects.requireNonNull;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of [Peers], and the rules by which their facts begin and lapse.
final class PeerTable {

    /// Any number of replicas may send messages. Further ones don't count as heard.
    private static final int MOST_HEARD = 1_024;

    private final Map<Silence, Duration> limits = new EnumMap<>(Silence.class);
    private final Predicate<String> isArriving;
    private final Predicate<PeerReplica> isReached = this::isReached;

    /// By name. Each [PeerNode#partner] is also in [#replicas].
    final SortedMap<String, PeerNode> nodes = new TreeMap<>();

    final SortedMap<ReplicaId, PeerReplica> replicas = new TreeMap<>();

    /// The number of replicas that are [heard][PeerReplica#isHeard].
    private int heard;

    /// It changes whenever these replicas do.
    private long version;

    private Instant now = Instant.MIN;

    /// No fact lapses earlier.
    private Instant nextLapse = Instant.MIN;

    PeerTable(ExchangeLimits exchange, Predicate<String> isArriving) {
        this.isArriving = isArriving;
        for (var silence : Silence.values()) {
            limits.put(silence, silence.length(exchange));
        }
    }

    Instant now() {
        return now;
    }

    long version() {
        return version;
    }

    int heard() {
        return heard;
    }

    Duration length(Silence silence) {
        return requireNonNull(limits.get(silence));
    }

    boolean isOver(Instant since, Silence silence) {
        return !now.isBefore(since.plus(length(silence)));
    }

    PeerNode node(String name) {
        return nodes.computeIfAbsent(name, _ -> new PeerNode());
    }

    PeerReplica replica(ReplicaId replica) {
        var peer = replicas.get(replica);
        if (peer == null) {
            peer = new PeerReplica(replica, isReached);
            replicas.put(replica, peer);
        }
        return peer;
    }

    void heard(ReplicaId from) {
        var peer = heard < MOST_HEARD ? replica(from) : replicas.get(from);
        if (peer != null) {
            peer.heard(now);
            beginHearing(peer);
        }
    }

    private void beginHearing(PeerReplica peer) {
        if (!peer.isHeard() && heard < MOST_HEARD) {
            peer.heardSince = now;
            heard++;
            version++;
        }
    }

    boolean hasReported(PeerReplica peer, Silence limit) {
        var at = peer.reportedAt();
        return peer.isConnected() && at != null && (peer.isQuiet() || !isOver(at, limit));
    }

    private boolean isReached(PeerReplica peer) {
        return hasReported(peer, Silence.UNREACHABLE)
                || peer.isConnected()
                        && peer.reportedAt() != null
                        && isArriving.test(peer.replica().name());
    }

    /// The latest report of a member that it hears `peer`. That of a quiet member does not lapse.
    PeerReplica.@Nullable Hearsay hearsay(ReplicaId replica, Membership membership) {
        var peer = replicas.get(replica);
        var latest = peer == null ? null : peer.hearsay;
        if (membership.hasEdges() && membership.contains(replica)) {
            for (var witness : replicas.values()) {
                latest = witness.isQuiet() ? later(latest, witness, replica) : latest;
            }
        }
        return latest;
    }

    private static PeerReplica.@Nullable Hearsay later(
            PeerReplica.@Nullable Hearsay known, PeerReplica witness, ReplicaId replica) {
        var at = witness.reportedAt();
        return at != null
                        && witness.hears().contains(replica)
                        && (known == null || !known.at().isAfter(at))
                ? new PeerReplica.Hearsay(witness.replica(), at)
                : known;
    }

    // --- the quiet pace

    void vouch(PeerReplica peer) {
        peer.vouch(now);
        beginHearing(peer);
    }

    /// Ends the use of a node's uplink. All that its connection has vouched for begins to lapse.
    void endUplink(PeerNode node, Membership membership) {
        var link = node.uplink;
        if (link != null && link.peer.isQuiet()) {
            if (node.greetsQuietly()) {
                node.greetedAt = link.peer.lastContact();
            }
            for (var member : link.peer.hears()) {
                if (membership.contains(member)) {
                    var peer = replica(member);
                    peer.hearsay = later(peer.hearsay, link.peer, member);
                }
            }
            link.peer.endQuiet();
            nextLapse = Instant.MIN;
        }
        node.uplink = null;
    }

    // --- lapses

    void pass(Instant time, Membership membership) {
        now = time;
        if (now.isBefore(nextLapse)) {
            return;
        }
        nextLapse = now.plus(length(Silence.ABSENT));
        nodes.values().removeIf(this::lapse);
        replicas.values().removeIf(peer -> lapse(peer, membership));
    }

    /// @return whether nothing is left of it
    private boolean lapse(PeerNode node) {
        if (node.greeting != null && !node.greetsQuietly() && hasLapsed(node.greetedAt)) {
            node.greeting = null;
        }
        if (node.forgottenAt != null && hasLapsed(node.forgottenAt)) {
            node.forgottenAt = null;
        }
        return node.isBlank();
    }

    private boolean lapse(PeerReplica peer, Membership membership) {
        if (peer.isHeard() && !peer.isQuiet() && hasLapsed(peer.lastMessage())) {
            peer.heardSince = null;
            peer.firstReports.clear();
            heard--;
            version++;
        }
        if (peer.hearsay != null && hasLapsed(peer.hearsay.at())) {
            peer.hearsay = null;
        }
        var node = nodes.get(peer.replica().name());
        return !peer.isHeard()
                && peer.hearsay == null
                && (peer.visitedAt == null || !membership.contains(peer.replica()))
                && (node == null || node.partner != peer);
    }

    /// Also notes when a fact of this time will lapse.
    private boolean hasLapsed(Instant at) {
        var end = at.plus(length(Silence.ABSENT));
        if (now.isBefore(end) && end.isBefore(nextLapse)) {
            nextLapse = end;
        }
        return !now.isBefore(end);
    }
}
