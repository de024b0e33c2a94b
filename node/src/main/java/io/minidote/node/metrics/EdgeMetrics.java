package io.minidote.node.metrics;

import io.minidote.node.NodeStatistics;
import io.minidote.node.report.EdgesReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Metrics of the edges at a hub, and of the uplink at an edge.
final class EdgeMetrics {

    private static final String EDGE = "edge";

    private EdgeMetrics() {}

    static void report(NodeStatistics node, MetricSink metrics) {
        var replica = node.replica();
        var membership = replica.membership();
        metrics.gauge("minidote_is_edge", "1 at an edge, 0 at a hub.", node.uplink().isPresent());
        metrics.gauge(
                "minidote_hubs",
                "Members of the cluster that are no edges.",
                membership.hubs().size());

        var edges = EdgesReport.of(replica).edges();
        var uplinks = new TreeMap<String, String>();
        var ages = new TreeMap<String, Double>();
        edges.forEach((edge, contact) -> {
            contact.uplink().ifPresent(hub -> uplinks.put(edge.name(), hub.name()));
            contact.contactAgo().ifPresent(age -> ages.put(edge.name(), seconds(age)));
        });
        var heldBack = new TreeMap<String, Long>();
        for (var member : replica.members()) {
            var contact = edges.get(member.replica());
            if (contact != null && contact.uplink().isEmpty()) {
                heldBack.put(member.replica().name(), member.behind());
            }
        }
        metrics.pairs(
                "minidote_edge_uplink",
                "At a hub: 1 for each edge that is online, with its uplink.",
                EDGE,
                "uplink",
                uplinks);
        metrics.gauge(
                "minidote_edge_contact_seconds",
                "At a hub: time since the last contact of an edge with any hub.",
                EDGE,
                ages);
        metrics.gauge(
                "minidote_edge_held_back_updates",
                "At a hub: updates whose metadata stays in memory until an offline edge returns.",
                EDGE,
                heldBack);

        var uplink = node.uplink();
        metrics.gauges(
                "minidote_uplink_up",
                "At an edge: 1 while it talks to a hub, else 0.",
                sample(uplink.map(it -> it.hub().isPresent() ? 1 : 0)));
        metrics.gauges(
                "minidote_uplink_contact_seconds",
                "At an edge: time since the last message of a hub.",
                sample(uplink.flatMap(it -> it.sinceContact()).map(EdgeMetrics::seconds)));
        metrics.gauges(
                "minidote_uplink_unsent_updates",
                "At an edge: its own updates that no hub has confirmed.",
                sample(uplink.map(it -> it.unsent())));
    }

    private static List<MetricSink.Point> sample(Optional<? extends Number> value) {
        return value.stream().map(it -> new MetricSink.Point(Map.of(), it.doubleValue())).toList();
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }
}
