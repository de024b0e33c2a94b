package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.base.Weighed;
import io.minidote.broadcast.Topic;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.eviction.Eviction;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.tcp.JGroupsLink;
import io.minidote.memory.MemoryGuard;
import io.minidote.near.NearGroup;
import io.minidote.node.report.UplinkReport;
import io.minidote.replica.Batch;
import io.minidote.replica.CallId;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Failover;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.runtime.ChangeJournal;
import io.minidote.runtime.FailoverGate;
import io.minidote.runtime.Incarnation;
import io.minidote.runtime.Loop;
import io.minidote.runtime.MemoryStorage;
import io.minidote.runtime.OpenCalls;
import io.minidote.runtime.SteadyClock;
import io.minidote.runtime.Subscribers;
import io.minidote.shard.ShardMap;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.storage.NodeStorage;
import io.minidote.transaction.Announcement;
import io.minidote.turn.PendingCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One running replica, with its data, its peers and the loop that steps it.
///
/// Callbacks must not block: most run on the thread that steps the replica, which may be the
/// caller's. A node that cannot continue, because a write failed or an invariant broke, stops by
/// itself. All waiting requests are then answered [Response.Stopped], and [#ended] completes with
/// the reason.
///
/// A door may open before the node has read its data. Until [#start] has done so, requests are
/// answered [Response.Loading], and the methods for operators throw an [IllegalStateException].
public final class Node implements ReplicaAccess, AutoCloseable {

    /// A time that is ahead by less counts as now: it may be the end of the current second, or come
    /// from another clock.
    private static final Duration PRESENT = Duration.ofSeconds(1);

    private final SteadyClock clock = new SteadyClock();
    private final Eviction eviction = new Eviction();
    private final FailoverGate failover = new FailoverGate();
    private final IndexRebuilds indexRebuilds = new IndexRebuilds();
    private final Instant opened = clock.now();
    private final Subscribers subscribers =
            new Subscribers(
                    Incarnation.nonZero(),
                    (peer, message) -> ifStarted(here -> here.send(peer, message)));

    private final DoorListeners listeners = new DoorListeners();

    /// Absent until the data has been read.
    private volatile @Nullable NodeRuntime runtime;

    private volatile boolean getsShardReports;
    private volatile boolean needsPeers;
    private volatile BooleanSupplier refusesRedisWrites = () -> false;
    private volatile BooleanSupplier asksForLogins = () -> false;
    private volatile Supplier<Map<String, Instant>> doorCertificateEnds = Map::of;
    volatile Supplier<Optional<String>> searchAdvice = Optional::empty;

    /// A node that has not read its data yet: see [#start].
    public Node() {}

    /// Starts a node with its data on disk, which reaches its peers over TCP.
    ///
    /// @throws IOException if the data directory is in use, belongs to another node or is damaged,
    ///   or if the port for peers is taken; the message names it
    public static Node open(Configuration configuration) throws IOException {
        NullCheck.of(configuration, "configuration");
        return open(node -> node.start(configuration));
    }

    /// The same, with its peers in the same process.
    public static Node open(Configuration configuration, MemoryNetwork network) throws IOException {
        NullCheck.of(configuration, "configuration");
        NullCheck.of(network, "network");
        return open(node -> node.startOnDisk(configuration, network::link));
    }

    /// Starts a node that keeps its data and log in memory. Its peers, if any, are in the same
    /// process.
    public static Node inMemory(Configuration configuration, MemoryNetwork network)
            throws IOException {
        NullCheck.of(configuration, "configuration");
        NullCheck.of(network, "network");
        var replica = new ReplicaId(configuration.get(Setting.NODE_NAME), Incarnation.nonZero());
        return open(configuration, new MemoryStorage(replica), network::link);
    }

    static Node open(
            Configuration configuration, NodeStorage storage, Function<LinkOptions, Link> links)
            throws IOException {
        return open(node -> node.start(configuration, storage, links));
    }

    private interface Start {
        void of(Node node) throws IOException;
    }

    private static Node open(Start start) throws IOException {
        var node = new Node();
        try {
            start.of(node);
            return node;
        } catch (IOException | RuntimeException failed) {
            node.close();
            throw failed;
        }
    }

