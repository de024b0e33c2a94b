package io.minidote.doors.redis.client;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The output to one client: replies, which [ReplyQueue] has put in order, and messages of
/// subscriptions. Runs on the connection's event loop, except for [#hear].
public final class Outgoing {

    private static final Logger LOG = LoggerFactory.getLogger(Outgoing.class);

    private static final int FIRST_OUT = 1024;

    private static final int FLUSH_AT = 64 << 10;

    /// The bytes that one connection may write before the others of the event loop get their turn.
    private static final int ROUND = 1 << 20;

    /// The delay before the output of all clients together is checked again.
    private static final Duration SOON = Duration.ofMillis(5);

    /// After the end of the output, the connection closes once the client has been silent for this
    /// time.
    private static final Duration LAST_REQUESTS = Duration.ofSeconds(10);

    /// The time for which a client can read a protocol error, even if it keeps sending.
    private static final Duration AFTER_PROTOCOL_ERROR = Duration.ofSeconds(2);

    /// The same for other errors, after which a client may first finish a long pipeline.
    private static final Duration AFTER_OTHER_ERRORS = Duration.ofMinutes(1);

    /// A message of a subscription.
    ///
    /// @param inTurn whether it follows the replies to all requests that have begun
    /// @param isWanted see [#hear]
    private record Message(Answer answer, long bytes, boolean inTurn, BooleanSupplier isWanted) {}

    private final Client client;
    private final DoorContext door;
    private final Channel channel;
    private final RespWriter writer;
    private final KeptBuffer kept;
    private final Runnable dropReplies;
    private final Consumer<Answer> inTurn;

    /// Encoded replies that are not flushed yet.
    private ByteBuf out = Unpooled.EMPTY_BUFFER;

    /// The capacity of the next buffer, which follows the latest output: growing copies a buffer.
    private int capacity = FIRST_OUT;

    /// Messages that are not encoded yet.
    private final Queue<Message> messages = new ConcurrentLinkedQueue<>();

    /// Bytes that the client has not taken.
    private final OutputBudget.Share untaken;

    /// Bytes written in this round, and all bytes that the client has taken.
    private long round;

    private long taken;

    /// Whether a check is scheduled that the client takes anything.
    private boolean awaitsRoom;

    /// Whether a check of the output of all clients together is scheduled.
    private boolean awaitsOthers;

    /// The longest time from the end of the output to the close.
    private Duration linger = AFTER_OTHER_ERRORS;

    /// @param dropReplies drops the replies to all requests that have begun
    /// @param inTurn sends a message behind those replies
    Outgoing(Client client, Channel channel, Runnable dropReplies, Consumer<Answer> inTurn) {
        this.dropReplies = dropReplies;
        this.inTurn = inTurn;
        this.client = client;
        this.channel = channel;
        door = client.door();
        writer = new RespWriter(door.options().limits().clientOutput());
        kept = new KeptBuffer(channel, door.options().tls().isPresent());
        untaken = door.output().share(this::closeForOutput);
    }

    public void enter() {
        untaken.enter();
    }

    public void leave() {
        untaken.leave();
    }

    public void release() {
        out.release();
        out = Unpooled.EMPTY_BUFFER;
        kept.release();
    }

    /// The bytes that the client has not taken. From any thread.
    public long untaken() {
        return untaken.bytes();
    }

    /// Begins a round: the other connections of the event loop have had their turn.
    public void beginRound() {
        round = 0;
    }

    /// Whether another reply may be written: the bytes that the client has not taken are below
    /// `limit.client-output`. A client may send all its requests before it reads the first reply.
    /// So up to that limit, replies are kept and further requests are read.
    public boolean hasRoom() {
        return channel.isActive() && round < ROUND && !isFull() && !door.output().isOver();
    }

    private boolean isFull() {
        return untaken.bytes() >= door.options().limits().clientOutput();
    }

    /// Wakes the connection once there may be room.
    public void awaitRoom() {
        if (round >= ROUND) {
            client.wake();
        } else if (isFull()) {
            if (!awaitsRoom) {
                awaitsRoom = true;
                var before = taken;
                var _ = client.later(door.options().takeTimeout(), () -> look(before));
            }
        } else if (!awaitsOthers) {
            awaitsOthers = true;
            var _ =
                    client.later(
                            SOON,
                            () -> {
                                awaitsOthers = false;
                                client.wake();
                            });
        }
    }

