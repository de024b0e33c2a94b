package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.Input;
import io.minidote.state.SavedState;
import io.minidote.state.StrongRule;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.strong.GroupEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Real replicas in one thread at a time, with disks and a network made of lists.
public final class Replicas {

    /// What the data of each may weigh.
    static final long MEMORY = 64 << 20;

    private record Delivery(DoorNode to, Input input) {}

    final ExpirySettings expiring;
    final Release release;

    private final Map<String, DoorNode> nodes = new LinkedHashMap<>();
    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private boolean connected = true;

    /// The replica with an old view, and the inputs from others that it has not received.
    private String behind = "";

    private final List<Delivery> delayed = new ArrayList<>();
    private Predicate<View> isIsolated = _ -> false;
    private boolean lags;
    private boolean withholdsStates;

    /// The entries that the group of strong keys has not committed.
    private final Deque<Action.Propose> proposed = new ArrayDeque<>();

    private boolean commits = true;
    private long fence;

    /// How much more time has passed here than outside.
    private Duration passed = Duration.ZERO;

    private Optional<Instant> stopped = Optional.empty();

    /// Replicas that have founded their cluster, or joined it. They keep all data in tables.
    public static Replicas running(String... names) {
        return running(Layout.TABLES, names);
    }

    static Replicas running(Layout layout, String... names) {
        return started(new Replicas(layout, ExpirySettings.USUAL, Release.ASSUMED, names));
    }

    /// The same with replicas that report this number of expired keys in one step.
    static Replicas reporting(int perStep, String... names) {
        var usual = ExpirySettings.USUAL;
        var expiring = new ExpirySettings(usual.delay(), usual.keys(), perStep);
        return started(new Replicas(Layout.TABLES, expiring, Release.ASSUMED, names));
    }

    /// The same with replicas that behave like those of a release.
    static Replicas running(Release release, String... names) {
        return started(new Replicas(Layout.TABLES, ExpirySettings.USUAL, release, names));
    }

    private static Replicas started(Replicas replicas) {
        for (var i = 0; i < 20; i++) {
            replicas.tick(Instant.EPOCH.plusSeconds(i));
        }
        return replicas;
    }

    /// Replicas that have not been told anything.
    Replicas(String... names) {
        this(Layout.TABLES, ExpirySettings.USUAL, Release.ASSUMED, names);
    }

    private Replicas(Layout layout, ExpirySettings expiring, Release release, String... names) {
        this.expiring = expiring;
        this.release = release;
        for (var name : names) {
            var peers = new ArrayList<>(List.of(names));
            peers.remove(name);
            nodes.put(name, new DoorNode(this, name, peers, SavedState.nothing(layout)));
        }
    }

    public DoorNode node(String name) {
        return nodes.get(name);
    }

    Collection<DoorNode> nodes() {
        return nodes.values();
    }

    boolean isConnected() {
        return connected;
    }

    Duration passed() {
        return passed;
    }

    synchronized Instant now() {
        return stopped.orElseGet(Instant::now).plus(passed);
    }

    /// From now on, time passes only by [#pass].
    synchronized void stopTime() {
        stopped = Optional.of(Instant.now());
    }

    /// Lets time pass at once, for all of them.
    public synchronized void pass(Duration time) {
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
    private void tellOf(DoorNode node, int times) {
        for (var to : nodes.values()) {
            if (to != node) {
                to.countSubscribersOf(node, times);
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

    /// Loses all requests for states, or ends that.
    synchronized void withholdStates(boolean now) {
        withholdsStates = now;
    }

    void transmit(DoorNode from, DoorNode to, Input input) {
        if (withholdsStates
                && input instanceof Input.Received(var envelope)
                && envelope.message() instanceof PeerMessage.AskForState) {
            return;
        }
        var late = nodes.get(behind);
        if (lags && to == late) {
            delayed.add(new Delivery(to, input));
        } else if (to != late && from != late || !isIsolated.test(late.view())) {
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
        run(leader, new Input.ChangeRule(new DoorNode.Asked(_ -> {}), rule, true));
        pass(Duration.ofMillis(100));
        var group = leader.view().strong().group().orElseThrow();
        var voters = new TreeSet<>(nodes.values().stream().map(DoorNode::replica).toList());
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

    void propose(Action.Propose entry) {
        proposed.add(entry);
        commit();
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
        var leave = new Input.Leave(new DoorNode.Asked(_ -> {}), now().plus(Duration.ofHours(1)));
        run(node(name), leave);
        heal();
    }

    /// Adds an input behind those that are being delivered.
    void enqueue(DoorNode to, Input input) {
        deliveries.add(new Delivery(to, input));
    }

    synchronized void run(DoorNode to, Input input) {
        deliveries.add(new Delivery(to, input));
        while (!deliveries.isEmpty()) {
            var next = deliveries.remove();
            var inputs =
                    next.input() instanceof Input.Received
                            ? List.of(
                                    new Input.Tick(now()), next.input()) // it says what time it is
                            : List.of(next.input());
            next.to().step(inputs);
        }
    }
}
