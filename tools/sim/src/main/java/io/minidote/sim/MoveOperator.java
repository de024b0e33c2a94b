package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.move.MoveIntent;
import io.minidote.move.MoveStep;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;

/// Begins moves to another database, holds the writes, and cancels the moves again. Each step goes
/// to any node. After the faults it only cancels.
///
/// A hub that reissues updates waits for the end of a hold, and takes no command meanwhile. If all
/// hubs do so, it adds a node, as their answers advise.
final class MoveOperator {

    /// The number of successive answers with that advice after which it is followed.
    private static final int PATIENCE = 20;

    private final Run run;
    private final Nodes nodes;
    private final Chance chance;
    private int advised;
    private long attempts;
    private boolean isCalm;

    MoveOperator(Run run, Nodes nodes, Chance chance) {
        this.run = run;
        this.nodes = nodes;
        this.chance = chance;
    }

    void stop() {
        isCalm = true;
    }

    boolean isDone() {
        return nodes.stream().allMatch(node -> node.published().move().takesWrites());
    }

    void act() {
        run.agenda.in(chance.between(20_000, 250_000), this::act);
        var node = nodes.pick(chance);
        var move = node.published().move();
        if (move.phase() == Phase.HELD) {
            run.tally.add(Count.WRITES_HELD);
            ask(node, move.attempt(), Phase.CANCELLED);
        } else if (!isCalm && move.phase() == Phase.PREPARED) {
            ask(node, move.attempt(), Phase.HELD);
        } else if (!isCalm && chance.percent(50)) {
            ask(node, ++attempts, Phase.PREPARED);
        }
    }

    private void ask(SimulatedNode node, long attempt, Phase phase) {
        var step = new MoveIntent(new MoveStep(attempt, "move", phase, List.of()));
        node.ask(
                Operator.NAME,
                Event.Kind.MOVE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, step),
                Asker.of(this::answered));
    }

    private void answered(Response response) {
        if (!isCalm || nodes.hubs().stream().anyMatch(SimulatedNode::hasNothingAside)) {
            advised = 0;
        } else if (response instanceof Response.Loading(var why)
                && why.contains(Move.IF_NONE_SERVES)
                && ++advised == PATIENCE) {
            nodes.add().start();
        }
    }
}
