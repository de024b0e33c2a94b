package io.minidote.link.tcp;

import io.minidote.link.PeerAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A relay on loopback that can forget its connections without telling either end, as a NAT does.
/// With several targets it is a balancer, which gives them its connections in turns.
final class NatRelay implements Closeable {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int PORTION = 500;

    /// In both directions.
    final AtomicLong bytes = new AtomicLong();

    final AtomicInteger connections = new AtomicInteger();

    /// The wait before each portion of 500 bytes, and before the first one of a connection.
    volatile Duration pace = Duration.ZERO;

    volatile Duration firstWait = Duration.ZERO;

    /// Whether new connections are closed at once.
    volatile boolean isBroken;

    private final ServerSocket server = new ServerSocket(0, 50, LOOPBACK);
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<PeerAddress> targets;

    /// The connections up to this number lead nowhere.
    private volatile int forgotten;

    NatRelay(PeerAddress... targets) throws IOException {
        this.targets = List.of(targets);
        Thread.ofVirtual().start(this::accept);
    }

    /// The first target's name at the relay's port.
    PeerAddress address() {
        return new PeerAddress(
                targets.getFirst().name(), LOOPBACK.getHostAddress(), server.getLocalPort());
    }

    void forget() {
        forgotten = connections.get();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                var near = server.accept();
                sockets.add(near);
                var number = connections.incrementAndGet();
                if (isBroken) {
                    near.close();
                    continue;
                }
                var target = targets.get((number - 1) % targets.size());
                try {
                    var far = new Socket(LOOPBACK, target.port());
                    sockets.add(far);
                    Thread.ofVirtual().start(() -> copy(number, near, far, firstWait));
                    Thread.ofVirtual().start(() -> copy(number, far, near, Duration.ZERO));
                } catch (IOException refused) {
                    near.close();
                }
            } catch (IOException _) {
                // The relay is closed.
            }
        }
    }

    private void copy(int number, Socket from, Socket to, Duration wait) {
        try {
            to.setTcpNoDelay(true);
            Thread.sleep(wait);
            var buffer = new byte[PORTION];
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                Thread.sleep(pace);
                if (number > forgotten) {
                    bytes.addAndGet(length);
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } catch (IOException | InterruptedException _) {
            // One side has closed the connection.
        }
        try {
            if (number > forgotten) {
                to.close();
            }
        } catch (IOException _) {
            // It is closed all the same.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
