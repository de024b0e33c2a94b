package io.minidote.doors.redis.client;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.stream.StreamReaders;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.heap.OutputBudget;
import io.minidote.doors.redis.backpressure.LargeRequests;
import io.minidote.doors.redis.backpressure.Pause;
import io.minidote.doors.redis.backpressure.Throttle;
import io.minidote.doors.redis.backpressure.WaitingLine;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.ConsumerPolls;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Deleting;
import io.minidote.doors.redis.data.Hints;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.pubsub.Invalidations;
import io.minidote.doors.redis.pubsub.KeyEvents;
import io.minidote.doors.redis.pubsub.Subscriptions;
import io.minidote.doors.redis.relay.GroupNotices;
import io.minidote.doors.redis.script.RunningScript;
import io.minidote.doors.redis.script.ScriptCache;
import io.minidote.doors.redis.script.ScriptContext;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.Counters;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.redis.statistics.KeyUse;
import io.minidote.doors.redis.statistics.Monitors;
import io.minidote.doors.redis.statistics.Rates;
import io.minidote.doors.users.Users;
import io.minidote.eviction.Eviction;
import io.minidote.near.NearGroup;
import io.minidote.replica.ReplicaAccess;
import io.minidote.scope.EdgeScope;
import io.minidote.shard.ShardMap;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Everything that the connections of one door share.
public final class DoorContext implements ScriptContext {

    /// The maximum number of remembered stream positions: some megabytes.
    private static final int STREAM_READERS = 20_000;

    /// How long a closing door waits for clients to take their replies.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// Maximum number of open exports. Each keeps a view, and so all data that was replaced since.
    public static final int EXPORTS = 4;

    private final RedisDoorOptions options;
    private final ReplicaAccess replica;
    private final NearGroup near;
    private final GroupNotices groupNotices;
    private final Admin admin;
    private final NodeInfo nodeInfo;
    private final @Nullable ShardMap shards;
    private final CommandTable commands;
    private final Counters counters = new Counters();
    private final Rates rates = new Rates(counters);
    private final Monitors monitors = new Monitors();
    private final KeyUse use;
    private final CommandStats commandStats;
    private volatile Throttle throttle = Throttle.NONE;
    private final Pause pause = new Pause();
    private final AcceptedWrites acceptedWrites;
    private final Subscriptions subscriptions;
    private final KeyEvents keyEvents;
    private final Invalidations invalidations;
    private final Deleting deleting;
    private final Instant opened = Instant.now();

    private final WaitingLine line = new WaitingLine();
    private final Eviction eviction;
    private final Hints hints = new Hints();
    private final LongReads longReads;
    private final Semaphore exports = new Semaphore(EXPORTS);
    private final RedisRoutes routes;

    private final ScriptCache scripts = new ScriptCache(Charges.budget());
    private final RunningScript runningScript;

    private final Users users;
    private final Deadlines deadlines;

    private final OutputBudget output;
    private final OutputBudget input;

    private final LargeRequests largeRequests;

    private final Map<Connected, Channel> connections = new ConcurrentHashMap<>();
    private final Map<Class<?>, Object> lateParts = new ConcurrentHashMap<>();
    private final IdleClients idleClients = new IdleClients(connections.keySet());
    private final StreamReaders streamReaders = new StreamReaders(STREAM_READERS);
    private final ConsumerPolls consumerPolls = new ConsumerPolls(STREAM_READERS);

    /// `proto-max-bulk-len`: the maximum length of a value in bytes.
    private volatile int largestValue;

    private volatile List<String> masterNames = List.of("mymaster");
    private volatile Duration searchTimeout = Duration.ofMillis(500);

    private volatile InetSocketAddress address = new InetSocketAddress(0);

    public DoorContext(
            RedisDoorOptions options,
            ReplicaAccess replica,
            Admin admin,
            NodeInfo nodeInfo,
            CommandTable commands,
            NearGroup near) {
        this.near = near;
        groupNotices = new GroupNotices(near);
        this.options = options;
        this.replica = replica;
        eviction = replica.eviction();
        use = new KeyUse(System.nanoTime(), eviction);
        this.admin = admin;
        this.nodeInfo = nodeInfo;
        shards = nodeInfo.shards().orElse(null);
        this.commands = commands;
        largestValue = options.limits().bulk();
        longReads = new LongReads(options.threads());
        commandStats = new CommandStats(commands);
        routes = new RedisRoutes(commands, commandStats);
        users = new Users(commands.known());
        users.password(options.password());
        deadlines = new Deadlines(options.sessionTimeout());
        runningScript = new RunningScript(options.scripts().timeout());
        var limit = options.limits().output();
        output = new OutputBudget(limit, limit, 100_000_000, System::nanoTime, _ -> {});
        input = new OutputBudget(options.limits().input());
        largeRequests =
                new LargeRequests(
                        line::hasClients,
                        () -> input.bytes() > options.limits().input() / 8,
                        System::nanoTime);
        acceptedWrites = new AcceptedWrites(replica, connections.keySet(), pause);
        deleting = new Deleting(options.deleteWins());
        subscriptions = new Subscriptions(replica);
        keyEvents = new KeyEvents(replica, subscriptions);
        invalidations = new Invalidations(replica, options.limits().input());
    }

