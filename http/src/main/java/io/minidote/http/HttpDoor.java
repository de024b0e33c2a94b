package io.minidote.http;

import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.redis.TlsGate;
import io.minidote.doors.sockets.NettyVersion;
import io.minidote.doors.sockets.PortProbe;
import io.minidote.doors.sockets.Transport;
import io.minidote.node.Node;
import io.minidote.replica.Failover;
import io.minidote.replica.ReplicaAccess;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A port for HTTP.
///
/// It uses Netty, as the Redis door does. Each request runs on a virtual thread.
public final class HttpDoor implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpDoor.class);

    private static final int THREADS = 2;
    private static final int BACKLOG = 511;

    final HttpDoorOptions options;
    final HttpStatistics statistics = new HttpStatistics();
    final TlsGate.Failures failedHandshakes = new TlsGate.Failures();
    final AtomicLong input = new AtomicLong();
    final OutputBudget output;
    final RequestMemory memory;
    final Dispatcher dispatcher;
    final ReplicaAccess replica;

    private final HttpBackend backend;
    private final EventLoopGroup loops;
    private final Channel listening;
    private final Runnable detach;
    private final Map<HttpConnection, Channel> connections = new ConcurrentHashMap<>();

    private HttpDoor(HttpDoorOptions options, HttpBackend backend) throws IOException {
        this.options = options;
        this.backend = backend;
        replica = backend.replica();

        var limit = options.limits().output();
        // A quarter becomes free at a time, so that clients are disconnected rarely.
        output = new OutputBudget(limit, limit / 4 * 3, 1, System::nanoTime, this::disconnected);
        memory =
                new RequestMemory(
                        backend::roomForRequest,
                        backend.roomForRequest(0, 0) / 2,
                        options.limits().output());
        var gate = new Gate(backend.replica(), backend.users());
        var pulse = new Pulse(backend, statistics);
        dispatcher =
                new Dispatcher(
                        Routes.all(backend, gate, options, output, statistics, pulse),
                        new Guard(options),
                        gate,
                        statistics);
        var bootstrap =
                Transport.best()
                        .server(THREADS, "http-door")
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.AUTO_READ, false)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        HttpConnection.open(HttpDoor.this, channel);
                                    }
                                });
        loops = bootstrap.config().group();
        var bound = bootstrap.bind(options.host(), options.port()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new IOException(String.valueOf(bound.cause().getMessage()), bound.cause());
        }
        listening = bound.channel();
        detach = replica.failover().attach(new Clients());
        var _ =
                loops.next()
                        .scheduleWithFixedDelay(
                                () -> Thread.ofVirtual().name("http-pulse").start(pulse::sample),
                                0,
                                Pulse.EVERY.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    /// Opens a port. Clients may connect when this returns.
    ///
    /// @throws IOException if the port is in use, or the address does not belong to this machine
    public static HttpDoor open(HttpDoorOptions options, HttpBackend backend) throws IOException {
        NettyVersion.demand();
        PortProbe.requireFree(options.host(), options.port());
        return new HttpDoor(options, backend);
    }

    /// The same for a node that a program embeds. The users of its cluster apply, and so do the
    /// password, the certificate and `unprotected-ports` of its settings.
    public static HttpDoor open(HttpDoorOptions options, Node node) throws IOException {
        NettyVersion.demand();
        return EmbeddedBackend.open(options, node);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    private final class Clients implements Failover.Connections {
        /// A request that has no reply after this time has reached the replica, or is a feed.
        private static final Duration HAND_OVER = Duration.ofSeconds(1);

        @Override
        public void settle(Runnable then) {
            var answers = connections.keySet().stream().map(each -> each.admission.answered());
            var _ =
                    CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                            .completeOnTimeout(null, HAND_OVER.toMillis(), TimeUnit.MILLISECONDS)
                            .thenRun(then);
        }

        @Override
        public void handBack(long since) {
            connections.forEach((connection, channel) ->
                    channel.eventLoop().execute(() -> connection.handBack(since)));
        }
    }

    private void disconnected(int clients) {
        statistics.closedForOutput.add(clients);
        LOG.warn(
                "disconnected {} HTTP clients that did not take their output: that of all clients"
                        + " was more than limit.http-output, {} bytes",
                clients,
                options.limits().output());
    }

    /// @return whether the number of clients is within the limit
    boolean entered(HttpConnection connection, Channel channel) {
        connections.put(connection, channel);
        return statistics.clients.incrementAndGet() <= options.limits().clients();
    }

    void left(HttpConnection connection) {
        if (connections.remove(connection) != null) {
            statistics.clients.decrementAndGet();
        }
    }

    /// Accepts no more requests, completes those that have begun, and closes the port, all within
    /// `shutdownTimeout`. Feeds end at once.
    @Override
    public void close() {
        var deadline = System.nanoTime() + options.shutdownTimeout().toNanos();
        detach.run();
        listening.close().awaitUninterruptibly();
        connections.forEach(
                (connection, channel) -> channel.eventLoop().execute(connection::finish));
        connections.forEach((_, channel) -> {
            var left = Math.max(0, deadline - System.nanoTime());
            if (!channel.closeFuture().awaitUninterruptibly(left, TimeUnit.NANOSECONDS)) {
                var _ = channel.close();
            }
        });
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        backend.release();
    }
}
