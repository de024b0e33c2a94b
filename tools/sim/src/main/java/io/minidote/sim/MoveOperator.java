package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.move.MoveIntent;
import io.minidote.move.MoveStep;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import io.minidote.state.MoveFact.Phase;
import java.time.Duration;
import java.util.List;

/// Begins moves to another database, holds the writes, and cancels the moves again. Each step goes
/// to any node. After the faults it only cancels.
final class MoveOperator {

    private final Run run;
    private final Nodes nodes;
    private final Chance chance;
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

    private static void ask(SimulatedNode node, long attempt, Phase phase) {
        var step = new MoveIntent(new MoveStep(attempt, "move", phase, List.of()));
        node.ask(
                Operator.NAME,
                Event.Kind.MOVE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, step),
                Asker.NOBODY);
    }
}
