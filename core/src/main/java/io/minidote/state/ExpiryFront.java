package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.HybridTime;

/// The progress of a walk through the expiries, in the order of their times and then of the keys'
/// addresses. Any number of keys can expire in one millisecond, so a walk can pause within it.
///
/// A step counts and reports at most 10,000 expired keys, because it has to read each record. Until
/// the walk has caught up, the numbers of keys are too high.
///
/// @param last the last address that has reached `millis`. The others are a millisecond behind
public record ExpiryFront(long millis, long last) {

    private static final long ALL = Long.MAX_VALUE;

    public static final ExpiryFront START = at(0);

    /// All keys have reached this time.
    public static ExpiryFront at(long millis) {
        return new ExpiryFront(millis, ALL);
    }

    /// A walk has paused after this address.
    public static ExpiryFront paused(long millis, long last) {
        return new ExpiryFront(millis, Math.min(last, ALL - 1));
    }

    /// The [places][PersistentMap#place] of a bucket and a key in one number. Keys may share it.
    public static long address(long bucket, int key) {
        return bucket << Integer.SIZE | Integer.toUnsignedLong(key);
    }

    public boolean isPaused() {
        return last != ALL;
    }

    /// The time that all keys have reached.
    public long common() {
        return isPaused() ? millis - 1 : millis;
    }

    /// The time that the keys at an address have reached.
    public long millisOf(long address) {
        return address <= last ? millis : millis - 1;
    }

    public long millisOf(Bytes bucket, Bytes key) {
        return isPaused()
                ? millisOf(address(PersistentMap.place(bucket), (int) PersistentMap.place(key)))
                : millis;
    }

    public HybridTime timeOf(Bytes bucket, Bytes key) {
        return HybridTime.ofMillis(millisOf(bucket, key));
    }

    public boolean isBefore(ExpiryFront other) {
        return millis < other.millis || millis == other.millis && last < other.last;
    }

    public ExpiryFront min(ExpiryFront other) {
        return isBefore(other) ? this : other;
    }

    public ExpiryFront max(ExpiryFront other) {
        return isBefore(other) ? other : this;
    }
}
