package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Adds nodes to the cluster and removes them, forgets those that will not return, and reports them
/// as gone to nodes that wait for them.
final class Operator {

    /// The ways in which a member leaves.
    enum Departure {
        /// The cluster can spare the node, which may be removed afterwards.
        ALONE,
        /// The node starts again afterwards.
        AND_RETURN,
        REBUILD,
        /// The node is removed from a quiet cluster.
        FOR_GOOD
    }

    /// The sender of an operator's requests.
    static final String NAME = "operator";

    private static final long AGAIN_MICROS = 250_000;
    private static final int MOST_REMOVED = 2;

    /// Number of checks after which a member with a successor counts as stuck.
    private static final int PATIENCE = 40;

    private final Run run;
    private final Nodes nodes;
    private final Chance chance;
    private int removed;
    private int asked;

    /// For each member that has a successor and that others still wait for, the number of
    /// consecutive checks that found this.
    private final Map<ReplicaId, Integer> replacedFor = new TreeMap<>();

    /// The replicas that have left together with others. Their nodes will archive their disks.
    private final Set<ReplicaId> departed = new TreeSet<>();

    /// Number of disks that are about to be restored.
    private int restoring;

    /// Number of nodes that were asked to leave and have not answered.
    private int leaving;

    /// Number of requests to forget a replica that are planned or not answered.
    private int forgetting;

    Operator(Run run, Nodes nodes, Chance chance) {
        this.run = run;
        this.nodes = nodes;
        this.chance = chance;
        run.agenda.in(AGAIN_MICROS, this::seeToTheDead);
    }

    /// Whether the operator has nothing left to do: no node to forget, as far as the remaining
    /// members know, no disk to restore, and no node that is about to leave.
    boolean isDone() {
        return dead().isEmpty() && restoring == 0 && leaving == 0 && forgetting == 0;
    }

    /// Members whose node no longer exists. A new node of the same name lets them be forgotten by
    /// itself.
    private Set<ReplicaId> dead() {
        var names = nodes.stream().map(SimulatedNode::name).collect(Collectors.toSet());
        var dead = new TreeSet<ReplicaId>();
        for (var node : nodes) {
            dead.addAll(node.published().membership().remaining());
        }
        dead.removeIf(replica -> names.contains(replica.name()));
        return dead;
    }

    private void seeToTheDead() {
        for (var replica : dead()) {
            forget(chance.pick(nodes.hubs()), replica, ++asked % 8 == 0, asked % 2 == 0);
        }
        seeToTheReplaced();
        seeToTheStuck();
        run.agenda.in(AGAIN_MICROS, this::seeToTheDead);
    }

    /// Forgets members that have a successor, if the successor can't do that. It does so by itself
    /// when it is complete; but after a forced separation it may be complete on the other side
    /// only. Then the members that wait for the earlier replica are asked to forget it.
    private void seeToTheReplaced() {
        var replicas = nodes.stream().map(SimulatedNode::self).collect(Collectors.toSet());
        var waiting = new TreeMap<ReplicaId, List<SimulatedNode>>();
        for (var node : nodes.hubs()) {
            node.published().membership().remaining().stream()
                    .filter(member -> !replicas.contains(member))
                    .forEach(member ->
                            waiting.computeIfAbsent(member, _ -> new ArrayList<>()).add(node));
        }
        replacedFor.keySet().retainAll(waiting.keySet());
        waiting.forEach((replaced, by) -> {
            int rounds = replacedFor.merge(replaced, 1, Integer::sum);
            if (rounds > PATIENCE) {
                // One after the other: a replica that is about to join can forget none.
                forget(by.get(rounds / 8 % by.size()), replaced, rounds % 8 == 0, false);
            }
        });
    }

