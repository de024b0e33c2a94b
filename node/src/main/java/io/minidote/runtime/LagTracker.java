package io.minidote.runtime;

import io.minidote.base.Durations;
import io.minidote.clock.VectorClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Published clocks with their times. They show how long ago this node published a given state.
///
/// Older moments are thinned out, so their number grows with the logarithm of the age. A lag of `t`
/// is exact to a sixteenth of `t`, or to the time between two records.
public final class LagTracker {

    /// The lag of a replica.
    ///
    /// @param time maximum time for which this node has shown an update that the other lacks
    /// @param orMore whether it may be longer: the replica's state is older than the first record
    public record Lag(Duration time, boolean orMore) {
        public static final Lag NONE = new Lag(Duration.ZERO, false);
    }

    /// @param until the last time at which this was the published clock
    private record Moment(Instant until, VectorClock shown) {}

    private static final int FINENESS = 16;

    /// Ascending in both, each clock larger than the one before.
    private final List<Moment> moments = new ArrayList<>();

    private Instant began = Instant.MAX;

    /// Records the published clock. If it is not larger than the last one, the earlier records are
    /// dropped: they belong to another replica.
    synchronized void note(Instant now, VectorClock shown) {
        if (!moments.isEmpty() && !shown.covers(moments.getLast().shown())) {
            moments.clear();
        }
        if (moments.isEmpty()) {
            began = now;
        } else if (moments.getLast().shown().equals(shown)) {
            moments.removeLast();
        }
        moments.add(new Moment(now, shown));
        thin(now);
    }

    private void thin(Instant now) {
        for (var i = moments.size() - 2; i > 0; i--) {
            var next = moments.get(i + 1).until();
            var gap = Duration.between(moments.get(i - 1).until(), next);
            if (Durations.times(gap, FINENESS).compareTo(Duration.between(next, now)) < 0) {
                moments.remove(i);
            }
        }
    }

    /// The lag of a replica with the clock `has` behind the published clock `shown`.
    synchronized Lag behind(Instant now, VectorClock shown, VectorClock has) {
        if (has.covers(shown)) {
            return Lag.NONE;
        }
        for (var moment : moments.reversed()) {
            if (has.covers(moment.shown())) {
                return new Lag(Duration.between(moment.until(), now), false);
            }
        }
        return new Lag(moments.isEmpty() ? Duration.ZERO : Duration.between(began, now), true);
    }

    /// Number of records.
    synchronized int size() {
        return moments.size();
    }
}