    /// Ends a deadlock. A client that has taken nothing meanwhile wants to send all its requests
    /// first, but they are not read while its replies wait. It gets the reason, and the connection
    /// closes.
    private void look(long before) {
        awaitsRoom = false;
        if (taken == before && isFull() && channel.isActive()) {
            door.counters().answersTooLong.increment();
            LOG.warn(
                    "closing {}: it sends requests and takes no answers, and {} bytes of them wait"
                            + " (limit.client-output)",
                    client.connected().describe(),
                    untaken.bytes());
            if (client.clientInfo().isAway) {
                client.connected().close(); // the error might land within a reply
            } else {
                end(Errors.ANSWERS_NOT_TAKEN);
            }
        }
        client.wake();
    }

    /// Sends an error in place of all missing replies, and closes the connection after it.
    private void end(Answer why) {
        dropReplies.run();
        client.endWhileClientSends();
        writer.write(why, RespWriter.RESP2, buffer());
    }

    /// Takes a message for the client. From any thread.
    ///
    /// @param isWanted asked on the event loop before the message is written. A client that has
    ///   ended its subscription by then would take the message for a reply.
    public void hear(Answer answer, long bytes, BooleanSupplier isWanted) {
        hear(answer, bytes, false, isWanted);
    }

    /// @param inTurn whether the message must not overtake replies
    public void hear(Answer answer, long bytes, boolean inTurn, BooleanSupplier isWanted) {
        messages.add(new Message(answer, bytes, inTurn, isWanted));
        untaken.waits(bytes);
        if (untaken.bytes() > door.options().limits().clientOutput()) {
            door.counters().answersTooLong.increment();
            client.connected().close();
        } else {
            client.wake();
        }
    }

    public void writeMessages() {
        if (client.login().isProvisional() && channel.isActive()) {
            return;
        }
        for (var next = messages.poll(); next != null; next = messages.poll()) {
            untaken.taken(next.bytes());
            if (!channel.isActive() || !next.isWanted().getAsBoolean()) {
                continue;
            }
            if (!client.login().hasEntered()) {
                client.connected().close(); // it subscribed before the node knew of a password
            } else if (next.inTurn()) {
                inTurn.accept(next.answer());
            } else {
                write(next.answer(), client.clientInfo().protocol);
            }
        }
    }

    private ByteBuf buffer() {
        if (out == Unpooled.EMPTY_BUFFER) {
            var free = kept.take();
            out = free.isPresent() ? free.get() : channel.alloc().ioBuffer(capacity);
        }
        return out;
    }

    /// Writes a reply. If it is too long, writes an error instead and closes the connection.
    void write(Answer answer, int protocol) {
        door.commandStats().answered(answer);
        if (protocol == RespWriter.SILENCE) {
            // CLIENT REPLY OFF does not apply to confirmations of subscriptions.
            if (answer instanceof Answer.Several) {
                write(answer, client.clientInfo().protocol);
            }
            return;
        }
        var before = buffer().writerIndex();
        try {
            writer.write(answer, protocol, out);
        } catch (HeapFull full) {
            writer.write(Errors.HEAP_FULL, protocol, out.writerIndex(before));
        } catch (RespWriter.TooLong tooLong) {
            out.writerIndex(before);
            endTooLong();
        }
        round += out.writerIndex() - before;
        if (out.readableBytes() >= FLUSH_AT) {
            flush();
        }
    }

    /// Writes the error for a reply longer than `limit.client-output`, and closes the connection.
    void endTooLong() {
        door.counters().answersTooLong.increment();
        LOG.warn(
                "closing {}: an answer longer than limit.client-output",
                client.connected().describe());
        end(Errors.ANSWER_TOO_LONG);
    }

    /// Whether the replies that are not flushed are too few to matter for `limit.output`.
    public boolean hasLittle() {
        return out.readableBytes() < FLUSH_AT / 4;
    }

    public void flush() {
        if (out.isReadable()) {
            var full = out;
            out = Unpooled.EMPTY_BUFFER;
            var bytes = full.readableBytes();
            capacity = Math.clamp(2L * Integer.highestOneBit(bytes), FIRST_OUT, FLUSH_AT / 4);
            if (kept.send(full)) {
                door.counters().bytesOut.add(bytes);
            } else {
                untaken.waits(bytes);
                sendAll(full);
            }
        }
    }

