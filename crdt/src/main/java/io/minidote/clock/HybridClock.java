package io.minidote.clock;

import java.time.Duration;
import java.time.Instant;

/// Gives out hybrid times: each later than all it has given and all it has followed, unless these
/// are too far ahead of the time of day.
///
/// Such a remote time is not followed, so that one wrong clock does not drag the others with it; it
/// is counted, and the effect that carried it is applied all the same. Such an own time is dropped
/// when the clock is corrected. After a smaller correction, the times stand nearly still until the
/// time of day has caught up.
public final class HybridClock {

    /// Time that is no further ahead is waited for.
    private static final Duration SOON = Duration.ofSeconds(5);

    private final Duration maxDrift;

    /// Later times come from a wrong clock.
    private HybridTime horizon = new HybridTime(Long.MAX_VALUE);

    /// The latest that was given or followed.
    private HybridTime last;

    /// What is given is later than this, too.
    private HybridTime reached = HybridTime.ZERO;

    /// The latest that was ever given, followed or reached.
    private HybridTime latest = HybridTime.ZERO;

    private long notFollowed;

    /// @param last the high mark of what this replica has given or followed before
    public HybridClock(HybridTime last, Duration maxDrift) {
        this.last = last;
        this.maxDrift = maxDrift;
    }

    public HybridTime last() {
        return last;
    }

    /// The latest time that others can have been told. It stays ahead when a clock is corrected.
    public HybridTime latest() {
        return latest.max(last);
    }

    /// How many remote times were too far ahead to be followed.
    public long notFollowed() {
        return notFollowed;
    }

    /// The latest time that a right clock can have given, as of the last [#tick].
    public HybridTime horizon() {
        return horizon;
    }

    /// Drops the times of a clock that was ahead, and has been corrected to `now`.
    public void tick(Instant now) {
        horizon = HybridTime.at(now.plus(maxDrift).plus(SOON));
        if (last.compareTo(horizon) > 0) {
            latest = latest();
            last = HybridTime.at(now);
        }
        if (reached.millis() - now.toEpochMilli() > SOON.toMillis()) {
            reached = HybridTime.at(now);
        }
    }

    public HybridTime next(Instant now) {
        last = last.max(reached).next().max(HybridTime.at(now));
        return last;
    }

    /// Each time given from now on is later than this, unless the clock is corrected.
    public void reach(Instant now) {
        latest = latest().max(HybridTime.at(now));
        reached = reached.max(HybridTime.at(now));
    }

    public void follow(HybridTime remote, Instant now) {
        if (remote.instant().isAfter(now.plus(maxDrift))) {
            notFollowed++;
        } else {
            last = last.max(remote);
        }
    }
}
