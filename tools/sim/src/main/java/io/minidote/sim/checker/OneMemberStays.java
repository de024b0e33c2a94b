package io.minidote.sim.checker;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Response;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Of members that are asked to leave at the same time, all leave but the last member of the
/// cluster. That one keeps its data.
///
/// Looked at: each replica that gives up its data after it has announced its leave, and each answer
/// to a leave in a quiet cluster.
final class OneMemberStays extends Checker {

    /// The hubs that were admitted, and have not given up their data by a leave.
    private final Set<ReplicaId> keepers = new TreeSet<>();

    /// The members in the latest view of each replica. Those of a quiet cluster are all keepers.
    private final Map<ReplicaId, Set<ReplicaId>> members = new HashMap<>();

    private final Set<ReplicaId> announced = new TreeSet<>();

    /// The dots of the announcements. A crash takes back one that was not on disk.
    private final Map<ReplicaId, Dot> announcements = new HashMap<>();

    private final Set<ReplicaId> left = new TreeSet<>();

    /// The replicas that nothing hinders to leave.
    private final Set<ReplicaId> undisturbed = new TreeSet<>();

    OneMemberStays() {
        super("one member stays");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.AskedToLeave(var at, var isQuiet) -> {
                if (isQuiet) {
                    undisturbed.add(at);
                    keepers.retainAll(members.getOrDefault(at, keepers));
                }
            }
            case Event.Appended(var at, var tagged) when tagged.first().replica().equals(at) ->
                    issued(tagged.first(), tagged.payload());
            case Event.Published(var at, var view) -> members.put(at, view.membership().members());
            case Event.Started(var at, _, var recovered, _) -> {
                var dot = announcements.get(at);
                if (dot != null && !recovered.contains(dot)) {
                    announced.remove(at);
                }
            }
            case Event.Stopped(var at) -> {
                if (!left.contains(at)) {
                    undisturbed.clear();
                }
            }
            case Event.Answered(var at, var request, var response, var view)
                    when request.kind() == Event.Kind.LEAVE ->
                    answered(at, response, view.membership().hubs());
            case Event.SetAside(var at, _) when announced.contains(at) -> givesUp(at);
            default -> {}
        }
    }

    private void issued(Dot dot, Transaction transaction) {
        var by = dot.replica();
        if (transaction instanceof Transaction.Founded) {
            keepers.add(by);
        } else if (transaction instanceof Transaction.Joined(var joiner, _, var role)
                && !role.isEdge()
                && !announced.contains(joiner)) {
            keepers.add(joiner);
        } else if (transaction.equals(new Transaction.Forgotten(by))) {
            announced.add(by);
            announcements.put(by, dot);
        }
    }

    private void answered(ReplicaId at, Response response, Set<ReplicaId> remaining) {
        if (response instanceof Response.Left) {
            left.add(at);
            givesUp(at);
            require(
                    !undisturbed.contains(at) || !announced.containsAll(keepers),
                    "%s has left a quiet cluster whose other members are leaving: %s",
                    at,
                    keepers);
        } else if (undisturbed.contains(at)) {
            check(
                    remaining.equals(Set.of(at)),
                    "%s was asked to leave a quiet cluster, and answered %s; the members are %s",
                    at,
                    response,
                    remaining);
        }
        undisturbed.remove(at);
    }

    private void givesUp(ReplicaId at) {
        keepers.remove(at);
        check(
                !keepers.isEmpty(),
                "%s gives up its data, and all other members have left: %s",
                at,
                announced);
    }
}
