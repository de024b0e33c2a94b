package io.minidote.sim;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Status;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.workload.Mark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// The life of a cluster whose members are never all present, in runs with [Feature#YEARS].
///
/// One node is the _hub_. The others reach only the hub, and visit it in turns. One of them, the
/// _spare_, is replaced or forgotten before most visits, and then comes along. Hub and visitors
/// restart between visits.
///
/// Short visits take place among the other faults of the run. After the repair, [#visitCalmly] adds
/// visits that last until the present nodes have exchanged their updates. Checkers require progress
/// from those.
///
/// Edges make their own visits, so a run with them has none of these.
final class Years {

    /// The hub, two visitors and the spare.
    private static final int NODES = 4;

    private static final int ROUNDS = 3;
    private static final long POLL_MICROS = 20_000;

    /// The time between two calm visits: two greetings.
    private static final long GAP_MICROS = 200_000;

    /// The time that a calm visit lasts after the exchange of updates: four greetings.
    private static final long STAY_MICROS = 400_000;

    /// The same in the script that judges stability. A new replica first listens for its peers.
    private static final long LONG_STAY_MICROS = 1_500_000;

    private static final long LONGEST_VISIT_MICROS = 200_000_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final Operator operator;
    private final Workload workload;
    private final Chance chance;

    /// Whether a forgotten spare returns at times. Otherwise each visit has a new one.
    private final boolean hasReturns;

    private SimulatedNode hub;
    private SimulatedNode spare;
    private int visits;
    private int writes;

    Years(Run run, Nodes nodes, Network network, Operator operator, Workload workload) {
        this.run = run;
        this.nodes = nodes;
        this.network = network;
        this.operator = operator;
        this.workload = workload;
        chance = Feature.YEARS.chance(run.setup.seed());
        hasReturns = chance.percent(50);
        hub = nodes.pick(chance);
        spare = hub;
        if (run.has(Feature.YEARS) && !run.has(Feature.EDGES)) {
            visitAmongFaults();
        }
    }

    // --- among the other faults

    private void visitAmongFaults() {
        if (run.isCalm) {
            return;
        }
        var micros = chance.between(100_000, 700_000);
        if (nodes.stream().filter(SimulatedNode::hasServed).count() < NODES - 1) {
            run.agenda.in(POLL_MICROS, this::visitAmongFaults);
            return;
        }
        if (visits == 0 && nodes.size() < NODES) {
            operator.join();
        }
        assignRoles();
        var visitor = nextVisitor();
        restartSome(visitor);
        if (chance.percent(30) && operator.maySpare(spare)) {
            connect(List.of(visitor), micros);
            operator.keepForgetting(hub, List.of(spare.self()), true, micros);
        } else {
            if (chance.percent(60) && operator.mayLose(spare)) {
                wipeSpare();
            }
            connect(List.of(visitor, spare), micros);
        }
        run.agenda.in(micros, this::visitAmongFaults);
    }

    // --- after the repair

    /// Whether visits can make progress in a run. A group of strong keys needs a majority at one
    /// time. Slow links and full memory leave no bound on the length of a visit.
    static boolean hasCalmVisits(Setup setup) {
        return setup.has(Feature.YEARS)
                && Stream.of(
                                Feature.STRONG_KEYS,
                                Feature.EDGES,
                                Feature.SLOW_LINKS,
                                Feature.MEMORY_LIMIT_FOR_PEERS)
                        .noneMatch(setup::has);
    }

    /// Upgrades all nodes, and adds the missing ones. The cluster must become quiet afterwards.
    void prepare() {
        while (nodes.size() < NODES) {
            nodes.add();
        }
        nodes.forEach(SimulatedNode::finishUpgrade);
    }

    /// Lets each visitor come several times, and then heals all links.
    ///
    /// @param runFor runs the cluster for some microseconds
    void visitCalmly(LongConsumer runFor) {
        assignRoles();
        for (var left = ROUNDS * (nodes.size() - 2) - 1; left > 0; left--) {
            connect(List.of(), 0);
            nodes.forEach(this::write);
            runFor.accept(GAP_MICROS);
            var visitor = nextVisitor();
            // A spare that has yet to return with its updates is left alone.
            var isReplaceable = isMember(spare) && spare.hasNothingAside();
            var before = List.of(hub.self(), visitor.self());
            restartSome(visitor);
            if (!before.contains(hub.self()) && !before.contains(visitor.self())) {
                // Both continue as new replicas after a weak sync, so neither can admit the other.
                network.healAll();
                await("its own admission", () -> isMember(hub), runFor);
            }
            if (isReplaceable) {
                replaceSpare(visitor, runFor);
            }
            connect(List.of(visitor, spare), 0);
            var present = List.of(hub, visitor, spare);
            var isOver = false;
            while (!isOver) {
                isOver = stay(present, runFor);
            }
        }
        network.healAll();
    }

