package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.base.NullCheck;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.limit.Limit;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.OperationWalk;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import io.minidote.replica.Watched;
import io.minidote.runtime.ApiFailures;
import io.minidote.scope.FirstGrants;
import io.minidote.state.Location;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import io.minidote.state.StrongFact;
import io.minidote.state.View;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// A replica inside this program.
///
/// [#readObjects] and [#updateObjects] are the two basic calls: both take a clock, wait until
/// everything it covers is here, and return the clock of what they saw or did. A caller that passes
/// this clock on, to any replica, sees no less. The handles of [Database] pass no clock; a
/// [#session] keeps it.
public final class Minidote extends Database implements AutoCloseable {

    static {
        ApiFailures.translateBy(NotDone::because);
    }

    /// Futures complete here, so their continuations may block.
    private static final Executor ELSEWHERE =
            task -> Thread.ofVirtual().name("minidote-answer").start(task);

    private static final Duration IN_MEMORY_FORMS = Duration.ofMinutes(1);

    private final Node node;
    private final Duration timeout;
    private final ValueLimit valueLimit;
    final SlotCheck slots;

    private Minidote(Node node) {
        this.node = node;
        slots = new SlotCheck(node.shards(), () -> node.view().move(), node::scope);
        timeout = node.configuration().get(Setting.SESSION_TIMEOUT);
        valueLimit = new ValueLimit(node.configuration().get(Setting.LIMIT_VALUE));
    }

    /// Opens a node and begins to run; [#awaitServing] waits until it serves. A node without peers
    /// serves at once.
    ///
    /// Without `peer.tls.*` and `edge.grants`, a hub that is opened in this way admits an edge that
    /// has no grant, with all data. Such an edge could join as a hub, too.
    public static Minidote open(Configuration configuration) throws IOException {
        NullCheck.of(configuration, "configuration");
        var opened = new Minidote(Node.open(withGrants(configuration)));
        if (configuration.isAlone()) {
            opened.awaitOrClose();
        }
        return opened;
    }

    private static Configuration withGrants(Configuration given) {
        return given.isSet(Setting.EDGE_GRANTS) || given.get(Setting.PEER_TLS_CA).isPresent()
                ? given
                : given.with(Setting.EDGE_GRANTS, FirstGrants.OPEN);
    }

    /// This API over a node that runs already.
    public static Minidote over(Node node) {
        return new Minidote(NullCheck.of(node, "node"));
    }

    /// One replica, alone, which keeps its data in memory and forgets it when it is closed.
    public static Minidote inMemory() {
        return inMemory(Configuration.defaults());
    }

    /// The same with settings, such as `memory.max` or `strong.keys`. The replica has no files and
    /// no peers, so `data.dir`, `nodes` and `join` have no effect.
    public static Minidote inMemory(Configuration configuration) {
        var name = NullCheck.of(configuration, "configuration").get(Setting.NODE_NAME);
        return inMemory(List.of(name), configuration).getFirst();
    }

    /// A cluster of replicas in memory, one of each name, joined within this process. They serve.
    public static List<Minidote> inMemory(List<String> names) {
        return inMemory(names, Configuration.defaults());
    }

    /// The same with settings for all replicas, as in [#inMemory(Configuration)].
    public static List<Minidote> inMemory(List<String> names, Configuration configuration) {
        return inMemory(names, List.of(), configuration);
    }

    /// The same with edges, which follow the hubs in the result.
    public static List<Minidote> inMemory(
            List<String> names, List<String> edges, Configuration configuration) {
        return MemoryCluster.open(
                NullCheck.copy(names, "names"),
                NullCheck.copy(edges, "edges"),
                NullCheck.of(configuration, "configuration"));
    }

    void awaitOrClose() {
        try {
            awaitServing(IN_MEMORY_FORMS);
        } catch (NotDone failed) {
            close();
            throw failed;
        }
        awaitStrongKeys();
    }