    private void sendAll(ByteBuf full) {
        door.counters().bytesOut.add(full.readableBytes());
        while (full.readableBytes() > FLUSH_AT) {
            send(full.readRetainedSlice(FLUSH_AT));
        }
        send(full);
        channel.flush();
    }

    /// Sends the output of a session at another node.
    ///
    /// @param then runs when the client has taken it
    public void relay(Bytes bytes, Runnable then) {
        untaken.waits(bytes.length());
        door.counters().bytesOut.add(bytes.length());
        var _ =
                channel.writeAndFlush(Unpooled.wrappedBuffer(bytes.asBuffer()))
                        .addListener(_ -> {
                            taken(bytes.length());
                            then.run();
                        });
    }

    // --- replies that another thread writes

    /// From any thread.
    ByteBuf newBuffer() {
        return channel.alloc().ioBuffer(FLUSH_AT);
    }

    /// Counts bytes of a reply that another thread has written. From any thread.
    void prepared(int bytes) {
        untaken.waits(bytes);
    }

    void sendPrepared(ByteBuf full) {
        flush();
        round += full.readableBytes();
        sendAll(full);
    }

    /// Counts [#prepared] bytes that will not be sent.
    void discarded(int bytes) {
        untaken.taken(bytes);
    }

    /// Sends one piece. A long reply has several, which show whether the client takes any of it.
    private void send(ByteBuf piece) {
        var bytes = piece.readableBytes();
        var _ = channel.write(piece).addListener(_ -> taken(bytes));
    }

    private void taken(int bytes) {
        taken += bytes;
        untaken.taken(bytes);
        if (awaitsRoom && untaken.bytes() <= door.options().limits().clientOutput() / 2) {
            client.wake();
        }
    }

    /// Closes the connection once everything is written.
    public void end() {
        var _ =
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(ChannelFutureListener.CLOSE);
    }

    /// The same for a client that may still be sending. The operating system discards unsent
    /// replies if a connection closes with unread requests. So only the output ends, and the
    /// connection closes when the client ends its own, or has sent nothing for [#LAST_REQUESTS],
    /// and at the latest after [#linger].
    public void endWhileClientSends() {
        if (channel instanceof DuplexChannel socket) {
            var tls = channel.pipeline().get(SslHandler.class);
            var _ =
                    channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                            .addListener(_ -> {
                                if (tls == null) {
                                    endOutput(socket);
                                } else {
                                    endTls(tls, socket);
                                }
                            });
        } else {
            end();
        }
    }

    /// Closes the connection soon after the replies so far.
    public void endAfterProtocolError() {
        linger = AFTER_PROTOCOL_ERROR;
        client.endWhileClientSends();
    }

    /// Sends the close message of TLS first. Later input of the client is discarded undecrypted.
    private void endTls(SslHandler tls, DuplexChannel socket) {
        var _ = channel.pipeline().addFirst(new Discard());
        var _ = tls.closeOutbound().addListener(_ -> endOutput(socket));
    }

    private final class Discard extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            client.clientInfo().heardAt = System.nanoTime();
            ReferenceCountUtil.release(message);
        }
    }

    private void endOutput(DuplexChannel socket) {
        if (client.hasEnded() || !socket.isActive()) {
            client.connected().close();
        } else {
            var _ = socket.shutdownOutput();
            var cancel = client.later(linger, client.connected()::close);
            var _ = channel.closeFuture().addListener(_ -> cancel.run());
            awaitEnd();
        }
    }

    private void awaitEnd() {
        var before = client.clientInfo().heardAt;
        var _ =
                client.later(
                        LAST_REQUESTS,
                        () -> {
                            if (client.clientInfo().heardAt == before) {
                                client.connected().close();
                            } else {
                                awaitEnd();
                            }
                        });
    }

    /// Whether the output has ended, and only the end of the input is awaited.
    public boolean hasEnded() {
        return channel instanceof DuplexChannel socket && socket.isOutputShutdown();
    }

    /// Closes the connection because the untaken output of all clients exceeds `limit.output`. From
    /// any thread.
    private void closeForOutput(long bytes) {
        door.counters().closedForOutput.increment();
        LOG.warn(
                "closing {}: it has not taken {} bytes of its answers, and with those of all other"
                        + " clients that is more than limit.output, {} bytes",
                client.connected().describe(),
                bytes,
                door.options().limits().output());
        client.connected().close();
    }
}
