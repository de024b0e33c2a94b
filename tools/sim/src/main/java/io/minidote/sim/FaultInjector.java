package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Input;
import io.minidote.sim.checker.Event;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Partition;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/// Injects faults into the network, the disks, the clocks and the nodes.
final class FaultInjector {

    private static final int MOST_UPHEAVALS = 4;
    private static final int UPHEAVAL = 15;
    private static final int MOST_DAMAGES = 3;
    private static final long LATEST_BEGIN_MICROS = 2_000_000;
    private static final long LULL_MICROS = 500_000;

    /// The kind of each case of [#upheave].
    private static final List<Feature> UPHEAVALS =
            List.of(
                    Feature.LOST_DISKS,
                    Feature.JOINS,
                    Feature.JOINS,
                    Feature.LEAVES,
                    Feature.LOST_DISKS,
                    Feature.COPIED_DISKS,
                    Feature.COPIED_DISKS,
                    Feature.FORGETTING,
                    Feature.FORGETTING);

    private final Run run;
    private final Nodes nodes;
    private final List<Session> sessions;
    private final Network network;
    private final Operator operator;
    private final Freezes freezes;
    private final Chance chance;
    private final Chance damage;
    private final long calmMicros;
    private int upheavals;
    private int damages;
    private boolean over;
    private boolean hasLeftChain;

    FaultInjector(
            Run run,
            Nodes nodes,
            List<Session> sessions,
            Network network,
            Operator operator,
            Chance chance,
            Chance damage) {
        this.run = run;
        this.nodes = nodes;
        this.sessions = sessions;
        this.network = network;
        this.operator = operator;
        this.chance = chance;
        this.damage = damage;
        freezes = new Freezes(run, nodes, network);
        if (run.is(Setup.Kind.DRAWN) && run.has(Feature.CRASHES)) {
            var own = Feature.CRASHES.chance(run.setup.seed());
            run.whileReissuing = run.whileReissuing.andThen(node -> crashSuccessor(node, own));
        }
        var _ = new RolledBackVolumes(run, nodes, network, operator, sessions);
        if (run.is(Setup.Kind.ONLY_SLOW)) {
            calmMicros = 0;
            joinAndCut();
        } else if (run.is(Setup.Kind.ONLY_TRANSFERS)) {
            calmMicros = 0;
            fetchStates();
        } else if (run.setup.isScripted() && !run.is(Setup.Kind.ONLY_EDGES)) {
            calmMicros = 0;
        } else if (run.is(Setup.Kind.DRAWN)) {
            calmMicros = chance.pick(List.of(60_000L, 150_000L, 400_000L));
            if (chance.percent(15)) {
                begin();
            } else {
                beginWhenServing();
            }
            if (run.has(Feature.MIXED_RELEASES)) {
                nodes.forEach(this::upgradeLater);
            }
        } else if (run.setup.engine() == Groups.Engine.NONE) {
            calmMicros = chance.pick(List.of(40_000L, 120_000L, 400_000L));
            next();
            nextDamage();
        } else { // a group needs all members to begin, and a majority to continue
            calmMicros = chance.pick(List.of(200_000L, 400_000L, 800_000L));
            var start = chance.percent(20) ? 0 : 1_200_000;
            run.agenda.in(start, this::next);
            run.agenda.in(start + 4 * calmMicros, this::nextDamage);
        }
    }

    private void begin() {
        next();
        nextDamage();
    }

    /// Faults from the first moment on often keep a cluster or its group from ever working.
    private void beginWhenServing() {
        if (run.tally.of(run.has(Feature.STRONG_KEYS) ? Count.STRONG_DECIDED : Count.UPDATED) > 0
                || run.agenda.micros() > LATEST_BEGIN_MICROS) {
            begin();
        } else {
            run.agenda.in(50_000, this::beginWhenServing);
        }
    }

    private void upgradeLater(SimulatedNode node) {
        run.agenda.in(
                chance.between(300_000, 2_000_000),
                () -> {
                    if (!over) {
                        node.finishUpgrade();
                        run.agenda.in(chance.between(5_000, 100_000), node::start);
                    }
                });
    }

    /// Lets a state and answers to pulls cross the slow links, too.
    private void joinAndCut() {

        run.agenda.in(
                chance.between(1_000_000, 3_000_000),
                () -> {
                    if (!over && nodes.stream().allMatch(SimulatedNode::hasServed)) {
                        operator.join();
                    }
                });
        if (chance.percent(40)) {
            run.agenda.in(
                    chance.between(1_000_000, 3_000_000),
                    () -> {
                        var one = nodes.pick(chance);
                        var other = nodes.pick(chance);
                        if (!over && one != other) {
                            run.tell(new Event.Stalled());
                            network.cut(one.name(), other.name());
                        }
                    });
        }
    }

