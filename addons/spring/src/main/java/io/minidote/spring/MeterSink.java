package io.minidote.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.minidote.node.NodeStatistics;
import io.minidote.node.metrics.MetricSink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Keeps a meter for each reported metric. `minidote_log_bytes` becomes `minidote.log.bytes`, which
/// Micrometer's registry for Prometheus turns back. For one thread at a time.
final class MeterSink implements MetricSink {

    private record Series(String name, Map<String, String> labels) {}

    /// The latest value, which the registry reads on its own threads.
    private static final class Sample {
        volatile double value;
        volatile long count;
        boolean isReported;
        @Nullable Meter meter;
    }

    private final MeterRegistry registry;
    private final Map<Series, Sample> samples = new HashMap<>();

    MeterSink(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void info(String name, String help, Map<String, String> labels) {
        gauges(name + "_info", help, List.of(new Point(labels, 1)));
    }

    @Override
    public void gauges(String name, String help, List<Point> points) {
        for (var point : points) {
            report(
                    name,
                    point,
                    0,
                    (dotted, sample) ->
                            Gauge.builder(dotted, sample, it -> it.value)
                                    .description(help)
                                    .tags(tags(point))
                                    .register(registry));
        }
    }

    @Override
    public void counters(String name, String help, List<Point> points) {
        for (var point : points) {
            report(
                    name,
                    point,
                    0,
                    (dotted, sample) ->
                            FunctionCounter.builder(dotted, sample, it -> it.value)
                                    .description(help)
                                    .tags(tags(point))
                                    .register(registry));
        }
    }

    private static List<Tag> tags(Point point) {
        return point.labels().entrySet().stream()
                .map(label -> Tag.of(label.getKey(), label.getValue()))
                .toList();
    }

    /// Micrometer takes no finished histogram, so a timer gets the count and the sum.
    @Override
    public void durations(String name, String help, NodeStatistics.Latencies latencies) {
        var count = latencies.counts().stream().mapToLong(Long::longValue).sum();
        report(
                name.replace("_seconds", ""),
                new Point(Map.of(), latencies.seconds()),
                count,
                (dotted, sample) ->
                        FunctionTimer.builder(
                                        dotted,
                                        sample,
                                        it -> it.count,
                                        it -> it.value,
                                        TimeUnit.SECONDS)
                                .description(help)
                                .register(registry));
    }

    private void report(
            String name, Point point, long count, BiFunction<String, Sample, Meter> registration) {
        var sample = samples.computeIfAbsent(new Series(name, point.labels()), _ -> new Sample());
        sample.value = point.value();
        sample.count = count;
        sample.isReported = true;
        if (sample.meter == null) {
            sample.meter = registration.apply(name.replace('_', '.'), sample);
        }
    }

    /// Removes the meters that got no value since the last call.
    void removeUnreported() {
        for (var sample : samples.values()) {
            if (!sample.isReported && sample.meter != null) {
                registry.remove(sample.meter);
            }
        }
        samples.values().removeIf(sample -> !sample.isReported);
        samples.values().forEach(sample -> sample.isReported = false);
    }
}
