package io.minidote.runtime;

import io.minidote.store.Tables;
import java.time.Duration;

/// Gives the tables time between turns to free old versions and to compact themselves.
///
/// A busy table soon uses its free blocks again. So it keeps them, unless they have stayed free for
/// a while, or the process needs the memory. Times are those of [System#nanoTime].
final class TableCompactor {

    private static final long LOOK_NANOS = Duration.ofMillis(100).toNanos();
    private static final long REVIEW_NANOS = Duration.ofSeconds(10).toNanos();

    /// The longest work after one turn, with and without a shortage of memory.
    private static final long URGENT_NANOS = Duration.ofMillis(10).toNanos();

    private static final long CALM_NANOS = Duration.ofMillis(2).toNanos();

    /// If collections release nothing for this time, a reader keeps the chunks.
    private static final long FUTILE_NANOS = Duration.ofSeconds(5).toNanos();

    private long lookedAt = System.nanoTime();
    private long reviewedAt = lookedAt;
    private long changedAt = lookedAt;
    private boolean hasWork;
    private long returning;
    private long free;

    /// Takes up to a quarter of the time since the previous call, or half of it in a shortage.
    ///
    /// @param isScarce whether old versions must be freed soon
    /// @param needsRoom whether the heap needs the free memory of the tables
    /// @param hasReader whether a reader would keep the originals of moved records
    void run(Tables tables, boolean isScarce, boolean needsRoom, boolean hasReader, long now) {
        var rested = now - lookedAt;
        if (!hasWork && !isScarce && rested < LOOK_NANOS) {
            return;
        }
        if (needsRoom) {
            tables.requestAll();
        } else if (now - reviewedAt >= REVIEW_NANOS && !hasReader) {
            reviewedAt = now;
            tables.review();
        }
        var allowed =
                isScarce || needsRoom
                        ? Math.min(rested, URGENT_NANOS)
                        : Math.min(rested / 3, CALM_NANOS);
        do {
            hasWork = tables.step();
            lookedAt = System.nanoTime();
        } while (hasWork && lookedAt - now < allowed);
        var before = returning;
        returning = tables.returningBytes();
        changedAt = returning == before ? changedAt : now;
        free = tables.freeBytes();
    }

    boolean hasWork() {
        return hasWork;
    }

    /// The bytes that garbage collections will probably return to the system.
    long returning() {
        return lookedAt - changedAt < FUTILE_NANOS ? returning : 0;
    }

    /// See [Tables#freeBytes].
    long free() {
        return free;
    }
}
