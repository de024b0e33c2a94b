package io.minidote.node.metrics;

import io.minidote.node.DiskSpace;
import io.minidote.node.FleetResources;
import io.minidote.node.Node;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Metrics of resources that run out unless an operator acts: disk space and certificates.
public final class ResourceMetrics {

    private final Optional<Node> started;
    private final Map<String, Instant> doorCertificateEnds;

    /// @param started the node, once it has read its data
    /// @param doorCertificateEnds the earliest end in each file of the doors, by its setting
    public ResourceMetrics(Optional<Node> started, Map<String, Instant> doorCertificateEnds) {
        this.started = started;
        this.doorCertificateEnds = doorCertificateEnds;
    }

    public void report(MetricSink metrics) {
        started.ifPresent(node -> disk(DiskSpace.of(node), metrics));
        certificates(metrics);
        started.ifPresent(node -> edges(FleetResources.of(node), metrics));
    }

    private static void edges(FleetResources fleet, MetricSink metrics) {
        metrics.gauge(
                "minidote_edge_certificate_expiry_timestamp_seconds",
                "At the last uplink of an edge: earliest expiry of its certificates for peers, since 1970.",
                "edge",
                fleet.certificateEnds());
        metrics.gauge(
                "minidote_edge_disk_size_bytes",
                "At the last uplink of an edge: size of the file system of its data.dir.",
                "edge",
                fleet.diskSizes());
        metrics.gauge(
                "minidote_edge_disk_free_bytes",
                "At the last uplink of an edge: free space of the file system of its data.dir.",
                "edge",
                fleet.diskFree());
    }

    private static void disk(DiskSpace disk, MetricSink metrics) {
        metrics.gauge(
                "minidote_disk_size_bytes",
                "Size of the file system of data.dir; absent if it reports none.",
                disk.size());
        metrics.gauge(
                "minidote_disk_free_bytes",
                "Free space of the file system of data.dir; absent if it reports no size.",
                disk.free());
        metrics.gauge(
                "minidote_snapshot_newest_bytes",
                "Size of the newest snapshot.",
                disk.newestSnapshot());
        metrics.gauge(
                "minidote_snapshot_max_bytes",
                "Largest snapshot that the disk has room for; beyond it updates are refused.",
                disk.largestSnapshot());
    }

    private void certificates(MetricSink metrics) {
        var ends = new TreeMap<>(doorCertificateEnds);
        started.ifPresent(node -> ends.putAll(node.certificateEnds()));
        var seconds = new TreeMap<String, Long>();
        ends.forEach((setting, end) -> seconds.put(setting, end.getEpochSecond()));
        metrics.gauge(
                "minidote_certificate_expiry_timestamp_seconds",
                "Earliest expiry of the certificates in use, since 1970, by the setting that names their file.",
                "setting",
                seconds);
    }
}
