package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Stock;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// A client that spends a few rights of a bounded counter at a time, at any node. If it is refused,
/// it tries again at the same node a little later: other nodes may have handed rights over by then.
/// Sometimes it adds some. A request may be a [Pipelines].
final class CounterClient {

    private static final int MOST_TRIES = 6;

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final Function<Intent, Batch> batches;
    private SimulatedNode at;
    private long wanted = 1;

    /// Number of refusals.
    private int refused;

    private boolean done;

    CounterClient(Nodes nodes, Run run, Chance chance, Function<Intent, Batch> batches) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        this.batches = batches;
        at = nodes.pick(chance);
        comeBack();
    }

    void stop() {
        done = true;
    }

    private void comeBack() {
        run.agenda.in(chance.between(20_000, 200_000), this::act);
    }

    private void act() {
        if (done) {
            return;
        }
        if (refused == 0 || refused > MOST_TRIES || !nodes.contains(at)) {
            refused = 0;
            at = nodes.pick(chance);
            wanted = chance.between(1, 4);
        }
        var brings = refused == 0 && chance.percent(30);
        var change = brings ? Stock.add(5 * wanted) : Stock.sell(wanted);
        var batch =
                batches.apply(
                        Change.all(
                                run.has(Feature.BOUNDED_COUNTERS) ? List.of(change) : List.of()));
        at.ask(
                "buyer",
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Updates(id, VectorClock.EMPTY, deadline, batch),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (!brings && run.has(Feature.BOUNDED_COUNTERS)) {
                            take(response);
                        }
                        comeBack();
                    }

                    @Override
                    public void lost() {
                        refused = 0;
                        comeBack();
                    }
                });
    }

    private void take(Response response) {
        if (response instanceof Response.Refused) {
            run.tally.add(Count.SOLD_OUT);
            refused++;
        } else if (response instanceof Response.Updated) {
            run.tally.add(refused > 0 ? Count.SOLD_A_LITTLE_LATER : Count.SOLD);
            refused = 0;
        }
    }
}
