package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Topic;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.StateChunks;
import io.minidote.crdt.Key;
import io.minidote.engine.Replica;
import io.minidote.eviction.Eviction;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.replica.Action;
import io.minidote.replica.Batch;
import io.minidote.replica.CallId;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.state.MemoryLimit;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import io.minidote.state.StrongRule;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.strong.GroupEntry;
import io.minidote.transaction.Announcement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/// Real replicas in one thread at a time, with disks and a network made of lists.
public final class Replicas {

    /// What the data of each may weigh.
    static final long MEMORY = 64 << 20;

    private record Delivery(Node to, Input input) {}

    private record Asked(Consumer<Response> answer) implements CallId {}

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private boolean connected = true;

    /// The replica with an old view, and the inputs from others that it has not received.
    private String behind = "";

    private final List<Delivery> delayed = new ArrayList<>();
    private Predicate<View> isIsolated = _ -> false;
    private boolean lags;

    /// The entries that the group of strong keys has not committed.
    private final Deque<Action.Propose> proposed = new ArrayDeque<>();

    private boolean commits = true;
    private long fence;

    /// How much more time has passed here than outside.
    private Duration passed = Duration.ZERO;

    /// Replicas that have founded their cluster, or joined it. They keep all data in tables.
    public static Replicas running(String... names) {
        return running(Layout.TABLES, names);
    }

    static Replicas running(Layout layout, String... names) {
        var replicas = new Replicas(layout, names);
        for (var i = 0; i < 20; i++) {
            replicas.tick(Instant.EPOCH.plusSeconds(i));
        }
        return replicas;
    }

    /// Replicas that have not been told anything.
    Replicas(String... names) {
        this(Layout.TABLES, names);
    }

    private Replicas(Layout layout, String... names) {
        for (var name : names) {
            var peers = new ArrayList<>(List.of(names));
            peers.remove(name);
            nodes.put(name, new Node(name, peers, SavedState.nothing(layout)));
        }
    }

    public Node node(String name) {
        return nodes.get(name);
    }

    private synchronized Instant now() {
        return Instant.now().plus(passed);
    }

    /// Lets time pass at once, for all of them.
    synchronized void pass(Duration time) {
        passed = passed.plus(time);
        tick(now());
    }

    /// Lets time pass without a step of the replicas.
    synchronized void passUnnoticed(Duration time) {
        passed = passed.plus(time);
    }

    synchronized void tick(Instant now) {
        nodes.values().forEach(node -> run(node, new Input.Tick(now)));
    }

    /// Tells a node by how many the subscribers of the others have become more.
    private void tellOf(Node node, int times) {
        for (var to : nodes.values()) {
            if (to != node) {
                node.subscribed.forEach((topic, clients) ->
                        to.elsewhere.forEach(each -> each.accept(topic, times * clients)));
            }
        }
    }

    /// Cuts all links; what is sent is lost.
    synchronized void cut() {
        connected = false;
        nodes.values().forEach(node -> tellOf(node, -1));
    }

    /// Cuts the links of one replica, from its first view that passes a test.
    synchronized void isolateWhen(String name, Predicate<View> test) {
        behind = name;
        isIsolated = test;
    }

    synchronized void isolate(String name) {
        isolateWhen(name, _ -> true);
    }

    /// Delays all messages to one replica until [#reconnect].
    synchronized void lag(String name) {
        behind = name;
        lags = true;
    }

    private void transmit(Node from, Node to, Input input) {
        var late = nodes.get(behind);
        if (lags && to == late) {
            delayed.add(new Delivery(to, input));
        } else if (to != late && from != late || !isIsolated.test(late.view)) {
            deliveries.add(new Delivery(to, input));
        }
    }

    synchronized void reconnect() {
        if (!connected) {
            nodes.values().forEach(node -> tellOf(node, 1));
        }
        connected = true;
        lags = false;
        isIsolated = _ -> false;
        deliveries.addAll(delayed);
        delayed.clear();
        commit();
    }

    synchronized void heal() {
        reconnect();
        var now = now();
        for (var i = 0; i < 20; i++) {
            tick(now.plusSeconds(i));
        }
    }

    /// Makes keys of database 0 strong. The first replica leads, and all vote.
    synchronized void makeStrong(String pattern) {
        var leader = nodes.values().iterator().next();
        var rule = new StrongRule(Bytes.of(0), Bytes.of(pattern));
        tick(now());
        run(leader, new Input.ChangeRule(new Asked(_ -> {}), rule, true));
        pass(Duration.ofMillis(100));
        var group = leader.view.strong().group().orElseThrow();
        var voters = new TreeSet<>(nodes.values().stream().map(Node::replica).toList());
        for (var node : nodes.values()) {
            run(
                    node,
                    new Input.GroupChanged(
                            new GroupStatus(
                                    group,
                                    1,
                                    Optional.of(leader.replica()),
                                    voters,
                                    node == leader)));
        }
        for (var i = 0; i < 10; i++) {
            pass(Duration.ofMillis(100));
        }
    }

    /// Stops or resumes the commits of the group.
    synchronized void commits(boolean now) {
        commits = now;
        commit();
        tick(now());
    }

