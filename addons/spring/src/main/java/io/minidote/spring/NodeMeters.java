package io.minidote.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.minidote.node.Node;
import io.minidote.node.metrics.NodeMetrics;
import io.minidote.node.metrics.ResourceMetrics;
import io.minidote.node.report.Build;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the metrics of a node into Micrometer each second. Meters come and go with the members,
/// so a registration at the start would not suffice.
final class NodeMeters implements MeterBinder, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeMeters.class);

    private final Node node;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("minidote-meters").factory());

    NodeMeters(Node node) {
        this.node = node;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        var meters = new MeterSink(registry);
        copy(meters);
        var _ = timer.scheduleWithFixedDelay(() -> copy(meters), 1, 1, TimeUnit.SECONDS);
    }

    private void copy(MeterSink meters) {
        try {
            new NodeMetrics(node, Optional.of(node), Map.of(), Build.current().version())
                    .report(meters);
            new ResourceMetrics(Optional.of(node), Map.of()).report(meters);
        } catch (RuntimeException | OutOfMemoryError failed) {
            // An exception would end the schedule, and leave old values in the meters.
            LOG.debug("some metrics of the node are missing", failed);
        }
        meters.removeUnreported();
    }

    @Override
    public void close() {
        timer.close();
    }
}
