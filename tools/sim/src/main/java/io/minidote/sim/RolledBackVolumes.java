package io.minidote.sim;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.sim.random.Chance;
import java.time.Duration;
import java.util.TreeSet;

/// Restores the volumes of nodes from earlier snapshots. Such a node starts under its old id, and
/// only the check of its identity keeps it from using its dots again.
///
/// The check is promised to work if the node reaches a member that has its later updates. So all
/// members have one of these, and the check outlasts each cut.
final class RolledBackVolumes {

    /// The check at an ordinary start: three greetings, as at a real node.
    static final Duration CHECK = Duration.ofMillis(300);

    static final Duration LONG_CHECK = Duration.ofMinutes(1);

    private static final int MOST = 2;

    /// No message outlasts this time. A real link delivers none to a later process.
    private static final long LATEST_MESSAGE_MICROS = 2_000_000;

    private final Run run;
    private final Nodes nodes;
    private final Operator operator;
    private final Chance chance;

    RolledBackVolumes(Run run, Nodes nodes, Operator operator) {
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
        if (isOrdinaryMember(node) && node.published().clock().equals(node.durable())) {
            var replica = node.self();
            var copy = node.disk().copy(chance.seed());
            var issued = node.durable().get(replica);
            later(() -> rollBack(node, replica, copy, issued));
        } else {
            later(this::takeSnapshot);
        }
    }

    private void rollBack(SimulatedNode node, ReplicaId replica, SimulatedDisk copy, long issued) {
        if (!nodes.contains(node) || !node.self().equals(replica)) {
            later(this::takeSnapshot);
        } else if (operator.isDone()
                && operator.mayLose(node)
                && nodes.stream().allMatch(this::isOrdinaryMember)
                && nodes.stream().allMatch(it -> it.published().clock().get(replica) > issued)) {
            run.tally.add(Count.VOLUME_ROLLED_BACK);
            node.rollBack(copy, run.has(Feature.UNRELIABLE_LINKS) ? LATEST_MESSAGE_MICROS : 50_000);
            later(this::takeSnapshot);
        } else {
            later(() -> rollBack(node, replica, copy, issued));
        }
    }

    /// Whether a node runs on an intact disk, and its members are the present nodes.
    private boolean isOrdinaryMember(SimulatedNode node) {
        var membership = node.published().membership();
        var replicas = new TreeSet<>(nodes.stream().map(SimulatedNode::self).toList());
        return replicas.size() > 1
                && !node.isDamaged()
                && !node.isRolledBack()
                && node.hasNothingAside()
                && membership.remaining().equals(replicas);
    }
}
