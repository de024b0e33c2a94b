package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Change;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.TrueHistories;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import io.minidote.sim.time.Pace;
import io.minidote.state.MemoryLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The last part of a run in which two disks write under one id, while all nodes write.
///
/// The disk of any node is copied at any moment. Then the node runs on the original and on the copy
/// in turns, each time with other links. One turn of each is a rollback; more turns are a clone
/// beside its original. Either may admit a new hub. At the end the idle disk is destroyed, and an
/// operator does what the status advises.
final class Forks {

    /// The courses that a run can be told to take.
    enum Script {
        DRAWN,
        /// A hub that has only received is restored while it is cut off, and admits a new hub.
        ADMITS,
        /// An edge is restored, and reaches only a neighbour that lacks the original's writes.
        NEIGHBOUR,
        /// The original and the copy reach different hubs.
        SPLIT,
        /// The copy writes, and is forgotten before it has compared.
        FORGOTTEN,
        /// The copy is heard, but no comparison arrives for a long time.
        UNCOMPARED
    }

    private static final long TURN_MICROS = 900_000;
    private static final long DOWN_MICROS = 20_000;
    private static final long UNCOMPARED_MICROS = 11_000_000;

    /// The operator acts on a finding that two successive looks have shown.
    private static final long LOOK_MICROS = 1_500_000;

    private static final int MOST_LOOKS = 40;

    private final Run run;
    private final Pace pace;
    private final Nodes nodes;
    private final Network network;
    private final Operator operator;
    private final Quiet quiet;
    private final Workload workload;
    private final Chance chance;

    /// The acknowledged writes on the disks of the other nodes, and on the one that runs.
    private final List<Bytes> ofOthers = new ArrayList<>();

    private List<Bytes> ofRunningDisk = new ArrayList<>();
    private List<SimulatedNode> writers = List.of();
    private int writes;

    Forks(
            Run run,
            Pace pace,
            Nodes nodes,
            Network network,
            Operator operator,
            Quiet quiet,
            Workload workload) {
        this.workload = workload;
        this.run = run;
        this.pace = pace;
        this.nodes = nodes;
        this.network = network;
        this.operator = operator;
        this.quiet = quiet;
        chance = Feature.FORKS.chance(run.setup.seed()).split().split();
    }

    void act(Script script) {
        for (var node : nodes) {
            node.finishUpgrade();
            node.limitMemory(MemoryLimit.NONE);
            node.start();
        }
        var candidates = nodes.stream().filter(it -> suits(it, script)).toList();
        if (candidates.isEmpty() || !quiet.await("the upgrade for the copy")) {
            return;
        }
        var copied = chance.pick(candidates);
        run.tell(new Event.Cloned(copied.self()));
        run.tally.add(Count.FORKED);
        keepWriting(copied);
        switch (script) {
            case DRAWN -> takeTurns(copied);
            case ADMITS -> admitThroughCopy(copied);
            case NEIGHBOUR -> reachOnly(copied, chance.pick(neighbours(copied)));
            case SPLIT -> reachOnly(copied, chance.pick(otherHubs(copied)));
            case FORGOTTEN -> forgetCopy(copied);
            case UNCOMPARED -> loseComparisons(copied);
        }
        network.withhold(_ -> false);
        network.healAll();
        turn(nodes.stream().toList());
        writers = List.of();
        followAdvice(copied);
        var _ = quiet.await("two disks have written under one id");
        var _ = findings();
        // Meanwhile a node may have removed expired content.
        var _ = quiet.await("the last look at the nodes");
        ofOthers.addAll(ofRunningDisk);
        run.tell(
                new Event.ForkEnded(
                        nodes.stream()
                                .map(it -> new Event.Outcome(it.self(), it.published()))
                                .toList(),
                        ofOthers));
    }

    private boolean suits(SimulatedNode node, Script script) {
        return switch (script) {
            case DRAWN -> true;
            case ADMITS, SPLIT, FORGOTTEN, UNCOMPARED -> !node.isEdge() && nodes.hubs().size() > 1;
            case NEIGHBOUR -> node.isEdge() && !neighbours(node).isEmpty();
        };
    }

