package io.minidote.migration.load;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/// The unanswered requests of one connection, limited in number and size.
///
/// @param <R> the sender's note about a request
public final class Window<R> {

    public static final int REQUESTS = 500;
    private static final long BYTES = 4 << 20;

    private record Sent<R>(R request, long bytes) {}

    private final RespConnection connection;
    private final BiConsumer<R, Reply> receiver;
    private final Deque<Sent<R>> unanswered = new ArrayDeque<>();
    private long bytes;

    /// @param receiver gets each reply with its request, in their order
    public Window(RespConnection connection, BiConsumer<R, Reply> receiver) {
        this.connection = connection;
        this.receiver = receiver;
    }

    /// Notes a request that was just sent, and takes replies if the window is full.
    public void add(R request, long size) throws IOException {
        unanswered.add(new Sent<>(request, size));
        bytes += size;
        if (unanswered.size() > REQUESTS || bytes > BYTES) {
            receive(REQUESTS / 2, receiver);
        }
    }

    /// Takes all replies.
    public void drain() throws IOException {
        drain(receiver);
    }

    /// The same for another receiver.
    public void drain(BiConsumer<R, Reply> other) throws IOException {
        receive(0, other);
    }

    private void receive(int left, BiConsumer<R, Reply> taker) throws IOException {
        connection.flush();
        while (unanswered.size() > left || bytes > BYTES) {
            var sent = unanswered.remove();
            bytes -= sent.bytes();
            try {
                taker.accept(sent.request(), connection.receive());
            } catch (EOFException closed) {
                // A sender that reads a file would take it for the end of that file.
                throw new IOException(closed.getMessage(), closed);
            }
        }
    }
}
