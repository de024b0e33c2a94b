package io.minidote.transfer;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Status;
import java.time.Duration;
import java.time.Instant;

/// The bytes and the recent rate of one transfer.
final class TransferMeter {

    /// Number of intervals for which a transfer is worth waiting for its peer, although another
    /// peer could take its place.
    static final int OUTAGE = 75;

    /// Number of intervals without progress after which both sides delete their files.
    private static final int KEPT = 600;

    /// The same if the receiver is an edge: a day.
    private static final int KEPT_FOR_EDGE = 86_400;

    /// A transfer is cheap to repeat if the bytes of fewer messages have arrived, and have taken
    /// fewer intervals. On a thin link, even few bytes are costly.
    private static final int FEW_MESSAGES = 4;

    private static final int FEW_INTERVALS = 5;

    /// Number of intervals between two lines in the log.
    private static final int LOG_EVERY = 10;

    private final ExchangeLimits limits;
    private final Instant began;
    private long bytes;
    private long total;
    private long rate;
    private long sampled;
    private Instant sampledAt;
    private int samples;

    /// The intervals in which the first and the latest bytes have arrived.
    private int firstArrival;

    private int latestArrival;

    TransferMeter(ExchangeLimits limits, Instant now) {
        this.limits = limits;
        began = now;
        sampledAt = now;
    }

    long bytes() {
        return bytes;
    }

    void advanceTo(long arrived) {
        firstArrival = bytes == 0 ? samples : firstArrival;
        latestArrival = samples;
        bytes = arrived;
    }

    /// Counts bytes that have arrived before a restart.
    void resumeAt(long stored) {
        bytes = stored;
        sampled = stored;
    }

    long total() {
        return total;
    }

    void expect(long size) {
        total = size;
    }

    boolean isCheapToRepeat() {
        return bytes < (long) FEW_MESSAGES * limits.messageBytes()
                && latestArrival - firstArrival < FEW_INTERVALS;
    }

    /// @return whether a line in the log is due
    boolean tick(Instant now) {
        if (now.isBefore(sampledAt.plus(limits.retryAfter()))) {
            return false;
        }
        var millis = Math.max(1, Duration.between(sampledAt, now).toMillis());
        var latest = Math.max(0, bytes - sampled) * 1000 / millis;
        rate = rate == 0 ? latest : (2 * rate + latest) / 3;
        sampled = bytes;
        sampledAt = now;
        return ++samples % LOG_EVERY == 0;
    }

    Status.Transfer status(ReplicaId peer, Status.Transfer.Stage stage) {
        var isFlowing = stage == Status.Transfer.Stage.COPYING;
        return new Status.Transfer(
                peer, stage, bytes, total == 0 ? 0 : Math.max(bytes, total), isFlowing ? rate : 0);
    }

    /// Such as `12.0 MiB in 3 s`.
    String summary(Instant now) {
        return "%s in %d s"
                .formatted(Status.Transfer.size(bytes), Duration.between(began, now).toSeconds());
    }

    /// The number of intervals for which the files of a transfer are kept without progress.
    static int kept(boolean isForEdge) {
        return isForEdge ? KEPT_FOR_EDGE : KEPT;
    }
}
