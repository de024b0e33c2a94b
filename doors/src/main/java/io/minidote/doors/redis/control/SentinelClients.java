package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.sockets.ClientLoops;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Leads the clients of Sentinels away from a node that is not ready or refuses writes.
///
/// Such a client asks for the master only when it connects. So its connections are closed once.
/// They look like any others: all connections from a host that has asked are closed, except those
/// of tools. If another member has sent clients here, their hosts are unknown, and all count.
public final class SentinelClients {
    public static final Duration CHECK_EVERY = Duration.ofMillis(500);

    /// The time for the replies to requests that have begun.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// With this number of hosts, every host counts as one that has asked.
    private static final int MOST_HOSTS = 10_000;

    /// The libraries that don't try the next Sentinel if one knows no master.
    private static final List<String> NEED_AN_ADDRESS = List.of("lettuce", "jedis");

    private static final Bytes SWITCH = Bytes.of("+switch-master");

    private final DoorContext door;
    private final Set<String> hosts = ConcurrentHashMap.newKeySet();
    private boolean haveLeft;

    /// The address of this node as the last client that asked has it.
    private volatile String own = "";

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
        own = client.local();
        var node = door.nodeInfo();
        if (!node.shouldClientsLeave()) {
            return Optional.of(client.local());
        }
        var other =
                node.writableMember().or(() -> node.substitute().filter(_ -> needsAddress(client)));
        other.ifPresent(_ -> node.referClients());
        return other;
    }

    static boolean needsAddress(ClientInfo client) {
        var library = client.libraryName.toLowerCase(Locale.ROOT);
        return NEED_AN_ADDRESS.stream().anyMatch(library::startsWith);
    }

    /// Closes the connections if the node has just ceased to suit its clients. On the standby loop.
    public void check(ClientLoops loops) {
        // A node that loads refuses its clients anyway, and `rebuild` waits on its connection.
        var leave = door.replica().hasLoaded() && door.nodeInfo().shouldClientsLeave();
        if (leave && !haveLeft) {
            door.nodeInfo().substitute().ifPresent(this::announce);
            var isAnyHost = hosts.size() >= MOST_HOSTS || door.nodeInfo().hasReferredClients();
            door.allConnections().stream()
                    .filter(each -> !each.clientInfo().isTool && !each.clientInfo().isHosted)
                    .filter(each -> isAnyHost || hosts.contains(each.clientInfo().remoteHost()))
                    .forEach(each -> close(each, loops));
        }
        haveLeft = leave;
    }

    /// Tells the subscribers at this node of the new master. Other nodes name other masters, so the
    /// event is not replicated.
    private void announce(String master) {
        if (door.subscriptions().audience(SWITCH) == 0) {
            return;
        }
        door.nodeInfo().referClients();
        var old =
                own.isEmpty()
                        ? door.address().getHostString() + ":" + door.address().getPort()
                        : own;
        for (var name : door.masterNames()) {
            var text =
                    String.join(
                            " ",
                            name,
                            ReplicationRole.host(old),
                            ReplicationRole.port(old),
                            ReplicationRole.host(master),
                            ReplicationRole.port(master));
            door.subscriptions().announce(new Announcement(SWITCH, Bytes.of(text)));
        }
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
