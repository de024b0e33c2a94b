package io.minidote.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the time in which a request must arrive, the time for which a connection may be idle, and
/// the memory of incomplete requests. Runs on the event loop.
final class Arrival extends ChannelInboundHandlerAdapter {

    private final HttpConnection connection;
    private final Channel channel;
    private final HttpDoorOptions.Limits limits;

    /// The bytes of unanswered requests of all clients.
    private final AtomicLong input;

    private Optional<Future<?>> timer = Optional.empty();
    private boolean arriving;
    private boolean refused;
    private long bytes;

    Arrival(
            HttpConnection connection,
            Channel channel,
            HttpDoorOptions.Limits limits,
            AtomicLong input) {
        this.connection = connection;
        this.channel = channel;
        this.limits = limits;
        this.input = input;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        idle();
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (refused || !(message instanceof ByteBuf buffer)) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (!arriving) {
            arriving = true;
            after(
                    limits.arrival(),
                    () ->
                            connection.refuse(
                                    new Problem(
                                            ProblemType.TOO_SLOW,
                                            "the request was incomplete after %d s",
                                            limits.arrival().toSeconds())));
        }
        var more = buffer.readableBytes();
        bytes += more;
        if (input.addAndGet(more) <= limits.input()) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
            // Frees the partial body at once, so that the other requests can still arrive.
            context.pipeline().remove(HttpObjectAggregator.class);
            input.addAndGet(-bytes);
            bytes = 0;
            connection.refuse(
                    new Problem(
                                    ProblemType.BUSY,
                                    "the requests of all clients take more than limit.http-input")
                            .with("limit", "limit.http-input"));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        timer.ifPresent(each -> each.cancel(false));
        input.addAndGet(-bytes);
        bytes = 0;
        context.fireChannelInactive();
    }

    /// The request is complete.
    void received() {
        timer.ifPresent(each -> each.cancel(false));
    }

    /// The request is answered, and the next one may arrive.
    void answered() {
        input.addAndGet(-bytes);
        bytes = 0;
        arriving = false;
        idle();
    }

    /// Discards all further input.
    void refuse() {
        refused = true;
        timer.ifPresent(each -> each.cancel(false));
    }

    private void idle() {
        after(limits.idle(), connection::finish);
    }

    private void after(Duration time, Runnable then) {
        timer.ifPresent(each -> each.cancel(false));
        timer =
                Optional.of(
                        channel.eventLoop().schedule(then, time.toMillis(), TimeUnit.MILLISECONDS));
    }
}
