package io.minidote.doors.redis;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The doors of the replicas a, b and c, with strong keys. The leader is a.
final class StrongDoors implements AutoCloseable {

    final Replicas replicas = Replicas.running("a", "b", "c");
    private final ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, RedisDoor> doors = new TreeMap<>();
    private final List<RespClient> clients = new ArrayList<>();

    StrongDoors(String... patterns) throws IOException {
        for (var name : List.of("a", "b", "c")) {
            doors.put(
                    name,
                    RedisDoor.open(
                            RedisDoorOptions.at(0),
                            replicas.node(name),
                            Admin.none(),
                            NodeInfo.none()));
        }
        List.of(patterns).forEach(replicas::makeStrong);
        var _ =
                time.scheduleWithFixedDelay(
                        () -> replicas.pass(Duration.ZERO), 2, 2, TimeUnit.MILLISECONDS);
    }

    RespClient client(String name) throws IOException {
        clients.add(new RespClient(doors.get(name).address(), StandardCharsets.ISO_8859_1));
        return clients.getLast();
    }

    void passSeconds(int seconds) {
        for (var i = 0; i < 4 * seconds; i++) {
            replicas.pass(Duration.ofMillis(250));
        }
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
        doors.values().forEach(RedisDoor::close);
        time.close();
    }
}
