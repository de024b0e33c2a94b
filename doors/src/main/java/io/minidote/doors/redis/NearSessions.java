package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.control.ClientKills;
import io.minidote.doors.redis.control.ServerCommands;
import io.minidote.doors.redis.relay.HostChannel;
import io.minidote.doors.redis.relay.HostEnd;
import io.minidote.doors.redis.relay.MovingSession;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The connections of a door as the group of near hubs sees them.
///
/// @param connections makes the connection for a channel, with the id of its client
record NearSessions(
        DoorContext door, EventLoopGroup loops, BiFunction<Channel, Long, Connection> connections)
        implements NearGroup.Sessions, HostEnd.Host {

    /// A claimant waits this long for subscribers. A later one is closed if it has missed a
    /// message.
    private static final Duration GATHERING = Duration.ofSeconds(2);

    /// An ending primary waits this long for requests that may still begin a write. Then it gives
    /// them to its successor, or else closes their connections.
    private static final Duration SETTLING = Duration.ofSeconds(1);

    @Override
    public void roleChanged() {
        door.allConnections().forEach(Connected::wake);
    }

    @Override
    public void gather(Runnable then) {
        var _ =
                whenAll(each -> each.moves().hasGathered(), GATHERING, _ -> {})
                        .completeOnTimeout(
                                null,
                                GATHERING.toMillis(),
                                TimeUnit.MILLISECONDS) // a loop may hang
                        .thenCompose(_ -> door.groupNotices().sentScripts())
                        .thenRun(then);
    }

    @Override
    public void settle(Runnable then) {
        var _ =
                whenAll(
                                each -> each.dispatcher().beginsNoWrite(),
                                SETTLING,
                                NearSessions::stopWrites)
                        .thenCompose(_ -> door.acceptedWrites().settle())
                        .thenRun(() -> door.groupNotices().sendScripts(door.scripts().texts()))
                        .thenRun(then);
    }

    private static void stopWrites(Connection late) {
        late.dispatcher().withdrawUnfinished();
        if (!late.dispatcher().beginsNoWrite()) {
            late.close();
        }
    }

    /// Completes when each connection has met a condition on its event loop, or has had its time.
    private CompletableFuture<Void> whenAll(
            Predicate<Connection> condition, Duration limit, Consumer<Connection> late) {
        var deadline = System.nanoTime() + limit.toNanos();
        return CompletableFuture.allOf(
                door.allConnections().stream()
                        .map(each ->
                                new Check(
                                                (Connection) each,
                                                condition,
                                                deadline,
                                                late,
                                                new CompletableFuture<>())
                                        .after(0))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private record Check(
            Connection connection,
            Predicate<Connection> condition,
            long deadline,
            Consumer<Connection> late,
            CompletableFuture<Boolean> over)
            implements Runnable {

        CompletableFuture<Boolean> after(long millis) {
            try {
                var _ =
                        connection
                                .channel()
                                .eventLoop()
                                .schedule(this, millis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                over.complete(false); // the door has closed
            }
            return over;
        }

        @Override
        public void run() {
            if (!connection.channel().isActive() || condition.test(connection)) {
                over.complete(true);
            } else if (System.nanoTime() - deadline >= 0) {
                late.accept(connection);
                over.complete(false);
            } else {
                var _ = after(2);
            }
        }
    }

    @Override
    public void abandon() {
        door.connections().stream()
                .filter(each -> !each.clientInfo().isTool || each.clientInfo().isHosted)
                .forEach(Connected::close);
    }

    @Override
    public void followedBy(NearRole.Route member) {
        door.groupNotices().sendAll(member);
    }

    @Override
    public Tunnel.Listener accept(Tunnel tunnel) {
        return new HostEnd(tunnel, loops.next(), this);
    }

    @Override
    public void enter(HostChannel channel, MovingSession session) {
        var connection = connections.apply(channel, session.id());
        connection.moves().enter(session);
        channel.pipeline().addLast(connection).fireChannelActive();
    }

    @Override
    public void settings(List<Bytes> words) {
        for (var i = 0; i + 1 < words.size(); i += 2) {
            ServerCommands.adopt(door, words.get(i).text(), words.get(i + 1).text());
        }
    }

    @Override
    public void scripts(List<Bytes> texts) {
        door.scripts().adopt(texts);
    }

    @Override
    public void kill(List<Bytes> filters) {
        ClientKills.adopt(door, filters);
    }

    @Override
    public void failedLogin(String user, String client) {
        door.users().denials().addFailedLogin(user, client);
    }

    @Override
    public Optional<VectorClock> primaryClock() {
        return door.near().role(System.nanoTime()).runsCommands()
                ? Optional.of(door.replica().view().clock())
                : Optional.empty();
    }
}
