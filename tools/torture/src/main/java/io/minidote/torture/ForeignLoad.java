package io.minidote.torture;

import io.minidote.client.RespConnection;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.verdict.Agreement;
import java.io.IOException;
import java.time.Duration;

/// A Redis client that writes keys outside the scope of the edges at each hub process in turn,
/// until it is interrupted. [Agreement] looks for them at the edges.
record ForeignLoad(FaultTarget arena) implements Runnable {

    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                Thread.sleep(PAUSE);
                for (var hub : arena.cast().hubProcesses()) {
                    if (arena.turnstiles().enter(hub)) {
                        try {
                            write(hub);
                        } finally {
                            arena.turnstiles().leave(hub);
                        }
                    }
                }
            }
        } catch (InterruptedException _) {
            // The run is over.
        }
    }

    private void write(String hub) {
        var place = arena.nodes().place(hub);
        try (var connection = RespConnection.open(place.host(), place.redisPort(), PATIENCE)) {
            connection.call(
                    "MINIDOTE.UPDATE", Agreement.FOREIGN, "counter_pn", hub, "increment", "1");
        } catch (IOException _) {
            // A fault has hit that hub.
        }
    }
}