    private void commit() {
        while (commits && connected && !proposed.isEmpty()) {
            var next = proposed.remove();
            var before = fence;
            fence = GroupEntry.fence(before, next.entry());
            if (fence != before) {
                var committed = new Input.Committed(next.group(), next.entry());
                nodes.values().forEach(node -> transmit(node, node, committed));
            }
        }
    }

    /// Lets a replica leave the others, which forget it.
    synchronized void leave(String name) {
        var leave = new Input.Leave(new Asked(_ -> {}), now().plus(Duration.ofHours(1)));
        run(node(name), leave);
        heal();
    }

    private synchronized void run(Node to, Input input) {
        deliveries.add(new Delivery(to, input));
        while (!deliveries.isEmpty()) {
            var next = deliveries.remove();
            var inputs =
                    next.input() instanceof Input.Received
                            ? List.of(
                                    new Input.Tick(now()), next.input()) // it says what time it is
                            : List.of(next.input());
            next.to().carryOut(next.to().replica.step(inputs));
        }
    }

    /// One replica as a door sees it.
    final class Node implements ReplicaAccess {

        private final AtomicInteger batches = new AtomicInteger();

        /// The commands that doors have forwarded.
        final List<Bytes> forwarded = new CopyOnWriteArrayList<>();

        private final Replica replica;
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
        private volatile View view = View.EMPTY;
        private volatile int updates;

        private Node(String name, List<String> peers, SavedState saved) {
            var settings = Settings.of(peers, 7).with(new MemoryLimit(MEMORY, MEMORY));
            eviction = settings.eviction();
            replica = new Replica(new ReplicaId(name, 1), settings, saved);
            run(this, new Input.Room(1L << 40));
        }

        /// From now on nothing is persisted.
        void stopDisk() {
            synchronized (Replicas.this) {
                diskStopped = true;
            }
        }

        void startDisk() {
            synchronized (Replicas.this) {
                diskStopped = false;
                run(this, new Input.Persisted(appended));
            }
        }

        /// Reports to the listeners what the merge of a state reports.
        void reportMerge() {
            synchronized (Replicas.this) {
                noticing.forEach(listener -> listener.accept(new KeyChange.AnyKey()));
            }
        }

        void fillDisk() {
            run(this, new Input.Room(0));
        }

        void emptyDisk() {
            run(this, new Input.Room(1L << 40));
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
            return Replicas.this.now();
        }

        @Override
        public Serving serving() {
            return view.membership().contains(replica())
                    ? new Serving.Yes()
                    : new Serving.NotYet("waiting for the others");
        }

        private ReplicaId replica() {
            return new ReplicaId(
                    nodes.entrySet().stream()
                            .filter(entry -> entry.getValue() == this)
                            .findFirst()
                            .orElseThrow()
                            .getKey(),
                    1);
        }

