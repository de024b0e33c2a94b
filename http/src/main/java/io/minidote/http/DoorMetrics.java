package io.minidote.http;

import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.state.Move;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Metrics of the Redis door and of the HTTP door.
final class DoorMetrics implements MultiCollector {

    private static final String COMMAND = "command";

    private final HttpBackend backend;
    private final HttpStatistics http;

    DoorMetrics(HttpBackend backend, HttpStatistics http) {
        this.backend = backend;
        this.http = http;
    }

    @Override
    public MetricSnapshots collect() {
        var metrics = new MetricsBuilder();
        backend.redis().ifPresent(redis -> redis(redis, metrics));
        metrics.gauge(
                "minidote_redis_writes_refused",
                "1 while Redis clients get READONLY, as after export --switch, else 0.",
                backend.redisDoor().filter(RedisDoor::refusesWrites).isPresent());
        var state = backend.node().flatMap(node -> node.view().move().state()).orElse("");
        metrics.gauge(
                "minidote_move_state",
                "1 while a move to other shards stops writes: held or moved at the old database, filling at the new one.",
                "state",
                Move.STATES.stream()
                        .collect(
                                Collectors.toMap(
                                        each -> each, each -> each.equals(state) ? 1 : 0)));
        http(metrics);
        return metrics.build();
    }

    private static void redis(DoorStatistics redis, MetricsBuilder metrics) {
        metrics.gauge("minidote_redis_clients", "Connected Redis clients.", redis.clients());
        metrics.gauge(
                "minidote_redis_blocked_clients",
                "Redis clients that wait for an element to come.",
                redis.blocked());
        metrics.counter(
                "minidote_redis_connections", "Accepted Redis connections.", redis.accepted());
        metrics.counter(
                "minidote_redis_closed_connections",
                "Redis connections that were refused or closed, by the limit or the reason.",
                "reason",
                redis.closed());
        metrics.counter(
                "minidote_redis_received_bytes",
                "Bytes received from Redis clients.",
                redis.receivedBytes());
        metrics.counter(
                "minidote_redis_sent_bytes", "Bytes sent to Redis clients.", redis.sentBytes());
        var durations = new ArrayList<HistogramDataPointSnapshot>();
        var failed = new TreeMap<String, Number>();
        redis.commands()
                .forEach((command, calls) -> {
                    var labels = Labels.of(COMMAND, command);
                    durations.add(MetricsBuilder.doubling(labels, calls.counts(), calls.seconds()));
                    failed.put(command, calls.failed() + calls.rejected());
                });
        metrics.histogram(
                "minidote_redis_command_duration_seconds",
                "Time that Redis commands took, without waiting for the disk or in the queue.",
                durations);
        metrics.counter(
                "minidote_redis_failed_commands",
                "Redis commands that were answered with an error.",
                COMMAND,
                failed);
        metrics.counter(
                "minidote_redis_errors",
                "Error replies to Redis clients, by their first word.",
                "error",
                redis.errors());
    }

    private void http(MetricsBuilder metrics) {
        metrics.gauge("minidote_http_clients", "Connected HTTP clients.", http.clients.get());
        metrics.gauge("minidote_http_feeds", "Feeds of changes.", http.feeds.get());
        metrics.counter(
                "minidote_http_refused_connections",
                "HTTP connections beyond limit.http-clients.",
                http.refusedClients.sum());
        metrics.counter(
                "minidote_http_closed_connections",
                "HTTP connections closed for limit.http-output: their clients did not read.",
                http.closedForOutput.sum());
        var durations = new ArrayList<HistogramDataPointSnapshot>();
        http.requests()
                .forEach((kind, requests) -> {
                    var labels =
                            Labels.of(
                                    "route", kind.route(), "code", Integer.toString(kind.status()));
                    durations.add(point(labels, requests));
                });
        metrics.histogram(
                "minidote_http_request_duration_seconds",
                "Time that HTTP requests took, by route and status code.",
                durations);
    }

    private static HistogramDataPointSnapshot point(
            Labels labels, HttpStatistics.Requests requests) {
        var buckets = ClassicHistogramBuckets.builder();
        for (var i = 0; i < HttpStatistics.BUCKETS.length; i++) {
            buckets.bucket(HttpStatistics.BUCKETS[i], requests.took(i));
        }
        buckets.bucket(Double.POSITIVE_INFINITY, requests.took(HttpStatistics.BUCKETS.length));
        return MetricsBuilder.point(labels, buckets.build(), requests.seconds());
    }
}
