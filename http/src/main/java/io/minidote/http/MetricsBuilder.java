package io.minidote.http;

import io.minidote.node.NodeStatistics;
import io.minidote.node.metrics.MetricSink;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;

/// Collects the metrics of one moment.
final class MetricsBuilder implements MetricSink {

    private static final int FIRST_BUCKET = 4;
    private static final int BUCKET_STEP = 2;

    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    MetricSnapshots build() {
        return all.build();
    }

    @Override
    public void info(String name, String help, Map<String, String> values) {
        var point = InfoDataPointSnapshot.builder().labels(labels(values)).build();
        all.metricSnapshot(InfoSnapshot.builder().name(name).help(help).dataPoint(point).build());
    }

    @Override
    public void gauges(String name, String help, List<Point> points) {
        var gauge = GaugeSnapshot.builder().name(name).help(help);
        for (var point : points) {
            var labelled = GaugeDataPointSnapshot.builder().labels(labels(point.labels()));
            gauge.dataPoint(labelled.value(point.value()).build());
        }
        all.metricSnapshot(gauge.build());
    }

    @Override
    public void counters(String name, String help, List<Point> points) {
        var counter = CounterSnapshot.builder().name(name).help(help);
        for (var point : points) {
            var labelled = CounterDataPointSnapshot.builder().labels(labels(point.labels()));
            counter.dataPoint(labelled.value(point.value()).build());
        }
        all.metricSnapshot(counter.build());
    }

    private static Labels labels(Map<String, String> values) {
        var labels = Labels.builder();
        values.forEach(labels::label);
        return labels.build();
    }

    @Override
    public void durations(String name, String help, NodeStatistics.Latencies latencies) {
        histogram(
                name,
                help,
                List.of(doubling(Labels.EMPTY, latencies.counts(), latencies.seconds())));
    }

    void histogram(String name, String help, List<HistogramDataPointSnapshot> points) {
        var histogram = HistogramSnapshot.builder().name(name).help(help);
        points.forEach(histogram::dataPoint);
        all.metricSnapshot(histogram.build());
    }

    /// A histogram of durations whose buckets end at powers of two of a microsecond. Some are
    /// joined: up to 16 µs, up to 64 µs and so on.
    static HistogramDataPointSnapshot doubling(Labels labels, List<Long> counts, double seconds) {
        var buckets = ClassicHistogramBuckets.builder();
        var count = 0L;
        for (var i = 0; i < counts.size() - 1; i++) {
            count += counts.get(i);
            if (i >= FIRST_BUCKET && (i - FIRST_BUCKET) % BUCKET_STEP == 0 && i <= 24) {
                buckets.bucket((1L << i) / 1e6, count);
                count = 0;
            }
        }
        count += counts.getLast();
        buckets.bucket(Double.POSITIVE_INFINITY, count);
        return point(labels, buckets.build(), seconds);
    }

    static HistogramDataPointSnapshot point(
            Labels labels, ClassicHistogramBuckets buckets, double seconds) {
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(buckets)
                .sum(seconds)
                .build();
    }
}
