package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.Incoming;
import io.minidote.doors.redis.client.RedisRoute;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Trait;
import io.minidote.replica.Failover;
import io.minidote.replica.ReplicaAccess;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Holds the data commands of one connection as long as [Failover] requires. Runs on the
/// connection's event loop.
final class ConnectionGate {
    /// A stopping node closes its port first, so that the client does not come back. This limit
    /// holds if that takes long.
    private static final Duration PORT_CLOSED = Duration.ofSeconds(1);

    private final Client client;
    private final Incoming incoming;
    private final ReplyQueue replyQueue;
    private final Failover failover;
    private final long connectedAt = System.nanoTime();

    /// The epoch in which the connection was last admitted.
    private int admitted = -1;

    private boolean isHandedBack;

    ConnectionGate(Client client, Incoming incoming, ReplyQueue replyQueue) {
        this.client = client;
        this.incoming = incoming;
        this.replyQueue = replyQueue;
        failover = client.door().replica().failover();
    }

    void began(Command command) {
        if (command.has(Trait.OF_TOOLS)) {
            client.clientInfo().isTool = true;
        }
    }

    boolean isAdmitted() {
        var epoch = failover.epoch(client.roundBegan());
        if (epoch != admitted && failover.isOpen()) {
            admitted = epoch;
        }
        return epoch == admitted;
    }

    /// Whether a command has to [#await]. `PING`, `INFO` and administration never do, and neither
    /// does a command that gets LOADING during a start.
    boolean holds(Command command) {
        return command.usesData()
                && !isAdmitted()
                && client.login().hasEntered()
                && (failover.isDraining()
                        || client.door().replica().serving() instanceof ReplicaAccess.Serving.Yes);
    }

    /// Begins a request once the connection is admitted.
    ///
    /// A request that came during a stall may have been repeated at another node, and would
    /// overwrite newer values here. After a freeze only a single read runs. After a shorter stall,
    /// requests run if their client is still connected.
    void await(RedisRoute route, Runnable begin) {
        if (failover.hasJustFrozen(connectedAt)
                && !client.clientInfo().isTool
                && !(route.isRead() && incoming.isEmpty())) {
            client.endWhileClientSends();
            return;
        }
        var mayBeOld = failover.hasJustStalled();
        var epoch = failover.epoch(client.roundBegan());
        var wasOpen = admitted < 0 && client.login().isOpenToAll();
        var isOver = new AtomicBoolean();
        failover.admit(isAdmitted -> {
            if (isAdmitted) {
                isOver.set(true);
                client.wake();
            } else {
                var _ = client.later(PORT_CLOSED, client.connected()::finish);
            }
        });
        replyQueue.hold(
                isOver::get,
                () -> {
                    admitted = epoch;
                    if (wasOpen) {
                        client.login().reset(); // the barrier may have brought the first password
                    }
                    if (mayBeOld && client.hasEnded()) {
                        client.endAfterThis();
                    } else {
                        begin.run();
                    }
                });
    }

    /// Whether the connection may still have requests from the time of a freeze.
    boolean hasJustFrozen() {
        return failover.hasJustFrozen(connectedAt);
    }

    /// @param since by [System#nanoTime]
    void handBack(long since) {
        isHandedBack |= connectedAt - since >= 0 && (admitted >= 0 || client.connected().listens());
    }

    /// Whether the connection has to close between two requests.
    boolean isHandedBack() {
        return isHandedBack && !client.clientInfo().isTool;
    }
}
