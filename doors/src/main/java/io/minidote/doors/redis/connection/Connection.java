package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.backpressure.OutputBudget;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.backpressure.Wakeup;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RequestDecoder;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.pubsub.ClientSubscriptions;
import io.minidote.doors.redis.pubsub.Subscriptions;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one client: reads its requests, and closes when they have ended.
///
/// Its parts do the rest. [GetBatch] answers several GET at once, and [CommandDispatcher] begins
/// all other requests. [Session] passes reads and updates to the replica. [ReplyQueue] keeps the
/// order of the replies, and [Outgoing] writes them. [ClientTransaction] handles MULTI,
/// [BlockingRequests] handles WAIT and its like.
///
/// All of them run on the connection's event loop. Another thread may only hand over a reply and
/// wake the connection.
///
/// No further request is read while too many are unanswered, while the client has not taken too
/// many bytes of replies, or behind a request that all later ones wait for. In the last case a few
/// bytes are read nevertheless, to notice that the client has disconnected.
public final class Connection extends ChannelInboundHandlerAdapter implements Command.Caller {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /// The number of bytes that are read behind a request that all later ones wait for.
    private static final int READ_AHEAD = 64 << 10;

    /// A larger input buffer is replaced when little is left in it.
    private static final int SMALL_IN = 4096;

    private final DoorContext door;
    private final Channel channel;
    private final ClientInfo clientInfo;
    private final RequestDecoder decoder;
    private final Runnable wake;

    private final PatientClient client;
    private final ReplyMode replyMode;
    private final Outgoing outgoing;
    private final ReplyQueue replyQueue;
    private final Session session;
    private final BlockingRequests blockingRequests;
    private final ClientTransaction transaction;
    private final ClientSubscriptions subscriptions;
    private final ObjectWatch objectWatch;
    private final Tracking tracking;
    private final CommandDispatcher dispatcher;
    private final GetBatch gets;
    private final Login login;
    private final Authentication authentication;

    /// Received bytes that are not decoded yet.
    private ByteBuf in = Unpooled.EMPTY_BUFFER;

    /// The memory that this client holds at the door: half a request, commands behind MULTI,
    /// watched keys, a blocked request, subscriptions.
    private final OutputBudget.Share unfinished;

    /// The begin of the latest round that could begin requests, by [System#nanoTime].
    private long roundBegan = System.nanoTime();

    /// Whether the client has ended its input.
    private boolean ended;

    private volatile boolean left;

    /// Whether no further request begins. Once all are answered, the connection closes.
    private boolean closing;

    /// Whether the client may still be sending when the connection closes.
    private boolean clientSends;

    /// Whether the connection closes once its output is written.
    private boolean closed;

    /// @param flushUpdates starts the queued updates once the event loop has read all connections
    ///   of this round
    public Connection(DoorContext door, Channel channel, long id, Runnable flushUpdates) {
        this.door = door;
        this.channel = channel;
        var limits = door.options().limits();
        clientInfo = new ClientInfo(channel, id);
        decoder = new RequestDecoder(limits, door::largestValue);
        wake = new Wakeup(channel.eventLoop(), this::drain);
        client = new PatientClient(door.replica(), door.line(), channel.eventLoop(), this::drain);
        login = new Login(clientInfo, door.users(), door.replica(), this::describe);
        replyMode = new ReplyMode(clientInfo);
        outgoing = new Outgoing(this, channel);
        replyQueue = new ReplyQueue(this);
        session = new Session(this, flushUpdates);
        blockingRequests = new BlockingRequests(this);
        transaction = new ClientTransaction(this);
        subscriptions =
                new ClientSubscriptions(door.subscriptions(), this::hear, clientInfo, limits);
        objectWatch = new ObjectWatch(this);
        authentication = new Authentication(this);
        tracking = new Tracking(this);
        dispatcher = new CommandDispatcher(this);
        gets = new GetBatch(this);
        unfinished = door.input().share(this::closeForInput);
    }

    public DoorContext door() {
        return door;
    }

    public ClientInfo clientInfo() {
        return clientInfo;
    }

    /// The replica, for requests that its queue may have no room for.
    PatientClient client() {
        return client;
    }

    /// The same for requests that continue after this connection has closed.
    PatientClient lastingClient() {
        return new PatientClient(door.replica(), door.line(), channel.eventLoop(), () -> {});
    }

    public Login login() {
        return login;
    }

    public Authentication authentication() {
        return authentication;
    }

    public ReplyMode replyMode() {
        return replyMode;
    }

    public Outgoing outgoing() {
        return outgoing;
    }

    public ReplyQueue replyQueue() {
        return replyQueue;
    }

    public Session session() {
        return session;
    }

    public BlockingRequests blockingRequests() {
        return blockingRequests;
    }

    public ClientTransaction transaction() {
        return transaction;
    }

    public ClientSubscriptions subscriptions() {
        return subscriptions;
    }

    public ObjectWatch objectWatch() {
        return objectWatch;
    }

    public CommandDispatcher dispatcher() {
        return dispatcher;
    }

