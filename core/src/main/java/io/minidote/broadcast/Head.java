package io.minidote.broadcast;

import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;

/// The end of one origin's stream: the next transaction's bytes build on it.
///
/// @param counter the last dot of the origin's latest transaction; 0 before the first
/// @param after that transaction's `after`; empty once a retired origin's fold mark is stable
/// @param time its time
public record Head(long counter, VectorClock after, HybridTime time) {

    public static final Head START = new Head(0, VectorClock.EMPTY, HybridTime.ZERO);

    public static Head of(Tagged<?> tagged) {
        return new Head(tagged.last().counter(), tagged.after(), tagged.time());
    }
}
