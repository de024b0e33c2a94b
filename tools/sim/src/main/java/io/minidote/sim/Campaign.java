package io.minidote.sim;

import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.tally.Tally;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Many runs, one for each seed. Runs are independent, so there are as many at a time as
/// processors. They are reported in the order of their seeds.
public final class Campaign {

    private static final int TOLD_EVERY = 100;

    /// Maximum number of runs that are begun or queued, and not reported.
    private static final int AHEAD = 64;

    /// Real time after which a single event counts as an endless loop.
    private static final Duration LONGEST_EVENT = Duration.ofMinutes(2);

    private final Subject.Maker maker;
    private final Duration longestEvent;
    private final boolean keepsGoing;
    private final Appendable out;
    private final Tally tally = new Tally();
    private final Pairs pairs = new Pairs();

    /// The seeds that have failed, by promise.
    private final Map<String, List<Long>> failed = new TreeMap<>(Tally::inOrder);

    private long held;
    private long events;

    Campaign(Subject.Maker maker, Duration longestEvent, boolean keepsGoing, Appendable out) {
        this.maker = maker;
        this.longestEvent = longestEvent;
        this.keepsGoing = keepsGoing;
        this.out = out;
    }

    /// Runs the seeds from `first` to `last`, and reports the progress. Ends with the number of
    /// each event, the share of the runs that judged each promise, and the failures.
    ///
    /// @param keepsGoing false to stop at the first failure, with its whole report
    /// @return whether all promises held
    public static boolean run(
            LongFunction<SimulationOptions> options,
            long first,
            long last,
            boolean keepsGoing,
            Appendable out)
            throws IOException {
        return new Campaign(Subject::real, LONGEST_EVENT, keepsGoing, out)
                .run(options, first, last);
    }

    boolean run(LongFunction<SimulationOptions> options, long first, long last) throws IOException {
        var threads = Runtime.getRuntime().availableProcessors();
        var pool =
                new ThreadPoolExecutor(
                        threads,
                        Integer.MAX_VALUE,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("simulation-", 1).daemon().factory());
        try {
            var attempts = new ArrayDeque<Attempt>();
            var seeds = last - first + 1;
            for (var done = 0L; done < seeds; done++) {
                while (attempts.size() < Math.min(AHEAD, seeds - done)) {
                    attempts.add(new Attempt(options.apply(first + done + attempts.size())));
                    pool.execute(attempts.getLast().task);
                }
                var result = attempts.remove().await(pool);
                if (result.failure().isPresent() && !keepsGoing) {
                    out.append(result.report());
                    return false;
                }
                add(result);
                if ((done + 1) % TOLD_EVERY == 0 && done + 1 < seeds) {
                    printTotal();
                }
            }
        } finally {
            pool.shutdownNow();
        }
        tally.print(out);
        if (first < last) {
            pairs.print(out);
        }
        printFailures(options);
        printTotal();
        return failed.isEmpty();
    }

    private void add(SimulationResult result) throws IOException {
        tally.add(result.tally());
        pairs.add(result);
        events += result.events();
        if (result.failure().isEmpty()) {
            held++;
            return;
        }
        var failure = result.failure().get();
        var seed = result.options().seed();
        failed.computeIfAbsent(failure.promise(), _ -> new ArrayList<>()).add(seed);
        out.append("seed %d broke %s: %s%n".formatted(seed, failure.promise(), failure.summary()));
    }

    private void printFailures(LongFunction<SimulationOptions> options) throws IOException {
        for (var each : failed.entrySet()) {
            var seeds = each.getValue();
            out.append(
                    "%s broke %s: %s%n  see the first again: %s%n"
                            .formatted(
                                    seeds(seeds.size()),
                                    each.getKey(),
                                    seeds.stream()
                                            .map(String::valueOf)
                                            .collect(Collectors.joining(" ")),
                                    options.apply(seeds.getFirst()).command()));
        }
    }

    private void printTotal() throws IOException {
        var failures = failed.values().stream().mapToLong(List::size).sum();
        out.append(
                "%s held, %s%,d events%n"
                        .formatted(
                                seeds(held),
                                failures == 0 ? "" : "%,d failed, ".formatted(failures),
                                events));
    }

