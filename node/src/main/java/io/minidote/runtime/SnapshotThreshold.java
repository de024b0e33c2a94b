package io.minidote.runtime;

import io.minidote.base.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/// Decides when the log behind the newest snapshot is long enough for the next one. A size set by
/// the operator is used as it is.
///
/// Otherwise the size of the log bounds the disk, and the number of its changes bounds the replay
/// at a start. Both limits grow with the snapshot.
final class SnapshotThreshold {

    /// The limit of the log, in sizes of the newest snapshot.
    private static final int LOG_TO_SNAPSHOT = 2;

    /// The limit of changes is one for this many bytes of the newest snapshot.
    private static final int SNAPSHOT_BYTES_FOR_CHANGE = 1 << 10;

    private static final int LEAST_CHANGES = 200_000;

    /// Long values count as one more change for this many bytes of the log.
    private static final int LOG_BYTES_FOR_CHANGE = 1 << 10;

    /// Snapshots that only shorten the replay get a twentieth of a processor, and a third of a slow
    /// disk.
    private static final int REST_TO_WORK = 19;

    private static final int REST_TO_DURATION = 2;
    private static final Duration LEAST_REST = Duration.ofSeconds(10);

    /// The same under a steady load. Even a small snapshot slows updates down, and needs a marking
    /// of the heap.
    private static final Duration LEAST_BUSY_REST = Duration.ofSeconds(30);

    /// The rate of changes is measured over this time.
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final long least;
    private final boolean scales;

    /// @param earliestEnd is not before the end of the rest before, so each rest has one snapshot
    ///   at most
    private record Rest(Duration length, Instant earliestEnd, Instant end) {}

    private volatile Rest rest;

    private Instant periodBegan;
    private long changesBeforePeriod;
    private long changesPerSecond;

    /// @param least `snapshot.log-bytes`
    /// @param scales false if the operator has set it
    SnapshotThreshold(long least, boolean scales, Instant now) {
        this.least = least;
        this.scales = scales;
        rest = new Rest(LEAST_REST, now.plus(LEAST_REST), now.plus(LEAST_REST));
        periodBegan = now;
    }

    /// A snapshot has ended.
    ///
    /// @param work its processor time
    void wrote(Instant began, Instant ended, Duration work) {
        var rests =
                List.of(
                        LEAST_BUSY_REST,
                        Durations.times(work, REST_TO_WORK),
                        Durations.times(Duration.between(began, ended), REST_TO_DURATION));
        var length = Collections.max(rests);
        rest =
                new Rest(
                        length,
                        Collections.max(List.of(rest.end(), ended.plus(LEAST_REST))),
                        ended.plus(length));
    }

    /// @param bytes of the log behind the newest snapshot
    /// @param elements that these bytes change
    /// @param newest the size of that snapshot
    boolean isReached(long bytes, long elements, long newest, Instant now) {
        if (!scales) {
            return bytes >= least;
        }
        var changes = elements + bytes / LOG_BYTES_FOR_CHANGE;
        measureRate(changes, now);
        var limit = Math.max(LEAST_CHANGES, newest / SNAPSHOT_BYTES_FOR_CHANGE);
        return bytes >= Math.max(least, LOG_TO_SNAPSHOT * newest)
                || (changes >= limit && hasRested(limit, now));
    }

    private void measureRate(long changes, Instant now) {
        var seconds = now.getEpochSecond() - periodBegan.getEpochSecond();
        if (seconds >= PERIOD.toSeconds()) {
            if (changes >= changesBeforePeriod) {
                changesPerSecond = (changes - changesBeforePeriod) / seconds;
            }
            changesBeforePeriod = changes;
            periodBegan = now;
        }
    }

    /// A rest ends early after a bulk load, because the next snapshot is then far away.
    private boolean hasRested(long limit, Instant now) {
        var current = rest;
        var isCalm = changesPerSecond * current.length().toSeconds() < limit;
        return !now.isBefore(current.end()) || (isCalm && !now.isBefore(current.earliestEnd()));
    }
}