    /// Wipes a node whenever all are complete.
    private void fetchStates() {
        run.agenda.in(
                chance.between(300_000, 600_000),
                () -> {
                    if (!over) {
                        if (nodes.stream().allMatch(SimulatedNode::hasServed)) {
                            wipe(nodes.pick(chance));
                        }
                        fetchStates();
                    }
                });
    }

    private void next() {
        run.agenda.in(
                chance.between(calmMicros / 4, calmMicros),
                () -> {
                    if (!over) {
                        strike();
                        next();
                    }
                });
    }

    private void nextDamage() {
        run.agenda.in(
                damage.between(calmMicros, 12 * calmMicros),
                () -> {
                    if (!over && damages < MOST_DAMAGES && run.has(Feature.DAMAGED_DISKS)) {
                        damage(nodes.pick(damage));
                        nextDamage();
                    }
                });
    }

    /// Stops the faults, repairs their effects, and starts the nodes that are down.
    ///
    /// In some runs only enough links work at first for all nodes to receive everything through
    /// others.
    void stop() {
        over = true;
        freezes.stop();
        network.calm();
        if (nodes.hubs().size() > 2
                && run.has(Feature.CUTS)
                && !run.setup.isScripted()
                && chance.percent(40)) {
            run.tally.add(Count.ENDED_AS_CHAIN);
            hasLeftChain = true;
            network.healAll();
            var partition = Partition.of(nodes.hubs(), chance);
            partition.forEachCut((from, to) -> network.cutOneWay(from.name(), to.name()));
            partition.forEachBridge((from, to) -> network.heal(from.name(), to.name()));
        } else {
            network.healAll();
        }
        for (var node : nodes) {
            node.disk().limitTo(Long.MAX_VALUE);
            correct(node);
        }
        raise();
    }

    /// Whether some nodes reach each other only through others after [#stop].
    boolean hasLeftChain() {
        return hasLeftChain;
    }

    /// Starts the nodes that are down. Archived effects of this release can be reissued only when
    /// all members run it, so then the upgrade is finished first. Edges need that, too.
    private void raise() {
        if (run.has(Feature.EDGES) || !nodes.stream().allMatch(SimulatedNode::hasNothingAside)) {
            nodes.forEach(SimulatedNode::finishUpgrade);
        }
        nodes.stream().filter(this::isTooOldToReturn).forEach(SimulatedNode::finishUpgrade);
        nodes.forEach(SimulatedNode::start);
        run.agenda.in(200_000, this::raise);
    }

    /// The status of such a node asks for its upgrade.
    private boolean isTooOldToReturn(SimulatedNode node) {
        return nodes.stream()
                .map(SimulatedNode::published)
                .anyMatch(view ->
                        view.level() > node.release().level()
                                && view.membership().isForgotten(node.self()));
    }

    private static int draw(IntSupplier any, IntPredicate isAllowed) {
        return IntStream.generate(any).filter(isAllowed).findFirst().orElseThrow();
    }

    private int anyStrike() {
        return run.has(Feature.STRONG_KEYS) && chance.percent(8) ? UPHEAVAL : chance.below(19);
    }

    /// Whether the run has the kind of a case of [#strike].
    private boolean allowsStrike(int strike) {
        return switch (strike) {
            case 0, 1, 2, 3 -> run.has(Feature.CRASHES);
            case 4, 5, 6, 14 -> run.has(Feature.CUTS);
            case 7, 12 -> run.has(Feature.UNRELIABLE_LINKS) || !run.is(Setup.Kind.DRAWN);
            case 9 -> run.has(Feature.FULL_DISKS);
            case 10 -> run.has(Feature.CLOCK_JUMPS);
            case 13 -> run.has(Feature.DISK_ERRORS);
            case UPHEAVAL, 16 -> UPHEAVALS.stream().anyMatch(run::has);
            default -> true;
        };
    }

    private void strike() {
        var node = nodes.pick(chance);
        var other = nodes.pick(chance);
        switch (draw(this::anyStrike, this::allowsStrike)) {
            case 0 -> crash(node, true);
            case 1 -> crash(node, false);
            case 2 -> {
                node.crashIn(chance.below(8));
                restart(node);
            }
            case 3 -> {
                node.disk().failPowerAt(chance.between(1, 12));
                restart(node);
            }
            case 4 -> cut(node, other);
            case 5 -> cutOneWay(node, other);
            case 6 -> cutOff(node);
            case 7 -> slow(node, other);
            case 8 -> node.hint(new Input.Capture());
            case 9 -> fill(node);
            case 10 -> jump(node);
            case 11 -> lull();
            case 12 -> wrongHint(node, other);
            case 13 -> {
                if (chance.percent(50)) {
                    node.disk().failNextSync();
                } else {
                    node.disk().failNextWrite();
                }
            }
            case 14 -> part();
            case UPHEAVAL, 16 -> {
                if (upheavals < MOST_UPHEAVALS
                        && nodes.stream().filter(SimulatedNode::hasServed).count() >= 2) {
                    upheavals++;
                    upheave(node);
                }
            }
            default -> nodes.forEach(one -> nodes.forEach(another -> heal(one, another)));
        }
    }

