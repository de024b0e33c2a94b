package io.minidote.sim;

import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.List;

/// Sets the clock of one node hours ahead or behind, at a start or in a cut, and corrects it later.
final class WrongClock {

    private static final long LATEST_BEGIN_MICROS = 3_000_000;

    /// A node that is cut off keeps the time of its peers for less than this.
    private static final long SILENCE_MICROS = 5_500_000;

    /// Peers believe a wrong report for less than this.
    private static final long REPORT_MICROS = 8_000_000;

    /// A running node takes a step within this time.
    private static final long STEP_MICROS = 100_000;

    /// The time for updates and reads after the node is back.
    private static final long AFTERWARDS_MICROS = 700_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final Chance chance;
    private boolean isBusy;

    WrongClock(Run run, Nodes nodes, Network network) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        chance = Feature.WRONG_CLOCKS.chance(run.setup.seed());
        isBusy = run.has(Feature.WRONG_CLOCKS);
        if (isBusy) {
            beginWhenServing();
        }
    }

    /// Whether the clients have to continue.
    boolean isBusy() {
        return isBusy;
    }

    private void beginWhenServing() {
        var serving = nodes.stream().filter(SimulatedNode::hasServed).toList();
        if (!serving.isEmpty() && chance.percent(30)) {
            begin(chance.pick(serving));
        } else if (run.agenda.micros() < LATEST_BEGIN_MICROS) {
            run.agenda.in(50_000, this::beginWhenServing);
        } else {
            isBusy = false;
        }
    }

    private void begin(SimulatedNode node) {
        var isAtStart = chance.percent(85);
        var isCut = !isAtStart || chance.percent(75);
        var wrongFor = chance.between(200_000, 900_000) + (isAtStart ? 0 : SILENCE_MICROS);
        var cutFor = wrongFor + chance.between(0, 300_000);
        var apart = isCut ? nodes.without(node) : List.<SimulatedNode>of();
        for (var other : apart) {
            network.cutFor(cutFor, node.name(), other.name());
            network.cutFor(cutFor, other.name(), node.name());
        }
        var isAhead = chance.percent(60);
        var error = Duration.ofHours(chance.between(1, 30));
        run.tally.add(isAhead ? Count.CLOCK_HOURS_AHEAD : Count.CLOCK_HOURS_BEHIND);
        run.tell(new Event.ClockHoursWrong(true));
        change(node, isAtStart, () -> node.clock().jump(isAhead ? error : error.negated()));
        var since = run.agenda.micros();
        run.agenda.in(wrongFor, () -> correct(node, apart, since));
        run.agenda.in(cutFor, () -> apart.forEach(other -> heal(node, other)));
        run.agenda.in(cutFor + AFTERWARDS_MICROS, () -> isBusy = false);
    }

    /// @param apart the nodes that it was cut off from
    /// @param since the time at which its clock became wrong
    private void correct(SimulatedNode node, List<SimulatedNode> apart, long since) {
        var wasAlone =
                apart.containsAll(nodes.without(node))
                        && nodes.contains(node)
                        && network.isCutOff(node.name())
                        && !network.hasSentAfter(node.name(), since);
        change(node, chance.percent(40), node.clock()::correct);
        run.agenda.in(
                wasAlone ? STEP_MICROS : REPORT_MICROS,
                () -> run.tell(new Event.ClockHoursWrong(false)));
    }

    private void change(SimulatedNode node, boolean restarts, Runnable change) {
        if (restarts && nodes.contains(node)) {
            node.crash(chance.percent(50));
            run.agenda.in(chance.between(5_000, 50_000), node::start);
        }
        run.tell(new Event.ClockChanged());
        change.run();
    }

    private void heal(SimulatedNode one, SimulatedNode other) {
        if (nodes.contains(one) && nodes.contains(other)) {
            network.heal(one.name(), other.name());
            network.heal(other.name(), one.name());
        }
    }
}
