package io.minidote.http;

import io.minidote.node.NodeStatistics;
import io.minidote.node.NodeStatistics.Latencies;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import tools.jackson.databind.node.ObjectNode;

/// Rates and latencies of the last minutes, for the charts of the console.
final class Pulse {

    /// The interval between two samples.
    static final Duration EVERY = Duration.ofSeconds(2);

    private static final int SAMPLES = 150;

    /// Counts at one moment.
    private record Counts(
            long nanoTime, long commands, long updates, long bytes, Latencies latencies) {}

    /// The measurements of one interval.
    private record Sample(
            double commands, double updates, double bytes, double median, double slowest) {}

    private final HttpBackend backend;
    private final HttpStatistics http;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private Optional<Counts> last = Optional.empty();

    Pulse(HttpBackend backend, HttpStatistics http) {
        this.backend = backend;
        this.http = http;
    }

    /// Takes a sample. Must be called regularly.
    void sample() {
        backend.node().flatMap(node -> node.statistics()).ifPresent(this::sample);
    }

    private synchronized void sample(NodeStatistics node) {
        var now = counts(node);
        last.ifPresent(before -> {
            var seconds = (now.nanoTime() - before.nanoTime()) / 1e9;
            samples.add(
                    new Sample(
                            rate(now.commands() - before.commands(), seconds),
                            rate(now.updates() - before.updates(), seconds),
                            rate(now.bytes() - before.bytes(), seconds),
                            quantile(before.latencies(), now.latencies(), 0.5),
                            quantile(before.latencies(), now.latencies(), 0.99)));
            if (samples.size() > SAMPLES) {
                samples.remove();
            }
        });
        last = Optional.of(now);
    }

    private Counts counts(NodeStatistics node) {
        var commands =
                backend.redis().stream()
                        .flatMap(redis -> redis.commands().values().stream())
                        .mapToLong(calls -> sum(calls.counts()))
                        .sum();
        var bytes =
                node.link().stream()
                        .flatMap(link -> link.peers().values().stream())
                        .mapToLong(peer -> peer.sentBytes() + peer.receivedBytes())
                        .sum();
        return new Counts(
                System.nanoTime(),
                commands + http.data(),
                sum(node.updates().counts()),
                bytes,
                node.updates());
    }

    private static long sum(List<Long> counts) {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /// A rate per second. Counts restart at 0 after CONFIG RESETSTAT.
    private static double rate(long more, double seconds) {
        return Math.round(10 * Math.max(0, more) / seconds) / 10.0;
    }

    /// A quantile in milliseconds: the upper limit of its bucket. 0 if there were no updates.
    private static double quantile(Latencies before, Latencies now, double share) {
        var all = sum(now.counts()) - sum(before.counts());
        var below = 0L;
        for (var i = 0; i < now.counts().size() && all > 0; i++) {
            below += now.counts().get(i) - before.counts().get(i);
            if (below >= share * all) {
                return 1_000 * Latencies.upTo(i);
            }
        }
        return 0;
    }

    synchronized ObjectNode json() {
        var body = Json.object();
        body.put("interval_seconds", EVERY.toSeconds());
        put(body, "commands_per_second", Sample::commands);
        put(body, "updates_per_second", Sample::updates);
        put(body, "link_bytes_per_second", Sample::bytes);
        put(body, "update_median_ms", Sample::median);
        put(body, "update_p99_ms", Sample::slowest);
        return body;
    }

    private void put(ObjectNode body, String name, ToDoubleFunction<Sample> value) {
        var values = body.putArray(name);
        samples.forEach(sample -> values.add(value.applyAsDouble(sample)));
    }
}