    /// Lets nodes join, leave, or change their identity.
    private void upheave(SimulatedNode node) {
        switch (draw(() -> chance.below(UPHEAVALS.size()), it -> run.has(UPHEAVALS.get(it)))) {
            case 0 -> wipe(node);
            case 1, 2 -> operator.join();
            case 3 -> operator.leave(node);
            case 4 -> operator.destroy(node);
            case 5 -> operator.restore(node);
            case 6 -> operator.copy(node);
            case 7 -> giveUp(node);
            default -> giveUpEachOther();
        }
    }

    // ---- nodes ---------------------------------------------------------------------------------

    private void restart(SimulatedNode node) {
        run.agenda.in(chance.between(5_000, 800_000), node::start);
    }

    private void crash(SimulatedNode node, boolean power) {
        node.crash(power);
        nodes.forEach(other -> tell(/* node= */ other, /* other= */ node, false));
        restart(node);
    }

    /// Crashes a node between two batches of its reissue, or within a write of its notes.
    private void crashSuccessor(SimulatedNode node, Chance own) {
        if (!over && own.percent(10)) {
            crash(node, own.percent(50));
        } else if (own.percent(30)) {
            node.archives.failPowerAt(1 + own.below(4));
        }
    }

    private void wipe(SimulatedNode node) {
        if (operator.mayLose(node)) {
            run.tally.add(Count.DISK_WIPED);
            node.lose();
            restart(node);
        }
    }

    /// Changes a bit on the disk of a node that is down. That disk will be lost.
    private void damage(SimulatedNode node) {
        if (node.hasServed() && operator.mayLose(node)) {
            damages++;
            var losesPower = damage.percent(50);
            var wasKilled = node.isUp() && !losesPower;
            node.crash(losesPower);
            node.volume.damage(wasKilled, damage);
            run.agenda.in(damage.between(5_000, 400_000), node::start);
        }
    }

    /// Lets a node be forgotten during a long absence, and return. It may continue to write
    /// meanwhile.
    private void giveUp(SimulatedNode node) {
        if (!operator.maySpare(node)) {
            return;
        }
        run.tally.add(Count.GIVEN_UP);
        var others = nodes.without(node);
        var away = chance.between(800_000, 3_000_000);
        if (chance.percent(70)) {
            others.forEach(other -> {
                network.cutFor(away, node.name(), other.name());
                network.cutFor(away, other.name(), node.name());
            });
        } else {
            node.crash(chance.percent(50));
        }
        operator.keepForgetting(
                chance.pick(others), List.of(node.self()), chance.percent(30), away);
        run.agenda.in(
                away,
                () -> {
                    others.forEach(other -> {
                        heal(node, other);
                        heal(other, node);
                    });
                    node.start();
                });
    }

    /// Lets the two sides of a partition forget each other by force.
    private void giveUpEachOther() {
        if (nodes.size() < 2) {
            return;
        }
        run.tally.add(Count.GIVEN_UP_EACH_OTHER);
        var halves = Partition.inHalves(nodes.stream().toList(), chance);
        var one = halves.groups().getFirst();
        var other = halves.groups().getLast();
        var away = chance.between(1_500_000, 4_000_000);
        halves.forEachCut((from, to) -> network.cutFor(away, from.name(), to.name()));
        operator.keepForgetting(one.getFirst(), replicas(other), true, away);
        operator.keepForgetting(other.getFirst(), replicas(one), true, away);
        run.agenda.in(away, () -> halves.forEachCut(this::heal));
    }

    private static List<ReplicaId> replicas(List<SimulatedNode> nodes) {
        return nodes.stream().map(SimulatedNode::self).toList();
    }

    // ---- links ---------------------------------------------------------------------------------

    /// Separates the nodes into groups that continue to write. Later one pair of nodes of each two
    /// neighbouring groups is connected again, and still later all.
    private void part() {
        if (nodes.size() < 3) {
            return;
        }
        run.tally.add(Count.PARTITIONED);
        var partition = Partition.of(nodes.stream().toList(), chance);
        var apart = chance.between(100_000, 1_500_000);
        var bridged = apart + chance.between(100_000, 1_500_000);
        partition.forEachCut((from, to) -> {
            network.cutFor(bridged, from.name(), to.name());
            tell(to, from, false);
        });
        partition.forEachBridge((from, to) -> network.cutFor(apart, from.name(), to.name()));
        run.agenda.in(apart, () -> partition.forEachBridge(this::heal));
        run.agenda.in(bridged, () -> partition.forEachCut(this::heal));
    }

