package io.minidote.node.report;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.PeerMessage.Capacity;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.link.LinkStatus;
import io.minidote.membership.Member;
import io.minidote.membership.Member.Standing;
import io.minidote.replica.EdgeStatus.Visit;
import io.minidote.replica.Status;
import io.minidote.runtime.LagTracker;
import io.minidote.runtime.Readable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The replicas and nodes of a cluster as one node sees them: a section of its [StatusReport].
///
/// @param lags the lag of each peer, by its replica
/// @param cuts the peers that were cut off for a test
/// @param capacities the size of the data that each peer can hold, by the peer's name
public record MembersReport(
        Status replica,
        EdgesReport edges,
        Map<ReplicaId, LagTracker.Lag> lags,
        Optional<LinkStatus> link,
        SortedSet<String> cuts,
        Map<String, Capacity> capacities) {

    private static final String JOINING = "joining";

    /// The maximum number of rows for retired replicas and departed nodes together.
    private static final int MOST_FORMER = 10;

    /// A replica, or a node of which no replica is known.
    ///
    /// @param state its state in the cluster, in one word
    /// @param member its membership, if it is or was a member
    /// @param known its reports, if it is a peer that has sent any
    /// @param lag its lag, if that is known
    /// @param link the counters of the link to its node, if this is the current replica there
    record Other(
            String name,
            Optional<ReplicaId> replica,
            String state,
            Optional<Member> member,
            Optional<PeerState> known,
            Optional<LagTracker.Lag> lag,
            Optional<LinkStatus.Peer> link) {}

    /// All members, the latest retired replicas, replicas that are about to join, and then the
    /// nodes not heard of yet.
    List<Other> others() {
        var others = new ArrayList<Other>();
        var members = new TreeMap<ReplicaId, Member>();
        var former = 0;
        for (var member : replica.members().reversed()) {
            if (member.standing() != Standing.RETIRED || former++ < MOST_FORMER) {
                members.put(member.replica(), member);
            }
        }
        var ids = new TreeSet<>(members.keySet());
        ids.add(replica.self());
        replica.peers().forEach(peer -> ids.add(peer.replica()));
        var heard = new TreeSet<String>();
        replica.peers().forEach(peer -> heard.add(peer.replica().name()));
        var listed = new TreeSet<>(heard);
        for (var id : ids) {
            var member = Optional.ofNullable(members.get(id));
            var known = known(id);
            // A member that was not heard since the start of this node is what the link looks for.
            var isAwaited =
                    replica.membership().remaining().contains(id)
                            && !id.equals(replica.self())
                            && !heard.contains(id.name());
            if (isAwaited) {
                listed.add(id.name());
            }
            var isCurrent = known.filter(this::isEarlierUplink).isEmpty();
            others.add(
                    new Other(
                            id.name(),
                            Optional.of(id),
                            member.map(each -> state(each, known)).orElse(JOINING),
                            member,
                            known.filter(_ -> isCurrent),
                            Optional.ofNullable(lags.get(id)).filter(_ -> isCurrent),
                            known.isPresent() || isAwaited ? link(id.name()) : Optional.empty()));
        }
        for (var peer : link.map(LinkStatus::peers).orElseGet(TreeMap::new).entrySet()) {
            var name = peer.getKey();
            var isGone = !peer.getValue().connected() && Departure.of(replica, name).isPresent();
            if (!listed.contains(name) && (!isGone || former++ < MOST_FORMER)) {
                others.add(unheard(name, peer.getValue()));
            }
        }
        return others;
    }

    /// Its last report shows no lag: it gets the updates of this edge through the present uplink.
    private boolean isEarlierUplink(PeerState peer) {
        var membership = replica.membership();
        return membership.isEdge(replica.self())
                && !membership.isEdge(peer.replica())
                && !peer.connected();
    }

    /// The state in one word. A member that has joined and has no data yet sends no reports.
    private String state(Member member, Optional<PeerState> known) {
        var isLoading =
                member.standing() == Standing.MEMBER
                        && known.isPresent()
                        && known.get().clock().isEmpty()
                        && !replica.persisted().isEmpty();
        return isLoading ? JOINING : Readable.word(member.standing());
    }

    /// A node that the link knows by name, and of which no replica is known.
    private Other unheard(String name, LinkStatus.Peer counts) {
        return new Other(
                name,
                Optional.empty(),
                Departure.of(replica, name).map(Readable::word).orElse("unknown"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(counts));
    }

    private Optional<PeerState> known(ReplicaId id) {
        return replica.peers().stream().filter(peer -> peer.replica().equals(id)).findFirst();
    }

    private Optional<LinkStatus.Peer> link(String name) {
        return link.flatMap(here -> Optional.ofNullable(here.peers().get(name)));
    }

    /// The values of each replica and node.
    List<SequencedMap<String, Object>> members() {
        return others().stream().map(this::values).toList();
    }

    private SequencedMap<String, Object> values(Other other) {
        var values = new LinkedHashMap<String, Object>();
        values.put("name", other.name());
        other.replica()
                .ifPresent(id -> {
                    values.put("replica", id.toString());
                    values.put("self", id.equals(replica.self()));
                });
        values.put("state", other.state());
        other.replica()
                .map(replica.upgrade().sites().byMember()::get)
                .ifPresent(site -> values.put("site", site));
        other.replica()
                .filter(replica.membership()::isEdge)
                .ifPresent(edge -> values.putAll(edgeValues(edge)));
        other.replica()
                .ifPresent(id -> {
                    values.put("updates", replica.persisted().get(id));
                    values.put("stable", replica.stable().get(id));
                });
        other.replica()
                .map(replica.clocks().ahead()::get)
                .ifPresent(ahead -> values.put("clock_ahead_seconds", ahead.toMillis() / 1000.0));
        other.member()
                .ifPresent(member -> {
                    values.put("unconfirmed_updates", member.behind());
                    member.heardAgo()
                            .ifPresent(ago ->
                                    values.put("heard_seconds_ago", ago.toMillis() / 1000.0));
                    if (member.standing() == Standing.LEAVING) {
                        values.put("ceased", ceased(member));
                    }
                    member.cut().ifPresent(cut -> values.put("cut", cut));
                });
        other.known()
                .ifPresent(peer -> {
                    values.put("lacks_updates", peer.clock().eventsLacking(replica.persisted()));
                    values.put("ahead_updates", replica.persisted().eventsLacking(peer.clock()));
                    values.put("lacks_updates_of", lackingByOrigin(peer.clock()));
                    values.put("unacknowledged_bytes", peer.unacknowledged());
                });
        other.lag()
                .ifPresent(lag -> {
                    values.put("lag_seconds", lag.time().toMillis() / 1000.0);
                    values.put("lag_or_more", lag.orMore());
                });
        other.link()
                .ifPresent(counts -> {
                    values.put("connected", counts.connected());
                    values.put("cut_off", cuts.contains(other.name()));
                    values.put("queued_bytes", counts.queuedBytes());
                    values.put("messages_sent", counts.sent());
                    values.put("messages_received", counts.received());
                    values.put("messages_dropped", counts.dropped());
                    values.put("sent_bytes", counts.sentBytes());
                    values.put("received_bytes", counts.receivedBytes());
                    values.putAll(LineReport.of(replica, other.name(), counts).values());
                });
        Optional.ofNullable(capacities.get(other.name()))
                .filter(_ -> other.link().isPresent())
                .ifPresent(capacity -> {
                    values.put("memory_max_bytes", capacity.memory());
                    if (capacity.snapshot() < Long.MAX_VALUE) {
                        values.put("snapshot_max_bytes", capacity.snapshot());
                    }
                });
        return values;
    }

    private SequencedMap<String, Object> edgeValues(ReplicaId edge) {
        var role = replica.membership().role(edge);
        var values = new LinkedHashMap<String, Object>();
        values.put("role", role.word());
        if (!role.site().isEmpty()) {
            values.put("site", role.site());
        }
        values.put("scope", role.scope().toString());
        contact(edge).ifPresent(contact -> values.putAll(EdgesReport.values(contact)));
        return values;
    }

    Optional<Visit> contact(ReplicaId edge) {
        return Optional.ofNullable(edges.edges().get(edge));
    }

    private static SequencedMap<String, Object> ceased(Member member) {
        var ceased = new LinkedHashMap<String, Object>();
        member.ceased().forEach((by, upTo) -> ceased.put(by.toString(), upTo));
        return ceased;
    }

    /// The number of updates that `clock` does not cover, by origin, without zeros.
    private SequencedMap<String, Object> lackingByOrigin(VectorClock clock) {
        var lacking = new LinkedHashMap<String, Object>();
        for (var origin : clock.lacking(replica.persisted()).replicas()) {
            lacking.put(origin.toString(), replica.persisted().get(origin) - clock.get(origin));
        }
        return lacking;
    }
}
