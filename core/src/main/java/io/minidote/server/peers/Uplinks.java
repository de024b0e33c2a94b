package io.minidote.server.peers;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The pace of the links between hubs and edges that are in use at this replica.
///
/// Such a link may be metered. Once both ends have confirmed each other's reports, they leave out
/// most greetings. At this _quiet pace_ the connection vouches for the peer: it stays heard and
/// reached, and its greeting and its report stay current. That lasts while the link reports the
/// connection, and at most until the peer is [lost][Silence#LOST].
///
/// So a dead edge looks alive for up to 90 s. The time of a report travels only with greetings, so
/// expired keys are removed up to 30 s later. The edges of one site keep the usual pace, because
/// their clients change between them.
public final class Uplinks {

    /// An idle link carries one of this number of greetings.
    private static final int ONE_OF = 29;

    /// The longest pause between them. Balancers close connections that are idle for 30 s, and the
    /// next round may be late.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(25);

    /// A new link carries all greetings for this many rounds, so that the edge learns the time.
    private static final int FIRST_ROUNDS = 4;

    /// The same after a correction of the time. An edge takes an earlier one only from reports that
    /// show it for two seconds.
    private static final Duration AFTER_CORRECTION = Duration.ofSeconds(3);

    private final PeerTable table;
    private final Duration greeting;
    private final Supplier<Membership> members;

    private Instant correctedUntil = Instant.MIN;

    Uplinks(PeerTable table, Duration greeting, Supplier<Membership> members) {
        this.table = table;
        this.greeting = greeting;
        this.members = members;
    }

    /// A message has come over an uplink.
    void heard(PeerNode node, PeerReplica peer) {
        if (node.uplink == null || node.uplink.peer != peer) {
            table.endUplink(node, members.get());
            node.uplink = new PeerNode.InUse(peer, table.now());
        }
        peer.visitedAt = table.now();
    }

    /// Checks each link, and lets it go quiet. It runs before each round of greetings.
    ///
    /// @param lost takes the name of each peer whose link has ended without a report
    public void check(Consumer<String> lost) {
        var membership = members.get();
        for (var node : List.copyOf(table.nodes.values())) {
            var link = node.uplink;
            if (link == null) {
                continue;
            }
            var peer = link.peer;
            var limit = node.session == null ? Silence.ABSENT : Silence.LOST;
            if (!membership.remains(peer.replica())) {
                table.endUplink(node, membership);
            } else if (table.isOver(peer.lastMessage(), limit)) {
                table.endUplink(node, membership);
                lost.accept(peer.replica().name());
            } else if (node.session != null && peer.isConnected() && peer.reportedAt() != null) {
                table.vouch(peer);
            }
        }
        noteVisitsElsewhere(membership);
    }

    private void noteVisitsElsewhere(Membership membership) {
        if (!membership.hasEdges()) {
            return;
        }
        for (var hub : membership.hubs()) {
            var peer = table.replicas.get(hub);
            if (peer != null && peer.isReached()) {
                peer.hears().stream()
                        .filter(membership::isEdge)
                        .forEach(edge -> table.replica(edge).visitedAt = table.now());
            }
        }
    }

    /// The time of day at this hub has been corrected, and its edges have to learn that.
    public void timeCorrected() {
        correctedUntil = table.now().plus(AFTER_CORRECTION);
    }

    private PeerNode.@Nullable InUse link(String name) {
        var node = table.nodes.get(name);
        return node == null ? null : node.uplink;
    }

    public boolean isInUse(String name) {
        return link(name) != null;
    }

    public boolean isAnyInUse() {
        return table.nodes.values().stream().anyMatch(node -> node.uplink != null);
    }

    /// Whether a peer may leave out its greetings. Otherwise this replica confirms none of them.
    public boolean allowsSilence(ReplicaId peer) {
        var node = table.nodes.get(peer.name());
        return node == null || node.uplink == null || node.session != null;
    }

    /// Whether this round may leave out the greeting to a peer that has confirmed all reports.
    public boolean maySkip(String name) {
        var link = link(name);
        var now = table.now();
        return link != null
                && !now.isBefore(link.began.plus(Durations.times(greeting, FIRST_ROUNDS)))
                && now.isAfter(correctedUntil)
                && now.isBefore(link.nextGreeting);
    }

    /// This replica has greeted a peer.
    public void greeted(String name) {
        var link = link(name);
        if (link != null) {
            link.nextGreeting = table.now().plus(pause(greeting));
        }
    }

    /// The time between two greetings on an idle link.
    public static Duration pause(Duration greeting) {
        return Collections.min(List.of(Durations.times(greeting, ONE_OF), LONGEST_PAUSE));
    }

    /// Makes the next round greet a peer that has lost its channel, or forgotten this replica.
    public void greetSoon(String name) {
        var link = link(name);
        if (link != null) {
            link.nextGreeting = Instant.MIN;
        }
    }
}
