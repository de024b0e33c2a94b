package io.minidote.sim.checker;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import io.minidote.sim.model.Durability;
import io.minidote.sim.model.Mismatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Acknowledged updates survive a crash.
///
/// Looked at: each view, against the frames that are on disk; what a replica has after a restart,
/// against everything it had ever answered before; and in the end, at every replica, every
/// acknowledged transaction. Of a lost disk, what no other disk had is excused, and what a
/// forgotten replica did alone and an operator is told of. [RightValues] requires the values of the
/// transactions that a replica has.
final class P6Durable extends Checker {

    /// The clocks of all that each replica has answered.
    private final Map<ReplicaId, VectorClock> answered = new HashMap<>();

    /// The events that the log of each replica has persisted.
    private final Map<ReplicaId, VectorClock> persisted = new HashMap<>();

    private final Durability writes = new Durability();

    /// Replicas whose disk is gone, with how many of their dots were elsewhere.
    private final Map<ReplicaId, Long> lost = new HashMap<>();

    P6Durable() {
        super("P6 durable");
    }

    @Override
    public void on(Event event) {
        try {
            judge(event);
        } catch (Mismatch mismatch) {
            check(false, "%s", String.valueOf(mismatch.getMessage()));
        }
    }

    private void judge(Event event) {
        switch (event) {
            case Event.Appended(var at, var tagged) -> writes.logged(at, tagged);
            case Event.Holds(var at, var ends) -> writes.holds(at, ends);
            case Event.Adopted(var at, var clock) -> persisted.put(at, clock);
            case Event.Persisted(var at, var frame) ->
                    persisted.put(
                            at, onDisk(at).with(new Dot(frame.first().replica(), frame.last())));
            case Event.Published(var at, var view) ->
                    require(
                            onDisk(at).covers(view.clock()),
                            "%s shows %s, and its disk has only %s",
                            at,
                            view.clock(),
                            onDisk(at));
            case Event.Answered(var at, _, Response.Updated(var clock, _), _) -> {
                answered.merge(at, clock, VectorClock::join);
                writes.answered(at, clock);
            }
            case Event.Answered(var at, _, Response.Covered(var view), _) ->
                    answered.merge(at, view.clock(), VectorClock::join);
            case Event.Answered(var at, _, Response.Opened(_, _, var view, _), _) ->
                    answered.merge(at, view.clock(), VectorClock::join);
            case Event.Started(var at, var before, var recovered, var fresh) -> {
                persisted.put(at, recovered);
                if (!fresh) {
                    var promised = answered.getOrDefault(before, VectorClock.EMPTY);
                    check(
                            recovered.covers(promised),
                            "%s came back with %s, and had answered %s",
                            at,
                            recovered,
                            promised);
                    answered.merge(at, promised, VectorClock::join);
                }
            }
            case Event.Lost(var at, var elsewhere) -> {
                answered.remove(at);
                lost.put(at, Long.MAX_VALUE);
                excuse(elsewhere);
            }
            case Event.SetAside(_, var elsewhere) -> excuse(elsewhere);
            case Event.PutAside(_, var of, var from, var to) -> excused(writes.list(of, from, to));
            case Event.Healed(var outcomes) -> compare(outcomes);
            case Event.Ended(var outcomes) -> compare(outcomes);
            default -> {}
        }
    }

    private VectorClock onDisk(ReplicaId at) {
        return persisted.getOrDefault(at, VectorClock.EMPTY);
    }

    /// What only a lost disk had is gone, and with it what only a disk had that was set aside after
    /// that.
    private void excuse(VectorClock elsewhere) {
        lost.replaceAll((gone, kept) -> Math.min(kept, elsewhere.get(gone)));
        lost.forEach((gone, kept) -> excused(writes.lose(gone, kept)));
    }

    private void compare(List<Event.Outcome> outcomes) {
        outcomes.forEach(outcome -> count(writes.compare(outcome.at(), outcome.view().clock())));
    }
}
