package io.minidote.doors.redis.connection;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/// Decides whether updates begin or are given up, whichever thread comes first. The updates of a
/// batch share one: each atomic change makes the writer wait until its records have reached memory.
final class UpdateGate {

    /// The value of [#state] if nothing is assigned, which saves a volatile write.
    private static final int WAITS = 0;

    private static final int HAS_BEGUN = 1;
    private static final int IS_GIVEN_UP = 2;

    private static final AtomicIntegerFieldUpdater<UpdateGate> STATE =
            AtomicIntegerFieldUpdater.newUpdater(UpdateGate.class, "state");

    private volatile int state;

    /// @return false if the updates were given up
    boolean begin() {
        return state == HAS_BEGUN || STATE.compareAndSet(this, WAITS, HAS_BEGUN);
    }

    /// Prevents that the updates run.
    ///
    /// @return false if they have begun
    boolean giveUp() {
        return STATE.compareAndSet(this, WAITS, IS_GIVEN_UP);
    }
}
