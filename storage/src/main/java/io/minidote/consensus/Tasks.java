package io.minidote.consensus;

import io.microraft.executor.RaftNodeExecutor;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// MicroRaft's executor and clock, without a thread: tasks run when the owner asks for them.
final class Tasks implements RaftNodeExecutor {

    /// MicroRaft's clock runs this much faster, because its heartbeats are set in whole seconds.
    static final int SPEED = 3;

    /// The start of that clock. MicroRaft takes time 0 for the last heartbeat before a start.
    private static final long START = Duration.ofDays(1).toMillis();

    private record Timer(long due, long order, Runnable task) {}

    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(
                    Comparator.comparingLong(Timer::due).thenComparingLong(Timer::order));
    private final Group.Host host;
    private long scheduled;

    Tasks(Group.Host host) {

        this.host = host;
    }

    Clock clock() {
        InstantSource source = () -> Instant.ofEpochMilli(now());
        return source.withZone(ZoneOffset.UTC);
    }

    private long now() {
        return START + SPEED * host.millis();
    }

    @Override
    public void execute(Runnable task) {
        ready.add(task);
    }

    @Override
    public void submit(Runnable task) {
        ready.add(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {

        timers.add(new Timer(now() + unit.toMillis(delay), scheduled++, task));
    }

    void runTimers() {
        while (!timers.isEmpty() && timers.element().due() <= now()) {
            ready.add(timers.remove().task());
        }
        runReady();
    }

    void runReady() {
        while (!ready.isEmpty()) {
            try {
                ready.remove().run();
            } catch (RuntimeException failed) { // a transfer of leadership may throw
                host.warn("a task of MicroRaft has failed: " + failed);
            }
        }
    }
}
