package io.minidote.node.metrics;

import io.minidote.node.NodeStatistics;
import io.minidote.node.metrics.MetricSink.Point;
import io.minidote.node.report.NearReport;
import java.util.Map;

/// Metrics of the group of near hubs.
final class NearMetrics {

    /// Shards may use the same node names. Operators often give the label `cluster` to their
    /// targets.
    private static final String CLUSTER = "cluster_id";

    private NearMetrics() {}

    static void report(NodeStatistics node, MetricSink metrics) {
        var near = node.near();
        var self = node.replica().self().name();
        var cluster = "%016x".formatted(node.replica().cluster());
        metrics.gauges(
                "minidote_near_member_up",
                "For each other member of this node's near group: 1 while it is heard, else 0.",
                near.members().stream()
                        .filter(name -> !name.equals(self))
                        .map(name ->
                                new Point(
                                        Map.of(CLUSTER, cluster, "member", name),
                                        near.absent().contains(name)
                                                        || near.stopped().contains(name)
                                                ? 0
                                                : 1))
                        .toList());
        metrics.gauges(
                "minidote_near_primary",
                "1 for the hub that runs the commands of this node's Redis clients.",
                near.primary().stream()
                        .map(name -> new Point(Map.of(CLUSTER, cluster, "primary", name), 1))
                        .toList());
        metrics.gauge(
                "minidote_near_is_primary",
                "1 while this node is the primary of its near group, else 0.",
                near.role() == NearReport.Role.PRIMARY);
        metrics.counter(
                "minidote_near_primary_changes",
                "Changes of the primary that this node has seen.",
                near.changes());
        metrics.gauge(
                "minidote_near_relayed_connections",
                "Redis connections that this node relays to its primary, or runs for its followers.",
                near.relayed());
        metrics.counter(
                "minidote_near_uncopied_replies",
                "Replies that left without a second copy, because no follower confirmed in time.",
                near.uncopied());
        metrics.gauge(
                "minidote_near_distant_at_site",
                "Hubs with this node's node.site that are too distant for its near group.",
                near.distantAtSite().size());
    }
}
