package io.minidote.http;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess;
import io.minidote.search.redis.SearchCommands;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;

/// A node in memory with a Redis door, as a server has it.
final class NodeWithRedis implements HttpBackend, AutoCloseable {

    private final List<Minidote> nodes = TestNodes.TABLES.start(List.of("a", "b"));
    private final RedisDoor door;

    LongBinaryOperator room = HttpBackend.super::roomForRequest;

    NodeWithRedis() throws IOException {
        this(Optional.empty());
    }

    NodeWithRedis(Optional<String> password) throws IOException {
        door =
                RedisDoor.open(
                        RedisDoorOptions.at(0).with(it -> it.password = password.map(Bytes::of)),
                        inner(),
                        Admin.none(),
                        NodeInfo.none(),
                        SearchCommands.of(inner()));
    }

    /// Sends one line to the Redis door, and returns the first line of the reply.
    String call(String line) throws IOException {
        try (var socket = new Socket(door.address().getAddress(), door.address().getPort())) {
            socket.getOutputStream().write((line + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    @Override
    public Optional<RedisDoor> redisDoor() {
        return Optional.of(door);
    }

    int redisPort() {
        return door.address().getPort();
    }

    @Override
    public long roomForRequest(long needed, long taken) {
        return room.applyAsLong(needed, taken);
    }

    Node inner() {
        return nodes.getFirst().node();
    }

    @Override
    public ReplicaAccess replica() {
        return inner();
    }

    @Override
    public Optional<Node> node() {
        return Optional.of(inner());
    }

    @Override
    public Optional<DoorStatistics> redis() {
        return Optional.of(door.statistics());
    }

    @Override
    public Users users() {
        return door.users();
    }

    private List<MetricSnapshot> own() {
        while (inner().statistics().isEmpty()) {
            Thread.onSpinWait();
        }
        var metrics = new Metrics(this, new Gate(replica(), users()), new HttpStatistics(), "0");
        return metrics.scrape().stream()
                .filter(metric -> metric.getMetadata().getName().startsWith("minidote"))
                .toList();
    }

    TreeSet<String> metricNames() {
        return own().stream()
                .map(metric -> metric.getMetadata().getName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// The rows of a table.
    List<String> metrics() {
        return own().stream()
                .map(metric ->
                        "| `%s%s` | %s |%n"
                                .formatted(
                                        metric.getMetadata().getName(),
                                        suffix(metric),
                                        metric.getMetadata().getHelp()))
                .toList();
    }

    /// The ending that Prometheus's text format adds to the name.
    private static String suffix(MetricSnapshot metric) {
        return switch (metric) {
            case CounterSnapshot _ -> "_total";
            case InfoSnapshot _ -> "_info";
            default -> "";
        };
    }

    @Override
    public void close() {
        door.close();
        nodes.forEach(Minidote::close);
    }
}
