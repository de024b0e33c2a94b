package io.minidote.torture.fault;

import io.minidote.torture.environment.Broken;
import io.minidote.torture.environment.FaultTarget;
import io.minidote.torture.environment.NotNow;
import io.minidote.torture.fault.Schedule.Planned;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Carries out a schedule of faults: with a thread for each track, or one fault at a time.
public final class Nemesis {

    /// The longest wait for the nodes after one of a series of single faults.
    private static final Duration RETURNING = Duration.ofSeconds(45);

    private final Schedule schedule;
    private final FaultTarget arena;
    private final Supplier<Duration> now;
    private final Duration end;
    private final Duration recovery;
    private final List<Fault> going = new ArrayList<>();
    private final List<FaultRecord> struck = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /// @param now the time since the beginning of the run
    /// @param end the time after which no fault begins
    /// @param recovery the longest wait for starting nodes before a fault that needs a serving one
    public Nemesis(
            Schedule schedule,
            FaultTarget arena,
            Supplier<Duration> now,
            Duration end,
            Duration recovery) {
        this.schedule = schedule;
        this.arena = arena;
        this.now = now;
        this.end = end;
        this.recovery = recovery;
    }

    /// Lets the faults of different tracks overlap.
    public void start() {
        for (var track : FaultKind.Track.values()) {
            start(track.name(), schedule.of(track), Duration.ZERO);
        }
    }

    /// Lets each fault wait until all nodes have served for `rest` since the previous one. The run
    /// then ends before most of its schedule. Only the faults of clocks overlap the others.
    public void startOneAtATime(Duration rest) {
        start("CLOCKS", schedule.of(FaultKind.Track.CLOCKS), Duration.ZERO);
        start(
                "NODES",
                Stream.of(FaultKind.Track.values())
                        .filter(track -> track != FaultKind.Track.CLOCKS)
                        .flatMap(track -> schedule.of(track).stream())
                        .sorted(Comparator.comparing(Planned::from))
                        .toList(),
                rest);
    }

    private void start(String name, List<Planned> faults, Duration rest) {
        threads.add(Thread.ofVirtual().name("faults-of-" + name).start(() -> run(faults, rest)));
    }

    private void run(List<Planned> track, Duration rest) {
        try {
            for (var planned : track) {
                var early = planned.from().minus(now.get());
                if (early.isPositive()) {
                    Thread.sleep(early);
                }
                if (planned.fault().kind().needsServingNode()) {
                    arena.awaitServing(recovery);
                }
                if (now.get().compareTo(end) >= 0) {
                    return;
                }
                strike(planned.fault(), planned.to().minus(planned.from()));
                if (rest.isPositive()) {
                    arena.awaitServing(RETURNING);
                    if (now.get().plus(rest).compareTo(end) >= 0) {
                        return;
                    }
                    Thread.sleep(rest);
                }
            }
        } catch (InterruptedException _) {
            // The run has ended.
        }
    }

    private void strike(Fault fault, Duration time) throws InterruptedException {
        var from = now.get();
        var happened = false;
        var trouble = "";
        began(fault);
        try {
            fault.begin(arena);
            happened = true;
            fault.last(arena, time);
        } catch (NotNow notNow) {
            trouble = notNow.why();
        } catch (Broken seen) {
            happened = true;
            broken(seen.what());
        } catch (IOException failed) {
            trouble = String.valueOf(failed.getMessage());
        } finally {
            try {
                if (happened && !stopped) {
                    fault.end(arena);
                }
            } catch (IOException failed) {
                trouble = "not repaired: " + failed.getMessage();
            }
            ended(fault, new FaultRecord(fault, from, now.get(), happened, trouble));
        }
    }

    private synchronized void began(Fault fault) {
        going.add(fault);
    }

    private synchronized void ended(Fault fault, FaultRecord how) {
        going.remove(fault);
        struck.add(how);
    }

    private synchronized void broken(String what) {
        broken.add(what);
    }

    /// The broken promises that faults have found.
    public synchronized List<String> broken() {
        return List.copyOf(broken);
    }

    /// The faults at this moment.
    public synchronized List<Fault> going() {
        return List.copyOf(going);
    }

    /// All past faults, also those that could not happen.
    public synchronized List<FaultRecord> struck() {
        return List.copyOf(struck);
    }

    /// Ends all faults without repairing them.
    public void stop() throws InterruptedException {
        stopped = true;
        for (var thread : threads) {
            thread.interrupt();
        }
        for (var thread : threads) {
            thread.join();
        }
    }

    /// Waits until every fault has ended. Interrupts those that take longer than `patience`; the
    /// end of the run repairs them.
    public void join(Duration patience) throws InterruptedException {
        var until = now.get().plus(patience);
        for (var thread : threads) {
            var left = until.minus(now.get());
            if (!left.isPositive() || !thread.join(left)) {
                thread.interrupt();
                thread.join();
            }
        }
    }
}