    private void cut(SimulatedNode one, SimulatedNode other) {
        if (one != other) {
            run.tally.add(Count.LINK_CUT);
            network.cut(one.name(), other.name());
            tell(one, other, false);
            tell(other, one, false);
            healLater(one, other);
            healLater(other, one);
        }
    }

    private void cutOneWay(SimulatedNode from, SimulatedNode to) {
        if (from != to) {
            run.tally.add(Count.LINK_CUT_ONE_WAY);
            network.cutOneWay(from.name(), to.name());
            tell(to, from, false);
            healLater(from, to);
        }
    }

    private void cutOff(SimulatedNode node) {
        run.tally.add(Count.REPLICA_CUT_OFF);
        network.cutOff(node.name());
        for (var other : nodes) {
            tell(node, other, false);
            tell(/* node= */ other, /* other= */ node, false);
            healLater(node, other);
            healLater(other, node);
        }
    }

    private void slow(SimulatedNode from, SimulatedNode to) {
        if (from == to) {
            return;
        }
        if (chance.percent(50)) {
            run.tally.add(Count.REPORTS_SLOWED);
            network.slowReports(from.name(), to.name());
        } else {
            run.tally.add(Count.UPDATES_SLOWED);
            network.slowUpdates(from.name(), to.name());
        }
        healLater(from, to);
    }

    private void healLater(SimulatedNode from, SimulatedNode to) {
        run.agenda.in(chance.between(50_000, 2_500_000), () -> heal(from, to));
    }

    private void heal(SimulatedNode from, SimulatedNode to) {
        if (from != to && !over && nodes.contains(from) && nodes.contains(to)) {
            network.heal(from.name(), to.name());
            tell(to, from, true);
        }
    }

    /// Reports a change of a link to a node, but not always.
    private void tell(SimulatedNode node, SimulatedNode other, boolean connected) {
        if (node == other) {
            return;
        }
        if (chance.percent(60)) {
            hint(node, other, connected);
        } else {
            run.tally.add(Count.HINT_MISSING);
        }
    }

    private void wrongHint(SimulatedNode node, SimulatedNode other) {
        if (node != other) {
            run.tally.add(Count.HINT_WRONG);
            node.network().disturb(0);
            hint(node, other, chance.percent(50));
        }
    }

    private static void hint(SimulatedNode node, SimulatedNode other, boolean connected) {
        node.hint(
                connected
                        ? new Input.Connected(other.name())
                        : new Input.Disconnected(other.name()));
    }

    private void fill(SimulatedNode node) {
        run.tally.add(Count.DISK_FULL);
        var disk = node.disk();
        disk.limitTo(disk.used() + chance.between(0, 4_000));
        run.agenda.in(chance.between(300_000, 6_000_000), () -> disk.limitTo(Long.MAX_VALUE));
    }

    private void jump(SimulatedNode node) {
        var millis = chance.pick(List.of(50L, 3_000L, 100_000L));
        var by = Duration.ofMillis(chance.between(1, millis));
        run.tell(new Event.ClockChanged());
        var before = node.clock().timeOfDay();
        if (chance.percent(50)) {
            run.tally.add(Count.CLOCK_JUMPED_AHEAD);
            node.clock().jump(by);
        } else {
            run.tally.add(Count.CLOCK_JUMPED_BACK);
            node.clock().jump(by.negated());
        }
        tellJump(node, before);
        if (chance.percent(50)) {
            run.agenda.in(chance.between(50_000, 3_000_000), () -> correct(node));
        }
    }

    private void correct(SimulatedNode node) {
        if (node.clock().hasJumped()) {
            run.tell(new Event.ClockChanged());
            var before = node.clock().timeOfDay();
            node.clock().correct();
            tellJump(node, before);
        }
    }

    private void tellJump(SimulatedNode node, Instant before) {
        run.tell(
                new Event.ClockJumped(
                        node.self(), Duration.between(before, node.clock().timeOfDay())));
    }

    /// Stops the clients for a while, so that replicas may reach equal clocks in the middle of a
    /// run.
    private void lull() {
        var until = run.agenda.micros() + LULL_MICROS;
        sessions.forEach(session -> session.pauseUntil(until));
        run.agenda.in(LULL_MICROS - 10_000, () -> nodes.forEach(SimulatedNode::inspect));
    }
}
