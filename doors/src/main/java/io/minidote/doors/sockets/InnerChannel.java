package io.minidote.doors.sockets;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.function.Consumer;

/// A channel without a socket, which hands its output to a consumer. Netty's `LocalChannel` can't
/// have the addresses that logs and lists of clients show.
public class InnerChannel extends AbstractChannel {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final SocketAddress local;
    private final SocketAddress remote;
    private final Consumer<byte[]> output;
    private volatile boolean isOpen = true;

    /// @param output runs on the event loop
    public InnerChannel(SocketAddress local, SocketAddress remote, Consumer<byte[]> output) {
        super(null);
        this.local = local;
        this.remote = remote;
        this.output = output;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) {
        while (hasRoom() && pending.current() instanceof ByteBuf piece) {
            output.accept(ByteBufUtil.getBytes(piece));
            pending.remove();
        }
    }

    /// Whether the consumer takes more output. If not, a later flush passes the rest on.
    protected boolean hasRoom() {
        return true;
    }

    @Override
    protected void doClose() {
        isOpen = false;
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    /// Input arrives through the pipeline, without a read.
    @Override
    protected void doBeginRead() {}

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("the channel has its addresses");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("the channel is connected"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remote;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