    private void replaceSpare(SimulatedNode visitor, LongConsumer runFor) {
        var replica = spare.self();
        var way = chance.below(hasReturns ? 10 : 6);
        if (way < 5) {
            wipeSpare();
            return;
        }
        if (way < 6) {
            run.tally.add(Count.NODE_DESTROYED);
            operator.remove(spare);
            spare = nodes.add();
        } else {
            run.tally.add(Count.GIVEN_UP);
        }
        connect(List.of(visitor), 0);
        await(
                "the forgetting of " + replica,
                () -> {
                    operator.keepForgetting(hub, List.of(replica), true, 0);
                    return hub.published().membership().isForgotten(replica);
                },
                runFor);
    }

    /// Waits until the present members have exchanged their updates, and a little longer. Then
    /// tells the checkers.
    ///
    /// @return false if a node has restarted meanwhile
    private boolean stay(List<SimulatedNode> present, LongConsumer runFor) {
        await("the admission of " + spare.name(), () -> areKnown(present), runFor);
        var starts = starts(present);
        var members = present.stream().filter(this::isMember).toList();
        var shared =
                members.stream()
                        .map(node -> node.published().clock())
                        .reduce(VectorClock.EMPTY, VectorClock::join);
        await(
                "the exchange of " + shared,
                () ->
                        !starts.equals(starts(present))
                                || members.stream()
                                        .allMatch(node -> node.published().clock().covers(shared)),
                runFor);
        write(chance.pick(members));
        runFor.accept(run.is(Setup.Kind.ONLY_VISITS) ? LONG_STAY_MICROS : STAY_MICROS);
        var statuses = new ArrayList<Status>();
        for (var member : members) {
            member.inspect(statuses::add);
        }
        await(
                "the status",
                () -> statuses.size() == members.size() || !starts.equals(starts(present)),
                runFor);
        if (!starts.equals(starts(present))) {
            return false;
        }
        run.tell(new Event.Visited(hub.self(), statuses, shared));
        return true;
    }

    /// Whether each node is a member or forgotten, and the hub has no earlier replica of these
    /// nodes as a remaining member.
    private boolean areKnown(List<SimulatedNode> present) {
        var membership = hub.published().membership();
        return present.stream()
                .allMatch(node ->
                        (isMember(node) || membership.isForgotten(node.self()))
                                && membership.remaining().stream()
                                        .filter(member -> member.name().equals(node.name()))
                                        .allMatch(node.self()::equals));
    }

    private boolean isMember(SimulatedNode node) {
        return hub.published().membership().remains(node.self())
                && node.published().membership().remains(node.self());
    }

    private static List<Long> starts(List<SimulatedNode> present) {
        return present.stream().map(node -> node.isUp() ? node.starts() : 0).toList();
    }

    private void await(String what, BooleanSupplier isDone, LongConsumer runFor) {
        var until = run.agenda.micros() + LONGEST_VISIT_MICROS;
        while (!isDone.getAsBoolean()) {
            if (run.agenda.micros() > until) {
                throw new PromiseBroken(
                        "P5 deliver",
                        "a visit at %s waits in vain for %s".formatted(hub.self(), what));
            }
            runFor.accept(POLL_MICROS);
        }
    }

    private void write(SimulatedNode node) {
        var marks = List.<Mark>of(workload.mark());
        var intent = workload.intent(marks);
        node.ask(
                "years " + ++writes,
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofSeconds(1),
                marks,
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent),
                Asker.NOBODY);
    }

    // --- both kinds of visits

    private void assignRoles() {
        if (!nodes.contains(hub)) {
            hub = nodes.pick(chance);
        }
        if (!nodes.contains(spare) || spare == hub) {
            spare = chance.pick(nodes.without(hub));
        }
    }

    private SimulatedNode nextVisitor() {
        run.tally.add(Count.VISITED);
        var visitors = nodes.without(hub).stream().filter(node -> node != spare).toList();
        return visitors.get(visits++ % visitors.size());
    }

    private void restartSome(SimulatedNode visitor) {
        for (var node : List.of(hub, visitor)) {
            if (chance.percent(node == hub ? 60 : 30)) {
                node.crash(chance.percent(50));
                node.start();
            }
        }
    }

    private void wipeSpare() {
        run.tally.add(Count.DISK_WIPED);
        spare.lose();
        spare.start();
    }

    /// Leaves only the links between the hub and some nodes.
    ///
    /// @param micros the time for which other faults mostly don't heal the remaining links
    private void connect(List<SimulatedNode> present, long micros) {
        for (var from : nodes) {
            for (var to : nodes.without(from)) {
                if (from == hub && present.contains(to) || to == hub && present.contains(from)) {
                    network.heal(from.name(), to.name());
                    to.hint(new Input.Connected(from.name()));
                } else {
                    network.cutFor(chance.percent(80) ? micros : 0, from.name(), to.name());
                    to.hint(new Input.Disconnected(from.name()));
                }
            }
        }
    }
}
