package io.minidote.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.minidote.node.NodeStatistics;
import io.minidote.node.metrics.MetricSink;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Keeps a meter for each reported metric. `minidote_log_bytes` becomes `minidote.log.bytes`, which
/// Micrometer's registry for Prometheus turns back. For one thread at a time.
final class MeterSink implements MetricSink {

    private record Series(String name, Tags tags) {}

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
        var tags =
                labels.entrySet().stream()
                        .map(label -> Tag.of(label.getKey(), label.getValue()))
                        .toList();
        gauge(name + "_info", help, Tags.of(tags), 1);
    }

    @Override
    public void gauge(String name, String help, double value) {
        gauge(name, help, Tags.empty(), value);
    }

    @Override
    public void gauge(String name, String help, OptionalLong value) {
        value.ifPresent(known -> gauge(name, help, known));
    }

    @Override
    public void gauge(
            String name, String help, String label, Map<String, ? extends Number> values) {
        values.forEach((of, value) -> gauge(name, help, Tags.of(label, of), value.doubleValue()));
    }

    private void gauge(String name, String help, Tags tags, double value) {
        report(
                new Series(name, tags),
                value,
                0,
                (dotted, sample) ->
                        Gauge.builder(dotted, sample, it -> it.value)
                                .description(help)
                                .tags(tags)
                                .register(registry));
    }

    @Override
    public void pairs(
            String name,
            String help,
            String keyLabel,
            String valueLabel,
            Map<String, String> pairs) {
        pairs.forEach(
                (key, value) -> gauge(name, help, Tags.of(keyLabel, key, valueLabel, value), 1));
    }

    @Override
    public void counter(String name, String help, long value) {
        counter(name, help, Tags.empty(), (double) value);
    }

    @Override
    public void counter(
            String name, String help, String label, Map<String, ? extends Number> values) {
        values.forEach((of, value) -> counter(name, help, Tags.of(label, of), value.doubleValue()));
    }

    private void counter(String name, String help, Tags tags, double value) {
        report(
                new Series(name, tags),
                value,
                0,
                (dotted, sample) ->
                        FunctionCounter.builder(dotted, sample, it -> it.value)
                                .description(help)
                                .tags(tags)
                                .register(registry));
    }

    /// Micrometer takes no finished histogram, so a timer gets the count and the sum.
    @Override
    public void durations(String name, String help, NodeStatistics.Latencies latencies) {
        var count = latencies.counts().stream().mapToLong(Long::longValue).sum();
        report(
                new Series(name.replace("_seconds", ""), Tags.empty()),
                latencies.seconds(),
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
            Series series,
            double value,
            long count,
            BiFunction<String, Sample, Meter> registration) {
        var sample = samples.computeIfAbsent(series, _ -> new Sample());
        sample.value = value;
        sample.count = count;
        sample.isReported = true;
        if (sample.meter == null) {
            sample.meter = registration.apply(series.name().replace('_', '.'), sample);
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
