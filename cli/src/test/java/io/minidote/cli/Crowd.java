package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Many connections from one thread, on which anything may be said, in pieces or not to the end.
final class Crowd implements AutoCloseable {

    /// Longer than a large request waits for the turn of another.
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<SocketChannel> connections = new ArrayList<>();

    static Crowd at(int port, int connections) throws IOException {
        var crowd = new Crowd();
        try {
            for (var i = 0; i < connections; i++) {
                crowd.connections.add(SocketChannel.open(new InetSocketAddress("127.0.0.1", port)));
                crowd.connections.getLast().configureBlocking(false);
            }
            return crowd;
        } catch (IOException | RuntimeException failed) {
            crowd.close();
            throw new IOException(
                    "of %d connections the one after %d failed; each takes a file here and one at the node (ulimit -n)"
                            .formatted(connections, crowd.connections.size()),
                    failed);
        }
    }

    int size() {
        return connections.size();
    }

    /// Says the same on each connection, as far as the node takes it while something goes on: it
    /// may read no further, or close.
    void say(byte[] bytes) throws IOException {
        var left = connections.stream().map(_ -> ByteBuffer.wrap(bytes)).toList();
        var until = Instant.now().plus(PATIENCE);
        var takenAt = Instant.now();
        while (Instant.now().isBefore(takenAt.plus(SILENCE))
                && left.stream().anyMatch(ByteBuffer::hasRemaining)) {
            var taken = 0;
            for (var i = 0; i < connections.size(); i++) {
                taken += write(connections.get(i), left.get(i));
            }
            if (taken == 0) {
                LockSupport.parkNanos(1_000_000);
            } else {
                takenAt = Instant.now();
            }
            assertThat(Instant.now()).as("the node takes bytes, but too slowly").isBefore(until);
        }
    }

    private static int write(SocketChannel connection, ByteBuffer bytes) {
        try {
            return bytes.hasRemaining() ? connection.write(bytes) : 0;
        } catch (IOException _) {
            bytes.position(bytes.limit()); // closed by the node
            return 0;
        }
    }

    /// Takes an answer on each connection, which must be this.
    void hear(String answer) throws IOException {
        for (var connection : connections) {
            connection.configureBlocking(true);
            var bytes = ByteBuffer.allocate(answer.length());
            while (bytes.hasRemaining() && connection.read(bytes) >= 0) {
                // There is more.
            }
            assertThat(new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8))
                    .isEqualTo(answer);
            connection.configureBlocking(false);
        }
    }

    /// Has [#close] break every second connection off, instead of ending it.
    void breakOff() throws IOException {
        for (var i = 0; i < connections.size(); i += 2) {
            connections.get(i).setOption(StandardSocketOptions.SO_LINGER, 0);
        }
    }

    @Override
    public void close() throws IOException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