    /// Reads the data directory and starts the node, which reaches its peers over TCP. After a
    /// failure it may be called again with another configuration.
    ///
    /// @throws IOException as [#open(Configuration)] does
    /// @throws IllegalStateException if the node has been started
    public void start(Configuration configuration) throws IOException {
        NullCheck.of(configuration, "configuration");
        if (isStarted()) {
            throw new IllegalStateException("the node has been started before");
        }
        var line =
                new LineOptions(
                        configuration.get(Setting.PEER_COMPRESSION),
                        configuration.get(Setting.PEER_MAX_RATE));
        PortWarnings.checkPeers(configuration);
        var password = ConfiguredPeerPassword.of(configuration);
        var isOpen = PortWarnings.admitsStrangersByDefault(configuration);
        BooleanSupplier refuses = () -> isOpen && asksForLogins.getAsBoolean();
        startOnDisk(
                configuration,
                options -> new JGroupsLink(options, line, password).refusingStrangers(refuses));
    }

    private void startOnDisk(Configuration configuration, Function<LinkOptions, Link> links)
            throws IOException {
        var storage = OwnedData.open(configuration);
        try {
            start(configuration, storage, links);
        } catch (IOException | RuntimeException failed) {
            storage.close();
            throw failed;
        }
    }

    private void start(
            Configuration configuration, NodeStorage storage, Function<LinkOptions, Link> links)
            throws IOException {
        var started =
                new NodeRuntime(
                        configuration,
                        storage,
                        links,
                        clock,
                        subscribers,
                        eviction,
                        failover,
                        indexRebuilds,
                        getsShardReports);
        needsPeers = started.hadOtherMembers;
        started.begin();
        listeners.start(started.loop);
        runtime = started;
        started.beginReissuing();
        var _ = started.loop.ended().whenComplete((_, _) -> subscribers.close());
        LOG.info("{} runs on {}", storage.replica(), storage.log().path(""));
    }

    /// The guard of `memory.total`, to which a server reports its process.
    public MemoryGuard memoryGuard() {
        return started().memory;
    }

    /// @param advice a sentence about the search for the status, if there is one
    public void reportSearch(Supplier<Optional<String>> advice) {
        searchAdvice = NullCheck.of(advice, "advice");
    }

    /// Whether the data has been read.
    public boolean isStarted() {
        return runtime != null;
    }

    /// Whether the latest start has read data of a cluster with other members, even if it has
    /// failed afterwards. For the module `minidote-cli`; no part of the API.
    public boolean needsPeers() {
        return needsPeers;
    }

    /// The components that exist once the data has been read.
    NodeRuntime started() {
        var here = runtime;
        if (here == null) {
            throw new IllegalStateException("the node has not been started");
        }
        return here;
    }

    /// Declares, before the start, that the caller will pass the reports of other shards to
    /// [#shard].
    public void expectShardReports() {
        getsShardReports = true;
    }

    /// Lets the status show that the embedding program refuses writes of Redis clients.
    public void reportRefusedWrites(BooleanSupplier refuses) {
        refusesRedisWrites = NullCheck.of(refuses, "refuses");
    }

    /// While clients need a login, a node that can't check its peers lets no stranger join.
    public void reportLogins(BooleanSupplier areNeeded) {
        asksForLogins = NullCheck.of(areNeeded, "areNeeded");
    }

    boolean refusesRedisWrites() {
        return isReadOnly() || refusesRedisWrites.getAsBoolean();
    }

    @Override
    public boolean isReadOnly() {
        var here = runtime;
        return here != null && view().move().isReadOnly(here.name);
    }

    @Override
    public boolean isEdge() {
        return configuration().isEdge();
    }

    /// Empty without shards, and until the data has been read.
    public Optional<OwnShard> shard() {
        var here = runtime;
        return here == null ? Optional.empty() : here.shard;
    }

    @Override
    public @Nullable ShardMap shards() {
        var shard = shard();
        return shard.isPresent() ? shard.get().map() : null;
    }

    // --- what clients ask

    @Override
    public View view() {
        var here = runtime;
        return here == null ? View.EMPTY : here.view();
    }

    @Override
    public Eviction eviction() {
        return eviction;
    }

    @Override
    public Failover failover() {
        return failover;
    }

    @Override
    public NearGroup near() {
        return failover.near;
    }

    @Override
    public ReplicaId replica() {
        return storage().replica();
    }

    @Override
    public Instant now() {
        var here = runtime;
        return here == null ? Instant.now() : here.loop.timeOfDay();
    }

    @Override
    public boolean hasLoaded() {
        var here = runtime;
        return here != null && here.isComplete();
    }

