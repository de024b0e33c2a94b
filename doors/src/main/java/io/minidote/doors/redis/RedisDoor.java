package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.backpressure.Throttle;
import io.minidote.doors.redis.backpressure.Wakeup;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.connection.BackupReads;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.control.SentinelClients;
import io.minidote.doors.redis.control.Tunable;
import io.minidote.doors.redis.export.FollowerCommands;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.redis.statistics.Rates;
import io.minidote.doors.redis.statistics.SlowLog;
import io.minidote.doors.redis.strong.Evaluation;
import io.minidote.doors.sockets.ClientLoops;
import io.minidote.doors.sockets.NettyVersion;
import io.minidote.doors.sockets.Transport;
import io.minidote.doors.users.Users;
import io.minidote.near.NearGroup;
import io.minidote.replica.ReplicaAccess;
import io.minidote.transaction.Announcement;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// An open door for clients of Redis.
public final class RedisDoor implements AutoCloseable {

    /// After a failover all clients connect together. One beyond the backlog waits for a second.
    private static final int BACKLOG = 4096;

    /// The interval of the check for scripts that run for too long.
    private static final Duration BUSY = Duration.ofMillis(100);

    /// The interval of the check for idle clients.
    private static final Duration IDLE = Duration.ofSeconds(1);

    private final DoorContext context;
    private final AtomicLong ids = new AtomicLong();

    /// Added to the ids of clients if the node has peers, because a session keeps its id at each
    /// member. All ids stay below 2^53, up to which JavaScript is exact.
    private final long idsInGroup = ThreadLocalRandom.current().nextLong(1, 1 << 20) << 32;

    /// Starts the updates that an event loop has read.
    private final Map<EventLoop, Runnable> flushes = new ConcurrentHashMap<>();

    private final ClientLoops loops;
    private final Listeners listening;
    private final Runnable detach;
    private final Runnable leaveGroup;

    private RedisDoor(DoorContext context, boolean listens) throws IOException {
        this.context = context;
        context.replica().evaluateWith(new Evaluation(context, context.users()));
        var options = context.options();
        loops = new ClientLoops(Transport.best(), options.threads(), "redis-door");
        var bootstrap =
                loops.server()
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(connections());
        leaveGroup = context.near().attach(new NearSessions(context, loops, this::connection));
        try {
            listening =
                    listens
                            ? new Listeners(bootstrap, options.host(), options.port())
                            : new Listeners();
        } catch (IOException failed) {
            leaveGroup.run();
            loops.stop();
            throw failed;
        }
        context.listensAt(listening.address());
        detach = context.replica().failover().attach(new OpenConnections(context));
        regularly(BUSY, context::refuseBusy);
        regularly(BUSY, context::releaseListeners);
        regularly(BUSY, context.largeRequests()::check);
        regularly(IDLE, context.idleClients()::close);
        regularly(SentinelClients.CHECK_EVERY, () -> SentinelClients.of(context).check(loops));
        regularly(Rates.EVERY, context.rates()::sample);
    }

    private void regularly(Duration every, Runnable what) {
        var _ =
                loops.standby()
                        .scheduleWithFixedDelay(
                                what, every.toMillis(), every.toMillis(), TimeUnit.MILLISECONDS);
    }

