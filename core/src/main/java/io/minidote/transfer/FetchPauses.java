package io.minidote.transfer;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The pauses before the next fetch of a state. Each attempt costs a donor a whole state.
final class FetchPauses {

    /// A donor whose latest states have not matched the members or the history here. That can last
    /// as long as a partition.
    ///
    /// @param pause after the next such state, in intervals
    private record Mismatch(ReplicaId donor, Instant notBefore, int pause) {}

    private final Duration interval;

    /// The earliest time of the next transfer from any donor.
    private Instant notBefore = Instant.EPOCH;

    /// In intervals. It grows, so that a broken disk does not keep the donors busy.
    private int afterDamage;

    private @Nullable Mismatch mismatch;

    FetchPauses(Duration interval) {
        this.interval = interval;
    }

    /// Whether no donor may be asked yet.
    boolean holdsAll(Instant now) {
        return now.isBefore(notBefore);
    }

    /// Whether this donor may not be asked yet, because its state has not matched.
    boolean holds(ReplicaId donor, Instant now) {
        return mismatch != null && mismatch.donor.equals(donor) && now.isBefore(mismatch.notBefore);
    }

    /// The file of a state was damaged.
    void damaged(Instant now) {
        notBefore = later(now, afterDamage);
        afterDamage = Math.min(2 * afterDamage + 1, StateRetries.SHORTEST_REST);
    }

    /// The file of a state was read whole.
    void loaded() {
        afterDamage = 0;
    }

    /// A state had no room in the memory or on the disk.
    void refused(Duration took, Instant now) {
        notBefore = later(now, StateRetries.rest(took, interval));
    }

    void mismatched(ReplicaId donor, Duration took, Instant now) {
        var pause = mismatch != null && mismatch.donor.equals(donor) ? mismatch.pause : 0;
        var next = Math.min(2 * pause + 1, StateRetries.rest(took, interval));
        mismatch = new Mismatch(donor, later(now, pause), next);
    }

    void matched() {
        mismatch = null;
    }

    private Instant later(Instant now, int intervals) {
        return now.plus(Durations.times(interval, intervals));
    }
}