    public Tracking tracking() {
        return tracking;
    }

    /// Whether a request is blocked for an unknown time, and all later ones with it.
    boolean waitsForOthers() {
        return blockingRequests.areOpen() || session.isBlocked();
    }

    /// A line of CLIENT LIST. From any thread.
    public String describe() {
        return clientInfo.describe(outgoing.untaken(), tracking.target());
    }

    /// Whether only the commands of subscribers are allowed.
    public boolean isSubscriber() {
        return clientInfo.protocol == RespWriter.RESP2
                && (subscriptions.size() > 0 || objectWatch.isOpen());
    }

    /// Whether no further request begins.
    boolean isClosing() {
        return closing;
    }

    /// About the time at which the current request began, by [System#nanoTime].
    long roundBegan() {
        return roundBegan;
    }

    /// Whether more has been received than the current request.
    boolean hasMoreInput() {
        return in.isReadable();
    }

    /// Whether the client has ended its input.
    boolean hasEnded() {
        return ended;
    }

    /// Whether the client has disconnected. From any thread.
    boolean hasLeft() {
        return left;
    }

    /// The event loop of this connection.
    public Executor thread() {
        return channel.eventLoop();
    }

    /// Runs a task on the event loop after a delay. From any thread.
    ///
    /// @return cancels it
    Runnable later(Duration delay, Runnable what) {
        var coming = channel.eventLoop().schedule(what, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> coming.cancel(false);
    }

    /// Lets the connection check again which requests and replies can proceed. From any thread.
    public void wake() {
        wake.run();
    }

    /// Closes the connection at once. From then on clients don't see it. From any thread.
    public void close() {
        door.left(this);
        var _ = channel.close();
    }

    /// Closes the connection in place of a reply to the current request.
    Answer endWithoutReply() {
        endAfterThis();
        return new Answer.Silence();
    }

    /// Closes the connection after the reply to the current request.
    public void endAfterThis() {
        closing = true;
    }

    /// The same for a client that does not expect the end and may continue to send.
    void endWhileClientSends() {
        closing = true;
        clientSends = true;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        door.counters().accepted.increment();
        if (door.counters().clients.incrementAndGet() > door.options().limits().clients()) {
            door.counters().rejected.increment();
            replyQueue.reply(Errors.TOO_MANY_CLIENTS);
            closing = true;
        }
        door.entered(this, channel);
        outgoing.enter();
        unfinished.enter();
        settle();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        door.counters().clients.decrementAndGet();
        door.left(this);
        outgoing.leave();
        unfinished.leave();
        closing = true;
        left = true;
        client.leave();
        replyQueue.end();
        transaction.reset();
        subscriptions.end();
        objectWatch.end();
        tracking.end();
        door.monitors().leave(clientInfo);
        outgoing.writeMessages();
        in.release();
        in = Unpooled.EMPTY_BUFFER;
        unfinished.waitsNow(0);
        outgoing.release();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var more = (ByteBuf) message;
        door.counters().bytesIn.add(more.readableBytes());
        roundBegan = System.nanoTime();
        clientInfo.heardAt = roundBegan;
        outgoing.beginRound();
        if (closing) {
            more.release();
            return;
        }
        if (in.isReadable()) {
            in.discardSomeReadBytes();
            makeRoom(more.readableBytes());
            in.writeBytes(more);
            more.release();
        } else {
            in.release();
            in = more;
        }
        read();
    }

    /// Doubles a full buffer. By itself a large one grows by 4 MiB only, and is copied each time.
    private void makeRoom(int bytes) {
        if (in.writableBytes() < bytes) {
            var _ = in.ensureWritable(Math.max(bytes, in.readableBytes()));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        settle();
    }

    /// A client that ends its input still gets its replies, with two exceptions. If it waits for a
    /// clock and has sent nothing behind that, it has most likely disconnected, as Redis assumes of
    /// every client. If it waits for an element, it is answered at once.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            ended = true;
            if (outgoing.hasEnded()) {
                close();
                return;
            }
            if (blockingRequests.areOpen() && !in.isReadable()) {
                abandon();
                return;
            }
            var _ = session.unblock(Answer.NO_ARRAY);
            roundBegan = System.nanoTime();
            read();
            settle();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause.getCause() instanceof IOException) {
            LOG.debug("lost {}: {}", describe(), cause.getMessage());
        } else {
            LOG.error("closing {}", describe(), cause);
        }
        close();
    }

    /// Takes a message from a channel it has subscribed to. Its user may have lost the right since:
    /// then it is closed, as in Redis. From any thread.
    private void hear(Subscriptions.Message message) {
        var user = login.now();
        if (user.isEmpty() || user.get().denies(message.access()).isPresent()) {
            close();
        } else if (message.key().isEmpty() || user.get().mayRead(message.key().get())) {
            outgoing.hear(message.answer(), message.bytes(), () -> subscriptions.covers(message));
        }
    }

