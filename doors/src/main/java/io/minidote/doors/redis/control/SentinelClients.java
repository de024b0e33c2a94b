package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.sockets.ClientLoops;
import io.minidote.replica.ReplicaAccess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Leads the clients of Sentinels away from a node that is not ready.
///
/// Such a client asks for the master only when it connects. So its connections are closed once.
/// They look like any others: all connections from a host that has asked are closed.
public final class SentinelClients {
    public static final Duration CHECK_EVERY = Duration.ofMillis(500);

    /// The time for the replies to requests that have begun.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// With this number of hosts, every host counts as one that has asked.
    private static final int MOST_HOSTS = 10_000;

    /// The libraries that don't try the next Sentinel if one knows no master.
    private static final List<String> NEED_AN_ADDRESS = List.of("lettuce", "jedis");

    private final DoorContext door;
    private final Set<String> hosts = ConcurrentHashMap.newKeySet();
    private boolean haveLeft;

    private SentinelClients(DoorContext door) {
        this.door = door;
    }

    public static SentinelClients of(DoorContext door) {
        return door.part(SentinelClients.class, SentinelClients::new);
    }

    /// The `host:port` of the master for a client. If it is empty, the client asks its next
    /// Sentinel, and so keeps its own order of the nodes.
    Optional<String> master(ClientInfo client) {
        if (hosts.size() < MOST_HOSTS) {
            hosts.add(client.remoteHost());
        }
        if (!door.nodeInfo().shouldClientsLeave()) {
            return Optional.of(client.local());
        }
        var library = client.libraryName.toLowerCase(Locale.ROOT);
        return door.nodeInfo()
                .substitute()
                .filter(_ -> NEED_AN_ADDRESS.stream().anyMatch(library::startsWith));
    }

    /// Closes the connections if the node has just ceased to be ready. On the standby loop.
    public void check(ClientLoops loops) {
        // A node that loads refuses its clients anyway, and `rebuild` waits on its connection.
        var leave =
                door.replica().serving() instanceof ReplicaAccess.Serving.Yes
                        && door.nodeInfo().shouldClientsLeave();
        if (leave && !haveLeft) {
            door.connections().stream()
                    .filter(each ->
                            hosts.size() >= MOST_HOSTS
                                    || hosts.contains(each.clientInfo().remoteHost()))
                    .forEach(each -> close(each, loops));
        }
        haveLeft = leave;
    }

    private static void close(Connected connection, ClientLoops loops) {
        connection.thread().execute(connection::finish);
        var _ =
                loops.standby()
                        .schedule(
                                () -> force(connection, loops),
                                PATIENCE.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    /// The client repeats its queued updates elsewhere, so they are given up here.
    private static void force(Connected connection, ClientLoops loops) {
        loops.shutDownIfStuck(connection.channel());
        connection
                .thread()
                .execute(() -> {
                    connection.refuseBusy();
                    connection.close();
                });
    }
}
