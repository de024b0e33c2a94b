package io.minidote.sim;

import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Gives administrative commands to several members within a round trip, up to all of them.
///
/// During the faults, members leave or are rebuilt while others admit a node, forget a member or
/// crash. After the faults, some or all members leave for good, and nothing may keep them.
final class SimultaneousCommands {

    private static final int MOST_ROUNDS = 2;

    /// The maximum delays of the commands of a round.
    private static final List<Long> SPREAD_MICROS = List.of(0L, 5_000L, 60_000L);

    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

    private final Run run;
    private final Nodes nodes;
    private final Operator operator;
    private final Chance chance;
    private int rounds;

    SimultaneousCommands(Run run, Nodes nodes, Operator operator) {
        this.run = run;
        this.nodes = nodes;
        this.operator = operator;
        chance = Feature.SIMULTANEOUS_COMMANDS.chance(run.setup.seed());
        if (run.has(Feature.SIMULTANEOUS_COMMANDS)) {
            next();
        }
    }

    private void next() {
        run.agenda.in(
                chance.between(200_000, 1_200_000),
                () -> {
                    if (!run.isCalm && rounds < MOST_ROUNDS) {
                        strike();
                        next();
                    }
                });
    }

    private void strike() {
        var members = members();
        if (members.size() < 2) {
            return;
        }
        rounds++;
        var spread = chance.pick(SPREAD_MICROS);
        for (var node : members) {
            run.agenda.in(chance.between(0, spread), () -> command(node));
        }
        if (run.has(Feature.CRASHES) && chance.percent(40)) {
            var node = chance.pick(members);
            run.agenda.in(chance.between(0, 200_000), () -> crash(node));
        }
    }

    private void command(SimulatedNode node) {
        if (run.isCalm || !nodes.contains(node)) {
            return;
        }
        var timeout = Duration.ofMillis(chance.between(300, 3_000));
        switch (chance.below(10)) {
            case 0 -> operator.join();
            case 1 -> operator.keepForgetting(node, List.of(nodes.pick(chance).self()), false, 0);
            case 2, 3 -> operator.depart(node, Operator.Departure.REBUILD, timeout);
            default -> operator.depart(node, Operator.Departure.AND_RETURN, timeout);
        }
    }

    private void crash(SimulatedNode node) {
        if (!run.isCalm) {
            node.crash(chance.percent(50));
            run.agenda.in(chance.between(5_000, 800_000), node::start);
        }
    }

    /// Lets members of a quiet cluster leave for good.
    ///
    /// @return whether it has asked any
    boolean scaleDown() {
        var members = members();
        members.removeIf(SimulatedNode::isEdge);
        if (!run.has(Feature.SIMULTANEOUS_COMMANDS) || members.size() < 2) {
            return false;
        }
        var count = chance.percent(50) ? members.size() : chance.between(2, members.size());
        var spread = chance.pick(SPREAD_MICROS);
        for (var i = 0; i < count; i++) {
            var node = members.remove(chance.below(members.size()));
            run.agenda.in(
                    chance.between(0, spread),
                    () -> operator.depart(node, Operator.Departure.FOR_GOOD, LONG_TIMEOUT));
        }
        return true;
    }

    /// The running members.
    private List<SimulatedNode> members() {
        return nodes.stream()
                .filter(node -> node.published().membership().remains(node.self()))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
