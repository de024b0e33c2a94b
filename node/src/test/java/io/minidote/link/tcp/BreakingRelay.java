package io.minidote.link.tcp;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A relay on loopback that ends each connection after a number of the caller's bytes.
final class BreakingRelay implements Closeable {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    final AtomicLong carried = new AtomicLong();
    final AtomicInteger breaks = new AtomicInteger();

    /// The number of breaks from which on the relay accepts no connection.
    volatile int mostBreaks = Integer.MAX_VALUE;

    private final Semaphore passage = new Semaphore(1);
    private final ServerSocket server = new ServerSocket(0, 50, LOOPBACK);

    BreakingRelay(int target, int bytesPerConnection) throws IOException {
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        while (true) {
                            var near = server.accept();
                            Thread.ofVirtual().start(() -> relay(near, target, bytesPerConnection));
                        }
                    } catch (IOException _) {
                        // The relay is closed.
                    }
                });
    }

    int port() {
        return server.getLocalPort();
    }

    /// Carries no bytes of the caller meanwhile, and so breaks no connection.
    void holdDuring(Runnable action) {
        passage.acquireUninterruptibly();
        try {
            action.run();
        } finally {
            passage.release();
        }
    }

    private void relay(Socket near, int target, int bytes) {
        try (near;
                var far = breaks.get() < mostBreaks ? new Socket(LOOPBACK, target) : null) {
            if (far == null) {
                return;
            }
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            var answers = Thread.ofVirtual().start(() -> copy(far, near));
            var buffer = new byte[4096];
            for (var left = bytes; left > 0; ) {
                var length = near.getInputStream().read(buffer, 0, Math.min(left, buffer.length));
                if (length < 0) {
                    return;
                }
                passage.acquire();
                passage.release();
                far.getOutputStream().write(buffer, 0, length);
                carried.addAndGet(length);
                left -= length;
            }
            breaks.incrementAndGet();
            far.shutdownOutput();
            answers.join();
        } catch (IOException | InterruptedException _) {
            // One side has closed the connection.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
