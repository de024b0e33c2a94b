package io.minidote.cli.server;

import java.time.Duration;

/// Measures how long a node has been without load and without a change of its data.
///
/// Times are milliseconds since the start.
///
/// An idle node ends its periodic collections. Later garbage then stays until G1 needs its room.
final class Idleness {

    /// Up to this time, a load may only have paused.
    static final long PAUSE_MILLIS = Duration.ofMinutes(1).toMillis();

    /// Steady data changes by less than this share of its weight in [#weights].
    private static final int STEADY_SHARE = 64;

    /// A ring of the weights of the data at the looks of half a minute.
    private final long[] weights = new long[3 * HeapRoom.LOOKS];

    private int oldest;

    /// Whether the data has been steady since the last seconds of the latest load.
    private boolean isSteady;

    /// The end of the latest load or change, and the weight of the data then.
    private long since;

    private long weightThen;

    /// Notes the time since the previous look.
    void look(boolean hasLoad, long weight, long now) {
        isSteady =
                (hasLoad || isSteady) && Math.abs(weight - weights[oldest]) < weight / STEADY_SHARE;
        weights[oldest] = weight;
        oldest = (oldest + 1) % weights.length;
        if (hasLoad || Math.abs(weight - weightThen) >= HeapRoom.LEAST_ROOM) {
            since = now;
            weightThen = weight;
        }
    }

    long millis(long now) {
        return now - since;
    }

    /// Whether a load has just ended that will probably return. One that adds or removes much data,
    /// such as an import, will not.
    boolean isPause(long now) {
        return isSteady && millis(now) > 0 && millis(now) < PAUSE_MILLIS;
    }

    /// The heap has begun to shrink, so waiting for the load would save nothing.
    void endPause() {
        isSteady = false;
    }

    /// Whether a collection that has not helped is worth another try. The rests double while
    /// nothing changes.
    boolean allowsRetry(long triedAt, long now) {
        return now - triedAt >= (millis(now) - PAUSE_MILLIS) / 2;
    }
}
