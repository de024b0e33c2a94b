package io.minidote.state;

import io.minidote.base.Weighed;

/// Number of keys that clients see, and of those among them that expire.
///
/// @param dues sum of the expiry times, in milliseconds since [#ORIGIN]
public record KeyCount(int keys, int expiring, long dues) implements Weighed {

    static final KeyCount NONE = new KeyCount(0, 0, 0);

    /// One key that does not expire.
    static final KeyCount LASTING = new KeyCount(1, 0, 0);

    /// The beginning of 2025, so that sums stay far from the limits of their 64 bits.
    private static final long ORIGIN = 1_735_689_600_000L;

    /// Maximum distance from [#ORIGIN]. A time further away counts as this one.
    private static final long FURTHEST = 1L << 40;

    /// One key that expires.
    static KeyCount until(long millis) {
        return new KeyCount(1, 1, Math.clamp(millis - ORIGIN, -FURTHEST, FURTHEST));
    }

    KeyCount plus(KeyCount other) {
        return new KeyCount(keys + other.keys, expiring + other.expiring, dues + other.dues);
    }

    /// Average remaining time to live of the keys that expire, in milliseconds.
    ///
    /// @param millis the current time, since 1970
    public long averageLife(long millis) {
        return expiring == 0 ? 0 : Math.max(0, dues / expiring + ORIGIN - millis);
    }

    @Override
    public long weight() {
        return Weighed.object(16);
    }
}
