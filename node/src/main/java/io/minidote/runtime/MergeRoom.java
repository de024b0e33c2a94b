package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the merges for which the disk had no room. Each makes the node read its data again. So
/// after two of them, the next one needs a better chance.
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

    /// The first failure may have had a passing cause, such as the file of another transfer.
    private final List<Attempt> failed = new ArrayList<>();

    /// Notes an attempt, and tells whether it may succeed.
    boolean admits(Attempt next) {
        latest = next;
        failed.removeIf(each -> next.began.isAfter(each.began.plus(REMEMBERED)));
        return failed.stream().filter(each -> !isBetter(next, each)).count() < 2;
    }

    private static boolean isBetter(Attempt next, Attempt earlier) {
        return isLess(earlier.room, next.room)
                || isLess(next.weight, earlier.weight)
                || isLess(next.theirBytes, earlier.theirBytes);
    }

    private static boolean isLess(long size, long other) {
        return size < other - other / 64;
    }

    /// Marks the latest attempt as failed, and returns it.
    Attempt fail() {
        failed.add(Objects.requireNonNull(latest));
        return failed.getLast();
    }
}
