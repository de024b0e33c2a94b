package io.minidote.runtime;

import io.minidote.clock.ReplicaId;
import io.minidote.transfer.StateRetries;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the merges for which the disk had no room. Each makes the node read its data again. So
/// after two of them, the next one needs a better chance.
final class MergeRoom {

    static final String MISSING = "the disk has no room for the merged data";

    /// The circumstances at the beginning of a transfer.
    ///
    /// @param room see [Archive#largestSnapshot]
    /// @param weight of the data here
    /// @param theirBytes the announced size of the state
    record Attempt(ReplicaId donor, Instant began, long room, long weight, long theirBytes)
            implements StateRetries.DiskAttempt {}

    private @Nullable Attempt latest;

    private final List<Attempt> failed = new ArrayList<>();

    /// Notes an attempt, and tells whether it may succeed.
    boolean admits(Attempt next) {
        latest = next;
        failed.removeIf(each -> StateRetries.hasDiskFailureLapsed(each, next.began));
        return StateRetries.mayFitDisk(failed, next);
    }

    /// Marks the latest attempt as failed, and returns it.
    Attempt fail() {
        failed.add(Objects.requireNonNull(latest));
        return failed.getLast();
    }
}
