package io.minidote.doors.redis.statistics;

import io.minidote.doors.redis.protocol.RespWriter;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;

/// The identity and settings of a client, as CLIENT LIST shows them. Only the connection changes
/// them; any thread may read.
public final class ClientInfo {

    /// The client has no queue of commands.
    public static final int NO_TRANSACTION = -1;

    public final long id;
    private final Channel channel;

    /// The time at which the client has connected.
    public volatile Instant since = Instant.now();

    public volatile int database;
    public volatile int protocol = RespWriter.RESP2;
    public volatile String user = "default";
    public volatile String name = "";
    public volatile String libraryName = "";
    public volatile String libraryVersion = "";
    private final AtomicReference<String> lastCommand = new AtomicReference<>("NULL");

    /// By [System#nanoTime].
    public volatile long heardAt = System.nanoTime();

    /// The number of commands queued since MULTI.
    public volatile int queued = NO_TRANSACTION;

    public volatile int watching;
    public volatile int channels;
    public volatile int patterns;
    public volatile int shards;

    /// Whether its commands count as uses of keys.
    public volatile boolean touches = true;

    /// Bytes of an incomplete request, of queued commands and of watched keys.
    public volatile long unfinished;

    public volatile long transaction;

    /// Whether the client has sent a clock from another replica.
    public volatile boolean bringsClock;

    /// Whether the client is a tool, which has to stay at this node.
    public volatile boolean isTool;

    /// Whether the client is inside the server's process, as those of the HTTP port are.
    public volatile boolean isInner;

    /// Whether its session never moves to a primary, because it belongs to a tool.
    public volatile boolean staysAtHome;

    /// READONLY: its session moves only for a write.
    public volatile boolean readsAtHome;

    /// Whether another connection has ever redirected its invalidations to this one.
    public volatile boolean getsInvalidations;

    /// Whether another node has the client's socket.
    public volatile boolean isHosted;

    /// Whether another node has the session.
    public volatile boolean isAway;

    /// Whether the client is blocked.
    public volatile boolean waits;

    public ClientInfo(Channel channel, long id) {
        this.channel = channel;
        this.id = id;
    }

    /// Notes a command of the client, without the cost of a volatile write.
    @SuppressWarnings("ReferenceEquality")
    public void began(String command) {
        if (lastCommand.getPlain() != command) {
            lastCommand.setRelease(command);
        }
    }

    public String lastCommand() {
        return lastCommand.get();
    }

    /// The age of the connection in seconds.
    public long age() {
        return Duration.between(since, Instant.now()).toSeconds();
    }

    /// Restores the settings of a new connection.
    public void reset() {
        database = 0;
        protocol = RespWriter.RESP2;
        name = "";
        touches = true;
        bringsClock = false;
        readsAtHome = false;
    }

    /// The identity of a stream reader: its address and name, so that it is recognized after a
    /// reconnect. A client that brings a clock from another replica has read elsewhere, so it is
    /// identified by its connection.
    public String nameAsReader() {
        return bringsClock
                ? "#" + id
                : channel.remoteAddress() instanceof InetSocketAddress inet
                        ? inet.getHostString() + " " + name
                        : name;
    }

    /// The address of the client.
    public String remote() {
        return address(channel.remoteAddress());
    }

    /// The address of the client without its port.
    public String remoteHost() {
        return channel.remoteAddress() instanceof InetSocketAddress inet
                ? inet.getHostString()
                : "";
    }

    /// The address at which the client connected.
    public String local() {
        return address(channel.localAddress());
    }

    private static String address(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet.getHostString() + ":" + inet.getPort()
                : "";
    }

    /// Whether the client has a subscription.
    public boolean hears() {
        return channels + patterns + shards > 0;
    }

    /// A line of CLIENT LIST, with the fields in Redis's order, because programs parse it. Fields
    /// without a counterpart here are 0 or -1.
    ///
    /// @param untaken the number of bytes of replies that wait for the client
    /// @param target the connection that receives invalidations of its cache; -1 without tracking
    public String describe(long untaken, long target) {
        var flags =
                (hears() ? "P" : "")
                        + (queued == NO_TRANSACTION ? "" : "x")
                        + (waits ? "b" : "")
                        + (target < 0 ? "" : "t");
        return ("id=%d addr=%s laddr=%s fd=-1 name=%s age=%d idle=%d flags=%s db=%d sub=%d psub=%d"
                        + " ssub=%d multi=%d watch=%d qbuf=%d qbuf-free=0 argv-mem=0 multi-mem=%d rbs=0"
                        + " rbp=0 obl=0 oll=0 omem=%d tot-mem=%d events=%s cmd=%s user=%s redir=%d"
                        + " resp=%d lib-name=%s lib-ver=%s")
                .formatted(
                        id,
                        remote(),
                        local(),
                        name,
                        age(),
                        Duration.ofNanos(System.nanoTime() - heardAt).toSeconds(),
                        flags.isEmpty() ? "N" : flags,
                        database,
                        channels,
                        patterns,
                        shards,
                        queued,
                        watching,
                        unfinished,
                        transaction,
                        untaken,
                        unfinished + transaction + untaken,
                        untaken > 0 ? "rw" : "r",
                        lastCommand(),
                        user,
                        target,
                        protocol,
                        libraryName,
                        libraryVersion);
    }
}