        @Override
        public void await(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
            synchronized (Replicas.this) {
                run(this, new Input.Tick(now()));
                run(this, new Input.Await(new Asked(answer), atLeast, deadline.plus(passed)));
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
                            var retracing = new PointInTimeReplay(SavedState.NOTHING, whole, scope);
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
            synchronized (Replicas.this) {
                run(this, new Input.Tick(Instant.now()));
                run(this, new Input.Acknowledge(new Asked(answer), clock, members, deadline));
            }
        }

        @Override
        public void update(
                VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
            synchronized (Replicas.this) {
                if (asked.size() >= mostAsked) {
                    answer.accept(new Response.Busy("limit.queue", "too many already wait"));
                    return;
                }
                updates++;
                asked.add(
                        new Input.Update(
                                new Asked(answer), atLeast, deadline.plus(passed), intent));
            }
        }

        @Override
        public void updateEach(
                VectorClock atLeast, Instant deadline, Batch batch, Consumer<Response> answer) {
            synchronized (Replicas.this) {
                if (asked.size() >= mostAsked) {
                    answer.accept(new Response.Busy("limit.queue", "too many already wait"));
                    return;
                }
                updates += batch.size();
                batches.incrementAndGet();
                asked.add(
                        new Input.Updates(
                                new Asked(answer), atLeast, deadline.plus(passed), batch));
            }
        }

        @Override
        public void strong(
                VectorClock atLeast,
                Instant deadline,
                List<Bytes> commands,
                Consumer<Response> answer) {
            synchronized (Replicas.this) {
                forwarded.addAll(commands);
                asked.add(
                        new Input.Strong(
                                new Asked(answer), atLeast, deadline.plus(passed), commands));
            }
        }

        @Override
        public void evaluateWith(Function<Bytes, Intent> intents) {
            run(this, new Input.Evaluate(intents));
        }

        /// The number of batches that doors have sent.
        int batches() {
            return batches.get();
        }

        @Override
        public Runnable expect(
                VectorClock atLeast, Instant deadline, Intent intent, Consumer<Response> answer) {
            var id = new Asked(answer);
            synchronized (Replicas.this) {
                if (asked.size() >= mostAsked) {
                    answer.accept(new Response.Busy("limit.queue", "too many already wait"));
                } else {
                    updates++;
                    asked.add(new Input.Update(id, atLeast, deadline, intent));
                }
            }
            return () -> {
                synchronized (Replicas.this) {
                    asked.add(new Input.GiveUp(id));
                    flush();
                }
            };
        }

        @Override
        public void open(VectorClock atLeast, Instant deadline, Consumer<Response> answer) {
            ask(new Input.Open(new Asked(answer), atLeast, deadline.plus(passed)));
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
            ask(new Input.Watch(watching, atLeast, deadline.plus(passed), what));
        }

        @Override
        public void unwatch(long watch) {
            synchronized (Replicas.this) {
                watchers.remove(watch);
                run(this, new Input.Unwatch(watch));
            }
        }

        private void ask(Input input) {
            synchronized (Replicas.this) {
                flush();
                run(this, input);
            }
        }

        /// How many watch.
        int watching() {
            synchronized (Replicas.this) {
                return watchers.size();
            }
        }

        @Override
        public Runnable notice(Consumer<KeyChange> listener) {
            synchronized (Replicas.this) {
                noticing.add(listener);
                run(this, new Input.Notify(true));
            }
            return () -> {
                synchronized (Replicas.this) {
                    noticing.remove(listener);
                    run(this, new Input.Notify(!noticing.isEmpty()));
                }
            };
        }

        @Override
        public void subscribed(Topic topic, int clients) {
            synchronized (Replicas.this) {
                var before = subscribed.getOrDefault(topic, 0);
                subscribed.put(topic, clients);
                for (var node : nodes.values()) {
                    if (node != this && connected) {
                        node.elsewhere.forEach(each -> each.accept(topic, clients - before));
                    }
                }
            }
        }

        @Override
        public void listenForSubscribers(ObjIntConsumer<Topic> listener) {
            synchronized (Replicas.this) {
                elsewhere.add(listener);
            }
        }

        @Override
        public void listen(Consumer<Announcement> listener) {
            synchronized (Replicas.this) {
                listeners.add(listener);
            }
        }

        /// Nothing begins before this, so that a door that does not say it gets no answer.
        @Override
        public void flush() {
            synchronized (Replicas.this) {
                run(this, new Input.Tick(now()));
                while (!asked.isEmpty()) {
                    run(this, asked.remove());
                }
            }
        }

        private void carryOut(List<Action> actions) {
            for (var action : actions) {
                switch (action) {
                    case Action.Append(var frame) -> {
                        log.add(frame);
                        appended++;
                        if (!diskStopped) {
                            deliveries.add(new Delivery(this, new Input.Persisted(appended)));
                        }
                    }
                    case Action.Publish(var published) -> view = published;
                    case Action.Send(var peer, var envelope) -> {
                        if (connected) {
                            transmit(this, node(peer), new Input.Received(envelope));
                        }
                    }
                    case Action.Reply(Asked(var answer), var response) -> answer.accept(response);
                    case Action.Fetch(var fetch) ->
                            deliveries.add(
                                    new Delivery(
                                            this,
                                            new Input.Fetched(
                                                    fetch,
                                                    log.stream()
                                                            .filter(frame ->
                                                                    frame.first()
                                                                                    .replica()
                                                                                    .equals(
                                                                                            fetch
                                                                                                    .origin())
                                                                            && frame.first()
                                                                                            .counter()
                                                                                    >= fetch.from())
                                                            .toList(),
                                                    adopted.get(fetch.origin()) + 1)));
                    case Action.Announce(var announcements) ->
                            announcements.forEach(
                                    each -> listeners.forEach(listener -> listener.accept(each)));
                    case Action.Notify(var notices) ->
                            notices.forEach(
                                    each -> noticing.forEach(listener -> listener.accept(each)));
                    case Action.Tell(var watch, var event) -> {
                        if (watchers.containsKey(watch) && !watchers.get(watch).told(event)) {
                            watchers.remove(watch);
                            deliveries.add(new Delivery(this, new Input.Unwatch(watch)));
                        }
                    }
                    case Action.ReadState(var transfer, var saved, var from, var count) ->
                            deliveries.add(
                                    new Delivery(
                                            this,
                                            new Input.StateRead(
                                                    transfer,
                                                    new StateChunks(saved, StateChunks.USUAL_BYTES)
                                                            .read(from, count))));
                    case Action.Adopt(var saved) -> {
                        adopted = saved.view().clock();
                        appended = saved.appends();
                        deliveries.add(new Delivery(this, new Input.Persisted(appended)));
                    }
                    case Action.Draft(var slice, _) ->
                            deliveries.add(new Delivery(this, new Input.Drafted(slice)));
                    case Action.Propose propose -> {
                        proposed.add(propose);
                        Replicas.this.commit();
                    }
                    case Action.EndState _,
                            Action.DropDraft _,
                            Action.DraftCopy _,
                            Action.ToGroup _,
                            Action.OfFailover _,
                            Action.Hash _,
                            Action.Reply _,
                            Action.Save _,
                            Action.Note _,
                            Action.Renew _,
                            Action.StartOver _ -> {}
                }
            }
        }
    }
}
