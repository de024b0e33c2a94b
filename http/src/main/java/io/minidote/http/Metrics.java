package io.minidote.http;

import io.minidote.http.Route.Right;
import io.minidote.node.metrics.NodeMetrics;
import io.minidote.node.metrics.ResourceMetrics;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/// All metrics, in the formats of Prometheus.
final class Metrics {

    private final Lazy<PrometheusRegistry> registry;
    private final Lazy<ExpositionFormats> formats = new Lazy<>(ExpositionFormats::init);

    private final Gate gate;

    Metrics(HttpBackend backend, Gate gate, HttpStatistics http, String version) {
        this.gate = gate;
        registry = new Lazy<>(() -> registry(backend, http, version));
    }

    private static PrometheusRegistry registry(
            HttpBackend backend, HttpStatistics http, String version) {
        var registry = new PrometheusRegistry();
        registry.register((MultiCollector) () -> ofNode(backend, version));
        registry.register(new DoorMetrics(backend, http));
        registry.register(new SearchMetrics(backend));
        JvmMetrics.builder().register(registry);
        return registry;
    }

    private static MetricSnapshots ofNode(HttpBackend backend, String version) {
        var doorBytes =
                backend.redis()
                        .map(redis ->
                                Map.of(
                                        "redis input",
                                        redis.inputBytes(),
                                        "redis output",
                                        redis.outputBytes()))
                        .orElse(Map.of());
        var metrics = new MetricsBuilder();
        new NodeMetrics(backend.replica(), backend.node(), doorBytes, version).report(metrics);
        new ResourceMetrics(backend.node(), backend.certificateEnds()).report(metrics);
        return metrics.build();
    }

    Route route() {
        return Route.get(
                "/metrics",
                "readMetrics",
                "text/plain",
                Right.READ,
                "Returns all metrics in the format of Prometheus, or as OpenMetrics.",
                this::print);
    }

    MetricSnapshots scrape() {
        return registry.get().scrape();
    }

    private Reply print(Call call) {
        gate.demand(call, Gate.INFO);
        var writer = formats.get().findWriter(call.headers().get("Accept"));
        var text = new ByteArrayOutputStream();
        try {
            writer.write(text, scrape());
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory does not fail", impossible);
        }
        return new Reply(200, writer.getContentType(), text.toByteArray());
    }
}
