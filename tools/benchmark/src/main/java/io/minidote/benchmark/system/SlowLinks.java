package io.minidote.benchmark.system;

import io.minidote.base.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// Relays on loopback that delay all bytes in both directions, as a long line does.
final class SlowLinks implements Closeable {
    private static final int PIECE = 64 << 10;
    private static final int MOST_PIECES = 4096;

    /// @param bytes empty at the end of the stream
    private record Piece(long dueNanos, Bytes bytes) {}

    private final Duration delay;
    private final List<ServerSocket> servers = new ArrayList<>();

    SlowLinks(Duration delay) {
        this.delay = delay;
    }

    /// Opens a port that leads to another one.
    int to(int port) throws IOException {
        var server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        servers.add(server);
        Thread.ofVirtual()
                .start(() -> {
                    while (!server.isClosed()) {
                        try {
                            var near = server.accept();
                            Thread.ofVirtual().start(() -> relay(near, port));
                        } catch (IOException _) {
                            return; // it has been closed
                        }
                    }
                });
        return server.getLocalPort();
    }

    private void relay(Socket near, int port) {
        try (near;
                var far = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Thread.ofVirtual().start(() -> pass(far, near));
            pass(near, far);
        } catch (IOException _) {
            // The node does not listen yet; its peer connects again.
        }
    }

    private void pass(Socket from, Socket to) {
        var line = new ArrayBlockingQueue<Piece>(MOST_PIECES);
        var reader = Thread.ofVirtual().start(() -> read(from, line));
        try (to) {
            to.setTcpNoDelay(true);
            for (var piece = line.take(); piece.bytes().length() > 0; piece = line.take()) {
                TimeUnit.NANOSECONDS.sleep(piece.dueNanos() - System.nanoTime());
                to.getOutputStream().write(piece.bytes().toArray());
            }
        } catch (IOException | InterruptedException _) {
            reader.interrupt();
        }
    }

    private void read(Socket from, BlockingQueue<Piece> line) {
        var buffer = new byte[PIECE];
        try {
            for (var length = PIECE; length > 0; ) {
                length = read(from, buffer);
                line.put(
                        new Piece(
                                System.nanoTime() + delay.toNanos(),
                                Bytes.copyOf(buffer, 0, length)));
            }
        } catch (InterruptedException _) {
            // The receiver has gone.
        }
    }

    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException _) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        for (var server : servers) {
            server.close();
        }
    }
}
