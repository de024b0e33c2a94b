package io.minidote.doors.redis.relay;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import io.minidote.near.Tunnel;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The end of a tunnel that another member has opened.
public final class HostEnd extends TunnelEnd {

    /// The door that takes what the tunnel brings.
    public interface Host {

        /// Makes the connection of a session, on the event loop of its channel.
        void enter(HostChannel channel, MovingSession session);

        /// Takes the names and values of settings, in turns.
        void settings(List<Bytes> words);

        void scripts(List<Bytes> texts);

        /// Takes the filters of CLIENT KILL.
        void kill(List<Bytes> filters);

        /// Takes a user's name, and a line of CLIENT LIST.
        void failedLogin(String user, String client);

        /// Covers all acknowledged writes of the group; empty unless this node is the primary.
        Optional<VectorClock> primaryClock();
    }

    private final EventLoop loop;
    private final Host host;
    private @Nullable HostChannel channel;

    public HostEnd(Tunnel tunnel, EventLoop loop, Host host) {
        super(tunnel);
        this.loop = loop;
        this.host = host;
    }

    @Override
    void received(RelaySignal signal, Bytes value) {
        switch (signal) {
            case ENTER -> {
                var session = decode(value, MovingSession::read);
                onLoop(() -> enter(session));
            }
            case DATA, END_OF_INPUT, RELEASE -> onChannel(open -> open.receive(signal, value));
            case SETTINGS -> {
                // At once, because the reply to CONFIG SET may follow on another tunnel.
                host.settings(decode(value, MovingSession::readWords));
                tunnel.close();
            }
            case KILL -> {
                host.kill(decode(value, MovingSession::readWords));
                tunnel.close();
            }
            case FAILED_LOGIN -> {
                var words = decode(value, MovingSession::readWords);
                host.failedLogin(words.get(0).text(), words.get(1).text());
                tunnel.close();
            }
            case SCRIPTS -> {
                var texts = decode(value, MovingSession::readWords);
                onLoop(() -> {
                    host.scripts(texts);
                    tunnel.close();
                });
            }
            case CLOCK -> {
                host.primaryClock().ifPresent(this::send);
                tunnel.finish();
            }
            default -> throw new IllegalArgumentException("a home sends no " + signal);
        }
    }

    private void send(VectorClock clock) {
        var out = new CausalWriter(256);
        out.writeClock(clock);
        RelaySignal.CLOCK.sendWith(tunnel, out.toBytes());
    }

    private void enter(MovingSession session) {
        var opened = new HostChannel(tunnel, session);
        channel = opened;
        var _ = loop.register(opened); // at once, on this thread
        host.enter(opened, session);
    }

    @Override
    public void hasRoom() {
        onChannel(HostChannel::flush);
    }

    @Override
    public void closed() {
        onChannel(open -> {
            var _ = open.close();
        });
    }

    private void onChannel(Consumer<HostChannel> task) {
        onLoop(() -> {
            if (channel != null) {
                task.accept(channel);
            }
        });
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            tunnel.close(); // the door has closed
        }
    }
}
