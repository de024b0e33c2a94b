package io.minidote.runtime;

import io.minidote.base.Durations;
import io.minidote.broadcast.Frame;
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

    /// An update with many elements counts as one more change for this many bytes.
    private static final int FRAME_BYTES_FOR_CHANGE = 256;

    /// No effect is shorter. A frame with more dots has reserved them for elements or parts.
    private static final int EFFECT_BYTES = 8;

    /// Snapshots that only shorten the replay get a twentieth of a processor, and a third of a slow
    /// disk.
    private static final int REST_TO_WORK = 19;

    private static final int REST_TO_DURATION = 2;
    private static final Duration LEAST_REST = Duration.ofSeconds(10);

    private final long least;
    private final boolean scales;
    private volatile Instant restsUntil;

    /// @param least `snapshot.log-bytes`
    /// @param scales false if the operator has set it
    SnapshotThreshold(long least, boolean scales, Instant now) {
        this.least = least;
        this.scales = scales;
        restsUntil = now.plus(LEAST_REST);
    }

    /// An estimate of the work of replaying a frame.
    static int changes(Frame frame) {
        var bytes = frame.bytes().length();
        return Math.min(frame.dots(), 1 + bytes / EFFECT_BYTES) + bytes / FRAME_BYTES_FOR_CHANGE;
    }

    /// A snapshot has ended.
    ///
    /// @param work its processor time
    void wrote(Instant began, Instant ended, Duration work) {
        var rests =
                List.of(
                        LEAST_REST,
                        Durations.times(work, REST_TO_WORK),
                        Durations.times(Duration.between(began, ended), REST_TO_DURATION));
        restsUntil = ended.plus(Collections.max(rests));
    }

    /// @param bytes of the log behind the newest snapshot
    /// @param changes in these bytes
    /// @param newest the size of that snapshot
    boolean isReached(long bytes, long changes, long newest, Instant now) {
        if (!scales) {
            return bytes >= least;
        }
        return bytes >= Math.max(least, LOG_TO_SNAPSHOT * newest)
                || (changes >= Math.max(LEAST_CHANGES, newest / SNAPSHOT_BYTES_FOR_CHANGE)
                        && !now.isBefore(restsUntil));
    }
}
