package io.minidote.benchmark.system;

import io.minidote.client.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Waits until all servers of a system have all writes.
public final class CatchUp implements AutoCloseable {

    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final Started system;
    private final List<RespConnection> writers = new ArrayList<>();

    /// @param writers the number of servers that get writes, from the first one on
    public CatchUp(Started system, int writers) throws IOException {
        this.system = system;
        for (var i = 0; i < writers; i++) {
            this.writers.add(system.connect(i));
        }
    }

    /// `WAIT` covers the writes of its connection, and a write follows all earlier ones.
    public void await() throws IOException {
        var others = system.ports().size() - 1;
        var until = Instant.now().plus(LONGEST);
        var behind = others == 0 ? List.<RespConnection>of() : writers;
        while (!behind.isEmpty()) {
            if (Instant.now().isAfter(until)) {
                throw new IOException(
                        "the servers of %s lack writes after %d min"
                                .formatted(system.name(), LONGEST.toMinutes()));
            }
            for (var writer : behind) {
                writer.send("INCR", "rounds");
                writer.send("WAIT", Integer.toString(others), "10000");
                writer.flush();
            }
            var left = new ArrayList<RespConnection>();
            for (var writer : behind) {
                writer.receive().number();
                if (writer.receive().number() < others) {
                    left.add(writer);
                }
            }
            behind = left;
        }
    }

    @Override
    public void close() {
        writers.forEach(RespConnection::close);
    }
}
