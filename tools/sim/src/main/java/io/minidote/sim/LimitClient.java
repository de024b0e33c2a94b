package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.WithinTheLimit;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.List;

/// Asks for more than two limits allow. It stays at a node for a while, so that the node has to
/// borrow.
final class LimitClient implements Asker {

    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private boolean done;

    LimitClient(Nodes nodes, Run run, Chance chance) {
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
    }

    void start() {
        act(nodes.pick(chance));
    }

    void stop() {
        done = true;
    }

    private void act(SimulatedNode last) {
        if (done) {
            return;
        }
        var at = chance.percent(70) && nodes.contains(last) ? last : nodes.pick(chance);
        var client = chance.pick(WithinTheLimit.CLIENTS);
        at.ask(
                client.name(),
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) ->
                        new Input.Update(
                                id,
                                VectorClock.EMPTY,
                                deadline,
                                client.limit().take(client.cost())),
                this);
        run.agenda.in(chance.between(1_000, 40_000), () -> act(at));
    }

    /// Only the checker reads the answers.
    @Override
    public void answered(Response response) {}

    @Override
    public void lost() {}
}
