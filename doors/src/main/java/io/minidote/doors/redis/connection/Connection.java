package io.minidote.doors.redis.connection;

import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.InputTurn;
import io.minidote.doors.redis.client.Outgoing;
import io.minidote.doors.redis.client.ReplyMode;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RequestDecoder;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.pubsub.ClientSubscriptions;
import io.minidote.doors.redis.pubsub.Subscriptions;
import io.minidote.doors.redis.relay.HostChannel;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one client: reads its requests, and closes when they have ended.
///
/// Its components do the rest, and none of them knows the connection. [Incoming] holds the
/// requests, and [CommandDispatcher] begins them. [Updates] passes them to the writer, with the
/// clock of [ClientSession]. [ReplyQueue] keeps the order of the replies, and [Outgoing] writes
/// them. [ClientTransaction] handles MULTI, [BlockingRequests] handles WAIT and its like.
/// [SessionMoves] takes the session to the primary of near hubs.
///
/// All of them run on the connection's event loop. Another thread may only hand over a reply and
/// wake the connection.
///
/// No further request is read while too many are unanswered, while the client has not taken too
/// many bytes of replies, or behind a request that all later ones wait for. In the last case a few
/// bytes are read nevertheless, to notice that the client has disconnected.
public final class Connection extends ChannelInboundHandlerAdapter implements Connected {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /// The number of bytes that are read behind a request that all later ones wait for.
    private static final int READ_AHEAD = 64 << 10;

    private final DoorContext door;
    private final Channel channel;
    private final ClientInfo clientInfo;
    private final RequestDecoder decoder;

    private final Client client;
    private final Incoming incoming;
    private final InputTurn inputTurn;
    private final Updates updates;
    private final BackupReads exports;
    private final Outgoing outgoing;
    private final ReplyQueue replyQueue;
    private final ClientSession session;
    private final BlockingRequests blockingRequests;
    private final ClientTransaction transaction;
    private final ClientSubscriptions subscriptions;
    private final ObjectWatch objectWatch;
    private final Tracking tracking;
    private final CommandDispatcher dispatcher;
    private final ConnectionGate gate;
    private final SessionParts parts;
    private final SessionMoves moves;
    private final Login login;
    private final Authentication authentication;

    /// The memory that this client holds at the door: half a request, commands behind MULTI,
    /// watched keys, a blocked request, subscriptions.
    private final OutputBudget.Share unfinished;

    /// Whether the connection closes once its output is written.
    private boolean closed;

    /// @param flushUpdates starts the queued updates once the event loop has read all connections
    ///   of this round
    public Connection(DoorContext door, Channel channel, long id, Runnable flushUpdates) {
        this.door = door;
        this.channel = channel;
        var limits = door.options().limits();
        client = new Client(door, channel, id, this, this::drain);
        clientInfo = client.clientInfo();
        login = client.login();
        decoder = new RequestDecoder(limits, door::largestValue);
        incoming = new Incoming(decoder);
        inputTurn = new InputTurn(client, incoming);
        replyQueue = new ReplyQueue(client, channel);
        outgoing = replyQueue.outgoing();
        session = new ClientSession(door.replica());
        updates = new Updates(client, incoming, replyQueue, session, flushUpdates);
        tracking = new Tracking(client, replyQueue);
        exports = new BackupReads(client);
        blockingRequests = new BlockingRequests(client, incoming, replyQueue, session, exports);
        var runners = CommandRunner.Each.of(client);
        transaction =
                new ClientTransaction(
                        client, replyQueue, session, updates, tracking, blockingRequests, runners);
        subscriptions =
                new ClientSubscriptions(door.subscriptions(), this::hear, clientInfo, limits);
        objectWatch = new ObjectWatch(client, replyQueue, session);
        gate = new ConnectionGate(client, incoming, replyQueue);
        authentication = new Authentication(client, replyQueue, updates, gate);
        parts =
                new SessionParts(
                        client,
                        session,
                        transaction,
                        subscriptions,
                        tracking,
                        objectWatch,
                        outgoing);
        var arrival = new SessionArrival(client, replyQueue, parts);
        moves =
                new SessionMoves(
                        client,
                        incoming,
                        replyQueue,
                        updates,
                        parts,
                        arrival,
                        this::withdrawWaiting,
                        channel instanceof HostChannel host ? host : null);
        var admission =
                new RequestChecks(
                        client, replyQueue, gate, session, transaction, moves, this::isSubscriber);
        var reads = new Reads(client, incoming, replyQueue, session, updates, runners);
        dispatcher =
                new CommandDispatcher(
                        client,
                        replyQueue,
                        admission,
                        gate,
                        moves,
                        arrival,
                        incoming,
                        reads,
                        updates,
                        transaction,
                        tracking,
                        runners);
        unfinished = door.input().share(this::closeForInput);
    }

    public DoorContext door() {
        return door;
    }

