package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers a merge for which the disk had no room. Each such merge makes the node read its data
/// again, so the next one needs a better chance.
final class MergeRoom {

    static final String MISSING = "the disk has no room for the merged data";

    private static final Duration REMEMBERED = Duration.ofMinutes(15);

    /// The circumstances at the beginning of a transfer.
    ///
    /// @param room see [Archive#largestSnapshot]
    /// @param weight of the data here
    /// @param theirBytes the announced size of the state
    record Attempt(ReplicaId donor, Instant began, long room, long weight, long theirBytes) {}

    private @Nullable Attempt latest;
    private @Nullable Attempt failed;

    /// Notes an attempt, and tells whether it may succeed.
    boolean admits(Attempt next) {
        latest = next;
        if (failed != null
                && (isLess(failed.room, next.room)
                        || isLess(next.weight, failed.weight)
                        || isLess(next.theirBytes, failed.theirBytes)
                        || next.began.isAfter(failed.began.plus(REMEMBERED)))) {
            failed = null;
        }
        return failed == null;
    }

    private static boolean isLess(long size, long other) {
        return size < other - other / 64;
    }

    Attempt latest() {
        return Objects.requireNonNull(latest);
    }

    /// Marks the latest attempt as failed.
    ///
    /// @param room as it is now: other files may have filled the disk during the attempt
    void fail(long room) {
        var last = latest();
        failed =
                new Attempt(
                        last.donor,
                        last.began,
                        Math.min(room, last.room),
                        last.weight,
                        last.theirBytes);
    }
}