    /// Helps a cluster that can't continue by itself. If no replica is complete, because the disks
    /// of the complete ones are lost or restored, the nodes with data wait for every node they
    /// know. If one of these is lost for good, the node with the most data is told to continue. If
    /// no node has data, and one that has started over waits for members that no longer exist, that
    /// one is told to found a cluster.
    private void seeToTheStuck() {
        var hubs = nodes.hubs();
        if (hubs.stream().allMatch(node -> !node.hasServed() || isJoining(node))) {
            hubs.stream()
                    .filter(node -> node.published().membership().cluster() != 0)
                    .max(Comparator.comparing(node -> node.published().clock().total()))
                    .filter(node -> !nodes.haveAll(waitedFor(node)))
                    .ifPresent(this::found);
        }
        if (restoring == 0 && hubs.stream().allMatch(Operator::isUpAndEmpty)) {
            hubs.stream()
                    .filter(SimulatedNode::startedOver)
                    .findFirst()
                    .ifPresent(this::foundEmpty);
        }
    }

    /// The edges of the lost cluster can't join the new one with their data.
    private void foundEmpty(SimulatedNode hub) {
        for (var node : nodes) {
            if (node.isEdge() && !node.durable().isEmpty()) {
                node.lose();
                restart(node);
            }
        }
        found(hub);
    }

    /// Whether a node has data, and its replica is not admitted.
    private static boolean isJoining(SimulatedNode node) {
        var membership = node.published().membership();
        return membership.cluster() != 0 && !membership.contains(node.self());
    }

    private void found(SimulatedNode node) {
        run.groups.toldToFound.add(node.self());
        node.hint(new Input.FoundCluster());
    }

    /// The names of the nodes that a node with data waits for while no peer is complete: the
    /// configured ones, and the members in its data.
    private static Set<String> waitedFor(SimulatedNode node) {
        var names = new TreeSet<>(node.peers());
        node.published().membership().hubs().forEach(member -> names.add(member.name()));
        return names;
    }

    private static boolean isUpAndEmpty(SimulatedNode node) {
        return node.isUp() && node.durable().isEmpty();
    }

    /// Adds a node with an empty disk and a new name.
    void join() {
        if (!nodes.isFull()) {
            run.tally.add(Count.NODE_JOINED);
            nodes.add(run.roles.nextRole()).start();
        }
    }

    /// Starts a copy of a node's disk in another node, beside the original.
    void copy(SimulatedNode node) {
        if (!nodes.isFull() && node.hasServed() && !node.volume.isDamaged()) {
            run.tally.add(Count.DISK_COPIED);
            var copy = nodes.add(run.roles.role(node.name()));
            copy.volume.putIn(node.disk().copy(chance.seed()));
            copy.runReleaseOf(node);
            copy.start();
        }
    }

    /// Restores an earlier state of a disk, unless a node begins to leave meanwhile: a leaving node
    /// relies on the disks of others. So does a node on a volume that was rolled back.
    void restore(SimulatedNode node) {
        if (node.volume.isDamaged()) {
            return;
        }
        var copy = node.disk().copy(chance.seed());
        var replica = node.self();
        restoring++;
        run.agenda.in(
                chance.between(50_000, 1_000_000),
                () -> {
                    restoring--;
                    if (leaving == 0
                            && nodes.contains(node)
                            && node.self().equals(replica)
                            && nodes.stream().noneMatch(it -> it.volume.isRolledBack())) {
                        run.tally.add(Count.DISK_RESTORED);
                        node.lose();
                        node.volume.putIn(copy);
                        restart(node);
                    }
                });
    }

    /// Asks a node to leave. Afterwards it is removed, or starts again after a while.
    void leave(SimulatedNode node) {
        if (mayRemove(node)) {
            depart(node, Departure.ALONE, Duration.ofMillis(chance.between(100, 3_000)));
        }
    }