    /// The door that received a request.
    public static DoorContext of(Request request) {
        return (DoorContext) request.door();
    }

    public Deadlines deadlines() {
        return deadlines;
    }

    public RedisRoutes routes() {
        return routes;
    }

    // --- connections

    public void entered(Connected connection, Channel channel) {
        connections.put(connection, channel);
    }

    public void left(Connected connection) {
        connections.remove(connection);
    }

    /// All connections, also those whose session is at another node. It follows later changes.
    public Collection<Connected> allConnections() {
        return Collections.unmodifiableSet(connections.keySet());
    }

    /// The connections whose session is here, by their ids.
    public List<Connected> connections() {
        return connections.keySet().stream()
                .filter(each -> !each.clientInfo().isAway)
                .sorted(Comparator.comparingLong(each -> each.clientInfo().id))
                .toList();
    }

    public Optional<Connected> connection(long id) {
        return connections.keySet().stream()
                .filter(each -> each.clientInfo().id == id && !each.clientInfo().isAway)
                .findAny();
    }

    /// Refuses the updates that wait behind a script which has been running for too long. Later
    /// ones are refused when they come.
    public void refuseBusy() {
        if (runningScript.isBusy()) {
            connections.forEach(
                    (connection, channel) -> channel.eventLoop().execute(connection::refuseBusy));
        }
    }

    /// See [Connected#releaseListener].
    public void releaseListeners() {
        if (replica.view().move().hasMoved()) {
            connections.forEach((connection, channel) ->
                    channel.eventLoop().execute(connection::releaseListener));
        }
    }

