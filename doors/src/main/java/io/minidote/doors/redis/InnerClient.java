package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.sockets.InnerChannel;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A client of the Redis door inside the server's process, for one thread.
///
/// The door treats it like any other client. It must log in, and all rights and limits apply.
public final class InnerClient implements AutoCloseable {

    /// The maximum size of all replies together. The door writes them without waiting for a reader.
    static final int LONGEST = 1 << 20;

    private static final int DEEPEST = 64;

    /// The time for the session to return from the primary.
    private static final Duration RECALL = Duration.ofSeconds(5);

    /// Follows the last bytes of the connection.
    private static final byte[] END = new byte[0];

    private final BlockingQueue<byte[]> pieces = new LinkedBlockingQueue<>();
    private final Channel channel;
    private final Connection connection;
    private volatile long received;

    private byte[] piece = END;
    private int position;
    private long deadline;

    InnerClient(
            EventLoop loop,
            SocketAddress local,
            SocketAddress remote,
            Function<Channel, Connection> connections) {
        channel = new InnerChannel(local, remote, this::receive);
        channel.closeFuture().addListener(_ -> pieces.add(END));
        loop.register(channel).syncUninterruptibly();
        connection = loop.submit(() -> open(connections)).syncUninterruptibly().getNow();
    }

    private Connection open(Function<Channel, Connection> connections) {
        var opened = connections.apply(channel);
        opened.clientInfo().isInner = true;
        channel.pipeline().addLast(opened).fireChannelActive();
        return opened;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes it
    private void receive(byte[] bytes) {
        received += bytes.length;
        if (received > LONGEST) {
            channel.eventLoop().execute(this::close);
        } else if (bytes.length > 0) {
            pieces.add(bytes);
        }
    }

    /// The database that the connection has selected.
    public int database() {
        connection.moves().recall(RECALL).join();
        return connection.clientInfo().database;
    }

    /// Whether a command may change anything beyond this connection when it runs.
    public boolean mayChange(List<Bytes> words) {
        var command = connection.door().commands().asked(words.toArray(Bytes[]::new));
        return command.isPresent() && !command.get().isHarmless();
    }

    /// Sends a command, and waits for its reply in the types of RESP2.
    ///
    /// @throws IOException if there is no complete reply. The command may have run, and this client
    ///   can only be closed
    public Answer call(List<Bytes> words, Duration timeout) throws IOException {
        return callAll(List.of(words), timeout).getFirst();
    }

    /// The same for a pipeline.
    public List<Answer> callAll(List<List<Bytes>> commands, Duration timeout) throws IOException {
        var request = Unpooled.buffer();
        var writer = new RespWriter(Long.MAX_VALUE);
        for (var words : commands) {
            writer.write(new Answer.Many(Answer.bytes(words)), RespWriter.RESP2, request);
        }
        channel.eventLoop()
                .execute(() -> {
                    if (channel.isActive()) {
                        channel.pipeline().fireChannelRead(request).fireChannelReadComplete();
                    }
                });
        deadline = System.nanoTime() + timeout.toNanos();
        var replies = new ArrayList<Answer>();
        while (replies.size() < commands.size()) {
            replies.add(reply(0));
        }
        return replies;
    }

    private Answer reply(int depth) throws IOException {
        if (depth > DEEPEST) {
            throw new IOException("the reply has more than %d levels".formatted(DEEPEST));
        }
        var kind = next();
        var line = line();
        return switch (kind) {
            case '+' -> new Answer.Status(line.text());
            case '-' -> new Answer.Failure(line.text());
            case ':' -> Answer.number(number(line));
            case '$' -> number(line) < 0 ? Answer.NIL : bulk(number(line));
            case '*' -> number(line) < 0 ? Answer.NIL : array(number(line), depth);
            default -> throw new IOException("the reply is not in RESP2");
        };
    }

    private static long number(Bytes line) {
        return Long.parseLong(Latin1.text(line));
    }

    private Answer array(long size, int depth) throws IOException {
        var elements = new ArrayList<Answer>();
        while (elements.size() < size) {
            elements.add(reply(depth + 1));
        }
        return new Answer.Many(elements);
    }

    private Answer bulk(long length) throws IOException {
        var bytes = new ByteArrayOutputStream();
        while (bytes.size() < length) {
            bytes.write(next());
        }
        var _ = line();
        return new Answer.Bulk(Bytes.owning(bytes.toByteArray()));
    }

    private Bytes line() throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (var each = next(); each != '\r'; each = next()) {
            bytes.write(each);
        }
        var _ = next();
        return Bytes.owning(bytes.toByteArray());
    }

    private byte next() throws IOException {
        if (position == piece.length) {
            piece = awaitPiece();
            position = 0;
        }
        return piece[position++];
    }

    private byte[] awaitPiece() throws IOException {
        try {
            var more = pieces.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (more == null) {
                throw new IOException("the reply has not come in time");
            }
            if (more.length == 0) {
                throw new IOException(
                        received > LONGEST
                                ? "the replies have more than %d bytes".formatted(LONGEST)
                                : "the node has closed the connection");
            }
            return more;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("the wait was interrupted", interrupted);
        }
    }

    @Override
    public void close() {
        var _ = channel.close();
    }
}
