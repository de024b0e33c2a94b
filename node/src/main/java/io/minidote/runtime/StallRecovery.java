package io.minidote.runtime;

import java.time.Duration;

/// The time after a stall, in which the doors read the requests that came meanwhile. Times are
/// those of [System#nanoTime].
///
/// After a freeze it lasts until the node has caught up: on a busy machine, a door may get no
/// processor within a fixed time.
record StallRecovery(long began, boolean followsFreeze, boolean awaitsCatchUp) {
    private static final long LEAST_NANOS = Duration.ofSeconds(1).toNanos();

    /// The state without any stall.
    static StallRecovery over(long now) {
        return new StallRecovery(now - LEAST_NANOS, false, false);
    }

    /// A short stall does not hide a freeze whose requests may still be unread.
    StallRecovery stalled(long now, Duration length, boolean isFreeze) {
        var continuesFreeze = followsFreeze && lasts(now - length.toNanos());
        return new StallRecovery(now, isFreeze || continuesFreeze, isFreeze || awaitsCatchUp);
    }

    StallRecovery caughtUp() {
        return new StallRecovery(began, followsFreeze, false);
    }

    /// The part of a wait that has passed since the stall.
    Duration since(Duration wait, long now) {
        return Duration.ofNanos(Math.min(wait.toNanos(), now - began));
    }

    boolean lasts(long now) {
        return awaitsCatchUp || now - began < LEAST_NANOS;
    }

    /// Whether a connection may still have requests from the time of a freeze.
    boolean hasFrozen(long connectedAt, long now) {
        return followsFreeze && lasts(now) && began - connectedAt > LEAST_NANOS;
    }
}
