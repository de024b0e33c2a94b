package io.minidote.doors.redis.relay;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The end of a tunnel at the node that has the client's socket. Runs on the connection's event
/// loop.
public final class HomeEnd extends TunnelEnd {

    /// The connection whose session is away.
    public interface Owner {

        /// Writes bytes to the client.
        ///
        /// @param taken runs when the socket has taken them
        void write(Bytes bytes, Runnable taken);

        /// @param input the requests that have not begun
        /// @return completes when this node has the session's clock. The tunnel stays open until
        ///   then, so that a stop of the host or a `cut` waits for it
        CompletableFuture<Boolean> returned(MovingSession session, Bytes input);

        /// The host has closed the connection, or is gone.
        void lost();

        /// An answer of this end may have changed.
        void wake();
    }

    private final NearRole.Route route;
    private final Executor loop;
    private final Owner owner;
    private boolean isReleased;
    private boolean hasArrived;
    private boolean isOver;

    /// The output that the host still counts as untaken.
    private int untaken;

    private HomeEnd(Tunnel tunnel, NearRole.Route route, Executor loop, Owner owner) {
        super(tunnel);
        this.route = route;
        this.loop = loop;
        this.owner = owner;
    }

    /// Sends a session to its host.
    public static HomeEnd open(
            NearGroup group,
            NearRole.Route route,
            MovingSession session,
            Executor loop,
            Owner owner) {
        var end = group.open(route, tunnel -> new HomeEnd(tunnel, route, loop, owner));
        var out = new CausalWriter(256);
        session.write(out);
        end.hasArrived = !session.listens();
        RelaySignal.ENTER.sendWith(end.tunnel, out.toBytes());
        return end;
    }

    public NearRole.Route route() {
        return route;
    }

    /// Whether the host has the subscriptions of the session.
    public boolean hasArrived() {
        return hasArrived;
    }

    /// Whether input has to go to the host. Otherwise the session is returning.
    public boolean takesInput() {
        return !isReleased;
    }

    /// Whether more input should be read from the client.
    public boolean isReady() {
        return tunnel.hasRoom();
    }

    public void send(Bytes input) {
        if (input.length() > 0) {
            RelaySignal.DATA.sendWith(tunnel, input);
        }
    }

    public void endInput() {
        RelaySignal.END_OF_INPUT.send(tunnel);
    }

    /// Lets the session return when its begun requests are answered.
    public void release() {
        if (!isReleased) {
            isReleased = true;
            RelaySignal.RELEASE.send(tunnel);
            credit(untaken);
        }
    }

    /// Ends the session at its host.
    public void close() {
        isOver = true;
        tunnel.close();
    }

    @Override
    void received(RelaySignal signal, Bytes value) {
        switch (signal) {
            case DATA -> onLoop(() -> write(value));
            case ARRIVED -> onLoop(() -> hasArrived = true);
            case RECALL -> onLoop(this::release);
            case RETURN -> {
                var both = decode(value, in -> Map.entry(MovingSession.read(in), in.readBytes()));
                onLoop(() -> {
                    isOver = true;
                    var _ = owner.returned(both.getKey(), both.getValue()).thenRun(tunnel::close);
                });
            }
            default -> throw new IllegalArgumentException("a host sends no " + signal);
        }
    }

    /// A returning session follows all its output, so that must not wait for the client. The client
    /// may read only after it has sent more, and a stopping host does not wait.
    private void write(Bytes output) {
        untaken += output.length();
        owner.write(output, () -> credit(output.length()));
        if (isReleased) {
            credit(untaken);
        }
    }

    private void credit(int bytes) {
        var due = Math.min(bytes, untaken);
        untaken -= due;
        tunnel.consumed(due);
    }

    @Override
    public void hasRoom() {
        owner.wake();
    }

    @Override
    public void closed() {
        onLoop(() -> {
            isOver = true;
            owner.lost();
        });
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(() -> {
                if (!isOver) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException _) {
            // The door has closed.
        }
    }
}