    /// A node adds the patterns of `strong.keys` just after it begins to serve. A program's first
    /// call may need them.
    private void awaitStrongKeys() {
        var wanted = node.configuration().get(Setting.STRONG_KEYS);
        var end = System.nanoTime() + node.configuration().get(Setting.STRONG_TIMEOUT).toNanos();
        while (!wanted.stream().allMatch(node.view().strong()::has)
                && System.nanoTime() - end < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /// Waits until this replica has everything it must have before it serves.
    ///
    /// @throws NotDone.Loading where it still does not after so long
    public void awaitServing(Duration patience) {
        NullCheck.of(patience, "patience");
        try {
            node.served().get(TimeUnit.NANOSECONDS.convert(patience), TimeUnit.NANOSECONDS);
        } catch (TimeoutException tooLong) {
            throw NotDone.because(notServing());
        } catch (ExecutionException stopped) {
            throw new NotDone.Stopped("the node has stopped: " + stopped.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw NotDone.because(notServing());
        }
        demandRunning();
    }

    private void demandRunning() {
        if (node.ended().isDone()) {
            throw new NotDone.Stopped("the node has stopped");
        }
    }

    private Response notServing() {
        return new Response.Loading(
                node.serving() instanceof Serving.NotYet(var progress) ? progress : "just done");
    }

    /// The node itself: administration, configuration, and what a door needs.
    public Node node() {
        return node;
    }

    /// The state of this edge's link to the hubs. It covers all updates that have been answered.
    ///
    /// @throws NotDone.Refused if this node is no edge
    public EdgeState edgeState() {
        demandRunning();
        if (!node.configuration().isEdge()) {
            throw new NotDone.Refused("this node is a hub; an edge has node.role = edge");
        }
        var uplink = node.uplink().orElseThrow(() -> NotDone.because(notServing()));
        return new EdgeState(
                uplink.hub().map(ReplicaId::name), uplink.sinceContact(), uplink.unsent());
    }

    // --- the two operations

    /// The values of all keys at one moment that covers `clock`.
    public Values readObjects(List<Key<?, ?, ?>> keys, VectorClock clock) {
        var named = NullCheck.copy(keys, "keys");
        return values(named, view(NullCheck.of(clock, "clock")), clock);
    }

    /// The same without waiting for it.
    public CompletableFuture<Values> readObjectsAsync(List<Key<?, ?, ?>> keys, VectorClock clock) {
        var named = NullCheck.copy(keys, "keys");
        return askToCover(NullCheck.of(clock, "clock"))
                .thenApplyAsync(response -> values(named, covered(response), clock), ELSEWHERE);
    }

    /// Makes all changes from left to right, or none of them, on a state that covers `clock`.
    ///
    /// @return a clock that covers `clock` and these changes
    public VectorClock updateObjects(List<Change<?, ?, ?>> changes, VectorClock clock) {
        return run(intent(NullCheck.copy(changes, "changes")), clock).clock().join(clock);
    }

    /// The same, once: a replica that has the changes of this request does not repeat them. A
    /// caller without an answer may ask again, here or elsewhere, within `dedup.window`. A
    /// repetition waits for a first attempt that is still on its way.
    ///
    /// @throws NotDone.Refused if the id was used for other changes
    public VectorClock updateObjects(
            List<Change<?, ?, ?>> changes, VectorClock clock, RequestId request) {
        return run(once(changes, request), clock).clock().join(clock);
    }

    /// Makes all changes from left to right, or none of them, without waiting for it.
    public CompletableFuture<VectorClock> updateObjectsAsync(
            List<Change<?, ?, ?>> changes, VectorClock clock) {
        return updateAsync(intent(NullCheck.copy(changes, "changes")), clock);
    }

    /// The same, once.
    public CompletableFuture<VectorClock> updateObjectsAsync(
            List<Change<?, ?, ?>> changes, VectorClock clock, RequestId request) {
        return updateAsync(once(changes, request), clock);
    }

    private CompletableFuture<VectorClock> updateAsync(Intent intent, VectorClock clock) {
        return askToUpdate(intent, clock)
                .thenApplyAsync(response -> updated(response).clock().join(clock), ELSEWHERE);
    }

    private Intent intent(List<Change<?, ?, ?>> changes) {
        try {
            slots.demand(changes, Change::key);
        } catch (NotDone.Refused refused) {
            // Asynchronous callers get it through their future.
            return _ -> new Intent.Outcome.Refused(String.valueOf(refused.getMessage()));
        }
        return ChangeReservation.intent(changes, valueLimit);
    }

    private Intent once(List<Change<?, ?, ?>> changes, RequestId request) {
        var copy = NullCheck.copy(changes, "changes");
        return once(intent(copy), NullCheck.of(request, "request"), copy);
    }

    /// @param content the changes or keys by which a repetition is recognized
    static Intent once(Intent intent, RequestId request, Object content) {
        var print = OperationWalk.addTo(new Fingerprint().add("java"), content);
        return intent.once(
                NamedRequest.of(request, NamedRequest.DEFAULT_USER, print, true), _ -> Bytes.EMPTY);
    }

    private CompletableFuture<Response> askToUpdate(Intent intent, VectorClock clock) {
        NullCheck.of(clock, "clock");
        return ask(answer -> {
            node.update(own(clock), deadline(), intent, answer);
            node.flush();
        });
    }

    private static Response.Updated updated(Response response) {
        if (response instanceof Response.Updated updated) {
            return updated;
        }
        throw NotDone.because(response);
    }

    /// Makes keys strong in the whole cluster, as `minidote strong add` does, and waits until that
    /// is in force.
    ///
    /// @param pattern a key, or the beginning of keys followed by `*`
    /// @throws NotDone.Refused if the pattern is invalid or looks like a glob, or a member does not
    ///   confirm it in time
    public void makeStrong(String bucket, String pattern) {
        changePattern("add", bucket, pattern);
    }

    /// The same for keys that contain characters such as `?` or `[`. Only a `*` at the end is
    /// special.
    public void makeStrongLiterally(String bucket, String pattern) {
        changePattern("add", bucket, pattern, "--literal");
    }

    /// Removes a pattern in the whole cluster, as `minidote strong remove` does. Its keys keep
    /// their values.
    ///
    /// @throws NotDone.Refused if there is no such pattern, or no majority confirms the removal
    public void removeStrong(String bucket, String pattern) {
        changePattern("remove", bucket, pattern);
    }

    /// The patterns that this replica knows, by bucket and pattern.
    public List<StrongPattern> strongPatterns() {
        return view(VectorClock.EMPTY).strong().rules().stream()
                .map(fact ->
                        new StrongPattern(
                                fact.rule().bucket().text(),
                                fact.rule().pattern().text(),
                                fact.kind() == StrongFact.Kind.IN_FORCE))
                .toList();
    }

    private void changePattern(String action, String bucket, String pattern, String... options) {
        NullCheck.of(bucket, "bucket");
        NullCheck.of(pattern, "pattern");
        var words = new ArrayList<>(List.of("strong", action, pattern, "--database", bucket));
        words.addAll(List.of(options));
        var answer = new CompletableFuture<Administration.Answer>();
        node.administration().run(words, answer::complete);
        if (answer.join() instanceof Administration.Answer.Refused refused) {
            demandRunning();
            throw new NotDone.Refused(
                    refused.why().replace("add --literal", "use makeStrongLiterally"));
        }
    }

    /// Takes the lock at a strong key. Afterwards this replica shows the updates that earlier
    /// holders made before their release. The key `KEY:fence` counts the holders, and must be
    /// strong, too.
    ///
    /// @param lease the time after which the lock ends by itself
    /// @param patience the time after which no further attempt begins
    /// @throws NotDone.Busy if another holder keeps it until then, or until the thread is
    ///   interrupted
    /// @throws NotDone.NoQuorum if no majority is reachable by then
    /// @throws NotDone.Refused if the keys are not strong
    public FencedLock lock(String bucket, String key, Duration lease, Duration patience) {
        NullCheck.of(patience, "patience");
        return new LockRequests(this, bucket, key).take(lease, patience);
    }

    /// The same in one attempt; empty if the lock has a holder.
    public Optional<FencedLock> tryLock(String bucket, String key, Duration lease) {
        return new LockRequests(this, bucket, key).tryTake(lease);
    }

    /// Waits until this replica shows every update of strong keys that any replica has
    /// acknowledged.
    ///
    /// @return a clock that covers them
    /// @throws NotDone.NoQuorum without a majority
    public VectorClock awaitNewest() {
        var view = covered(ask(answer -> node.newest(answer)).join());
        return view.membership().abridged(view.clock());
    }

    /// A view that covers `clock`, at once where there is one.
    View view(VectorClock clock) {
        var isCurrent = node.serving() instanceof Serving.Yes && !node.failover().isCatchingUp();
        var newest = node.view().at(node::now);
        return isCurrent && newest.clock().covers(newest.withReissues(clock))
                ? newest
                : covered(askToCover(clock).join());
    }

    private CompletableFuture<Response> askToCover(VectorClock clock) {
        return ask(answer -> node.await(own(clock), deadline(), answer));
    }

    private static View covered(Response response) {
        if (response instanceof Response.Covered(var view)) {
            return view;
        }
        throw NotDone.because(response);
    }

    /// Records a read for the eviction policy.
    void used(Key<?, ?, ?> key) {
        node.eviction().used(key.bucket(), key.key());
    }

    private Values values(List<Key<?, ?, ?>> keys, View view, VectorClock clock) {
        slots.demand(keys, key -> key);
        var values = new ArrayList<Object>();
        keys.forEach(this::used);
        keys.forEach(key -> values.add(view.read(key).value()));
        return new Values(values, view.membership().abridged(view.clock()).join(clock));
    }

    // --- earlier moments

    /// All there was when exactly what `clock` covers had happened, as far back as `log.history.*`
    /// reaches. Takes `limit.earlier-view` of memory at most; [#readObjectsAt(List, VectorClock)]
    /// needs none but for its keys.
    ///
    /// @throws NotDone.TooEarly where it does not reach so far; it says how far
    public Earlier at(VectorClock clock) {
        NullCheck.of(clock, "clock");
        return new Earlier(view(new PointInTime.Had(clock), Scope.ALL), this);
    }

    /// The data that this replica had at `time`. An update counts from its arrival here.
    public Earlier at(Instant time) {
        NullCheck.of(time, "time");
        return new Earlier(view(new PointInTime.At(time, false), Scope.ALL), this);
    }

    /// The values of all keys when exactly what `clock` covers had happened.
    public Values readObjectsAt(List<Key<?, ?, ?>> keys, VectorClock clock) {
        NullCheck.of(clock, "clock");
        return values(NullCheck.copy(keys, "keys"), new PointInTime.Had(clock));
    }

    /// The values of all keys that this replica had at `time`, and the clock of that moment.
    public Values readObjectsAt(List<Key<?, ?, ?>> keys, Instant time) {
        NullCheck.of(time, "time");
        return values(NullCheck.copy(keys, "keys"), new PointInTime.At(time, false));
    }

    private Values values(List<Key<?, ?, ?>> keys, PointInTime then) {
        var scope = Scope.of(keys.stream().<Bytes>map(Key::key).toList());
        return values(keys, view(then, scope), then.atLeast());
    }

    private View view(PointInTime then, Scope scope) {
        return covered(ask(answer -> node.earlier(then, scope, deadline(), answer)).join());
    }

    // --- watching

    /// Watches what happens to some objects from now on.
    public Watch watch(List<Watched> what) {
        return watch(what, node.view().clock());
    }

    /// Watches what happens to some objects, and has happened beyond `from`: goes on with a watch
    /// of this replica or another from its clock, once all of that is here.
    public Watch watch(List<Watched> what, VectorClock from) {
        var watched = NullCheck.copy(what, "what");
        var watch = new Watch(node, NullCheck.of(from, "from"));
        watched.forEach(slots::demand);
        var response =
                ask(answer -> node.watch(watched, own(from), deadline(), watch.watcher(), answer))
                        .join();
        if (response instanceof Response.Watching(var number)) {
            watch.begins(number);
            return watch;
        }
        throw NotDone.because(response);
    }

    // --- handles, sessions, transactions

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        slots.demand(key);
        used(key);
        return view(VectorClock.EMPTY).read(key);
    }

    @Override
    public void update(List<Change<?, ?, ?>> changes) {
        updateObjects(changes, VectorClock.EMPTY);
    }

    @Override
    Stream<Bytes> scan(Watched.OfPrefix keys) {
        slots.demand(keys);
        return KeyScan.of(view(VectorClock.EMPTY), keys.bucket(), keys.prefix());
    }

    @Override
    <S extends Crdt<S, O, E>, O, E, R> R inOneStep(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {
        var single = step(sample, step);
        return single.result(run(single.intent(), VectorClock.EMPTY));
    }

    <S extends Crdt<S, O, E>, O, E, R> SingleStep<S, O, E, R> step(
            Change<S, O, E> sample, Function<OpenObject<S, O>, R> step) {
        slots.demand(sample.key());
        return new SingleStep<>(valueLimit, sample, step);
    }

    Response.Updated run(Intent intent, VectorClock clock) {
        return updated(askToUpdate(intent, clock).join());
    }

    /// A limit of `most` in each window, for all replicas together. It is independent of the
    /// objects at its key.
    ///
    /// @throws IllegalArgumentException if `most` is below 1, or the window below a millisecond
    public RateLimit rateLimit(String bucket, String key, long most, Duration window) {
        var name = new Location(NullCheck.bytes(bucket, "bucket"), NullCheck.bytes(key, "key"));
        var millis = TimeUnit.MILLISECONDS.convert(NullCheck.of(window, "window"));
        return new RateLimit(this, new Limit(name, most, millis));
    }

    /// Begins a session that has seen nothing yet.
    public Session session() {
        return session(VectorClock.EMPTY);
    }

    /// Goes on with a session, perhaps of another replica, from its clock.
    public Session session(VectorClock clock) {
        return new Session(this, clock);
    }

    /// Begins an interactive transaction on the newest view.
    public Transaction transaction() {
        return transaction(VectorClock.EMPTY);
    }

    /// Begins an interactive transaction on a view that covers `clock`. It may stay open for
    /// `transaction.timeout`.
    public Transaction transaction(VectorClock clock) {
        NullCheck.of(clock, "clock");
        var response = ask(answer -> node.open(own(clock), deadline(), answer)).join();
        if (response instanceof Response.Opened(var number, var at, var view, _)) {
            return new Transaction(
                    this,
                    valueLimit,
                    number,
                    new InteractiveTransaction(
                            at, view, view.at(node::now).time(), ProcessMemory::fitsBeside));
        }
        throw NotDone.because(response);
    }

    Response.Updated commit(long transaction, List<Key<?, ?, ?>> unchanged, Intent intent) {
        return updated(ask(answer -> node.commit(transaction, unchanged, intent, answer)).join());
    }

    void abort(long transaction) {
        node.abort(transaction, _ -> {});
    }

    /// Stops the node: answers what is in flight, hands its updates to the reachable members,
    /// writes a snapshot, lets go of data and ports.
    @Override
    public void close() {
        node.close();
    }

    // --- asking

    /// The clock may be one of a database that has moved here.
    private VectorClock own(VectorClock clock) {
        return node.view().move().own(clock);
    }

    private Instant deadline() {
        return Instant.now().plus(timeout);
    }

    private CompletableFuture<Response> ask(Consumer<Consumer<Response>> question) {
        return node.calls().ask(question);
    }
}
