package io.minidote.node.metrics;

import io.minidote.node.NodeStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// The receiver of the metrics of one moment. Their names are those of Prometheus.
public interface MetricSink {

    /// One value of a metric.
    record Point(Map<String, String> labels, double value) {}

    /// @param name without `_info`
    void info(String name, String help, Map<String, String> labels);

    void gauges(String name, String help, List<Point> points);

    default void gauge(String name, String help, double value) {
        gauges(name, help, List.of(new Point(Map.of(), value)));
    }

    default void gauge(String name, String help, long value) {
        gauge(name, help, (double) value);
    }

    default void gauge(String name, String help, boolean value) {
        gauge(name, help, value ? 1 : 0);
    }

    /// An unknown value has no sample.
    default void gauge(String name, String help, OptionalLong value) {
        gauges(
                name,
                help,
                value.stream().mapToObj(known -> new Point(Map.of(), (double) known)).toList());
    }

    /// A gauge for each value of a label.
    default void gauge(
            String name, String help, String label, Map<String, ? extends Number> values) {
        gauges(name, help, points(label, values));
    }

    /// A gauge of 1 for each entry, with its key and its value as labels.
    default void pairs(
            String name,
            String help,
            String keyLabel,
            String valueLabel,
            Map<String, String> pairs) {
        var points = new ArrayList<Point>();
        pairs.forEach(
                (key, value) -> points.add(new Point(Map.of(keyLabel, key, valueLabel, value), 1)));
        gauges(name, help, points);
    }

    /// @param name without `_total`
    void counters(String name, String help, List<Point> points);

    default void counter(String name, String help, long value) {
        counters(name, help, List.of(new Point(Map.of(), (double) value)));
    }

    /// A counter for each value of a label.
    default void counter(
            String name, String help, String label, Map<String, ? extends Number> values) {
        counters(name, help, points(label, values));
    }

    void durations(String name, String help, NodeStatistics.Latencies latencies);

    private static List<Point> points(String label, Map<String, ? extends Number> values) {
        var points = new ArrayList<Point>();
        values.forEach(
                (of, value) -> points.add(new Point(Map.of(label, of), value.doubleValue())));
        return points;
    }
}
