package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.Topic;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.eviction.Eviction;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.replica.Action;
import io.minidote.replica.Batch;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.server.Replica;
import io.minidote.server.StatesInMemory;
import io.minidote.state.LogTimes;
import io.minidote.state.LostWrite;
import io.minidote.state.MemoryLimit;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

/// One of the [Replicas], as a door sees it.
final class DoorNode implements ReplicaAccess {

    record Asked(Consumer<Response> answer) implements CallId {}

    private final Replicas replicas;
    private final ReplicaId self;
    private final AtomicInteger batches = new AtomicInteger();

    /// The commands that doors have forwarded.
    final List<Bytes> forwarded = new CopyOnWriteArrayList<>();

    private final Settings settings;
    private Replica replica;
    private SavedState snapshot;
    private final Eviction eviction;
    private final List<Frame> log = new ArrayList<>();
    private long appended;

    /// What came with a state from another node, and not through the log.
    private VectorClock adopted = VectorClock.EMPTY;

    /// Updates that have not begun yet.
    private final Deque<Input> asked = new ArrayDeque<>();

    private final List<Consumer<Announcement>> listeners = new ArrayList<>();
    private final List<Consumer<KeyChange>> noticing = new ArrayList<>();

    /// How many clients of this node have subscribed to what.
    private final Map<Topic, Integer> subscribed = new LinkedHashMap<>();

    private final List<ObjIntConsumer<Topic>> elsewhere = new ArrayList<>();
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private boolean diskStopped;
    private volatile int mostAsked = Integer.MAX_VALUE;
    private final StatesInMemory transfers;
    private volatile View view = View.EMPTY;
    private volatile int updates;

    DoorNode(Replicas replicas, String name, List<String> peers, SavedState saved) {
        this.replicas = replicas;
        self = new ReplicaId(name, 1);
        snapshot = saved;
        settings =
                Settings.of(peers, 7)
                        .with(new MemoryLimit(Replicas.MEMORY, Replicas.MEMORY))
                        .with(replicas.release)
                        .with(replicas.expiring);
        eviction = settings.eviction();
        transfers =
                new StatesInMemory(
                        () -> StateChunk.USUAL_BYTES,
                        () -> view,
                        input -> replicas.enqueue(this, input));
        replica = new Replica(self, settings, saved);
        replicas.run(this, new Input.Room(1L << 40));
    }

    /// From now on nothing is persisted.
    void stopDisk() {
        synchronized (replicas) {
            diskStopped = true;
        }
    }

    void startDisk() {
        synchronized (replicas) {
            diskStopped = false;
            replicas.run(this, new Input.Persisted(appended));
        }
    }

    /// Reports to the listeners what the merge of a state reports.
    void reportMerge() {
        synchronized (replicas) {
            noticing.forEach(listener -> listener.accept(new KeyChange.AnyKey()));
        }
    }

    /// The writes of this node that have lost.
    List<LostWrite> lost() {
        synchronized (replicas) {
            return replica.status().lost().latest();
        }
    }

    /// Starts again from a snapshot and without a log, so peers that lack updates need a state.
    void prune() {
        synchronized (replicas) {
            replicas.run(this, new Input.Capture());
            adopted = snapshot.view().clock();
            appended = snapshot.appends();
            log.clear();
            replica = new Replica(self, settings, snapshot);
            emptyDisk();
        }
    }

    long fetchedStates() {
        synchronized (replicas) {
            return replica.status().states().fetched();
        }
    }

    void fillDisk() {
        replicas.run(this, new Input.Room(0));
    }

    void emptyDisk() {
        replicas.run(this, new Input.Room(1L << 40));
    }

    /// From now on so many updates may be asked for before they are begun.
    void limitQueue(int most) {
        mostAsked = most;
    }

    /// How many updates have been asked for.
    int updates() {
        return updates;
    }

    @Override
    public View view() {
        return view;
    }

    @Override
    public Eviction eviction() {
        return eviction;
    }

    @Override
    public Instant now() {
        return replicas.now();
    }

    @Override
    public Serving serving() {
        return view.membership().contains(replica())
                ? new Serving.Yes()
                : new Serving.NotYet("waiting for the others");
    }

    @Override
    public ReplicaId replica() {
        return self;
    }

    @Override
    public void await(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        synchronized (replicas) {
            replicas.run(this, new Input.Tick(now()));
            replicas.run(
                    this,
                    new Input.Await(new Asked(answer), atLeast, deadline.plus(replicas.passed())));
        }
    }

