package io.minidote.benchmark.system;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Three running servers that agree by consensus which client gets a key.
public interface Arbiter extends Named, AutoCloseable {
    int SERVERS = 3;

    /// The beginning of all keys.
    String PREFIX = "lock:";

    String VALUE = "0123456789abcdef";

    /// One connection.
    interface Client extends Closeable {
        /// Writes each key on the condition that it does not exist, and fails if one does.
        void claim(List<String> keys) throws IOException;
    }

    Client connect(int server) throws IOException;

    boolean leads(int server) throws IOException;

    /// Waits until a server leads, and returns its index.
    default int leader() throws IOException, InterruptedException {
        var until = Instant.now().plus(Started.PATIENCE);
        for (var server = 0; Instant.now().isBefore(until); server = (server + 1) % SERVERS) {
            if (leads(server)) {
                return server;
            }
            Thread.sleep(Duration.ofMillis(20));
        }
        throw new IOException(name() + " elects no leader");
    }

    @Override
    void close() throws IOException;
}
