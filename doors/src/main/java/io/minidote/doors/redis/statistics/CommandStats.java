package io.minidote.doors.redis.statistics;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.ReplicaAccess;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// Statistics of commands since the start, or since CONFIG RESETSTAT: calls, time, and failures.
/// The time is that of running them, on any thread, without waits for the disk or for their turn.
public final class CommandStats {

    /// The number of buckets of a histogram. Each ends at a power of two of microseconds.
    public static final int BUCKETS = 40;

    /// Maximum number of different error codes that are counted.
    private static final int MOST_ERRORS = 128;

    /// No plain update takes longer, unless the whole process pauses.
    private static final int PLAIN_MICROS = 100;

    /// The calls of one command.
    public static final class Of {

        /// The number of calls in each bucket. Bucket `i` ends at `1 << i` microseconds.
        private final AtomicLongArray took = new AtomicLongArray(BUCKETS);

        /// The same for calls that the writer ran, followed by their nanoseconds. There is one
        /// writer at a time, so it needs no atomic additions.
        private volatile AtomicLongArray ofWriter = new AtomicLongArray(BUCKETS + 1);

        private final LongAdder nanos = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final LongAdder rejected = new LongAdder();

        /// Whether slow calls may appear in the slow log.
        private final boolean told;

        private final boolean looksUp;

        private Of(Command command) {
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
            return took.get(bucket) + ofWriter.get(bucket);
        }

        private long nanos() {
            return nanos.sum() + ofWriter.get(BUCKETS);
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

        /// Counts calls that have succeeded, for the writer only.
        ///
        /// @param nanos the duration of each
        public void countOfWriter(int calls, long nanos) {
            var counts = ofWriter;
            var bucket = bucket(TimeUnit.NANOSECONDS.toMicros(nanos));
            counts.setOpaque(bucket, counts.getPlain(bucket) + calls);
            counts.setOpaque(BUCKETS, counts.getPlain(BUCKETS) + calls * nanos);
        }

        private void reset() {
            for (var i = 0; i < BUCKETS; i++) {
                took.set(i, 0);
            }
            ofWriter = new AtomicLongArray(BUCKETS + 1);
            nanos.reset();
            failed.reset();
            rejected.reset();
        }
    }

    /// The calls of each command in the table. The map never changes.
    private final IdentityHashMap<Command, Of> of = new IdentityHashMap<>();

    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final KeyHits hits = new KeyHits();
    private final SlowLog slow = new SlowLog();
    private final Latency latency = new Latency();

    private final KeyUse use;
    private final Monitors monitors;
    private final ReplicaAccess replica;

    public CommandStats(CommandTable table, KeyUse use, Monitors monitors, ReplicaAccess replica) {
        table.all().forEach(command -> of.put(command, new Of(command)));
        this.use = use;
        this.monitors = monitors;
        this.replica = replica;
    }

    public Of of(Command command) {
        return Objects.requireNonNull(of.get(command), "every command is in the table");
    }

    public KeyHits hits() {
        return hits;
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

    /// Counts a completed call. From any thread.
    ///
    /// @param asker the client that sent the request
    /// @param began by [System#nanoTime]
    /// @return the reply
    public Answer done(
            Command command, Request request, ClientInfo asker, long began, Answer answer) {
        noteUse(command, request, asker, began);
        var nanos = System.nanoTime() - began;
        var micros = TimeUnit.NANOSECONDS.toMicros(nanos);
        var here = of(command);
        here.took.getAndIncrement(bucket(micros));
        here.nanos.add(nanos);
        note(here, command, request, asker, micros, answer);
        return answer;
    }

    /// Records a use of the keys of a request. From any thread.
    public void noteUse(Command command, Request request, ClientInfo asker, long now) {
        if (asker.touches) {
            use.note(command, request, now);
        }
    }

    /// The same for one key.
    public void noteUse(Bytes bucket, Bytes key, ClientInfo asker, long now) {
        if (asker.touches) {
            use.note(bucket, key, now);
        }
    }

    /// The same as [#done] for the writer only, without recording the use of the keys.
    ///
    /// @param nanos its duration
    public void countUpdate(
            Command command, Request request, ClientInfo asker, long nanos, Answer answer) {
        var here = of(command);
        var micros = TimeUnit.NANOSECONDS.toMicros(nanos);
        here.countOfWriter(1, nanos);
        note(here, command, request, asker, micros, answer);
    }

    private void note(
            Of here,
            Command command,
            Request request,
            ClientInfo asker,
            long micros,
            Answer answer) {
        if (answer instanceof Answer.Failure || answer instanceof Answer.ScriptFailure) {
            here.failed.increment();
        } else if (here.looksUp) {
            hits.note(command, request, replica, answer);
        }

        if (here.told) {
            slow.note(micros, request, asker);
            latency.note(command, micros);
        }
    }

    /// Begins a tally of short reads.
    public ReadTally tally(ClientInfo asker) {
        return new ReadTally(use, asker.touches);
    }

    /// Whether a monitor or the slow log needs each call, however short. Then calls must not be
    /// added up in a tally.
    public boolean showsEach() {
        return !monitors.isEmpty() || slow.isFor(ReadTally.MICROS);
    }

    /// The same for plain updates, which are timed together.
    public boolean timesEachUpdate() {
        return !monitors.isEmpty() || slow.isFor(PLAIN_MICROS);
    }

    /// Adds the calls of a tally to those of a command.
    public void done(Of command, ReadTally tally) {
        command.took.getAndAdd(0, tally.hits() + tally.misses());
        command.nanos.add(tally.nanos());
        hits.hits.add(tally.hits());
        hits.misses.add(tally.misses());
    }

    private static int bucket(long micros) {
        return micros <= 1 ? 0 : Math.min(BUCKETS - 1, 64 - Long.numberOfLeadingZeros(micros - 1));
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
        hits.reset();
        errors.clear();
    }
}
