package io.minidote.cli.server;

import java.time.Duration;

/// Measures how long a node has been without load and without a change of its data.
///
/// Times are milliseconds since the start.
final class Idleness {

    /// Up to this time, a load may only have paused.
    static final long PAUSE_MILLIS = Duration.ofMinutes(1).toMillis();

    /// The end of the latest load or change, and the weight of the data then.
    private long since;

    private long weightThen;

    /// Notes the time since the previous look.
    void look(boolean hasLoad, long weight, long now) {
        if (hasLoad || Math.abs(weight - weightThen) >= HeapRoom.LEAST_ROOM) {
            since = now;
            weightThen = weight;
        }
    }

    long millis(long now) {
        return now - since;
    }

    /// Whether a collection that has not helped is worth another try. The rests double while
    /// nothing changes.
    boolean allowsRetry(long triedAt, long now) {
        return now - triedAt >= (millis(now) - PAUSE_MILLIS) / 2;
    }
}