    /// What came with a state from another node is not in the log, and there are no snapshots.
    @Override
    public void earlier(
            PointInTime then, Scope scope, Instant deadline, Consumer<Response> answer) {
        await(
                then.atLeast(),
                deadline,
                response -> {
                    if (!(response instanceof Response.Covered(var newest))) {
                        answer.accept(response);
                    } else if (!adopted.isEmpty()) {
                        answer.accept(new Response.TooEarly(adopted, Instant.EPOCH));
                    } else {
                        var whole = then.completed(newest.membership());
                        var retracing =
                                new PointInTimeReplay(
                                        SavedState.NOTHING, whole, scope, LogTimes.NONE);
                        log.forEach(retracing::accept);
                        answer.accept(
                                retracing
                                        .refusal()
                                        .<Response>map(Response.Refused::new)
                                        .orElse(new Response.Covered(retracing.view())));
                    }
                });
    }

    @Override
    public void acknowledged(
            VectorClock clock, int members, Instant deadline, Consumer<Response> answer) {
        synchronized (replicas) {
            replicas.run(this, new Input.Tick(Instant.now()));
            replicas.run(this, new Input.Acknowledge(new Asked(answer), clock, members, deadline));
        }
    }

    @Override
    public void update(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        synchronized (replicas) {
            if (asked.size() >= mostAsked) {
                answer.accept(new Response.Busy("limit.queue", "too many already wait"));
                return;
            }
            updates++;
            asked.add(
                    new Input.Update(
                            new Asked(answer), atLeast, deadline.plus(replicas.passed()), intent));
        }
    }

    @Override
    public void updateEach(
            VectorClock atLeast, Instant deadline, Batch batch, Consumer<Response> answer) {
        synchronized (replicas) {
            if (asked.size() >= mostAsked) {
                answer.accept(new Response.Busy("limit.queue", "too many already wait"));
                return;
            }
            updates += batch.size();
            batches.incrementAndGet();
            asked.add(
                    new Input.Updates(
                            new Asked(answer), atLeast, deadline.plus(replicas.passed()), batch));
        }
    }

    @Override
    public void strong(
            VectorClock atLeast,
            Instant deadline,
            List<Bytes> commands,
            Consumer<Response> answer) {
        synchronized (replicas) {
            forwarded.addAll(commands);
            asked.add(
                    new Input.Strong(
                            new Asked(answer),
                            atLeast,
                            deadline.plus(replicas.passed()),
                            commands));
        }
    }

    @Override
    public void settle(Consumer<Response> answer) {
        ask(new Input.Settle(new Asked(answer)));
    }

    @Override
    public void evaluateWith(Function<Bytes, Intent> intents) {
        replicas.run(this, new Input.Evaluate(intents));
    }

    /// The number of batches that doors have sent.
    int batches() {
        return batches.get();
    }

    @Override
    public Runnable expect(
            VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
        var id = new Asked(answer);
        synchronized (replicas) {
            if (asked.size() >= mostAsked) {
                answer.accept(new Response.Busy("limit.queue", "too many already wait"));
            } else {
                updates++;
                asked.add(new Input.Update(id, atLeast, deadline, intent));
            }
        }
        return () -> {
            synchronized (replicas) {
                asked.add(new Input.GiveUp(id));
                flush();
            }
        };
    }

    @Override
    public void open(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
        ask(new Input.Open(new Asked(answer), atLeast, deadline.plus(replicas.passed())));
    }

    @Override
    public void commit(
            long transaction,
            List<Key<?, ?, ?>> unchanged,
            Intent intent,
            Consumer<Response> answer) {
        ask(new Input.Commit(new Asked(answer), transaction, unchanged, intent));
    }

    @Override
    public void abort(long transaction, Consumer<Response> answer) {
        ask(new Input.Abort(new Asked(answer), transaction));
    }

    @Override
    public void watch(
            List<Watched> what,
            VectorClock atLeast,
            Instant deadline,
            Watcher watcher,
            Consumer<Response> answer) {
        var watching =
                new Asked(response -> {
                    if (response instanceof Response.Watching(var number)) {
                        watchers.put(number, watcher);
                    }
                    answer.accept(response);
                });
        ask(new Input.Watch(watching, atLeast, deadline.plus(replicas.passed()), what));
    }

    @Override
    public void unwatch(long watch) {
        synchronized (replicas) {
            watchers.remove(watch);
            replicas.run(this, new Input.Unwatch(watch));
        }
    }

