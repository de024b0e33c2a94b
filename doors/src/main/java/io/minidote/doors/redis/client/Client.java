package io.minidote.doors.redis.client;

import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.backpressure.PatientClient;
import io.minidote.doors.redis.backpressure.Wakeup;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The state that all classes of one connection share: identity, user, protocol, and how far the
/// connection has ended. Runs on the connection's event loop.
public final class Client {

    private final DoorContext door;
    private final Channel channel;
    private final Connected connected;
    private final ClientInfo clientInfo;
    private final Login login;
    private final ReplyMode replyMode;
    private final PatientClient replica;
    private final Runnable wake;

    /// The begin of the latest round that could begin requests, by [System#nanoTime].
    private long roundBegan = System.nanoTime();

    private boolean ended;
    private volatile boolean left;
    private boolean closing;
    private boolean stillSends;
    private boolean isSilent;

    /// @param proceed continues the requests and replies of the connection
    public Client(
            DoorContext door, Channel channel, long id, Connected connected, Runnable proceed) {
        this.door = door;
        this.channel = channel;
        this.connected = connected;
        clientInfo = new ClientInfo(channel, id);
        replyMode = new ReplyMode(clientInfo);
        replica = new PatientClient(door.replica(), door.near(), door.line(), channel, proceed);
        login =
                new Login(
                        clientInfo,
                        door.users(),
                        door.replica(),
                        connected::describe,
                        replica::awaitAllCopies);
        wake = new Wakeup(channel.eventLoop(), proceed);
    }

    public DoorContext door() {
        return door;
    }

    public Connected connected() {
        return connected;
    }

    public ClientInfo clientInfo() {
        return clientInfo;
    }

    public Login login() {
        return login;
    }

    public ReplyMode replyMode() {
        return replyMode;
    }

    /// The replica, for requests that its queue may have no room for.
    public PatientClient replica() {
        return replica;
    }

    /// The same for requests that continue after this connection has closed.
    public PatientClient lastingReplica() {
        return new PatientClient(door.replica(), door.near(), door.line(), channel, () -> {});
    }

    /// About the time at which the current request began, by [System#nanoTime].
    public long roundBegan() {
        return roundBegan;
    }

    public void beginRound() {
        roundBegan = System.nanoTime();
    }

    /// Runs a task on the event loop after a delay. From any thread.
    ///
    /// @return cancels it
    public Runnable later(Duration delay, Runnable what) {
        var coming = channel.eventLoop().schedule(what, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> coming.cancel(false);
    }

    /// Shows a command of this client to the monitors. From any thread.
    public void show(Command command, Request request) {
        door.monitors().show(command, request, clientInfo);
    }

    /// Lets the connection check again which requests and replies can proceed. From any thread.
    public void wake() {
        wake.run();
    }

    // --- the end

    /// Whether no further request begins.
    public boolean isClosing() {
        return closing;
    }

    /// Whether the client has ended its input.
    public boolean hasEnded() {
        return ended;
    }

    public void endInput() {
        ended = true;
    }

    /// Whether the client has disconnected. From any thread.
    public boolean hasLeft() {
        return left;
    }

    public void leave() {
        closing = true;
        left = true;
        replica.leave();
    }

    /// Closes the connection in place of a reply to the current request.
    public Answer endWithoutReply() {
        endAfterThis();
        return new Answer.Silence();
    }

    /// The same, and later requests get no replies either. Clients take a lost connection for an
    /// unknown result, and an error for a failure.
    public Answer endWithoutReplies() {
        isSilent = true;
        stillSends = true;
        return endWithoutReply();
    }

    boolean isSilent() {
        return isSilent;
    }

    /// Closes the connection after the reply to the current request.
    public void endAfterThis() {
        closing = true;
    }

    /// The same for a client that does not expect the end and may continue to send.
    public void endWhileClientSends() {
        closing = true;
        stillSends = true;
    }

    /// Whether the client may still be sending when the connection closes.
    public boolean stillSends() {
        return stillSends;
    }

    /// Closes the connection after an unexpected error. From any thread.
    public void fail(Throwable broken) {
        channel.pipeline().fireExceptionCaught(broken);
        connected.close();
    }
}
