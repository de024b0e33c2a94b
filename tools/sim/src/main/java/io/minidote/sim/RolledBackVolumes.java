package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.tally.Count;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/// Restores the volumes of nodes from earlier snapshots. Such a node starts under its old id, and
/// only the check of its identity keeps it from using its dots again.
///
/// The check is promised to work if the node reaches a member that has its later updates. So all
/// members have one of these, the snapshot names another hub, and the check outlasts each cut.
///
/// A node that has only received since the snapshot is rolled back too, once all members have
/// stable events that the snapshot lacks. It starts cut off, with an ordinary check, and serves.
final class RolledBackVolumes {

    /// The check at an ordinary start: three greetings, as at a real node.
    static final Duration CHECK = Duration.ofMillis(300);

    static final Duration LONG_CHECK = Duration.ofMinutes(1);

    private static final int MOST = 2;

    private static final long QUIET_MICROS = 500_000;
    private static final long BEHIND_MICROS = 100_000;

    /// No message outlasts this time. A real link delivers none to a later process.
    private static final long LATEST_MESSAGE_MICROS = 2_000_000;

    private final Run run;
    private final Nodes nodes;
    private final Network network;
    private final List<Session> sessions;
    private final Operator operator;
    private final Chance chance;

    /// A start waits only for the other hubs that its data names.
    private boolean namesOtherHub;

    RolledBackVolumes(
            Run run, Nodes nodes, Network network, Operator operator, List<Session> sessions) {
        this.network = network;
        this.sessions = sessions;
        this.run = run;
        this.nodes = nodes;
        this.operator = operator;
        chance = Feature.IDENTITY_CHECKS.chance(run.setup.seed());
        // A voter on an older disk is outside P14. The queue of a slow link has no maximum time.
        if (run.has(Feature.IDENTITY_CHECKS)
                && !run.has(Feature.STRONG_KEYS)
                && !run.has(Feature.SLOW_LINKS)) {
            later(this::takeSnapshot);
        }
    }

    private void later(Runnable next) {
        run.agenda.in(
                chance.between(10_000, 100_000),
                () -> {
                    if (!run.isCalm && run.tally.of(Count.VOLUME_ROLLED_BACK) < MOST) {
                        next.run();
                    }
                });
    }

    private void takeSnapshot() {
        var node = nodes.pick(chance);
        if (isOrdinaryMember(node) && chance.percent(50)) {
            fallBehind(node);
        } else {
            takeSnapshot(node);
        }
    }

    /// Lets a node miss some updates, and pauses the sessions. So it may only receive afterwards.
    private void fallBehind(SimulatedNode node) {
        nodes.without(node).forEach(it -> network.interrupt(node.name(), it.name(), BEHIND_MICROS));
        run.agenda.in(
                BEHIND_MICROS / 2,
                () -> {
                    var until = run.agenda.micros() + QUIET_MICROS;
                    sessions.forEach(session -> session.pauseUntil(until));
                });
        run.agenda.in(BEHIND_MICROS, () -> takeSnapshot(node));
    }

    private void takeSnapshot(SimulatedNode node) {
        if (nodes.contains(node)
                && isOrdinaryMember(node)
                && node.published().clock().equals(node.durable())) {
            var replica = node.self();
            var copy = node.disk().copy(chance.seed());
            var saved = node.durable();
            namesOtherHub =
                    node.published().membership().hubs().stream()
                            .anyMatch(hub -> !hub.equals(replica));
            later(() -> rollBack(node, replica, copy, saved));
        } else {
            later(this::takeSnapshot);
        }
    }

    private void rollBack(
            SimulatedNode node, ReplicaId replica, SimulatedDisk copy, VectorClock saved) {
        if (!nodes.contains(node) || !node.self().equals(replica)) {
            later(this::takeSnapshot);
            return;
        }
        var issued = saved.get(replica);
        var mayRollBack =
                operator.isDone()
                        && operator.mayLose(node)
                        && nodes.stream().allMatch(this::isOrdinaryMember);
        var downFor = run.has(Feature.UNRELIABLE_LINKS) ? LATEST_MESSAGE_MICROS : 50_000;
        if (mayRollBack && !namesOtherHub) {
            later(this::takeSnapshot);
        } else if (mayRollBack
                && !hasNeighbour(node)
                && nodes.stream().allMatch(it -> it.published().clock().get(replica) > issued)) {
            run.tally.add(Count.VOLUME_ROLLED_BACK);
            node.rollBack(copy, downFor, LONG_CHECK);
            later(this::takeSnapshot);
        } else if (mayRollBack && hasOnlyReceived(node, saved)) {
            run.tally.add(Count.RECEIVER_ROLLED_BACK);
            node.rollBack(copy, downFor, CHECK);
            var cutFor = downFor + chance.between(0, 2 * QUIET_MICROS);
            nodes.without(node).forEach(it -> network.interrupt(node.name(), it.name(), cutFor));
        } else {
            later(() -> rollBack(node, replica, copy, saved));
        }
    }

    /// An edge serves if an edge of its site finds the copy before a hub does. It then issues dots
    /// again, although it sends none of them.
    private static boolean hasNeighbour(SimulatedNode node) {
        var membership = node.published().membership();
        return membership.isEdge(node.self()) && membership.siteOf(node.self()).size() > 1;
    }

    private boolean hasOnlyReceived(SimulatedNode node, VectorClock saved) {
        var issued = saved.get(node.self());
        return node.isUp()
                && node.durable().get(node.self()) == issued
                && nodes.stream()
                        .map(SimulatedNode::published)
                        .allMatch(view ->
                                view.clock().get(node.self()) == issued
                                        && view.stable().total() > saved.total());
    }

    /// Whether a node runs on an intact disk, and its members are the present nodes.
    private boolean isOrdinaryMember(SimulatedNode node) {
        var membership = node.published().membership();
        var replicas = new TreeSet<>(nodes.stream().map(SimulatedNode::self).toList());
        return replicas.size() > 1
                && !node.volume.isDamaged()
                && !node.volume.isRolledBack()
                && node.hasNothingAside()
                && membership.remaining().equals(replicas);
    }
}