    /// Asks a node to leave, even if it may be the last member.
    void depart(SimulatedNode node, Departure how, Duration timeout) {
        var replica = node.self();
        leaving++;
        run.tell(new Event.AskedToLeave(replica, how == Departure.FOR_GOOD));
        node.ask(
                NAME,
                Event.Kind.LEAVE,
                VectorClock.EMPTY,
                timeout,
                List.of(),
                List.of(),
                how == Departure.REBUILD ? Input.Rebuild::new : Input.Leave::new,
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        leaving--;
                        if (response instanceof Response.Left) {
                            run.tally.add(Count.LEFT);
                            run.tell(new Event.Left(replica, nodes.elsewhere(node)));
                            left(node, how);
                        } else {
                            run.tally.add(Count.STAYED);
                        }
                    }

                    @Override
                    public void lost() {
                        leaving--;
                    }
                });
    }

    private void left(SimulatedNode node, Departure how) {
        if (how == Departure.REBUILD) {
            return;
        }
        node.crash(false);
        if (how == Departure.FOR_GOOD
                || how == Departure.ALONE && mayRemove(node) && chance.percent(70)) {
            remove(node);
        } else {
            if (how == Departure.AND_RETURN) {
                departed.add(node.self());
            }
            restart(node);
        }
    }

    /// Destroys a node and its disk.
    void destroy(SimulatedNode node) {
        if (mayRemove(node)) {
            run.tally.add(Count.NODE_DESTROYED);
            remove(node);
        }
    }

    /// Removes a node with its disk, even if the cluster cannot spare it.
    void remove(SimulatedNode node) {
        removed++;
        node.lose();
        nodes.remove(node);
    }

    /// Whether a node may be removed with its disk. Data that only this disk has is lost; if that
    /// were all data, there would be nothing to check.
    private boolean mayRemove(SimulatedNode node) {
        return removed < MOST_REMOVED && nodes.contains(node) && maySpare(node);
    }

    /// Whether a node may lose its disk: not while another leaves, which relies on it, and only if
    /// another node has once been complete. Data that only this disk has is lost, and if that were
    /// everything there would be nothing to check.
    boolean mayLose(SimulatedNode node) {
        return leaving == 0 && nodes.without(node).stream().anyMatch(this::keepsData);
    }

    /// Whether enough other nodes have once been complete for the cluster to continue.
    boolean maySpare(SimulatedNode node) {
        var needed = node.isEdge() ? 1 : 2;
        return nodes.without(node).stream().filter(this::keepsData).count() >= needed;
    }

    private boolean keepsData(SimulatedNode node) {
        return !node.isEdge() && node.hasServed() && !departed.contains(node.self());
    }

    private void restart(SimulatedNode node) {
        run.agenda.in(chance.between(10_000, 1_000_000), node::start);
    }

    /// Asks a node to forget some replicas, which may be alive, and repeats that until it has.
    void keepForgetting(SimulatedNode asked, List<ReplicaId> replicas, boolean force, long micros) {
        for (var replica : replicas) {
            if (asked.published().membership().remains(replica)) {
                forget(asked, replica, force, false);
            }
        }
        if (micros > AGAIN_MICROS) {
            forgetting++;
            run.agenda.in(
                    AGAIN_MICROS,
                    () -> {
                        forgetting--;
                        keepForgetting(asked, replicas, force, micros - AGAIN_MICROS);
                    });
        }
    }

    void forget(SimulatedNode asked, ReplicaId replica, boolean force, boolean diskDestroyed) {
        forgetting++;
        run.groups.forcedRemovals += force ? 1 : 0;
        asked.ask(
                NAME,
                Event.Kind.FORGET,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> new Input.Forget(id, replica.toString(), force, diskDestroyed),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        forgetting--;
                        if (response instanceof Response.Forgotten) {
                            run.tally.add(force ? Count.FORGOTTEN_BY_FORCE : Count.FORGOTTEN);
                        } else {
                            run.groups.forcedRemovals -= force ? 1 : 0;
                            run.tally.add(Count.FORGET_REFUSED);
                        }
                    }

                    @Override
                    public void lost() {
                        forgetting--;
                    }
                });
    }
}
