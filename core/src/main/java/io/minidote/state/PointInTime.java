package io.minidote.state;

import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import java.time.Instant;

/// An earlier moment of a replica.
public sealed interface PointInTime {

    /// The state with exactly the events in `clock`.
    record Had(VectorClock clock) implements PointInTime {}

    /// The state that this replica showed at `time`.
    ///
    /// @param strict whether a time before all data, or in the future, is refused; otherwise it
    ///   means no data, or the present data
    record At(Instant time, boolean strict) implements PointInTime {
        public At(Instant time) {
            this(time, true);
        }
    }

    /// The clock that must be published before the state can be made.
    default VectorClock atLeast() {
        return this instanceof Had(var clock) ? clock : VectorClock.EMPTY;
    }

    /// The same moment, with the entries that [Membership#abridged] has left out of a clock.
    default PointInTime completed(Membership membership) {
        return this instanceof Had(var clock) ? new Had(membership.completed(clock)) : this;
    }

    /// Whether all events of a saved state belong to this moment.
    default boolean follows(SavedState saved, LogTimes times) {
        return switch (this) {
            case Had(var clock) -> clock.covers(saved.view().clock());
            case At(var time, _) -> !times.shownAt(saved).isAfter(time);
        };
    }
}