    @Override
    public Serving serving() {
        var here = runtime;
        return here == null ? new Serving.NotYet(RequestQueue.LOADING) : here.serving();
    }

    @Override
    public void await(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        check(atLeast, deadline, answer);
        ask(
                answer,
                id -> new Input.Await(id, view().withReissues(atLeast), clock.deadline(deadline)));
    }

    @Override
    public void acknowledged(
            VectorClock clock, int members, Instant deadline, Consumer<Response> answer) {
        NullCheck.of(clock, "clock");
        NullCheck.of(deadline, "deadline");
        NullCheck.of(answer, "answer");
        ask(
                answer,
                id ->
                        new Input.Acknowledge(
                                id,
                                view().withReissues(clock),
                                members,
                                this.clock.deadline(deadline)));
    }

    @Override
    public void earlier(
            PointInTime then, Scope scope, Instant deadline, Consumer<Response> answer) {
        NullCheck.of(then, "then");
        NullCheck.of(scope, "scope");
        NullCheck.of(deadline, "deadline");
        NullCheck.of(answer, "answer");
        var here = runtime;
        if (here != null
                && then instanceof PointInTime.At(var time, var strict)
                && strict
                && !time.isBefore(now())) {
            answer.accept(
                    time.isAfter(now().plus(PRESENT))
                            ? new Response.Refused(
                                    "%s is in the future: here it is %s".formatted(time, now()))
                            : new Response.Covered(view()));
            return;
        }
        await(
                then.atLeast(),
                deadline,
                response -> {
                    if (response instanceof Response.Covered(var newest)) {
                        started()
                                .earlierViews
                                .make(then.completed(newest.membership()), scope, answer);
                    } else {
                        answer.accept(response);
                    }
                });
    }

    @Override
    public void update(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        NullCheck.of(intent, "intent");
        check(atLeast, deadline, answer);
        var call = new PendingCall(answer, intent.facts().bytes(), System.nanoTime());
        var input =
                new Input.Update(
                        call,
                        view().withReissues(atLeast),
                        clock.deadline(deadline),
                        guarded(intent));
        RequestQueue.update(runtime, call, answer, input);
    }

    @Override
    public Runnable expect(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        NullCheck.of(intent, "intent");
        check(atLeast, deadline, answer);
        var call = new PendingCall(answer, intent.facts().bytes(), 0, true);
        var input =
                new Input.Update(
                        call,
                        view().withReissues(atLeast),
                        clock.deadline(deadline),
                        guarded(intent));
        RequestQueue.update(runtime, call, answer, input);
        return () -> ifStarted(here -> here.loop.tell(new Input.GiveUp(call)));
    }

    @Override
    public void strong(
            VectorClock atLeast,
            Instant deadline,
            List<Bytes> commands,
            Consumer<Response> answer) {
        var copy = NullCheck.copy(commands, "commands");
        check(atLeast, deadline, answer);
        var call = new PendingCall(answer, Weighed.list(copy), System.nanoTime());
        var input =
                new Input.Strong(
                        call, view().withReissues(atLeast), clock.deadline(deadline), copy);
        RequestQueue.update(runtime, call, answer, input);
    }

    @Override
    public void settle(Consumer<Response> answer) {
        NullCheck.of(answer, "answer");
        ask(answer, Input.Settle::new);
    }

    @Override
    public void evaluateWith(Function<Bytes, Intent> intents) {
        NullCheck.of(intents, "intents");
        var evaluate =
                new Input.Evaluate(command -> guarded(GuardedIntent.decode(intents, command)));
        listeners.register(loop -> loop.evaluateWith(evaluate));
    }

    /// Null would fail only in the replica, and stop it.
    private static void check(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        NullCheck.of(atLeast, "atLeast");
        NullCheck.of(deadline, "deadline");
        NullCheck.of(answer, "answer");
    }

    private Intent guarded(Intent intent) {
        return new GuardedIntent(intent, shards());
    }

    @Override
    public void listen(Consumer<Announcement> listener) {
        NullCheck.of(listener, "listener");
        listeners.register(loop -> loop.gateway().listen(listener));
    }

    @Override
    public void subscribed(Topic topic, int clients) {
        if (clients < 0) {
            throw new IllegalArgumentException("clients counts from 0, not " + clients);
        }
        subscribers.subscribed(NullCheck.of(topic, "topic"), clients);
    }

    @Override
    public void listenForSubscribers(ObjIntConsumer<Topic> listener) {
        NullCheck.of(listener, "listener");
        subscribers.listen(listener);
    }

