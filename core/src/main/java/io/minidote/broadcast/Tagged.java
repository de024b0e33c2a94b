package io.minidote.broadcast;

import io.minidote.base.Invariant;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;

/// A payload with its name, dependencies and time in the broadcast.
///
/// @param first the dot of the payload's first change
/// @param dots the number of its consecutive dots; clocks advance over all of them at once
/// @param after its origin's clock at the commit: a replica delivers the payload only when its own
///   clock covers this one. It never decreases along one origin, and has all earlier dots of it
/// @param seen the clock of the view on which it was made: the same as `after`, or older
/// @param time the time of the commit
/// @param runs a mark of the runs of other origins that `after` has entered since the previous
///   transaction of its origin, or [#NO_NEW_RUNS], or [#UNNAMED_RUNS]
public record Tagged<P>(
        Dot first,
        int dots,
        VectorClock after,
        VectorClock seen,
        HybridTime time,
        int runs,
        P payload) {

    /// The transaction says nothing about the runs that it depends on.
    public static final int UNNAMED_RUNS = 0;

    /// Its dependencies continue the runs of the previous transaction's. All marks are larger.
    public static final int NO_NEW_RUNS = 1;

    /// In place of a mark: a scoped edge has only a part of the payload. So its frame differs from
    /// that of its origin.
    public static final int FILTERED = -1;

    /// The same if it has no part. Its dots may be those of many transactions, and its clocks are
    /// lower bounds.
    public static final int SKIPPED = -2;

    public Tagged {
        Invariant.check(dots >= 1, "a transaction takes at least one dot, not %s", dots);
        Invariant.check(
                after.get(first.replica()) == first.counter() - 1,
                "%s does not follow %s without a gap",
                first,
                after);
        Invariant.check(after.covers(seen), "%s saw %s, which its %s lacks", first, seen, after);
    }

    public Tagged(
            Dot first, int dots, VectorClock after, VectorClock seen, HybridTime time, P payload) {
        this(first, dots, after, seen, time, UNNAMED_RUNS, payload);
    }

    public Dot last() {
        return first.plus(dots - 1L);
    }

    /// Whether it is [#FILTERED] or [#SKIPPED].
    public boolean isFiltered() {
        return runs < UNNAMED_RUNS;
    }

    public Tagged<P> filtered() {
        return new Tagged<>(first, dots, after, seen, time, FILTERED, payload);
    }

    /// The same tags with another payload.
    public <Q> Tagged<Q> with(Q payload) {
        return new Tagged<>(first, dots, after, seen, time, runs, payload);
    }
}
