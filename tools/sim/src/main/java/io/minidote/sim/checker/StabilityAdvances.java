package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Updates become stable although the members only visit a hub in turns, and although nodes
/// restart. One round of visits brings an update to all members, and a second one tells them so.
///
/// At the end of a visit, each present node must take for stable what every member had at its
/// latest visit. That includes the leaving members.
///
/// A replica is excused at its first visit if it lacks an update that another present node has, or
/// if it needs the relayed report of another visitor. A report counts only after the updates in its
/// clock. A new replica asks seldom for relayed reports until it has listened for its peers, which
/// can take the whole visit. An update that it has not published counts as missing: a status in the
/// step that delivers it has the stable events of the step before.
final class StabilityAdvances extends Checker {

    /// The events that each replica had at its latest visit.
    private final Map<ReplicaId, VectorClock> had = new HashMap<>();

    StabilityAdvances() {
        super("stability advances");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Visited(_, var present, var shared)) {
            var judged = present.stream().filter(it -> !isNewAndBehind(it, present)).toList();
            present.forEach(status -> had.put(status.self(), shared));
            for (var status : judged) {
                var members = status.membership().members();
                if (had.keySet().containsAll(members)) {
                    var common = VectorClock.meet(members.stream().map(had::get).toList());
                    check(
                            status.stable().covers(common),
                            "all of %s had %s at their latest visits, but at %s only %s is stable",
                            members,
                            common,
                            status.self(),
                            status.stable());
                }
            }
        }
    }

    private boolean isNewAndBehind(Status status, List<Status> present) {
        return !had.containsKey(status.self())
                && present.stream()
                        .filter(other -> !other.self().equals(status.self()))
                        .anyMatch(other ->
                                !status.persisted().covers(other.delivered())
                                        || awaitsRelayedReport(status, other.self()));
    }

    /// An edge needs no reports of other visitors, because it takes the stable clock of its uplink.
    private static boolean awaitsRelayedReport(Status status, ReplicaId other) {
        return !status.membership().isEdge(status.self())
                && !isLinked(status, other)
                && status.members().stream()
                        .anyMatch(member -> member.replica().equals(other) && member.behind() > 0);
    }

    private static boolean isLinked(Status status, ReplicaId other) {
        return status.peers().stream()
                .anyMatch(peer -> peer.replica().equals(other) && peer.connected());
    }
}