    private void ifStarted(Consumer<NodeRuntime> action) {
        var here = runtime;
        if (here != null) {
            action.accept(here);
        }
    }

    @Override
    public Runnable notice(Consumer<KeyChange> listener) {
        NullCheck.of(listener, "listener");
        return listeners.notice(listener);
    }

    @Override
    public void flush() {
        ifStarted(here -> here.mailbox.nudge());
    }

    @Override
    public void flushHere() {
        ifStarted(here -> here.loop.turnHere());
    }

    @Override
    public void open(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        check(atLeast, deadline, answer);
        ask(
                answer,
                id -> new Input.Open(id, view().withReissues(atLeast), clock.deadline(deadline)));
    }

    @Override
    public void commit(
            long transaction,
            List<Key<?, ?, ?>> unchanged,
            Intent intent,
            Consumer<Response> answer) {
        var objects = NullCheck.copy(unchanged, "unchanged");
        objects.forEach(key -> DataTypes.demandListed(key.type()));
        NullCheck.of(intent, "intent");
        NullCheck.of(answer, "answer");
        var call = new PendingCall(answer, intent.facts().bytes(), System.nanoTime());
        var input = new Input.Commit(call, transaction, objects, guarded(intent));
        RequestQueue.update(runtime, call, answer, input);
        flush();
    }

    @Override
    public void abort(long transaction, Consumer<Response> answer) {
        NullCheck.of(answer, "answer");
        ask(answer, id -> new Input.Abort(id, transaction));
    }

    @Override
    public void watch(
            List<Watched> what,
            VectorClock atLeast,
            Instant deadline,
            Watcher watcher,
            Consumer<Response> answer) {
        var watched = NullCheck.copy(what, "what");
        var guarded = new GuardedWatcher(NullCheck.of(watcher, "watcher"));
        check(atLeast, deadline, answer);
        ask(
                ClientCallback.around(
                        answer,
                        response -> {
                            if (response instanceof Response.Watching(var number)) {
                                loop().gateway().watches(number, guarded);
                            }
                            answer.accept(response);
                        }),
                id -> new Input.Watch(id, atLeast, clock.deadline(deadline), watched));
    }

    @Override
    public void unwatch(long watch) {
        var here = runtime;
        if (here != null) {
            here.loop.gateway().unwatch(watch);
            here.loop.tell(new Input.Unwatch(watch));
        }
    }

    @Override
    public void updateEach(
            VectorClock atLeast, Instant deadline, Batch batch, Consumer<Response> answer) {
        NullCheck.of(batch, "batch");
        check(atLeast, deadline, answer);
        var call = new PendingCall(answer, batch.bytes(), System.nanoTime());
        var guarded = new GuardedBatch(batch, shards());
        var input =
                new Input.Updates(
                        call, view().withReissues(atLeast), clock.deadline(deadline), guarded);
        RequestQueue.update(runtime, call, answer, input);
    }

    @Override
    public boolean isCrowded() {
        return RequestQueue.isCrowded(runtime);
    }

    @Override
    public void endClient(Object client) {
        NullCheck.of(client, "client");
        var last = new PendingCall(new ClientCallback(client, _ -> {}));
        ifStarted(here -> here.loop.tell(new Input.GiveUp(last)));
    }

    void ask(Consumer<Response> answer, Function<CallId, Input.Request> request) {
        RequestQueue.ask(runtime, answer, request);
    }

    Response askAndWait(Function<CallId, Input.Request> request) {
        return runtime == null
                ? new Response.Loading(RequestQueue.LOADING)
                : calls().ask(answer -> ask(answer, request)).join();
    }

    /// For the package `io.minidote.api`; no part of the API.
    public OpenCalls calls() {
        return loop().calls();
    }

    // --- what operators ask

    /// Requests the present status. Never calls back if the node has stopped.
    public void inspect(Consumer<Status> answer) {
        NullCheck.of(answer, "answer");
        ask(
                response -> {
                    if (response instanceof Response.Inspected(var status)) {
                        answer.accept(status);
                    }
                },
                Input.Inspect::new);
    }

    /// The latest known status; empty right after the start.
    public Optional<Status> status() {
        var here = runtime;
        return here == null ? Optional.empty() : here.loop.status();
    }

    /// The link of this edge to the hubs; empty at a hub, and right after the start.
    public Optional<UplinkReport> uplink() {
        return status().flatMap(status -> Reports.uplink(this, status));
    }

