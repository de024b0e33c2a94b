package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.RivalChanges;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Clients that change one object at the same moment, at any nodes. One of them may use an
/// interactive transaction, which begins before the others and commits after them.
final class RivalClients {

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final RivalChanges changes;

    RivalClients(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        changes = new RivalChanges(chance.split(), run.has(Feature.DOCUMENTS));
    }

    void act() {
        if (run.isCalm) {
            return;
        }
        run.agenda.in(chance.between(1_000, 30_000), this::act);
        var rivals = changes.next(2 + chance.below(2));
        if (chance.percent(70)) {
            rivals.forEach(intent -> update(nodes.pick(chance), intent));
            return;
        }
        var at = nodes.pick(chance);
        ask(
                at,
                Event.Kind.OPEN,
                (id, deadline) -> new Input.Open(id, VectorClock.EMPTY, deadline),
                response -> {
                    if (response instanceof Response.Opened(var transaction, _, _, _)) {
                        overtake(at, transaction, rivals);
                    }
                });
    }

    private void overtake(SimulatedNode at, long transaction, List<Intent> rivals) {
        var starts = at.starts();
        for (var intent : rivals.subList(1, rivals.size())) {
            var node = chance.percent(50) ? at : nodes.pick(chance);
            run.agenda.in(0, () -> update(node, intent));
        }
        run.agenda.in(
                chance.between(1_000, 100_000),
                () -> {
                    // A restart ends the transaction.
                    if (at.starts() == starts) {
                        ask(
                                at,
                                Event.Kind.COMMIT,
                                (id, _) -> new Input.Commit(id, transaction, rivals.getFirst()),
                                this::count);
                    }
                });
    }

    private void update(SimulatedNode at, Intent intent) {
        ask(
                at,
                Event.Kind.UPDATE,
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                this::count);
    }

    private void count(Response response) {
        if (response instanceof Response.Updated) {
            run.tally.add(Count.RIVAL_UPDATED);
        }
    }

    private void ask(
            SimulatedNode at,
            Event.Kind kind,
            BiFunction<CallId, Instant, Input.Request> input,
            Consumer<Response> then) {
        at.ask(
                "rival",
                kind,
                VectorClock.EMPTY,
                Duration.ofMillis(100),
                List.of(),
                List.of(),
                input,
                Asker.of(then));
    }
}
