package io.minidote.doors.redis.statistics;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The counts of the commands that one thread has run. Atomic additions to shared counters would
/// cost as much as a short command. Any thread may read them.
public final class Tally {

    /// The first columns of a row count the calls by duration. Column `i` ends at `1 << i`
    /// microseconds.
    static final int BUCKETS = 40;

    static final int NANOS = BUCKETS;
    static final int HITS = BUCKETS + 1;
    static final int MISSES = BUCKETS + 2;

    /// One for each command that has been called.
    private final AtomicReferenceArray<@Nullable AtomicLongArray> rows;

    private final boolean isShared;

    /// @param isShared whether several threads count at the same time
    Tally(int commands, boolean isShared) {
        rows = new AtomicReferenceArray<>(commands);
        this.isShared = isShared;
    }

    void count(int command, long nanos, int hits, int misses) {
        if (isShared) {
            synchronized (this) {
                add(command, nanos, hits, misses);
            }
        } else {
            add(command, nanos, hits, misses);
        }
    }

    private void add(int command, long nanos, int hits, int misses) {
        var row = rows.get(command);
        if (row == null) {
            row = new AtomicLongArray(MISSES + 1);
            rows.set(command, row);
        }
        add(row, bucket(nanos / 1_000), 1);
        add(row, NANOS, nanos);
        add(row, HITS, hits);
        add(row, MISSES, misses);
    }

    private static void add(AtomicLongArray row, int column, long more) {
        row.setOpaque(column, row.getPlain(column) + more);
    }

    private static int bucket(long micros) {
        return micros <= 1 ? 0 : Math.min(BUCKETS - 1, 64 - Long.numberOfLeadingZeros(micros - 1));
    }

    long get(int command, int column) {
        var row = rows.get(command);
        return row == null ? 0 : row.get(column);
    }

    void reset() {
        for (var i = 0; i < rows.length(); i++) {
            rows.set(i, null);
        }
    }
}