    private void drain() {
        try {
            outgoing.beginRound();
            outgoing.writeMessages();
            replyQueue.answerReady();
            if (!closing && (replyQueue.isHolding() || hasInput())) {
                roundBegan = System.nanoTime();
                replyQueue.resume();
                read();
            }
            settle();
        } catch (RuntimeException | OutOfMemoryError broken) { // the latter for direct buffers
            fail(broken);
        }
    }

    /// Closes the connection after an unexpected error. From any thread.
    void fail(Throwable broken) {
        channel.pipeline().fireExceptionCaught(broken);
        close();
    }

    /// Whether bytes or the end of the input wait to be read.
    private boolean hasInput() {
        return in.isReadable() || ended;
    }

    /// Begins the received requests, as far as they may begin.
    private void read() {
        while (hasInput()
                && !closing
                && replyQueue.isOpen()
                && !replyQueue.isFull()
                && outgoing.hasRoom()) {
            decoder.trust(login.hasEntered());
            if (decoder.isBetween() && gets.answer(in)) {
                continue;
            }
            switch (decoder.next(in)) {
                case REQUEST -> {
                    replyMode.next();
                    dispatcher.begin(decoder.words());
                }
                case NOTHING -> {
                    if (ended) {
                        closing = true;
                    }
                    return;
                }
                case REFUSED -> {
                    replyMode.next();
                    dispatcher.refuse(Answer.error(decoder.refusal()));
                }
                case MALFORMED -> {
                    door.counters().malformed.increment();
                    replyQueue.reply(Answer.error(decoder.error()));
                    endWhileClientSends();
                }
            }
        }
    }

    /// Ends a round: sends the replies that are ready, and decides whether to read on.
    private void settle() {
        dispatcher.count();
        session.sendBatch();
        if (!channel.isActive()) {
            return;
        }
        keepNoMoreThanNeeded();
        clientInfo.unfinished = in.capacity() + decoder.unfinished();
        clientInfo.transaction = transaction.weight();
        unfinished.waitsNow(
                clientInfo.unfinished
                        + clientInfo.transaction
                        + session.blockedBytes()
                        + subscriptions.weight()
                        + objectWatch.weight()
                        + tracking.weight());
        outgoing.flush();
        if (closing && replyQueue.isEmpty()) {
            if (!closed) {
                closed = true;
                if (clientSends) {
                    outgoing.endWhileClientSends();
                } else {
                    outgoing.end();
                }
            }
        } else if (!outgoing.hasRoom()) {
            outgoing.awaitRoom();
        }
        var wanted =
                closing
                        || (replyQueue.isOpen() || in.readableBytes() < READ_AHEAD)
                                && !replyQueue.isFull()
                                && outgoing.hasRoom();
        if (channel.config().isAutoRead() != wanted) {
            channel.config().setAutoRead(wanted);
        }
    }

    /// Frees a buffer that earlier requests have made large: the client may stay silent for long.
    private void keepNoMoreThanNeeded() {
        if (!in.isReadable()) {
            in.release();
            in = Unpooled.EMPTY_BUFFER;
        } else if (in.capacity() > SMALL_IN && in.readableBytes() < in.capacity() / 4) {
            var rest = channel.alloc().ioBuffer(in.readableBytes());
            rest.writeBytes(in);
            in.release();
            in = rest;
        }
    }

    /// Closes the connection, because the memory of all clients' requests exceeds `limit.input` and
    /// this client has a large share of it. From any thread.
    private void closeForInput(long bytes) {
        door.counters().closedForInput.increment();
        LOG.warn(
                "closing {}: its unfinished requests and subscriptions take {} bytes, and with those"
                        + " of all other clients that is more than limit.input, {} bytes",
                describe(),
                bytes,
                door.options().limits().input());
        close();
    }

    /// Begins no further request, ends the wait of a blocked one, and closes once all are answered.
    /// A command that waits in vain gets no reply: workers reconnect after a lost connection, but
    /// fail on an error. On the event loop.
    void finish() {
        if (outgoing.hasEnded()) {
            close();
            return;
        }
        closing = true;
        var _ = session.unblock(new Answer.Silence());
        blockingRequests.stop();
        settle();
    }

    /// Closes if all requests are answered, or if the client does not take the replies. On the
    /// event loop.
    void dropUntaken() {
        if (replyQueue.isEmpty() || outgoing.untaken() > 0) {
            abandon();
        }
    }

    /// Closes at once, without further replies.
    void abandon() {
        closing = true;
        replyQueue.end();
        close();
    }

    /// MONITOR: receives the commands of all clients, until RESET.
    public void monitor() {
        var monitors = door.monitors();
        monitors.enter(
                clientInfo,
                (line, bytes) -> outgoing.hear(line, bytes, () -> monitors.has(clientInfo)));
    }

    /// Shows a command of this client to the monitors. From any thread.
    void show(Command command, Request request) {
        door.monitors().show(command, request, clientInfo);
    }

    /// RESET: the state of a new connection.
    public void reset() {
        outgoing.writeMessages();
        transaction.reset();
        subscriptions.end();
        objectWatch.end();
        tracking.end();
        door.monitors().leave(clientInfo);
        clientInfo.reset();
        login.reset();
        replyMode.reset();
    }
}
