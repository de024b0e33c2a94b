package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Pile;
import java.time.Duration;
import java.util.List;

/// A client that moves from node to node, and adds an element to a list there, or waits until it
/// can take one.
final class QueueConsumer {

    private static final List<Long> PATIENCE_MILLIS = List.of(20L, 400L, 5_000L);

    private final int number;
    private final Nodes nodes;
    private final Run run;
    private final Chance chance;

    /// Number of attempts to add or take an element.
    private int tries;

    private boolean done;

    /// Ends the current blocked request.
    private Runnable givingUp = () -> {};

    QueueConsumer(int number, Nodes nodes, Run run, Chance chance) {
        this.number = number;
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        goOn();
    }

    /// Stops the client, and ends its blocked request.
    void stop() {
        done = true;
        givingUp.run();
    }

    private void goOn() {
        run.agenda.in(chance.between(10_000, 200_000), this::act);
    }

    private void act() {
        if (done) {
            return;
        }
        var at = nodes.pick(chance);
        var name = "t%d.%d".formatted(number, ++tries);
        if (chance.percent(50)) {
            var put = Change.all(List.of(Pile.put(Bytes.of(name))));
            ask(at, name, Event.Kind.UPDATE, Duration.ofSeconds(1), put);
        } else {
            var patience = Duration.ofMillis(chance.pick(PATIENCE_MILLIS));
            ask(at, name, Event.Kind.TAKE, patience, Pile.take(Bytes.of(name), patience));
            if (chance.percent(20)) {
                run.agenda.in(chance.between(0, 500_000), givingUp);
            }
        }
    }

    private void ask(
            SimulatedNode at, String name, Event.Kind kind, Duration timeout, Intent intent) {
        at.ask(
                name,
                kind,
                VectorClock.EMPTY,
                timeout,
                List.of(),
                List.of(),
                (id, deadline) -> {
                    givingUp = () -> at.hint(new Input.GiveUp(id));
                    return new Input.Update(id, VectorClock.EMPTY, deadline, intent);
                },
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (kind == Event.Kind.TAKE
                                && response instanceof Response.Updated(_, var result)) {
                            run.tally.add(
                                    result.equals(Pile.NOTHING)
                                            ? Count.WAITED_IN_VAIN
                                            : Count.TAKEN);
                        }
                        goOn();
                    }

                    @Override
                    public void lost() {
                        goOn();
                    }
                });
    }
}