    private List<SimulatedNode> neighbours(SimulatedNode edge) {
        return nodes.without(edge).stream()
                .filter(it -> it.isEdge() && run.roles.areLinked(edge.name(), it.name()))
                .toList();
    }

    private List<SimulatedNode> otherHubs(SimulatedNode hub) {
        return nodes.hubs().stream().filter(it -> it != hub).toList();
    }

    // --- the courses

    private void takeTurns(SimulatedNode node) {
        var replica = node.self();
        writers = nodes.stream().toList();
        pace.runFor(chance.between(0, TURN_MICROS / 4));
        var idle = node.disk().copy(chance.seed());
        List<Bytes> ofIdleDisk = new ArrayList<>();
        drawnTurn(node);
        for (var left = chance.pick(List.of(1, 1, 2, 3)); left > 0; left--) {
            if (!node.self().equals(replica)) {
                return;
            }
            node.crash(false);
            var stopped = node.disk().copy(chance.seed());
            var ofStopped = ofRunningDisk;
            restore(node, idle);
            ofRunningDisk = ofIdleDisk;
            idle = stopped;
            ofIdleDisk = ofStopped;
            drawnTurn(node);
        }
    }

    private void drawnTurn(SimulatedNode node) {
        network.healAll();
        var ofNode = chance.pick(List.of(0, 50, 50, 100));
        var ofRest = chance.pick(List.of(0, 0, 50, 100));
        for (var one : nodes) {
            for (var other : nodes) {
                if (one.name().compareTo(other.name()) < 0
                        && chance.percent(one == node || other == node ? ofNode : ofRest)) {
                    cut(one, other);
                }
            }
        }
        var isUncompared = chance.percent(15);
        network.withhold(sent -> isUncompared && sent.message() instanceof PeerMessage.RunsKnown);
        if (!node.isEdge() && !nodes.isFull() && chance.percent(20)) {
            admitThrough(node);
        }
        if (chance.percent(20)) {
            var other = nodes.pick(chance);
            other.crash(false);
            other.stayDown(DOWN_MICROS);
        }
        turn(chance.percent(80) ? nodes.stream().toList() : nodes.without(node));
    }

    private void admitThroughCopy(SimulatedNode hub) {
        var copy = hub.disk().copy(chance.seed());
        turn(nodes.without(hub));
        run.tally.add(Count.RECEIVER_ROLLED_BACK);
        restore(hub, copy);
        cutAllBut(hub, List.of());
        turn(List.of(hub));
        admitThrough(hub);
        turn(nodes.stream().toList());
        turn(nodes.stream().toList());
    }

    /// Only the copy reaches `other`.
    private void reachOnly(SimulatedNode node, SimulatedNode other) {
        var copy = node.disk().copy(chance.seed());
        cutAllBut(other, List.of());
        turn(List.of(node));
        restore(node, copy);
        network.healAll();
        cutAllBut(node, List.of(other));
        cutAllBut(other, List.of(node));
        turn(List.of(node, other));
        turn(List.of(node, other));
    }

    private void writeAloneOnCopy(SimulatedNode hub) {
        var copy = hub.disk().copy(chance.seed());
        turn(List.of(hub));
        restore(hub, copy);
        cutAllBut(hub, List.of());
        for (var i = 0; i < 4; i++) {
            turn(List.of(hub));
        }
    }

    private void forgetCopy(SimulatedNode hub) {
        writeAloneOnCopy(hub);
        operator.forget(chance.pick(otherHubs(hub)), hub.self(), false, false);
        turn(List.of(hub));
    }

    private void loseComparisons(SimulatedNode hub) {
        writeAloneOnCopy(hub);
        writers = List.of();
        network.withhold(sent -> sent.message() instanceof PeerMessage.RunsKnown);
        network.healAll();
        pace.runFor(UNCOMPARED_MICROS);
    }

    // --- their steps

