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
import java.util.OptionalLong;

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
        var labels = Labels.builder();
        values.forEach(labels::label);
        all.metricSnapshot(
                InfoSnapshot.builder()
                        .name(name)
                        .help(help)
                        .dataPoint(InfoDataPointSnapshot.builder().labels(labels.build()).build())
                        .build());
    }

    @Override
    public void gauge(String name, String help, double value) {
        all.metricSnapshot(
                GaugeSnapshot.builder()
                        .name(name)
                        .help(help)
                        .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
                        .build());
    }

    @Override
    public void gauge(String name, String help, OptionalLong value) {
        var gauge = GaugeSnapshot.builder().name(name).help(help);
        value.ifPresent(known ->
                gauge.dataPoint(GaugeDataPointSnapshot.builder().value((double) known).build()));
        all.metricSnapshot(gauge.build());
    }

    @Override
    public void gauge(
            String name, String help, String label, Map<String, ? extends Number> values) {
        var gauge = GaugeSnapshot.builder().name(name).help(help);
        values.forEach((of, value) ->
                gauge.dataPoint(
                        GaugeDataPointSnapshot.builder()
                                .labels(Labels.of(label, of))
                                .value(value.doubleValue())
                                .build()));
        all.metricSnapshot(gauge.build());
    }

    @Override
    public void pairs(
            String name,
            String help,
            String keyLabel,
            String valueLabel,
            Map<String, String> pairs) {
        var gauge = GaugeSnapshot.builder().name(name).help(help);
        pairs.forEach((key, value) ->
                gauge.dataPoint(
                        GaugeDataPointSnapshot.builder()
                                .labels(Labels.of(keyLabel, key, valueLabel, value))
                                .value(1)
                                .build()));
        all.metricSnapshot(gauge.build());
    }

    @Override
    public void counter(String name, String help, long value) {
        all.metricSnapshot(
                CounterSnapshot.builder()
                        .name(name)
                        .help(help)
                        .dataPoint(CounterDataPointSnapshot.builder().value((double) value).build())
                        .build());
    }

    @Override
    public void counter(
            String name, String help, String label, Map<String, ? extends Number> values) {
        var counter = CounterSnapshot.builder().name(name).help(help);
        values.forEach((of, value) ->
                counter.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .labels(Labels.of(label, of))
                                .value(value.doubleValue())
                                .build()));
        all.metricSnapshot(counter.build());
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
