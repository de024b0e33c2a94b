package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;

/// A key that was read, to know later whether it is still unchanged.
///
/// @param since the clock of the view that was looked at
/// @param held whether the key showed anything there
/// @param returns the [io.minidote.state.View#returns] of that view
public record ReadMark(Bytes bucket, Bytes key, VectorClock since, boolean held, long returns) {

    /// A key that was read at another replica, whose count of returns means nothing here.
    public ReadMark(Bytes bucket, Bytes key, VectorClock since, boolean held) {
        this(bucket, key, since, held, Long.MAX_VALUE);
    }
}