    private void turn(List<SimulatedNode> writing) {
        writers = writing;
        pace.runFor(chance.between(TURN_MICROS / 2, TURN_MICROS));
    }

    private void restore(SimulatedNode node, SimulatedDisk disk) {
        node.rollBack(disk, DOWN_MICROS, RolledBackVolumes.CHECK);
        ofRunningDisk = new ArrayList<>();
    }

    private void cut(SimulatedNode one, SimulatedNode other) {
        network.cut(one.name(), other.name());
        one.hint(new Input.Disconnected(other.name()));
        other.hint(new Input.Disconnected(one.name()));
    }

    private void cutAllBut(SimulatedNode node, List<SimulatedNode> reached) {
        nodes.without(node).stream()
                .filter(it -> !reached.contains(it))
                .forEach(it -> cut(node, it));
    }

    private void admitThrough(SimulatedNode hub) {
        var joiner = nodes.add();
        cutAllBut(joiner, List.of(hub));
        joiner.limitMemory(MemoryLimit.NONE);
        joiner.start();
    }

    private void keepWriting(SimulatedNode copied) {
        if (!writers.isEmpty()) {
            var node = chance.pick(writers);
            write(node, node == copied ? ofRunningDisk : ofOthers);
            update(chance.pick(writers), workload.intent(List.of()), () -> {});
        }
        run.agenda.in(chance.between(2_000, 60_000), () -> keepWriting(copied));
    }

    private void write(SimulatedNode node, List<Bytes> acknowledged) {
        var element = Bytes.of(node.name() + " " + ++writes);
        var changes =
                Change.all(
                        List.of(
                                new Change<>(
                                        TrueHistories.WRITES,
                                        new AddWinsSet.Operation.Add(List.of(element))),
                                new Change<>(
                                        TrueHistories.COUNT,
                                        new ResettableCounter.Operation.Increment(1))));
        update(node, changes, () -> acknowledged.add(element));
    }

    private static void update(SimulatedNode node, Intent changes, Runnable ifDone) {
        node.ask(
                Operator.NAME,
                Event.Kind.UPDATE,
                VectorClock.EMPTY,
                Duration.ofMillis(500),
                List.of(),
                List.of(),
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, changes),
                Asker.of(response -> {
                    if (response instanceof Response.Updated) {
                        ifDone.run();
                    }
                }));
    }

    // --- the operator

    /// Rebuilds all members of one side, if a finding stays. It prefers the side of the copied
    /// node.
    private void followAdvice(SimulatedNode copied) {
        var before = findings();
        for (var look = 0; look < MOST_LOOKS; look++) {
            pace.runFor(LOOK_MICROS);
            var now = findings();
            if (now.isEmpty() && before.isEmpty()) {
                return;
            }
            var lasting = new TreeMap<>(now);
            lasting.entrySet().retainAll(before.entrySet());
            lasting.keySet().removeIf(it -> run.roles.isEdge(it.name()));
            var sides = lasting.values();
            sides.stream()
                    .filter(side -> side.contains(copied.self()))
                    .findFirst()
                    .or(() -> sides.stream().findFirst())
                    .ifPresent(this::rebuild);
            before = now;
        }
    }

    private void rebuild(List<ReplicaId> side) {
        for (var node : nodes) {
            if (side.contains(node.self())) {
                run.tally.add(Count.REBUILT_AFTER_FORK);
                operator.depart(node, Operator.Departure.REBUILD, Duration.ofSeconds(1));
            }
        }
    }

    /// By node, the peers that its status names for another history.
    private Map<ReplicaId, List<ReplicaId>> findings() {
        var found = new TreeMap<ReplicaId, List<ReplicaId>>();
        for (var node : nodes) {
            node.inspect(status -> {
                var peers = status.faults().forks().stream().map(Faults.Fork::peer).toList();
                if (!peers.isEmpty()) {
                    found.put(status.self(), peers);
                }
            });
        }
        pace.runFor(LOOK_MICROS / 10);
        return found;
    }
}
