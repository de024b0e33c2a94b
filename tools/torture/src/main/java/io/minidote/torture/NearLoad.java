package io.minidote.torture;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.verdict.OneRedis;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// A Redis client that increments one counter at each hub process in turn, until it is interrupted.
/// Its connections stay open, so a request follows the previous reply at once.
record NearLoad(FaultTarget arena, Supplier<Duration> clock, OneRedis numbers) implements Runnable {

    private static final Duration PATIENCE = Duration.ofSeconds(7);
    private static final Duration PAUSE = Duration.ofMillis(20);

    @Override
    public void run() {
        var connections = new TreeMap<String, RespConnection>();
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(PAUSE);
                for (var hub : arena.cast().hubProcesses()) {
                    if (arena.turnstiles().enter(hub)) {
                        try {
                            draw(hub, connections);
                        } finally {
                            arena.turnstiles().leave(hub);
                        }
                    }
                }
            }
        } catch (InterruptedException _) {
            // The run is over.
        } finally {
            connections.values().forEach(RespConnection::close);
        }
    }

    private void draw(String hub, Map<String, RespConnection> connections) {
        var connection = connections.remove(hub);
        try {
            if (connection == null) {
                var place = arena.nodes().place(hub);
                connection = RespConnection.open(place.host(), place.redisPort(), PATIENCE);
            }
            var from = clock.get();
            if (connection.call("INCR", "near:count") instanceof Reply.Number(var number)) {
                numbers.add(hub, from, clock.get(), number);
            }
            connections.put(hub, connection);
        } catch (IOException _) {
            if (connection != null) {
                connection.close();
            }
        }
    }
}
