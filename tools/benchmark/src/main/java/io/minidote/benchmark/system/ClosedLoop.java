package io.minidote.benchmark.system;

import io.minidote.benchmark.workload.Steps;
import io.minidote.local.NodePlace;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Clients that send their next steps as soon as the last ones are answered. One thread serves all
/// of them, with one write and usually one read for each batch.
public final class ClosedLoop implements AutoCloseable {

    private static final int BUFFER = 64 << 10;
    private static final int FILLING_DEPTH = 1_000;

    private final Selector selector = Selector.open();
    private final List<Client> clients = new ArrayList<>();
    private final ArrayDeque<Client> ready = new ArrayDeque<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);

    /// The next step to send. A run continues where the last one has ended.
    private int next;

    public ClosedLoop(int port, int connections) throws IOException {
        try {
            for (var i = 0; i < connections; i++) {
                var channel = SocketChannel.open(new InetSocketAddress(NodePlace.HOST, port));
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.configureBlocking(false);
                clients.add(new Client(channel));
            }
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /// Sends each step once, in order.
    public static void fill(int port, Steps steps) throws IOException {
        try (var loop = new ClosedLoop(port, 1)) {
            for (var sent = 0; sent < steps.count(); sent += FILLING_DEPTH) {
                loop.run(steps, FILLING_DEPTH, Duration.ZERO);
            }
        }
    }

    /// Lets each client send one batch, and further ones until the time is over.
    ///
    /// @param depth the number of steps in a batch
    /// @return the number of replies
    public long run(Steps steps, int depth, Duration time) throws IOException {
        var end = System.nanoTime() + time.toNanos();
        var replies = 0L;
        for (var client : clients) {
            replies += client.send(steps, depth);
        }
        for (var busy = clients.size(); busy > 0; ) {
            if (selector.select(
                            key -> ready.add((Client) key.attachment()),
                            Started.PATIENCE.toMillis())
                    == 0) {
                throw new IOException(
                        "no reply within %d s".formatted(Started.PATIENCE.toSeconds()));
            }
            while (!ready.isEmpty()) {
                var client = ready.remove();
                if (!client.proceed()) {
                    continue;
                }
                if (System.nanoTime() - end < 0) {
                    replies += client.send(steps, depth);
                } else {
                    busy--;
                }
            }
        }
        return replies;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (var client : clients) {
            client.channel.close();
        }
    }

    private final class Client {
        private final SocketChannel channel;
        private final SelectionKey key;
        private final ReplyCounter counter = new ReplyCounter();
        private ByteBuffer unsent = ByteBuffer.allocate(0);
        private int due;

        Client(SocketChannel channel) throws IOException {
            this.channel = channel;
            key = channel.register(selector, SelectionKey.OP_READ, this);
        }

        int send(Steps steps, int depth) throws IOException {
            var from = next < steps.count() ? next : 0;
            next = Math.min(from + depth, steps.count());
            unsent = steps.bytes(from, next);
            due = steps.requests(from, next);
            write();
            return due;
        }

        private void write() throws IOException {
            var length = Math.min(BUFFER, unsent.remaining());
            buffer.clear().put(unsent.array(), unsent.position(), length).flip();
            unsent.position(unsent.position() + channel.write(buffer));
            key.interestOps(
                    SelectionKey.OP_READ | (unsent.hasRemaining() ? SelectionKey.OP_WRITE : 0));
        }

        /// @return whether the batch has just been answered
        boolean proceed() throws IOException {
            if (unsent.hasRemaining()) {
                write();
            }
            if (channel.read(buffer.clear()) < 0) {
                throw new EOFException("the server closed a connection");
            }
            var replies = counter.count(buffer.flip());
            due -= replies;
            return replies > 0 && due == 0;
        }
    }
}
