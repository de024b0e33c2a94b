package io.minidote.server.life;

import io.minidote.transfer.StateRetries;
import io.minidote.transfer.StateRetries.DiskAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the merges for which the disk had no room. Each makes the node read its data again. So
/// after two of them, the next one needs a better chance.
final class MergeRoom {

    private @Nullable DiskAttempt latest;

    private final List<DiskAttempt> failed = new ArrayList<>();

    /// Notes an attempt, and tells whether it may succeed.
    boolean admits(DiskAttempt next) {
        latest = next;
        failed.removeIf(each -> StateRetries.hasDiskFailureLapsed(each, next.began()));
        return StateRetries.mayFitDisk(failed, next);
    }

    /// Marks the latest attempt as failed, and returns it.
    DiskAttempt fail() {
        failed.add(Objects.requireNonNull(latest));
        return failed.getLast();
    }
}
