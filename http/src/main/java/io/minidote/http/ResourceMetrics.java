package io.minidote.http;

import io.minidote.node.DiskSpace;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.TreeMap;

/// Metrics of resources that run out unless an operator acts: disk space and certificates.
final class ResourceMetrics implements MultiCollector {

    private final HttpBackend backend;

    ResourceMetrics(HttpBackend backend) {
        this.backend = backend;
    }

    @Override
    public MetricSnapshots collect() {
        var metrics = new MetricsBuilder();
        backend.node().ifPresent(node -> disk(DiskSpace.of(node), metrics));
        certificates(metrics);
        return metrics.build();
    }

    private static void disk(DiskSpace disk, MetricsBuilder metrics) {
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

    private void certificates(MetricsBuilder metrics) {
        var ends = new TreeMap<>(backend.certificateEnds());
        backend.node().ifPresent(node -> ends.putAll(node.certificateEnds()));
        var seconds = new TreeMap<String, Long>();
        ends.forEach((setting, end) -> seconds.put(setting, end.getEpochSecond()));
        metrics.gauge(
                "minidote_certificate_expiry_timestamp_seconds",
                "Earliest expiry of the certificates in use, since 1970, by the setting that names their file.",
                "setting",
                seconds);
    }
}