    private ChannelInitializer<Channel> connections() {
        var failures = new TlsGate.Failures();
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                context.options()
                        .tls()
                        .ifPresent(tls ->
                                channel.pipeline()
                                        .addLast(new TlsGate(tls, failures, TlsGate.SPEAK_TLS)));
                channel.pipeline().addLast(connection(channel));
            }
        };
    }

    private Connection connection(Channel channel) {
        var isAlone =
                context.near() == NearGroup.NONE
                        || context.replica().hasLoaded() && !context.near().isPossible();
        return connection(channel, ids.incrementAndGet() + (isAlone ? 0 : idsInGroup));
    }

    private Connection connection(Channel channel, long id) {
        var flush = flushes.computeIfAbsent(channel.eventLoop(), this::flush);
        return new Connection(context, channel, id, flush);
    }

    /// Starts all updates that an event loop has read in one round, so that they share a sync.
    private Runnable flush(EventLoop loop) {
        return new Wakeup(
                loop, loops.diskTask(loop, context.replica()::flushHere, context.replica()::flush));
    }

    /// Opens a door; clients may come in when this returns.
    public static RedisDoor open(
            RedisDoorOptions options, ReplicaAccess replica, Admin admin, NodeInfo nodeInfo)
            throws IOException {
        return open(options, replica, admin, nodeInfo, Commands.TABLE, true);
    }

    /// The same with the commands of another module.
    public static RedisDoor open(
            RedisDoorOptions options,
            ReplicaAccess replica,
            Admin admin,
            NodeInfo nodeInfo,
            List<Command> more)
            throws IOException {
        return open(options, replica, admin, nodeInfo, table(more), true);
    }

    /// Opens a door that only [#connect] reaches.
    public static RedisDoor withoutPort(ReplicaAccess replica) throws IOException {
        var options = RedisDoorOptions.at(0).with(it -> it.threads = 1);
        return open(options, replica, Admin.none(), NodeInfo.none(), Commands.TABLE, false);
    }

    /// The same with options, administration and the commands of another module.
    public static RedisDoor withoutPort(
            RedisDoorOptions options,
            ReplicaAccess replica,
            Admin admin,
            NodeInfo nodeInfo,
            List<Command> more)
            throws IOException {
        return open(options, replica, admin, nodeInfo, table(more), false);
    }

    private static RedisDoor open(
            RedisDoorOptions options,
            ReplicaAccess replica,
            Admin admin,
            NodeInfo nodeInfo,
            CommandTable table,
            boolean listens)
            throws IOException {
        NettyVersion.demand();
        return new RedisDoor(
                new DoorContext(
                        options,
                        replica,
                        admin,
                        nodeInfo,
                        table,
                        listens ? replica.near() : NearGroup.NONE),
                listens);
    }

    /// The users for a node without such a door, whose rules may also name `more` commands.
    public static Users users(List<Command> more) {
        return new Users(table(more).known());
    }

    private static CommandTable table(List<Command> more) {
        return new CommandTable(Stream.concat(Commands.ALL.stream(), more.stream()).toList());
    }

    /// Sets what CONFIG SET can change, as long as the door is open.
    ///
    /// @throws IllegalArgumentException where there is no such setting, or the value is wrong
    public void set(String name, String value) {
        var tunable =
                Tunable.named(name)
                        .orElseThrow(() -> new IllegalArgumentException("no setting " + name));
        tunable.wrong()
                .apply(context, value)
                .ifPresent(why -> {
                    throw new IllegalArgumentException(name + ": " + why);
                });
        tunable.set().accept(context, value);
    }

    /// The present value of `search.timeout`; zero for no limit.
    public Duration searchTimeout() {
        return context.searchTimeout();
    }

    /// See [Throttle].
    public void throttle(BooleanSupplier isActive, BiPredicate<Bytes, Bytes> delays) {
        context.throttle(new Throttle(isActive, delays));
    }

    /// Delivers a message of another shard to the subscribers at this door.
    public void deliver(Bytes channel, Bytes text) {
        context.subscriptions().latest().noteWithoutUpdate();
        context.subscriptions().announce(new Announcement(channel, text));
    }

    /// Connects a client inside this process.
    ///
    /// @param host the address under which logs and lists show the client
    public InnerClient connect(String host) {
        var remote = InetSocketAddress.createUnresolved(host, 0);
        return new InnerClient(loops.next(), address(), remote, this::connection);
    }

    /// Measurements for monitoring.
    public DoorStatistics statistics() {
        return context.statistics();
    }

    /// Whether MINIDOTE.WRITES OFF is in force.
    public boolean refusesWrites() {
        return context.replica().isReadOnly();
    }

    /// The connected clients, the oldest first: also those that this node relays to its primary,
    /// and those that other nodes relay to it.
    public List<ClientInfo> clients() {
        return context.allConnections().stream()
                .map(Connected::clientInfo)
                .sorted(Comparator.comparingLong(each -> each.id))
                .toList();
    }

    /// Closes the connection of a client. Returns false if no client has this id.
    public boolean disconnect(long id) {
        var found =
                context.allConnections().stream()
                        .filter(each -> each.clientInfo().id == id)
                        .findAny();
        found.ifPresent(Connected::close);
        return found.isPresent();
    }

    /// Drops cached scripts if the process lacks memory.
    public void trimCaches() {
        context.scripts().trim();
    }

    /// Whether a backup is reading the data of an earlier moment.
    public boolean hasBackups() {
        return context.exports().availablePermits() < DoorContext.EXPORTS;
    }

    /// Closes the connections of the backups that have requested nothing for this time.
    ///
    /// @return their number
    public int endIdleBackups(Duration idle) {
        var now = System.nanoTime();
        return endBackups(exports -> exports.isIdle(now, idle));
    }

    /// The same for all backups. Lists of keys end too, because a reload would make them miss keys.
    public int endBackups() {
        return endBackups(BackupReads::isOpen);
    }

    private int endBackups(Predicate<BackupReads> isChosen) {
        var ended =
                context.connections().stream()
                        .filter(each ->
                                each instanceof Connection connection
                                        && isChosen.test(connection.exports()))
                        .toList();
        ended.forEach(Connected::close);
        return ended.size();
    }

    /// Closes all followers and exports of RDB files, which releases their views.
    public void endFollowers(String why) {
        FollowerCommands.endAll(context, why);
    }

    public SlowLog slowLog() {
        return context.commandStats().slow();
    }

    /// Where the door listens; the first place where there are several.
    public InetSocketAddress address() {
        return listening.address();
    }

    /// The users of the database, for other doors to ask, too. They end with this door.
    public Users users() {
        return context.users();
    }

    /// Accepts no more clients, answers what has begun, and closes. Takes no longer than
    /// `shutdownTimeout`; requests that are unanswered by then stay so. A client that waits for a
    /// clock is told that the door is closing, and one that does not take its answers is dropped
    /// after a quarter of that time, a second at most. Scripts are stopped then, too.
    @Override
    public void close() {
        leaveGroup.run();
        detach.run();
        listening.close();
        context.close();
        loops.stop();
        context.users().close();
    }
}
