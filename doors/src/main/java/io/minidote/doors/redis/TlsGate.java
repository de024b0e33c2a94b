package io.minidote.doors.redis;

import io.minidote.doors.redis.options.DoorTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.EventExecutor;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at the first byte of a client at a port that speaks TLS. One that speaks none is told so,
/// in the clear, instead of getting bytes that it can't read. The others wait for their turn among
/// the [Handshakes].
public final class TlsGate extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(TlsGate.class);

    /// With which every handshake of TLS begins.
    private static final byte HANDSHAKE = 0x16;

    /// Maximum bytes that a client may send before the first reply.
    private static final int LONGEST_HELLO = 64 << 10;

    /// Those of each event loop.
    private static final ThreadLocal<Handshakes> HANDSHAKES = new ThreadLocal<>();

    static final String SPEAK_TLS =
            "-ERR this port speaks TLS: connect with rediss:// (redis-cli --tls)\r\n";

    /// Failed handshakes of all connections, of which one a minute is logged.
    public static final class Failures {

        private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

        private final AtomicLong toldAt = new AtomicLong(System.nanoTime() - MINUTE);

        private void add(String client, Throwable why) {
            var now = System.nanoTime();
            var before = toldAt.get();
            if (now - before >= MINUTE && toldAt.compareAndSet(before, now)) {
                LOG.warn(
                        "no TLS with {}: {}; further failures are logged in a minute",
                        client,
                        why instanceof ClosedChannelException ? "it has left" : why.getMessage());
            }
        }
    }

    private final DoorTls tls;
    private final Failures failures;
    private final String refusal;

    /// The bytes of a client that waits for its handshake.
    private ByteBuf hello = Unpooled.EMPTY_BUFFER;

    private Runnable handshake = () -> {};

    /// @param refusal what a client that speaks no TLS is told
    public TlsGate(DoorTls tls, Failures failures, String refusal) {
        this.tls = tls;
        this.failures = failures;
        this.refusal = refusal;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var first = (ByteBuf) message;
        if (!first.isReadable()) {
            first.release();
        } else if (hello.isReadable()) {
            hello.writeBytes(first);
            first.release();
            if (hello.readableBytes() > LONGEST_HELLO) {
                close(context);
            }
        } else if (first.getByte(first.readerIndex()) == HANDSHAKE) {
            hello = first;
            handshake = () -> begin(context);
            handshakes(context.executor()).add(handshake);
        } else {
            first.release();
            var _ =
                    context.writeAndFlush(Unpooled.copiedBuffer(refusal, StandardCharsets.US_ASCII))
                            .addListener(ChannelFutureListener.CLOSE);
        }
    }

    private static Handshakes handshakes(EventExecutor loop) {
        if (HANDSHAKES.get() == null) {
            HANDSHAKES.set(
                    new Handshakes(
                            task -> {
                                var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
                            },
                            System::nanoTime));
        }
        return HANDSHAKES.get();
    }

    private void begin(ChannelHandlerContext context) {
        var client = context.channel().remoteAddress();
        try {
            var secured = tls.handler(context.alloc());
            var _ =
                    secured.handshakeFuture()
                            .addListener(done -> {
                                if (!done.isSuccess()) {
                                    failures.add(String.valueOf(client), done.cause());
                                }
                            });
            context.pipeline().addAfter(context.name(), null, secured);
        } catch (RuntimeException | OutOfMemoryError failed) { // the latter for native memory
            failures.add(String.valueOf(client), failed);
            close(context);
            return;
        }
        var bytes = hello.retain();
        context.pipeline().remove(this);
        context.fireChannelRead(bytes).fireChannelReadComplete();
    }

    /// A client that has ended its output can't complete a handshake.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && hello.isReadable()) {
            close(context);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void close(ChannelHandlerContext context) {
        handshakes(context.executor()).remove(handshake);
        var _ = context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        handshakes(context.executor()).remove(handshake);
        hello.release();
        hello = Unpooled.EMPTY_BUFFER;
    }
}
