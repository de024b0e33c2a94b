package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.base.Durations;
import io.minidote.clock.VectorClock;
import io.minidote.near.host.NearHost;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Failover;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.life.Obstacle;
import io.minidote.server.life.Permits;
import io.minidote.turn.PendingCall;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Carries out the replica's decisions about clients that change nodes, and holds all clients while
/// the node hands its updates over. It exists before the node has read its data.
public final class FailoverGate implements Failover {
    /// Peers end their connections after this silence.
    private static final Duration FREEZE = Duration.ofSeconds(3);

    /// The replica ends a barrier after a second. This limit holds if it takes no turns.
    private static final Duration BARRIER = Duration.ofMillis(1_200);

    /// The replica ends a drain at its deadline. This time is added in case it takes no turns.
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration QUEUE_AGAIN = Duration.ofMillis(10);

    /// The parts of the started node.
    private record Started(RuntimeOptions options, Mailbox mailbox, SteadyClock clock) {
        Duration until(Instant time) {
            return Duration.between(clock.now(), time);
        }
    }

    public final NearHost near = new NearHost();

    private final List<Connections> doors = new CopyOnWriteArrayList<>();
    private final StallWatch stalls = new StallWatch(this::stalled);
    private final AtomicInteger epoch = new AtomicInteger();
    private final AtomicLong expiredBarriers = new AtomicLong();
    private final AtomicLong expiredCatchUps = new AtomicLong();
    private final AtomicLong expiredDrains = new AtomicLong();
    private volatile @Nullable Started started;
    private volatile boolean hasMembers;
    private volatile Permits permits = Permits.NONE;
    private volatile Action.Admit admit = new Action.Admit(false, false);
    private volatile Action.Returning returning = Action.Returning.READY;
    private volatile StallRecovery recovery = StallRecovery.over(System.nanoTime());

    /// Whether the process was frozen since the step that has given these permits.
    private volatile boolean wasFrozen;

    /// A stall that the replica has not been told.
    private volatile Input.@Nullable Stalled untold;

    /// Present while all clients are held. Completes with whether they may continue.
    private volatile @Nullable CompletableFuture<Boolean> hold;

    /// The begin of the stop; from then on no hold is released.
    private @Nullable Instant stopBegan;

    /// The hold for a merge in place, if that has begun it.
    private @Nullable CompletableFuture<Boolean> mergeHold;

    /// Whether a drain has followed all accepted requests.
    private volatile boolean isDrained;

    // --- for the doors

    @Override
    public int epoch(long now) {
        stalls.check(now);
        return epoch.get();
    }

    @Override
    public boolean isOpen() {
        return hold == null && !admit.hasBarrier();
    }

    @Override
    public boolean isDraining() {
        return hold != null;
    }

    @Override
    public boolean isCatchingUp() {
        if (hasMembers) {
            stalls.check(System.nanoTime());
        }
        return wasFrozen || permits.has(Obstacle.CATCHING_UP);
    }

    /// Why the node is not ready after it was forgotten.
    public Optional<String> returning() {
        return returning.obstacle();
    }

    /// Whether the replica waits for the end of its own removal.
    public boolean isForgotten() {
        return returning.isForgotten();
    }

    /// Whether clients are served during a long catch-up that still advances.
    public boolean isBehind() {
        return admit.isBehind();
    }

    @Override
    public void admit(Consumer<Boolean> isAdmitted) {
        var held = hold;
        var node = started;
        if (held != null) {
            var _ =
                    held.thenAccept(continues -> {
                        if (continues) {
                            admit(isAdmitted);
                        } else {
                            isAdmitted.accept(false);
                        }
                    });
        } else if (node == null || !admit.hasBarrier()) {
            isAdmitted.accept(true);
        } else {
            var limit =
                    isCatchingUp() ? BARRIER.plus(node.options().failover().catchUp()) : BARRIER;
            var _ =
                    ask(node, Input.Barrier::new, limit)
                            .thenAccept(response -> {
                                if (response instanceof Response.Late) {
                                    expiredBarriers.incrementAndGet();
                                }
                                isAdmitted.accept(true);
                            });
        }
    }

    @Override
    public boolean hasJustStalled() {
        return recovery.lasts(System.nanoTime());
    }

    /// The part of a wait that has passed since the process last stood still.
    public Duration sinceStall(Duration wait) {
        var now = System.nanoTime();
        stalls.check(now);
        return recovery.since(wait, now);
    }

    @Override
    public boolean hasJustFrozen(long connectedAt) {
        return recovery.hasFrozen(connectedAt, System.nanoTime());
    }

