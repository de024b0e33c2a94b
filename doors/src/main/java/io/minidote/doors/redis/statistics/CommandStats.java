package io.minidote.doors.redis.statistics;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Statistics of commands since the start, or since CONFIG RESETSTAT: calls, time, and failures.
/// The time is that of running them, on any thread, without waits for the disk or for their turn.
public final class CommandStats {

    /// The number of buckets of a histogram. Each ends at a power of two of microseconds.
    public static final int BUCKETS = Tally.BUCKETS;

    /// Maximum number of different error codes that are counted.
    private static final int MOST_ERRORS = 128;

    /// The calls of one command.
    public final class Of {

        private final Command command;
        private final int index;

        private final LongAdder failed = new LongAdder();
        private final LongAdder rejected = new LongAdder();

        /// Whether slow calls may appear in the slow log.
        private final boolean told;

        private final boolean looksUp;

        private Of(Command command, int index) {
            this.command = command;
            this.index = index;
            told = !command.flags().contains("skip_slowlog");
            looksUp = command.flags().contains("readonly") && command.hasKeys();
        }

        public long calls() {
            var calls = 0L;
            for (var i = 0; i < BUCKETS; i++) {
                calls += took(i);
            }
            return calls;
        }

        public DoorStatistics.Calls counts() {
            return new DoorStatistics.Calls(
                    IntStream.range(0, BUCKETS).mapToObj(this::took).toList(),
                    nanos() / 1e9,
                    failed.sum(),
                    rejected.sum());
        }

        public long took(int bucket) {
            return sum(bucket);
        }

        private long nanos() {
            return sum(Tally.NANOS);
        }

        private long sum(int column) {
            var sum = 0L;
            for (var tally : tallies) {
                sum += tally.get(index, column);
            }
            return sum;
        }

        public long micros() {
            return TimeUnit.NANOSECONDS.toMicros(nanos());
        }

        /// A time within which this share of the calls ended, in microseconds: a power of two.
        public long microsOf(double share) {
            var left = share * calls();
            var bucket = 0;
            for (; bucket < BUCKETS - 1 && took(bucket) < left; bucket++) {
                left -= took(bucket);
            }
            return 1L << bucket;
        }

        /// The number of calls that returned an error.
        public long failed() {
            return failed.sum();
        }

        /// The number of calls that were refused before they began.
        public long rejected() {
            return rejected.sum();
        }

        /// Counts a completed call.
        ///
        /// @param tally that of the calling thread
        /// @param context the data that the call has read, if any
        public void count(
                Tally tally,
                Request request,
                ClientInfo asker,
                long nanos,
                Answer answer,
                @Nullable ReadContext context) {
            add(tally, request, nanos, answer, context);
            if (told) {
                slow.note(nanos / 1_000, request, asker);
                latency.note(command, nanos / 1_000);
            }
        }

        /// Counts a completed call of a script, on any thread. The slow log shows only the script.
        public void countInScript(Request request, long nanos, Answer answer, ReadContext context) {
            add(ofAnyThread, request, nanos, answer, context);
        }

        private void add(
                Tally tally,
                Request request,
                long nanos,
                Answer answer,
                @Nullable ReadContext context) {
            var hasFailed =
                    answer instanceof Answer.Failure || answer instanceof Answer.ScriptFailure;
            if (hasFailed) {
                failed.increment();
            }
            if (hasFailed || !looksUp || context == null) {
                tally.count(index, nanos, 0, 0);
            } else if (command.keys().isOne()) {
                var hits = hits(context, request, request.word(1), answer);
                tally.count(index, nanos, hits, 1 - hits);
            } else {
                countKeys(tally, request, nanos, answer, context);
            }
        }

        private void countKeys(
                Tally tally, Request request, long nanos, Answer answer, ReadContext context) {
            var keys =
                    command.keys().first() == 1
                                    && command.keys().last() == -1
                                    && command.keys().step() == 1
                            ? request.from(1)
                            : command.keys().in(request.from(0)).orElse(List.of());
            var values =
                    answer instanceof Answer.Many(var all) && all.size() == keys.size()
                            ? all
                            : null;
            var hits = 0;
            for (var i = 0; i < keys.size(); i++) {
                hits +=
                        hits(
                                context,
                                request,
                                keys.get(i),
                                values == null ? Answer.NIL : values.get(i));
            }
            tally.count(index, nanos, hits, keys.size() - hits);
        }

        /// 1 if a key exists. Its value in a reply saves the look-up.
        private static int hits(ReadContext context, Request request, Bytes key, Answer answer) {
            return answer instanceof Answer.Value(var state) && state.exists()
                            || !context.types(request.bucket(), key).isEmpty()
                    ? 1
                    : 0;
        }

        private void reset() {
            failed.reset();
            rejected.reset();
        }
    }

    /// The calls of each command in the table. The map never changes.
    private final IdentityHashMap<Command, Of> of = new IdentityHashMap<>();

    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final List<Tally> tallies = new CopyOnWriteArrayList<>();
    private final ThreadLocal<Tally> ofThread = ThreadLocal.withInitial(() -> newTally(false));
    private final Tally ofWriter;
    private final Tally ofAnyThread;
    private final SlowLog slow = new SlowLog();
    private final Latency latency = new Latency();

    public CommandStats(CommandTable table) {
        table.all().forEach(command -> of.put(command, new Of(command, of.size())));
        ofWriter = newTally(false);
        ofAnyThread = newTally(true);
    }

    private Tally newTally(boolean isShared) {
        var tally = new Tally(of.size(), isShared);
        tallies.add(tally);
        return tally;
    }

    /// For a thread that lives as long as the door.
    public Tally ofThisThread() {
        return ofThread.get();
    }

    public Tally ofWriter() {
        return ofWriter;
    }

    public Tally ofAnyThread() {
        return ofAnyThread;
    }

    public Of of(Command command) {
        return Objects.requireNonNull(of.get(command), "every command is in the table");
    }

    /// The number of keys that reads have found.
    public long hits() {
        return of.values().stream().mapToLong(each -> each.sum(Tally.HITS)).sum();
    }

    /// The number of keys that reads have not found.
    public long misses() {
        return of.values().stream().mapToLong(each -> each.sum(Tally.MISSES)).sum();
    }

    public SlowLog slow() {
        return slow;
    }

    public Latency latency() {
        return latency;
    }

    /// The number of errors by their first word.
    public Map<String, LongAdder> errors() {
        return errors;
    }

    public void rejected(Command command) {
        of(command).rejected.increment();
    }

    /// Counts the error in a reply, if it is one.
    public void answered(Answer answer) {
        if (answer instanceof Answer.Failure failure) {
            failed(failure);
        } else if (answer instanceof Answer.ScriptFailure(var failure)) {
            failed(failure);
        }
    }

    private void failed(Answer.Failure failure) {
        var end = failure.error().indexOf(' ');
        var word = end < 0 ? failure.error() : failure.error().substring(0, end);
        if (errors.size() < MOST_ERRORS || errors.containsKey(word)) {
            errors.computeIfAbsent(word, _ -> new LongAdder()).increment();
        }
    }

    public void reset() {
        of.values().forEach(Of::reset);
        tallies.forEach(Tally::reset);
        errors.clear();
    }
}
