package io.minidote.sim.bound;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.HashMap;
import java.util.Map;

/// Updates become stable although the members only visit a hub in turns, and although nodes
/// restart. One round of visits brings an update to all members, and a second one tells them so.
///
/// At the end of a visit, each present node must take for stable what every member had at its
/// latest visit. That includes the leaving members.

public final class StabilityAdvances extends Checker {

    /// The events that each replica had at its latest visit.
    private final Map<ReplicaId, VectorClock> had = new HashMap<>();

    public StabilityAdvances() {
        super("stability advances");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Visited(_, var present, var shared)) {

            present.forEach(status -> had.put(status.self(), shared));
            for (var status : present) {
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
}