    private void ask(Input input) {
        synchronized (replicas) {
            flush();
            replicas.run(this, input);
        }
    }

    /// How many watch.
    int watching() {
        synchronized (replicas) {
            return watchers.size();
        }
    }

    @Override
    public Runnable notice(Consumer<KeyChange> listener) {
        synchronized (replicas) {
            noticing.add(listener);
            replicas.run(this, new Input.Notify(true));
        }
        return () -> {
            synchronized (replicas) {
                noticing.remove(listener);
                replicas.run(this, new Input.Notify(!noticing.isEmpty()));
            }
        };
    }

    @Override
    public void subscribed(Topic topic, int clients) {
        synchronized (replicas) {
            var before = subscribed.getOrDefault(topic, 0);
            subscribed.put(topic, clients);
            for (var node : replicas.nodes()) {
                if (node != this && replicas.isConnected()) {
                    node.elsewhere.forEach(each -> each.accept(topic, clients - before));
                }
            }
        }
    }

    @Override
    public void listenForSubscribers(ObjIntConsumer<Topic> listener) {
        synchronized (replicas) {
            elsewhere.add(listener);
        }
    }

    @Override
    public void listen(Consumer<Announcement> listener) {
        synchronized (replicas) {
            listeners.add(listener);
        }
    }

    /// Nothing begins before this, so that a door that does not say it gets no answer.
    @Override
    public void flush() {
        synchronized (replicas) {
            replicas.run(this, new Input.Tick(now()));
            while (!asked.isEmpty()) {
                replicas.run(this, asked.remove());
            }
        }
    }

    /// Adds the subscribers of another node to those that this one knows, or subtracts them.
    void countSubscribersOf(DoorNode other, int sign) {
        other.subscribed.forEach(
                (topic, clients) -> elsewhere.forEach(each -> each.accept(topic, sign * clients)));
    }

    void step(List<Input> inputs) {
        for (var action : replica.step(inputs)) {
            switch (action) {
                case Action.Append(var frame) -> {
                    log.add(frame);
                    appended++;
                    if (!diskStopped) {
                        replicas.enqueue(this, new Input.Persisted(appended));
                    }
                }
                case Action.Publish(var published) -> view = published;
                case Action.Send(var peer, var envelope) -> {
                    if (replicas.isConnected()) {
                        replicas.transmit(this, replicas.node(peer), new Input.Received(envelope));
                    }
                }
                case Action.Reply(Asked(var answer), var response) -> answer.accept(response);
                case Action.Fetch(var fetch) ->
                        replicas.enqueue(
                                this,
                                new Input.Fetched(
                                        fetch,
                                        log.stream()
                                                .filter(frame ->
                                                        frame.first()
                                                                        .replica()
                                                                        .equals(fetch.origin())
                                                                && frame.first().counter()
                                                                        >= fetch.from())
                                                .toList(),
                                        adopted.get(fetch.origin()) + 1));
                case Action.Announce(var announcements) ->
                        announcements.forEach(
                                each -> listeners.forEach(listener -> listener.accept(each)));
                case Action.Notify(var notices) ->
                        notices.forEach(
                                each -> noticing.forEach(listener -> listener.accept(each)));
                case Action.Tell(var watch, var event) -> {
                    if (watchers.containsKey(watch) && !watchers.get(watch).told(event)) {
                        watchers.remove(watch);
                        replicas.enqueue(this, new Input.Unwatch(watch));
                    }
                }
                case Action.OfTransfer work -> transfers.perform(work);
                case Action.Adopt(var saved) -> {
                    adopted = saved.view().clock();
                    appended = saved.appends();
                    replicas.enqueue(this, new Input.Persisted(appended));
                }
                case Action.Draft(var slice, _) -> replicas.enqueue(this, new Input.Drafted(slice));
                case Action.Save(var saved) -> snapshot = saved;
                case Action.Propose propose -> replicas.propose(propose);
                case Action.KeepLog _,
                        Action.StoreReports _,
                        Action.StoreTimeFloor _,
                        Action.DropDraft _,
                        Action.MarkTime _,
                        Action.KeepState _,
                        Action.ToGroup _,
                        Action.OfFailover _,
                        Action.Hash _,
                        Action.Reply _,
                        Action.Note _,
                        Action.MergeInPlace _,
                        Action.Renew _,
                        Action.StartOver _ -> {}
            }
        }
    }
}