    /// Closes all connections once their begun requests are answered, at the latest after
    /// `shutdownTimeout`.
    public void close() {
        var deadline = System.nanoTime() + options.shutdownTimeout().toNanos();

        var patience = Math.min(options.shutdownTimeout().toNanos() / 4, PATIENCE.toNanos());
        // A node without members has had no drain. Its scripts get the same time.
        var forScripts = options.shutdownTimeout().toNanos() / 5 * 2;
        var _ =
                ForkJoinPool.commonPool()
                        .schedule(runningScript::close, forScripts, TimeUnit.NANOSECONDS);
        keyEvents.want("");
        scripts.close();
        var channels = List.copyOf(connections.values());
        connections.forEach((connection, channel) -> {
            channel.eventLoop().execute(connection::finish);
            for (var delay : List.of(patience, forScripts + patience)) {
                var _ =
                        channel.eventLoop()
                                .schedule(connection::dropUntaken, delay, TimeUnit.NANOSECONDS);
            }
        });
        channels.forEach(channel -> {
            if (!channel.closeFuture()
                    .awaitUninterruptibly(
                            Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                var _ = channel.close();
            }
        });
        longReads.close();
        acceptedWrites.close();
    }

    // --- components

    /// The part of a feature that most doors never use. It is made at its first use.
    public <T> T part(Class<T> kind, Function<DoorContext, T> make) {
        return kind.cast(lateParts.computeIfAbsent(kind, _ -> make.apply(this)));
    }

    @Override
    public RedisDoorOptions options() {
        return options;
    }

    public ReplicaAccess replica() {
        return replica;
    }

    /// The group that this door takes part in.
    public NearGroup near() {
        return near;
    }

    public GroupNotices groupNotices() {
        return groupNotices;
    }

    public Admin admin() {
        return admin;
    }

    public NodeInfo nodeInfo() {
        return nodeInfo;
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public @Nullable ShardMap shards() {
        return shards;
    }

    @Override
    public EdgeScope scope() {
        return replica.scope();
    }

    @Override
    public boolean isEdge() {
        return replica.isEdge();
    }

    public Users users() {
        return users;
    }

    public Counters counters() {
        return counters;
    }

    public Rates rates() {
        return rates;
    }

    @Override
    public CommandStats commandStats() {
        return commandStats;
    }

    @Override
    public Monitors monitors() {
        return monitors;
    }

    public Subscriptions subscriptions() {
        return subscriptions;
    }

    @Override
    public KeyEvents keyEvents() {
        return keyEvents;
    }

    @Override
    public Invalidations invalidations() {
        return invalidations;
    }

    public Eviction eviction() {
        return eviction;
    }

    /// Values of CONFIG SET that are only remembered.
    public Hints hints() {
        return hints;
    }

    public KeyUse use() {
        return use;
    }

    LongReads longReads() {
        return longReads;
    }

    /// One permit for each export that may still be opened.
    public Semaphore exports() {
        return exports;
    }

    /// The clients that wait for room in the replica's queue.
    WaitingLine line() {
        return line;
    }

    public Throttle throttle() {
        return throttle;
    }

    public void throttle(Throttle next) {
        throttle = next;
    }

    public LargeRequests largeRequests() {
        return largeRequests;
    }

    public Pause pause() {
        return pause;
    }

    public AcceptedWrites acceptedWrites() {
        return acceptedWrites;
    }

    /// Whether no write may begin, because of a pause or a drain.
    public boolean holdsWrites() {
        return pause.left(true) > 0 || replica.failover().isDraining();
    }

    public IdleClients idleClients() {
        return idleClients;
    }

    @Override
    public ScriptCache scripts() {
        return scripts;
    }

    @Override
    public RunningScript runningScript() {
        return runningScript;
    }

    /// The bytes that clients have not taken.
    public OutputBudget output() {
        return output;
    }

    /// The memory of unfinished requests.
    public OutputBudget input() {
        return input;
    }

    public Instant opened() {
        return opened;
    }

    /// The address of the door; the first one if it has several.
    public InetSocketAddress address() {
        return address;
    }

    public void listensAt(InetSocketAddress place) {
        address = place;
    }

    /// `sentinel-masters`: the names under which SENTINEL MASTERS lists this node.
    public List<String> masterNames() {
        return masterNames;
    }

    public void masterNames(List<String> names) {
        masterNames = List.copyOf(names);
    }

    /// `search.timeout`; zero for no limit.
    public Duration searchTimeout() {
        return searchTimeout;
    }

    public void searchTimeout(Duration time) {
        searchTimeout = time;
    }

    // --- for commands

    @Override
    public int largestValue() {
        return largestValue;
    }

    public void limitValues(int bytes) {
        largestValue = bytes;
    }

    @Override
    public int databases() {
        return options.databases();
    }

    @Override
    public int audience(Bytes channel) {
        return subscriptions.audience(channel);
    }

    @Override
    public long idle(Bytes bucket, Bytes key) {
        return use.idle(bucket, key, System.nanoTime());
    }

    @Override
    public boolean countsUse() {
        return eviction.policy().byFrequency();
    }

    @Override
    public int frequency(Bytes bucket, Bytes key) {
        return eviction.frequency(bucket, key);
    }

    @Override
    public Deleting deleting() {
        return deleting;
    }

    /// The positions of stream readers at this door.
    @Override
    public StreamReaders streamReaders() {
        return streamReaders;
    }

    @Override
    public ConsumerPolls consumerPolls() {
        return consumerPolls;
    }

    @Override
    public Collection<ReplicaId> knownReplicas() {
        var membership = replica.view().membership();
        var known = new ArrayList<>(membership.members());
        known.addAll(membership.retired().keySet());
        return known;
    }

    // --- measurements

    /// Measurements for monitoring.
    public DoorStatistics statistics() {
        var closed = new TreeMap<String, Long>();
        closed.put("limit.clients", counters.rejected.sum());
        closed.put("limit.client-output", counters.answersTooLong.sum());
        closed.put("limit.output", counters.closedForOutput.sum());
        closed.put("limit.input", counters.closedForInput.sum());
        closed.put("protocol", counters.malformed.sum());
        closed.put("foreign protocol", counters.foreign.get());
        var errors = new TreeMap<String, Long>();
        commandStats.errors().forEach((word, count) -> errors.put(word, count.sum()));
        var byCommand = new TreeMap<String, DoorStatistics.Calls>();
        for (var command : commands.all()) {
            var of = commandStats.of(command);
            if (of.calls() + of.rejected() > 0) {
                byCommand.put(command.name(), of.counts());
            }
        }
        return new DoorStatistics(
                counters.clients.get(),
                counters.waiting.get(),
                counters.accepted.sum(),
                closed,
                counters.bytesIn.sum(),
                counters.bytesOut.sum(),
                input.bytes(),
                output.bytes(),
                byCommand,
                errors);
    }
}
