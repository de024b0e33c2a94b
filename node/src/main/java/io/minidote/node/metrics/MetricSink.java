package io.minidote.node.metrics;

import io.minidote.node.NodeStatistics;
import java.util.Map;
import java.util.OptionalLong;

/// The receiver of the metrics of one moment. Their names are those of Prometheus.
public interface MetricSink {

    /// @param name without `_info`
    void info(String name, String help, Map<String, String> labels);

    void gauge(String name, String help, double value);

    default void gauge(String name, String help, long value) {
        gauge(name, help, (double) value);
    }

    default void gauge(String name, String help, boolean value) {
        gauge(name, help, value ? 1 : 0);
    }

    /// An unknown value has no sample.
    void gauge(String name, String help, OptionalLong value);

    /// A gauge for each value of a label.
    void gauge(String name, String help, String label, Map<String, ? extends Number> values);

    /// A gauge of 1 for each entry, with its key and its value as labels.
    void pairs(
            String name,
            String help,
            String keyLabel,
            String valueLabel,
            Map<String, String> pairs);

    /// @param name without `_total`
    void counter(String name, String help, long value);

    /// A counter for each value of a label.
    void counter(String name, String help, String label, Map<String, ? extends Number> values);

    void durations(String name, String help, NodeStatistics.Latencies latencies);
}