    @Override
    public Runnable attach(Connections connections) {
        doors.add(connections);
        return () -> doors.remove(connections);
    }

    @Override
    public SortedMap<String, Long> expired() {
        return new TreeMap<>(
                Map.of(
                        "barrier",
                        expiredBarriers.get(),
                        "catch-up",
                        expiredCatchUps.get(),
                        "drain",
                        expiredDrains.get()));
    }

    private static CompletableFuture<Response> ask(
            Started node, Function<CallId, Input.Request> request, Duration limit) {
        var response = new CompletableFuture<Response>();
        offer(node.mailbox(), request.apply(new PendingCall(response::complete)), response);
        return response.completeOnTimeout(
                new Response.Late(VectorClock.EMPTY), limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void offer(
            Mailbox mailbox, Input.Request request, CompletableFuture<Response> response) {
        switch (mailbox.offer(request)) {
            case TAKEN -> mailbox.nudge();
            case CLOSED -> response.complete(new Response.Stopped(Lifecycle.STOPPED));
            case FULL -> {
                if (!response.isDone()) {
                    after(QUEUE_AGAIN, () -> offer(mailbox, request, response));
                }
            }
        }
    }

    private static void after(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(task);
    }

    // --- stopping, leaving, and merging in place

    /// Holds the clients of all doors, and returns when their accepted requests have run and the
    /// reachable members have everything that they have seen. The held requests never run.
    public void drain() {
        var node = started;
        if (node == null || !hasMembers) {
            return;
        }
        var deadline = beginStop(node.clock().now()).plus(node.options().drainTimeout());
        near.leave(Durations.fraction(node.until(deadline), 2));
        var held = beginHold();
        if (held.isDone()) {
            return;
        }
        after(
                node.until(deadline.minus(node.options().drainReserve())),
                () -> doors.forEach(Connections::stopScripts));
        var isHandedOver = handOver(node.until(deadline)).join();
        var response =
                ask(node, id -> new Input.Drain(id, deadline), node.until(deadline).plus(GRACE))
                        .join();
        isDrained = isHandedOver && !(response instanceof Response.Late);
        if (!isDrained && !node.options().memory().isMerging()) { // a merge has had its own drain
            drainExpired("accepted requests have not run yet");
        }
        held.complete(false);
    }

    boolean isDrained() {
        return isDrained;
    }

    private synchronized void drainExpired(String why) {
        expiredDrains.incrementAndGet();
        LOG.warn(
                "{} after half of shutdown.timeout, although {}",
                stopBegan == null ? "merging in place" : "stopping",
                why);
    }

    /// Holds the clients while the replica leaves, at most as long as a drain. They would get
    /// refusals otherwise.
    ///
    /// @param leave runs behind the accepted requests. It reports its end, and whether the node
    ///   stops
    public void holdWhile(Consumer<Consumer<Boolean>> leave) {
        var node = started;
        if (node == null || !hasMembers || isDraining()) {
            leave.accept(_ -> {});
            return;
        }
        var held = beginHold();
        after(
                node.options().drainTimeout(),
                () -> {
                    if (release(held)) {
                        expiredDrains.incrementAndGet();
                    }
                });
        Consumer<Boolean> ended =
                stops -> {
                    if (stops) {
                        var _ = beginStop(node.clock().now());
                        beginHold().complete(false);
                    } else {
                        var _ = release(held);
                    }
                };
        // The members close the tunnels of a hub as soon as it has left.
        var _ =
                near.handOver(Durations.fraction(node.options().drainTimeout(), 2))
                        .thenCompose(_ -> settle(node))
                        .thenRun(() -> leave.accept(ended));
    }

    private void holdForMerge(Consumer<Input> replica) {
        var node = Objects.requireNonNull(started);
        var deadline = node.clock().now().plus(node.options().drainTimeout());
        if (!isDraining()) {
            mergeHold = beginHold();
        }
        var _ = settle(node).thenRun(() -> replica.accept(new Input.ClientsHeld(deadline)));
    }

    /// The incarnation has ended. The held clients get LOADING, without a barrier.
    void endMergeHold() {
        if (mergeHold != null) {
            admit = new Action.Admit(false, false);
            releaseMergeHold();
        }
    }

    private void releaseMergeHold() {
        if (mergeHold != null) {
            var _ = release(mergeHold);
            mergeHold = null;
        }
    }

    /// @return the time of the first call
    synchronized Instant beginStop(Instant now) {
        if (stopBegan == null) {
            stopBegan = now;
        }
        return stopBegan;
    }

    private synchronized CompletableFuture<Boolean> beginHold() {
        var held = hold;
        if (held == null) {
            held = new CompletableFuture<>();
            hold = held;
            epoch.incrementAndGet();
        }
        return held;
    }

    /// @return whether the clients were still held, and continue now
    private boolean release(CompletableFuture<Boolean> held) {
        synchronized (this) {
            if (stopBegan != null || hold != held) {
                return false;
            }
            hold = null;
        }
        return held.complete(true);
    }

    /// Completes when the accepted requests have run, or a drain has only its reserve left.
    private CompletableFuture<?> settle(Started node) {
        var options = node.options();
        var limit = node.clock().now().plus(options.drainTimeout()).minus(options.drainReserve());
        return handOver(node.until(limit))
                .thenCompose(_ -> ask(node, Input.Settle::new, node.until(limit)));
    }

    /// Completes with whether the replica has received the begun requests of all doors in time.
    private CompletableFuture<Boolean> handOver(Duration limit) {
        var each = new ArrayList<CompletableFuture<Boolean>>();
        for (var door : doors) {
            var settled = new CompletableFuture<Boolean>();
            door.settle(() -> settled.complete(true));
            each.add(settled);
        }
        return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> true)
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    // --- stalls

    private synchronized void stalled(Duration length) {
        var node = started;
        if (node == null) {
            return;
        }
        var before = untold;
        var isFreeze = length.compareTo(FREEZE) > 0 || before != null && before.isFreeze();
        untold = new Input.Stalled(isFreeze);
        wasFrozen |= isFreeze;
        admit = new Action.Admit(true, admit.isBehind());
        recovery = recovery.stalled(System.nanoTime(), length, isFreeze);
        epoch.incrementAndGet();
        node.mailbox().nudge();
        LOG.warn(
                "the process stood still for about {} ms: clients wait until it has caught up",
                length.toMillis());
    }

    // --- for the thread that takes a turn

    /// An incarnation with a link begins.
    synchronized void begin(RuntimeOptions options, Mailbox mailbox, SteadyClock clock) {
        started = new Started(options, mailbox, clock);
        admit = new Action.Admit(true, false);
        epoch.incrementAndGet();
    }

    /// Whether this hub takes edges although it is not complete.
    public boolean awaitsEdge() {
        return permits.has(Obstacle.AWAITS_EDGE);
    }

    /// Takes the permits of the replica after a step whose view is published.
    void follow(Permits latest) {
        if (latest.equals(permits) && !wasFrozen) {
            return;
        }
        synchronized (this) {
            permits = latest;
            if (untold == null) {
                wasFrozen = false;
                if (!latest.has(Obstacle.CATCHING_UP)) {
                    recovery = recovery.caughtUp();
                }
            }
        }
    }

    void membersChanged(boolean hasOthers) {
        var node = started;
        hasMembers = hasOthers;
        if (hasOthers
                && node != null
                && node.options().failover().barrier() != FailoverSettings.BarrierMode.OFF) {
            stalls.start(node.options().node());
        } else {
            stalls.stop();
        }
    }

    /// Adds a stall to the inputs of a turn, before the link reports the connections that it has
    /// cost.
    void addStall(long now, List<Input> inputs) {
        stalls.check(now);
        if (untold != null) {
            synchronized (this) {
                inputs.add(untold);
                untold = null;
            }
        }
    }

    /// @param replica takes inputs for the running incarnation, from any thread
    void perform(Action.OfFailover action, Consumer<Input> replica) {
        switch (action) {
            case Action.Admit decided -> decide(decided);
            // Its clients are served by the same primary at both nodes.
            case Action.HandBack(var member, _) when near.status().members().contains(member) -> {}
            case Action.HandBack(var member, var age) -> {
                LOG.info(
                        "{} is ready: closing the connections of the last {} s (connect.hand-back)",
                        member,
                        age.toSeconds());
                doors.forEach(door -> door.handBack(System.nanoTime() - age.toNanos()));
            }
            case Action.CatchUpExpired(var why) -> {
                expiredCatchUps.incrementAndGet();
                LOG.warn("serving clients without having caught up: {}", why);
            }
            case Action.Returning changed -> returning = changed;
            case Action.DrainExpired(var why) -> drainExpired(why);
            case Action.HoldClients(var isWanted) when isWanted -> holdForMerge(replica);
            case Action.HoldClients _ -> releaseMergeHold();
        }
    }

    private synchronized void decide(Action.Admit decided) {
        if (untold == null) {
            admit = decided;
        }
    }

    /// The node has ended.
    void end() {
        membersChanged(false);
        near.end();
        var held = hold;
        if (held != null) {
            held.complete(false);
        }
    }
}
