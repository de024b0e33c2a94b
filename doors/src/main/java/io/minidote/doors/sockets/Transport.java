package io.minidote.doors.sockets;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.uring.IoUring;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringIoHandler;
import io.netty.channel.uring.IoUringServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Optional;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;

/// An interface of the operating system for many sockets. The fastest comes first.
public enum Transport {

    /// One system call reads and writes all ready connections. A node with 50 clients that wait for
    /// each reply answers a quarter more updates than with [#EPOLL]. Linux has it since 5.1, but
    /// containers often deny it.
    IO_URING,

    /// Linux.
    EPOLL,

    /// Every system.
    NIO;

    /// The system property that names the transport to use instead of the fastest.
    private static final String PROPERTY = "minidote.transport";

    /// A connection that is silent for this time is probed, as in Redis. That keeps it open in
    /// firewalls, and closes it if the client's machine is gone.
    public static final int KEEP_ALIVE_SECONDS = 300;

    /// A connection closes after this number of unanswered probes, which take as long again.
    private static final int PROBES = 3;

    // With a multishot poll, Netty misses a reset that arrives together with data. The connection
    // would stay open, and a blocked command would take an element for it.
    static {
        System.setProperty("io.netty.iouring.pollAddMultishotEnabled", "false");
    }

    /// The one that the system property names, or else the fastest that this machine allows.
    public static Transport best() {
        var name = System.getProperty(PROPERTY, "").strip();
        return Stream.of(values())
                .filter(transport ->
                        name.isEmpty()
                                ? transport.isAvailable()
                                : transport.name().equalsIgnoreCase(name.replace('-', '_')))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "%s is one of io_uring, epoll and nio, not '%s'"
                                        .formatted(PROPERTY, name)));
    }

    /// A warning if Linux has to do with the slowest transport.
    ///
    /// @throws IllegalArgumentException as [#best] does
    public static Optional<String> fallback() {
        return best() == NIO
                        && System.getProperty("os.name", "").equals("Linux")
                        && !Epoll.isAvailable()
                ? Optional.of(
                        "native sockets are not available, so clients are served more slowly; %s must be writable and not mounted noexec: %s"
                                .formatted(
                                        System.getProperty("java.io.tmpdir"),
                                        Epoll.unavailabilityCause()))
                : Optional.empty();
    }

    /// The memory outside the heap that the buffers of all connections take.
    public static long bufferBytes() {
        return ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider buffers
                ? buffers.metric().usedDirectMemory()
                : 0;
    }

    boolean isAvailable() {
        return switch (this) {
            // A program that embeds a node may have used Netty before the property was set.
            case IO_URING -> IoUring.isAvailable() && !IoUring.isPollAddMultishotEnabled();
            case EPOLL -> Epoll.isAvailable();
            case NIO -> true;
        };
    }

    /// A server whose connections have threads with this name. Its event loops run until they are
    /// shut down.
    public ServerBootstrap server(int threads, String name) {
        var loops =
                new MultiThreadIoEventLoopGroup(
                        threads, new DefaultThreadFactory(name, true), handlers());
        return server(loops, loops);
    }

    ServerBootstrap server(EventLoopGroup acceptors, EventLoopGroup connections) {
        var keepAlive = keepAlive();
        return new ServerBootstrap()
                .group(acceptors, connections)
                .channel(channel())
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(keepAlive.idle(), KEEP_ALIVE_SECONDS)
                .childOption(keepAlive.interval(), KEEP_ALIVE_SECONDS / PROBES)
                .childOption(keepAlive.probes(), PROBES);
    }

    /// The socket options for probes of idle connections.
    record KeepAlive(
            ChannelOption<Integer> idle,
            ChannelOption<Integer> interval,
            ChannelOption<Integer> probes) {}

    KeepAlive keepAlive() {
        return switch (this) {
            case IO_URING ->
                    new KeepAlive(
                            IoUringChannelOption.TCP_KEEPIDLE,
                            IoUringChannelOption.TCP_KEEPINTVL,
                            IoUringChannelOption.TCP_KEEPCNT);
            case EPOLL ->
                    new KeepAlive(
                            EpollChannelOption.TCP_KEEPIDLE,
                            EpollChannelOption.TCP_KEEPINTVL,
                            EpollChannelOption.TCP_KEEPCNT);
            case NIO ->
                    new KeepAlive(
                            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                            NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT));
        };
    }

    IoHandlerFactory handlers() {
        return switch (this) {
            case IO_URING -> IoUringIoHandler.newFactory();
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
    }

    private Class<? extends ServerChannel> channel() {
        return switch (this) {
            case IO_URING -> IoUringServerSocketChannel.class;
            case EPOLL -> EpollServerSocketChannel.class;
            case NIO -> NioServerSocketChannel.class;
        };
    }
}