    @Override
    public ClientInfo clientInfo() {
        return clientInfo;
    }

    public Login login() {
        return login;
    }

    public Authentication authentication() {
        return authentication;
    }

    public ReplyMode replyMode() {
        return client.replyMode();
    }

    public Outgoing outgoing() {
        return outgoing;
    }

    public ReplyQueue replyQueue() {
        return replyQueue;
    }

    public Updates updates() {
        return updates;
    }

    public BackupReads exports() {
        return exports;
    }

    public ClientSession session() {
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

    public SessionParts parts() {
        return parts;
    }

    public SessionMoves moves() {
        return moves;
    }

    @Override
    public String describe() {
        return clientInfo.describe(outgoing.untaken(), tracking.target());
    }

    /// Whether only the commands of subscribers are allowed.
    public boolean isSubscriber() {
        return clientInfo.protocol == RespWriter.RESP2
                && (subscriptions.size() > 0 || objectWatch.isOpen());
    }

    @Override
    public boolean hasLeft() {
        return client.hasLeft() || clientInfo.isAway;
    }

    @Override
    public boolean listens() {
        return clientInfo.hears() || objectWatch.isOpen() || door.monitors().has(clientInfo);
    }

    @Override
    public boolean redirectsTo(long id) {
        return tracking.target() == id;
    }

    @Override
    public void hear(Answer message, long bytes, boolean inTurn, BooleanSupplier isWanted) {
        outgoing.hear(message, bytes, inTurn, isWanted);
    }

    @Override
    public boolean unblock(boolean byError) {
        return blockingRequests.unblock(byError)
                || updates.unblock(byError ? Errors.UNBLOCKED : Answer.NO_ARRAY);
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public boolean handOver() {
        return client.hasLeft() || updates.handOver();
    }

    @Override
    public void endBlockedWrite() {
        if (clientInfo.isHosted) {
            client.wake(); // it continues at the next primary
        } else if (!clientInfo.lastCommand().equals("xread")) {
            var _ = updates.unblock(Errors.READ_ONLY);
        }
    }

    @Override
    public void releaseListener() {
        if (!clientInfo.isAway && (listens() || tracking.target() >= 0)) {
            close();
        }
    }

    @Override
    public void refuseBusy() {
        replyQueue.refuseBusy();
    }

    @Override
    public Executor thread() {
        return channel.eventLoop();
    }

    @Override
    public void wake() {
        client.wake();
    }

    @Override
    public void close() {
        door.left(this);
        client.replica().end();
        var _ = channel.close();
    }

    /// Closes the connection after the reply to the current request.
    public void endAfterThis() {
        client.endAfterThis();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        door.counters().accepted.add(clientInfo.isHosted ? 0 : 1);
        if (door.counters().clients.incrementAndGet() > door.options().limits().clients()) {
            door.counters().rejected.increment();
            replyQueue.reply(Errors.TOO_MANY_CLIENTS);
            client.endAfterThis();
        }
        door.entered(this, channel);
        outgoing.enter();
        unfinished.enter();
        endRound();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        door.counters().clients.decrementAndGet();
        door.left(this);
        outgoing.leave();
        unfinished.leave();
        client.leave();
        moves.end();
        exports.end();
        updates.leave();
        replyQueue.end();
        parts.end();
        outgoing.writeMessages();
        incoming.release();
        inputTurn.leave();
        unfinished.waitsNow(0);
        outgoing.release();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var more = (ByteBuf) message;
        door.counters().bytesIn.add(more.readableBytes());
        client.beginRound();
        clientInfo.heardAt = client.roundBegan();
        outgoing.beginRound();
        if (client.isClosing()) {
            more.release();
        } else if (moves.forward(more)) {
            chooseReading();
        } else {
            incoming.add(more);
            read();
            if (incoming.undecoded() >= READ_AHEAD && channel.isActive()) {
                weighInput();
                chooseReading(); // or the socket would deliver up to a megabyte in this round
            }
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        endRound(replyQueue.awaitsBriefBatch());
    }

    /// A client that ends its input still gets its replies, with two exceptions. If it waits for a
    /// clock and has sent nothing behind that, it has most likely disconnected, as Redis assumes of
    /// every client. If it waits for an element, it is answered at once.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            client.endInput();
            if (outgoing.hasEnded()) {
                close();
                return;
            }
            if (moves.isElsewhere()) {
                moves.endInput();
                return;
            }
            if (blockingRequests.areOpen() && incoming.isEmpty()) {
                replyQueue.abandon();
                return;
            }
            var _ = updates.unblock(Answer.NO_ARRAY);
            client.beginRound();
            read();
            endRound();
            client.replica().end();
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

    private void withdrawWaiting() {
        dispatcher.withdrawUnchecked();
        blockingRequests.withdraw();
    }

    private void drain() {
        try {
            outgoing.beginRound();
            outgoing.writeMessages();
            replyQueue.answerReady();
            if (!client.isClosing() && (replyQueue.isHolding() || hasInput())) {
                client.beginRound();
                replyQueue.resume();
                read();
            }
            endRound();
        } catch (RuntimeException | OutOfMemoryError broken) { // the latter for direct buffers
            client.fail(broken);
        }
    }

    /// Whether bytes or the end of the input wait to be read.
    private boolean hasInput() {
        return !incoming.isEmpty() || client.hasEnded();
    }

    /// Begins the received requests, as far as they may begin.
    private void read() {
        beginEach();
        dispatcher.endRun();
    }

    private void beginEach() {
        while (hasInput()
                && moves.isHere()
                && !client.isClosing()
                && replyQueue.isOpen()
                && !replyQueue.isFull()
                && outgoing.hasRoom()) {
            decoder.trust(login.hasEntered());
            if (updates.mayBlock() && !dispatcher.joinsBatch(incoming.peek())) {
                updates.sendBatch();
                return;
            }
            switch (incoming.next()) {
                case REQUEST -> {
                    client.replyMode().next();
                    dispatcher.begin(incoming.take());
                }
                case NOTHING -> {
                    if (client.hasEnded()) {
                        client.endAfterThis();
                    }
                    return;
                }
                case REFUSED -> {
                    client.replyMode().next();
                    dispatcher.refuse(Answer.error(decoder.refusal()));
                }
                case MALFORMED -> {
                    door.counters().malformed.increment();
                    replyQueue.reply(Answer.error(decoder.error()));
                    outgoing.endAfterProtocolError();
                }
            }
        }
    }

    /// Ends a round: sends the replies that are ready, and decides whether to read on.
    private void endRound() {
        endRound(false);
    }

    /// @param moreFollows whether further replies will be ready in a moment. Then all are sent
    ///   together, which saves a system call here and one at the client
    private void endRound(boolean moreFollows) {
        updates.sendBatch();
        if (!channel.isActive()) {
            return;
        }
        moves.step();
        if (gate.isHandedBack() && moves.isElsewhere()) {
            moves.finish();
        } else if (gate.isHandedBack() && !client.isClosing() && isBetweenRequests()) {
            client.endWhileClientSends();
            var _ = updates.unblock(new Answer.Silence());
        }
        incoming.keepNoMoreThanNeeded();
        weighInput();
        if (!moreFollows || !outgoing.hasLittle()) {
            outgoing.flush();
        }
        if (client.isClosing() && replyQueue.isEmpty()) {
            if (!closed) {
                closed = true;
                if (client.stillSends()) {
                    outgoing.endWhileClientSends();
                } else {
                    outgoing.end();
                }
            }
        } else if (!outgoing.hasRoom()) {
            outgoing.awaitRoom();
        }
        chooseReading();
    }

    private void weighInput() {
        clientInfo.unfinished = incoming.weight();
        clientInfo.transaction = transaction.weight();
        unfinished.waitsNow(
                clientInfo.unfinished
                        + clientInfo.transaction
                        + updates.blockedBytes()
                        + subscriptions.weight()
                        + objectWatch.weight()
                        + tracking.weight());
    }

    private void chooseReading() {
        var hasRoom = !replyQueue.isFull() && outgoing.hasRoom() && moves.hasRoom();
        var isOpen = replyQueue.isOpen() && moves.isHere();
        var hasTurn = inputTurn.mayRead(hasRoom && isOpen && !client.isClosing());
        var wanted =
                client.isClosing()
                        || hasRoom && hasTurn && (isOpen || incoming.undecoded() < READ_AHEAD);
        if (channel.config().isAutoRead() != wanted) {
            channel.config().setAutoRead(wanted);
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

    /// A command that waits in vain gets no reply: workers reconnect after a lost connection, but
    /// fail on an error.
    @Override
    public void finish() {
        if (outgoing.hasEnded()) {
            close();
            return;
        }
        if (moves.isElsewhere()) {
            moves.finish();
        } else if (replyQueue.isHolding() || !isSettled() || !moves.isHere()) {
            client.endWhileClientSends();
        } else {
            client.endAfterThis();
        }
        var _ = updates.unblock(new Answer.Silence());
        blockingRequests.stop();
        endRound();
    }

    @Override
    public void handBack(long since) {
        gate.handBack(since);
        endRound();
    }

    /// Whether a new connection could continue in place of this one.
    private boolean isBetweenRequests() {
        return !transaction.isQueueing()
                && transaction.interactive().isEmpty()
                && clientInfo.watching == 0
                && !blockingRequests.areOpen()
                && !replyQueue.isHolding();
    }

    /// Whether all requests that have begun are answered, or one is blocked.
    private boolean isSettled() {
        return replyQueue.isEmpty() || clientInfo.waits;
    }

    @Override
    public void dropUntaken() {
        if (replyQueue.isEmpty() || outgoing.untaken() > 0) {
            replyQueue.abandon();
        }
    }
}
