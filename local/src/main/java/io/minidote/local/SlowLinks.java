package io.minidote.local;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/// Relays on loopback that delay all bytes and limit their rate, as a long line does. Each
/// direction of each connection is a line of its own.
public final class SlowLinks implements Closeable {
    private static final int PIECE = 64 << 10;
    private static final int MOST_PIECES = 4096;

    /// A line with a limited rate carries the bytes of this time at once.
    private static final long BURST_NANOS = 10_000_000L;

    private static final long SECOND = 1_000_000_000L;

    /// @param bytes empty at the end of the stream
    private record Piece(long dueNanos, ByteBuffer bytes) {}

    /// Selects connections by their first bytes.
    public interface Selector {
        /// @param connection supports marks, and must keep its position
        boolean selects(InputStream connection) throws IOException;
    }

    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong carried = new AtomicLong();
    private volatile Duration delay;
    private volatile long bytesPerSecond;

    /// @param delay in each direction: half of the round trip
    public SlowLinks(Duration delay) {
        this(delay, 0);
    }

    /// @param bytesPerSecond in each direction; 0 for no limit
    public SlowLinks(Duration delay, long bytesPerSecond) {
        this.delay = delay;
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Changes all lines, those of open connections included.
    public void change(Duration delay, long bytesPerSecond) {
        this.delay = delay;
        this.bytesPerSecond = bytesPerSecond;
    }

    /// The bytes that all lines have carried.
    public long carried() {
        return carried.get();
    }

    /// Opens a port that leads to another one.
    public int to(int port) throws IOException {
        return to(port, _ -> false);
    }

    /// The same, but `exempt` connections are neither delayed, limited nor counted.
    public int to(int port, Selector exempt) throws IOException {
        var server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        open.add(server);
        Thread.ofVirtual()
                .start(() -> {
                    while (!server.isClosed()) {
                        try {
                            var near = server.accept();
                            Thread.ofVirtual().start(() -> relay(near, port, exempt));
                        } catch (IOException _) {
                            return; // it has been closed
                        }
                    }
                });
        return server.getLocalPort();
    }

    private void relay(Socket near, int port, Selector exempt) {
        open.add(near);
        try (near;
                var far = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var requests = new BufferedInputStream(near.getInputStream());
            var answers = far.getInputStream();
            BiConsumer<InputStream, Socket> line =
                    exempt.selects(requests) ? SlowLinks::copy : this::pass;
            Thread.ofVirtual().start(() -> line.accept(answers, near));
            line.accept(requests, far);
        } catch (IOException _) {
            // The node does not listen yet; its peer connects again.
        } finally {
            open.remove(near);
        }
    }

    private static void copy(InputStream from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    private void pass(InputStream from, Socket to) {
        var line = new ArrayBlockingQueue<Piece>(MOST_PIECES);
        var reader = Thread.ofVirtual().start(() -> read(from, line));
        try (to) {
            to.setTcpNoDelay(true);
            for (var piece = line.take(); piece.bytes().hasRemaining(); piece = line.take()) {
                TimeUnit.NANOSECONDS.sleep(piece.dueNanos() - System.nanoTime());
                to.getOutputStream().write(piece.bytes().array());
            }
        } catch (IOException | InterruptedException _) {
            reader.interrupt();
        }
    }

    private void read(InputStream from, BlockingQueue<Piece> line) {
        var buffer = new byte[PIECE];
        var freeAt = System.nanoTime();
        try {
            for (var length = PIECE; length > 0; ) {
                length = read(from, buffer);
                carried.addAndGet(length);
                var rate = bytesPerSecond;
                if (rate > 0) {
                    var idle = Math.max(0, System.nanoTime() - BURST_NANOS - freeAt);
                    freeAt += idle + length * SECOND / rate;
                    TimeUnit.NANOSECONDS.sleep(freeAt - System.nanoTime());
                }
                var bytes = ByteBuffer.wrap(Arrays.copyOf(buffer, length));
                line.put(new Piece(System.nanoTime() + delay.toNanos(), bytes));
            }
        } catch (InterruptedException _) {
            // The receiver has gone.
        }
    }

    private int read(InputStream from, byte[] buffer) {
        var rate = bytesPerSecond;
        var most = rate > 0 ? Math.clamp(rate / (SECOND / BURST_NANOS), 512, PIECE) : PIECE;
        try {
            return Math.max(0, from.read(buffer, 0, most));
        } catch (IOException _) {
            return 0;
        }
    }

    /// Closes the ports, and all connections.
    @Override
    public void close() throws IOException {
        for (var each : open) {
            each.close();
        }
    }
}
