package io.minidote.runtime;

import java.time.Duration;
import java.time.Instant;

/// The size of the log at which the next snapshot is due. A size set by the operator is used as it
/// is.
///
/// A large snapshot is written less often, because it costs a busy node much. But a start needs
/// several times as long for a log as for a snapshot of its size. So an idle time, as after an
/// import, is used for an early one.
final class SnapshotThreshold {
    static final Duration IDLE = Duration.ofSeconds(7);

    /// The threshold in sizes of the newest snapshot.
    private static final int LOG_TO_SNAPSHOT = 2;

    /// At an idle node it is this fraction of `snapshot.log-bytes`, or this one of the newest
    /// snapshot.
    private static final int OF_LEAST = 8;

    private static final int OF_SNAPSHOT = 16;

    private final long least;
    private final boolean scales;
    private long appended = -1;
    private Instant idleFrom = Instant.MAX;
    private boolean isIdle;

    /// @param least `snapshot.log-bytes`
    /// @param scales false if the operator has set it
    SnapshotThreshold(long least, boolean scales) {
        this.least = least;
        this.scales = scales;
    }

    /// @param total the bytes that were appended to the log so far
    void note(long total, Instant now) {
        if (total != appended) {
            appended = total;
            idleFrom = now.plus(IDLE);
        }
        isIdle = !now.isBefore(idleFrom);
    }

    boolean isIdle() {
        return isIdle;
    }

    /// @param newest the size of the newest snapshot
    long bytes(long newest) {
        if (!scales) {
            return least;
        }
        return isIdle
                ? Math.max(least / OF_LEAST, newest / OF_SNAPSHOT)
                : Math.max(least, LOG_TO_SNAPSHOT * newest);
    }
}
