package io.minidote.doors.sockets;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Event loops that may write the log themselves, and so may hang with the disk.
///
/// A standby loop never does. It accepts all connections, and keeps those whose loop is stuck. So
/// an operator still gets the status, and a client still learns that it should use another node.
public final class ClientLoops extends MultiThreadIoEventLoopGroup {
    private static final long STUCK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Transport transport;
    private final MultiThreadIoEventLoopGroup standby;

    /// The begin of each loop's work on the disk, by [System#nanoTime]; 0 without such work.
    private final Map<EventLoop, AtomicLong> busySince = new ConcurrentHashMap<>();

    public ClientLoops(Transport transport, int threads, String name) {
        super(threads, new DefaultThreadFactory(name, true), transport.handlers());
        this.transport = transport;
        standby =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory(name + "-standby", true), transport.handlers());
    }

    public ServerBootstrap server() {
        return transport.server(standby, this);
    }

    public EventLoop standby() {
        return standby.next();
    }

    @Override
    public IoEventLoop next() {
        var loop = super.next();
        return isStuck(loop) ? standby.next() : loop;
    }

    private boolean isStuck(EventLoop loop) {
        var busy = busySince.get(loop);
        var since = busy == null ? 0 : busy.get();
        return since != 0 && System.nanoTime() - since > STUCK_NANOS;
    }

    /// The task by which a loop has work done on the disk.
    ///
    /// @param here does it on the caller's thread
    /// @param elsewhere leaves it to another thread
    public Runnable diskTask(EventLoop loop, Runnable here, Runnable elsewhere) {
        if (loop.equals(standby())) {
            return elsewhere;
        }
        var since = busySince.computeIfAbsent(loop, _ -> new AtomicLong());
        return () -> {
            since.setRelease(System.nanoTime());
            try {
                here.run();
            } finally {
                since.setRelease(0);
            }
        };
    }

    /// Ends a connection for its client if its loop is stuck, and so can't close it.
    public void shutDownIfStuck(Channel channel) {
        if (!isStuck(channel.eventLoop())) {
            return;
        }
        try {
            if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
                socket.shutdown(false, true);
            } else if (channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio
                    && nio.ch() instanceof SocketChannel socket) {
                socket.shutdownOutput();
            }
        } catch (IOException _) {
            // It has ended already.
        }
    }

    /// Stops all loops, and waits for that.
    public void stop() {
        var stopped = standby.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        stopped.awaitUninterruptibly();
    }
}