    /// Declares that no other node has data: the replica founds the cluster, or continues alone
    /// with its own data.
    public void found() {
        loop().tell(new Input.FoundCluster());
    }

    /// Removes a member that will not return. Answers [Response.Forgotten], or the reason of the
    /// failure.
    ///
    /// @param whom its name, or `name#incarnation`
    /// @param force whether to do so without a majority
    /// @param diskDestroyed whether its disk is destroyed, so that its unreported updates can't
    ///   return
    public void forget(
            String whom, boolean force, boolean diskDestroyed, Consumer<Response> answer) {
        NullCheck.of(whom, "whom");
        NullCheck.of(answer, "answer");
        ask(answer, id -> new Input.Forget(id, whom, force, diskDestroyed));
    }

    /// Leaves the cluster once the other members have all data of this one. Answers
    /// [Response.Left], after which the node must be closed, or the reason why it stays.
    public void leave(Instant deadline, Consumer<Response> answer) {
        NullCheck.of(deadline, "deadline");
        NullCheck.of(answer, "answer");
        failover.holdWhile(stops ->
                ask(
                        response -> {
                            if (response instanceof Response.Left) {
                                OwnedData.noteLeave(storage(), configuration());
                            }
                            answer.accept(response);
                            stops.accept(response instanceof Response.Left);
                        },
                        id -> new Input.Leave(id, clock.deadline(deadline))));
    }

    /// Leaves in the same way, and then starts over as a new replica.
    void rebuild(Instant deadline, Consumer<Response> answer) {
        failover.holdWhile(stops ->
                ask(
                        response -> {
                            stops.accept(false);
                            answer.accept(response);
                        },
                        id -> new Input.Rebuild(id, clock.deadline(deadline))));
    }

    /// Lets the status show the expiry of the doors' certificates, by their settings.
    public void reportCertificates(Supplier<Map<String, Instant>> ends) {
        doorCertificateEnds = NullCheck.of(ends, "ends");
    }

    Map<String, Instant> doorCertificateEnds() {
        return doorCertificateEnds.get();
    }

    /// The earliest end in each file of certificates for peers, by its setting.
    public Map<String, Instant> certificateEnds() {
        return started().link.map(Link::certificateEnds).orElse(Map.of());
    }

    /// Measurements for monitoring; empty right after the start.
    public Optional<NodeStatistics> statistics() {
        return status().map(status -> NodeStatistics.of(Reports.status(this, status), loop()));
    }

    /// The number of updates of clients since the start.
    public long answeredUpdates() {
        return loop().gateway().updates().counts().stream().mapToLong(Long::longValue).sum();
    }

    public IndexRebuilds indexRebuilds() {
        return indexRebuilds;
    }

    public Readiness readiness() {
        return started().readiness;
    }

    public Administration administration() {
        return new Administration(this);
    }

    public Configuration configuration() {
        return started().configuration;
    }

    /// The failure that has stopped this node, if there was one.
    public Optional<Throwable> failure() {
        return loop().failure();
    }

    /// Completes when this node has stopped, exceptionally after a failure. All callers share this
    /// future, so they can't complete or cancel it.
    public CompletableFuture<Void> ended() {
        return loop().ended();
    }

    /// Completes when this node serves clients for the first time, exceptionally if it stops
    /// before.
    public CompletableFuture<Void> served() {
        return loop().gateway().served();
    }

    /// For the module `minidote-search`; no part of the API.
    public ChangeJournal journal() {
        return started().loop.gateway().journal();
    }

    /// The data directory; empty if the data is in memory only.
    public Optional<Path> folder() {
        return storage().folder();
    }

    NodeStorage storage() {
        return started().storage;
    }

    Loop loop() {
        return started().loop;
    }

    Duration age() {
        return Duration.between(opened, clock.now());
    }

    /// Begins a stop of a node with ports for clients; close them and the node afterwards. Holds
    /// their requests until the reachable members have all updates of this node, at most for half
    /// of `shutdown.timeout`.
    public void drain() {
        failover.drain();
    }

    /// Refuses new requests, answers the others, hands its updates to the reachable members, writes
    /// a snapshot, and releases ports and data, all within `shutdown.timeout`. Returns when that is
    /// done.
    @Override
    public void close() {
        var here = runtime;
        if (here == null) {
            subscribers.close();
        } else {
            here.close();
        }
    }
}
