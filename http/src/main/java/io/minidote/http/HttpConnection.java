package io.minidote.http;

import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.redis.TlsGate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of one client. A request is read when the one before is answered.
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(HttpDoor.class);

    private static final int LONGEST_LINE = 64 << 10;

    /// Large, because the clock of a cluster with many members is a long header.
    private static final int LONGEST_HEADERS = 128 << 10;

    /// Approximate size of the status line and headers of a reply.
    private static final int HEAD = 500;

    /// Larger content is sent in pieces, to measure whether the client reads.
    private static final int PIECE = 64 << 10;

    /// The time until a refused connection is closed. The client may still be sending; an immediate
    /// end could prevent it from reading the reason.
    private static final int FAREWELL_SECONDS = 2;

    private static final String SPEAK_TLS =
            """
            HTTP/1.1 400 Bad Request\r
            Content-Type: text/plain\r
            Connection: close\r
            \r
            This port speaks TLS: use https://
            """;

    private final HttpDoor door;
    private final Channel channel;
    private final Arrival arrival;
    final HttpAdmission admission;

    /// The bytes of replies and events that the client has not taken.
    private final OutputBudget.Share untaken;

    // Used on the event loop.

    private boolean answering;
    private boolean feeding;
    private boolean refused;
    private boolean isHandedBack;

    /// Whether the connection closes after the present reply. After a freeze it does, because a
    /// pipelined write from that time would be read too late to be recognised.
    private boolean isLast;

    private HttpConnection(HttpDoor door, Channel channel) {
        this.door = door;
        this.channel = channel;
        admission = new HttpAdmission(door.replica);
        arrival = new Arrival(this, channel, door.options.limits(), door.input);
        untaken = door.output.share(_ -> close());
    }

    static void open(HttpDoor door, Channel channel) {
        var connection = new HttpConnection(door, channel);
        var limits = door.options.limits();
        var idle = limits.idle().toMillis();
        var pipeline = channel.pipeline();
        pipeline.addLast(new IdleStateHandler(true, 0, idle, 0, TimeUnit.MILLISECONDS));
        door.options
                .tls()
                .ifPresent(tls ->
                        pipeline.addLast(new TlsGate(tls, door.failedHandshakes, SPEAK_TLS)));
        pipeline.addLast(connection.arrival)
                .addLast(
                        new HttpServerCodec(
                                new HttpDecoderConfig()
                                        .setMaxInitialLineLength(LONGEST_LINE)
                                        .setMaxHeaderSize(LONGEST_HEADERS),
                                // No limit: the socket is not read while requests wait.
                                Integer.MAX_VALUE))
                .addLast(connection.new Aggregator(limits.body()))
                .addLast(new FlowControlHandler())
                .addLast(connection);
    }

    private final class Aggregator extends HttpObjectAggregator {

        private final int limit;

        private Aggregator(int limit) {
            super(limit);
            this.limit = limit;
        }

        @Override
        protected void handleOversizedMessage(
                ChannelHandlerContext context, HttpMessage oversized) {
            refuse(
                    new Problem(
                                    ProblemType.TOO_LARGE,
                                    "the body has more than the %d bytes of limit.http-body",
                                    limit)
                            .with("limit", "limit.http-body"));
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        untaken.enter();
        if (door.entered(this, channel)) {
            channel.read();
        } else {
            door.statistics.refusedClients.increment();
            refuse(
                    new Problem(ProblemType.BUSY, "the maximum number of clients is connected")
                            .with("limit", "limit.http-clients"));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        untaken.close();
        door.left(this);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (refused) {
            return;
        }
        if (feeding) {
            var _ = channel.close(); // a feed allows no further requests
            return;
        }
        arrival.received();
        if (request.decoderResult().isFailure()) {
            refuse(unreadable(request.decoderResult().cause()));
            return;
        }
        answering = true;
        var call = call(request);
        isLast |= isHandedBack || call.followsFreeze() || !HttpUtil.isKeepAlive(request);
        Thread.ofVirtual().name("http-request").start(() -> door.memory.run(() -> answer(call)));
    }

    /// Part of a request has arrived: continues to read.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!answering || feeding) {
            channel.read();
        }
    }

    private static Problem unreadable(Throwable why) {
        return why instanceof TooLongHttpLineException || why instanceof TooLongHttpHeaderException
                ? new Problem(
                        ProblemType.TOO_LARGE,
                        "the first line may have %d bytes, and all headers %d",
                        LONGEST_LINE,
                        LONGEST_HEADERS)
                : Problem.malformed("this is no request of HTTP/1.1");
    }

    private String address() {
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "unknown";
    }

    private Call call(FullHttpRequest request) {
        var uri = new QueryStringDecoder(request.uri(), StandardCharsets.ISO_8859_1);
        var method = request.method().name();
        return new Call(
                method.equals("HEAD") ? "GET" : method,
                uri.rawPath(),
                Map.of(),
                parameters(uri),
                request.headers().copy(),
                request.content().retain(),
                address(),
                admission.received(),
                Optional.empty());
    }

    /// A parameter that cannot be decoded is refused in the same way as such a path.
    private static Map<String, List<String>> parameters(QueryStringDecoder uri) {
        try {
            return uri.parameters();
        } catch (IllegalArgumentException wrong) {
            return Map.of(Call.MALFORMED, List.of(String.valueOf(wrong.getMessage())));
        }
    }

    // --- on the virtual thread of a request

    private void answer(Call call) {
        try {
            reply(dispatch(call));
        } catch (InterruptedException | RejectedExecutionException closed) {
            LOG.debug("{} was answered after the door had closed", call.path());
        }
    }

    private Dispatcher.Answered dispatch(Call call) throws InterruptedException {
        try {
            door.output.awaitRoom();
            return door.dispatcher.answer(call, admission);
        } finally {
            admission.end();
            call.body().release();
        }
    }

    private void reply(Dispatcher.Answered answered) {
        switch (answered.answer()) {
            case Reply reply -> send(answered.visible(reply));
            case HttpFeed feed -> {
                // Without this header, nginx holds events back until its buffer is full.
                var head =
                        new Reply(200, "text/event-stream", new byte[0])
                                .with("X-Accel-Buffering", "no");
                stream(feed, answered.visible(head));
            }
        }
    }

    private void send(Reply reply) {
        var fitting = fitting(reply);
        untaken.waits(size(fitting));
        channel.eventLoop()
                .execute(() -> {
                    isLast |= admission.wasInterrupted();
                    var _ = write(fitting).addListener(sent -> sent(sent.isSuccess()));
                });
    }

    private void sent(boolean isWhole) {
        if (isLast || !isWhole) {
            close();
        } else {
            answering = false;
            arrival.answered();
            channel.read();
        }
    }

    /// The reply, or a problem if the reply is too long.
    private Reply fitting(Reply reply) {
        var limit = door.options.limits().output();
        return size(reply) <= limit
                ? reply
                : RequestMemory.refusal(
                                ProblemType.TOO_LONG,
                                "limit.http-output",
                                "the reply would have %d bytes, and limit.http-output is %d",
                                reply.body().length,
                                limit)
                        .reply();
    }

    private static long size(Reply reply) {
        return (long) HEAD + reply.body().length;
    }

    private HttpResponse response(Reply reply) {
        var response =
                reply.body().length > PIECE
                        ? new DefaultHttpResponse(HttpVersion.HTTP_1_1, status(reply))
                        : new DefaultFullHttpResponse(
                                HttpVersion.HTTP_1_1,
                                status(reply),
                                Unpooled.wrappedBuffer(reply.body()));
        setHeaders(response, reply);
        HttpUtil.setContentLength(response, reply.body().length);
        if (isLast) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        return response;
    }

    private static HttpResponseStatus status(Reply reply) {
        return HttpResponseStatus.valueOf(reply.status());
    }

    private static void setHeaders(HttpResponse response, Reply reply) {
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, reply.type())
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer");
        reply.headers().forEach((name, value) -> response.headers().set(name, value));
    }

    /// Writes a reply whose bytes are already counted.
    private ChannelFuture write(Reply reply) {
        var response = response(reply);
        var written =
                response instanceof FullHttpResponse
                        ? write(response, size(reply))
                        : writeLong(response, reply.body());
        channel.flush();
        return written;
    }

    private ChannelFuture writeLong(HttpResponse head, byte[] body) {
        var _ = write(head, HEAD);
        var _ = write(Unpooled.wrappedBuffer(body));
        return channel.write(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private ChannelFuture write(ByteBuf content) {
        while (content.readableBytes() > PIECE) {
            var _ = write(new DefaultHttpContent(content.readRetainedSlice(PIECE)), PIECE);
        }
        return write(new DefaultHttpContent(content), content.readableBytes());
    }

    private ChannelFuture write(HttpObject message, long counted) {
        return channel.write(message).addListener(_ -> untaken.taken(counted));
    }

    /// Sends events until there are no more. A disconnected client interrupts this thread.
    private void stream(HttpFeed feed, Reply head) {
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status(head));
        setHeaders(response, head);
        HttpUtil.setTransferEncodingChunked(response, true);
        var thread = Thread.currentThread();
        channel.closeFuture().addListener(_ -> thread.interrupt());
        channel.eventLoop().execute(this::beginFeed);
        untaken.markResumable();
        untaken.waits(HEAD);
        var _ = write(response, HEAD);
        door.statistics.feeds.incrementAndGet();
        try {
            feed.run(this::sendChunks);
        } catch (InterruptedException left) {
            // The client has disconnected, which ends the feed.
        } finally {
            door.statistics.feeds.decrementAndGet();
            if (channel.isActive()) {
                channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
                        .addListener(ChannelFutureListener.CLOSE);
            }
        }
    }

    /// Continues to read, to notice when the client disconnects.
    private void beginFeed() {
        feeding = true;
        channel.read();
    }

    private void sendChunks(byte[]... chunks) throws InterruptedException {
        RequestMemory.release(); // from here on the chunks count as output
        var content = Unpooled.wrappedBuffer(chunks.length, chunks);
        untaken.waits(content.readableBytes());
        var written = write(content);
        channel.flush();
        if (!written.await().isSuccess()) {
            throw new InterruptedException("the client has left");
        }
    }

    // --- on the event loop

    /// Replies with a problem and closes the connection, even if the client is still sending.
    void refuse(Problem problem) {
        if (refused) {
            return;
        }
        refused = true;
        isLast = true;
        arrival.refuse();
        var reply = problem.reply();
        untaken.waits(size(reply));
        var _ = write(reply);
        channel.config().setAutoRead(true);
        var _ = channel.eventLoop().schedule(this::close, FAREWELL_SECONDS, TimeUnit.SECONDS);
    }

    /// Closes the connection after its next reply, which says so. A client could not tell whether a
    /// request has run that crosses the close of an idle connection.
    void handBack(long since) {
        isHandedBack |= admission.isClientSince(since);
    }

    /// Closes the connection after the reply to the present request.
    void finish() {
        isLast = true;
        if (!answering || feeding) {
            var _ = channel.close();
        }
    }

    private void close() {
        var _ = channel.close();
    }

    /// Closes the connection of a client that has not read for the time limit.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent && untaken.bytes() > 0) {
            var _ = channel.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
        LOG.debug("{}: {}", channel.remoteAddress(), broken.toString());
        var _ = channel.close();
    }
}
