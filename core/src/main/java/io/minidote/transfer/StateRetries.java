package io.minidote.transfer;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.MergePlan.TooLarge;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The rules for trying a state again that did not fit. A transfer needs only a rest. A merge that
/// stops the node's clients also needs a better chance, until the failure has lapsed.
///
/// The callers keep the failures, because those of the disk outlive the replica's incarnation.
public final class StateRetries {

    /// The bounds of the rest before the next transfer, in intervals.
    static final int SHORTEST_REST = 30;

    private static final int LONGEST_REST = 900;

    /// Between them, the rest is longer than the attempt by this factor.
    private static final int REST_TO_WORK = 10;

    private static final Duration DISK_LAPSE = Duration.ofMinutes(15);

    /// The circumstances of a merge that needs room on the disk.
    ///
    /// @param room the size of the largest snapshot that fits
    /// @param weight of the data here
    /// @param theirBytes the announced size of the state
    public record DiskAttempt(
            ReplicaId donor, Instant began, long room, long weight, long theirBytes) {}

    private StateRetries() {}

    /// The number of intervals before the next transfer.
    static int rest(Duration attempt, Duration interval) {
        return Math.clamp(REST_TO_WORK * attempt.dividedBy(interval), SHORTEST_REST, LONGEST_REST);
    }

    /// Whether a later state is worth another pause: it is smaller, or its donor had room for the
    /// updates of this replica.
    public static boolean mayFitMemory(TooLarge known, VectorClock theirs, long bytes) {
        return isLess(bytes, known.theirBytes())
                || (theirs.covers(known.mine()) && !known.theirs().covers(known.mine()));
    }

    /// Whether the failures for memory no longer count.
    ///
    /// @param age of the latest one
    /// @param heaviest the largest weight of the data since then
    public static boolean hasMemoryFailureLapsed(
            Duration age, Duration interval, long weight, long heaviest) {
        return isLess(weight, heaviest) || age.compareTo(interval.multipliedBy(LONGEST_REST)) > 0;
    }

    /// One failure may have had a passing cause, such as the file of another transfer.
    public static boolean mayFitDisk(List<DiskAttempt> failed, DiskAttempt next) {
        return failed.stream().filter(each -> !isBetter(next, each)).count() < 2;
    }

    public static boolean hasDiskFailureLapsed(DiskAttempt failed, Instant now) {
        return now.isAfter(failed.began().plus(DISK_LAPSE));
    }

    private static boolean isBetter(DiskAttempt next, DiskAttempt earlier) {
        return isLess(earlier.room(), next.room())
                || isLess(next.weight(), earlier.weight())
                || isLess(next.theirBytes(), earlier.theirBytes());
    }

    private static boolean isLess(long size, long other) {
        return size < other - other / 64;
    }
}
