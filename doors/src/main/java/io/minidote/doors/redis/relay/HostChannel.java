package io.minidote.doors.redis.relay;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.doors.sockets.InnerChannel;
import io.minidote.near.Tunnel;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Deque;

/// The channel of a session at its host: a tunnel takes the place of the socket. Runs on the
/// connection's event loop.
public final class HostChannel extends InnerChannel {

    private record Input(RelaySignal signal, Bytes bytes) {}

    private final Tunnel tunnel;

    /// The input that waits while the connection does not read. The window of the tunnel limits it.
    private final Deque<Input> unread = new ArrayDeque<>();

    private boolean isDelivering;

    /// Whether the session is going home, so that all input is read.
    private boolean isReturning;

    private boolean isReleased;

    /// Whether the home closes the tunnel, once it has the session.
    private boolean hasReturned;

    HostChannel(Tunnel tunnel, MovingSession session) {
        super(
                session.local(),
                session.remote(),
                output -> {
                    if (output.length > 0) {
                        RelaySignal.DATA.sendWith(tunnel, Bytes.owning(output));
                    }
                });
        this.tunnel = tunnel;
    }

    public void arrived() {
        RelaySignal.ARRIVED.send(tunnel);
    }

    /// Asks the home to send no more input.
    public void recall() {
        if (!isReturning) {
            isReturning = true;
            RelaySignal.RECALL.send(tunnel);
            doBeginRead();
        }
    }

    /// Whether the home wants the session back, and the connection has all its input.
    public boolean isReleased() {
        return isReleased;
    }

    /// Sends the session home behind the output so far, and closes.
    ///
    /// @param input the requests that have not begun
    public void giveBack(MovingSession session, Bytes input) {
        var _ =
                writeAndFlush(Unpooled.EMPTY_BUFFER)
                        .addListener(written -> {
                            if (written.isSuccess()) {
                                var out = new CausalWriter(256);
                                session.write(out);
                                out.writeBytes(input);
                                RelaySignal.RETURN.sendWith(tunnel, out.toBytes());
                                hasReturned = true;
                            }
                            var _ = close();
                        });
    }

    void receive(RelaySignal signal, Bytes bytes) {
        isReturning |= signal == RelaySignal.RELEASE;
        unread.add(new Input(signal, bytes));
        deliver();
    }

    private void deliver() {
        if (isDelivering || !mayDeliver()) {
            return;
        }
        isDelivering = true;
        try {
            while (mayDeliver()) {
                deliver(unread.remove());
            }
            pipeline().fireChannelReadComplete();
        } finally {
            isDelivering = false;
        }
        doBeginRead();
    }

    private boolean mayDeliver() {
        return !unread.isEmpty() && isActive() && (isReturning || config().isAutoRead());
    }

    private void deliver(Input input) {
        switch (input.signal()) {
            case RELEASE -> isReleased = true;
            case END_OF_INPUT ->
                    pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            default -> {
                var bytes = input.bytes();
                tunnel.consumed(bytes.length());
                // A wrapped array could not grow by the rest of a request.
                pipeline()
                        .fireChannelRead(
                                Unpooled.buffer(bytes.length()).writeBytes(bytes.asBuffer()));
            }
        }
    }

    @Override
    protected void doBeginRead() {
        if (!isDelivering && mayDeliver()) {
            eventLoop().execute(this::deliver);
        }
    }

    @Override
    protected boolean hasRoom() {
        return tunnel.hasRoom();
    }

    @Override
    protected void doClose() {
        super.doClose();
        unread.clear();
        if (!hasReturned) {
            tunnel.finish();
        }
    }
}