    private static String seeds(long count) {
        return "%,d %s".formatted(count, count == 1 ? "seed" : "seeds");
    }

    /// One run in a thread of the pool.
    private final class Attempt {
        private final SimulationOptions options;
        private final FutureTask<SimulationResult> task = new FutureTask<>(this::run);
        private volatile @Nullable Thread thread;
        private volatile @Nullable Simulation simulation;

        Attempt(SimulationOptions options) {
            this.options = options;
        }

        private SimulationResult run() {
            thread = Thread.currentThread();
            var begun = new Simulation(options, maker, Setup.of(options).checkers());
            simulation = begun;
            return begun.run();
        }

        SimulationResult await(ThreadPoolExecutor pool) throws InterruptedIOException {
            for (var before = Long.MIN_VALUE; before != events(); ) {
                before = events();
                try {
                    return task.get(longestEvent.toNanos(), TimeUnit.NANOSECONDS);
                } catch (TimeoutException _) {
                    // The run may only be long.
                } catch (ExecutionException error) {
                    return failure(
                            SimulationResult.NO_PROMISE,
                            error.getCause() == null ? error : error.getCause());
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the simulation was interrupted");
                }
            }
            // No thread can be stopped, so another one takes its place.
            pool.setCorePoolSize(pool.getCorePoolSize() + 1);
            var endless = new IllegalStateException("event %d does not end".formatted(events()));
            var running = thread;
            if (running != null) {
                endless.setStackTrace(running.getStackTrace());
            }
            return failure(SimulationResult.RUN_ENDS, endless);
        }

        private long events() {
            var begun = simulation;
            return begun == null ? 0 : begun.events();
        }

        private SimulationResult failure(String promise, Throwable cause) {
            return new SimulationResult(
                    options,
                    new Tally(),
                    Optional.of(SimulationResult.Failure.of(promise, cause, "")),
                    0,
                    events());
        }
    }

    /// For each pair of [Feature]s, the number of runs in which both have occurred.
    static final class Pairs {

        private static final List<Feature> ALL = List.of(Feature.values());

        private record Pair(Feature one, Feature other) {}

        private final Map<Pair, Long> runs = new HashMap<>(); // never iterated

        void add(SimulationResult result) {
            var occurred =
                    Setup.of(result.options()).features().stream()
                            .filter(it -> it.hasOccurred(result.tally()))
                            .toList();
            for (var one : occurred) {
                occurred.forEach(other -> runs.merge(new Pair(one, other), 1L, Long::sum));
            }
        }

        long of(Feature one, Feature other) {
            return of(new Pair(one, other));
        }

        private long of(Pair pair) {
            return runs.getOrDefault(pair, 0L);
        }

        /// Prints a triangle with a row and a column for each feature.
        void print(Appendable out) throws IOException {
            var most = ALL.stream().mapToLong(it -> of(it, it)).max().orElseThrow();
            var cell = "%" + (Long.toString(Math.max(most, ALL.size())).length() + 1) + "d";
            var text =
                    new StringBuilder(
                            "Runs in which two features met. A row ends with all runs that had its feature.\n");
            var numbers = new StringBuilder(" ".repeat(21));
            var pairs = new ArrayList<Pair>();
            for (var row = 0; row < ALL.size(); row++) {
                var one = ALL.get(row);
                text.append("%2d %-18s".formatted(row + 1, one));
                for (var other : ALL.subList(0, row)) {
                    pairs.add(new Pair(one, other));
                    text.append(cell.formatted(of(one, other)));
                }
                text.append(cell.formatted(of(one, one))).append('\n');
                numbers.append(cell.formatted(row + 1));
            }
            var rarest = pairs.stream().min(Comparator.comparingLong(this::of)).orElseThrow();
            out.append(
                    "%s%s%n%d of %d pairs met; the rarest is %s with %s (%d)%n"
                            .formatted(
                                    text,
                                    numbers,
                                    pairs.stream().filter(it -> of(it) > 0).count(),
                                    pairs.size(),
                                    rarest.one(),
                                    rarest.other(),
                                    of(rarest)));
        }
    }
}
