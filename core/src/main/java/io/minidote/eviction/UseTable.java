package io.minidote.eviction;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;

/// The time and frequency of the last uses of keys, in 10 to 20 bytes a key.
///
/// A key's hash selects a group of eight entries. An entry has the other bits of the hash, a
/// frequency and a time. A new key replaces the least valuable entry of its group. A key without an
/// entry counts as never used. Threads take no lock, so one of two simultaneous uses may be lost.
///
/// The frequency grows with the logarithm of the uses, and shrinks by one in each idle minute.
final class UseTable {

    private static final int GROUP = 8;
    private static final int MOST_ENTRIES = 1 << 28;

    /// The bits of a hash that don't select a group of the smallest table.
    private static final int TAG_BITS = 19;

    /// Milliseconds of four years. Only differences count, so they may wrap.
    private static final int TIME_BITS = 37;

    private static final long TIME = (1L << TIME_BITS) - 1;
    private static final int TAG_SHIFT = TIME_BITS + Byte.SIZE;

    /// The frequency of a key at its first use.
    private static final int NEW = 5;

    private static final int MOST = 255;
    private static final int GROWTH = 10;
    private static final long GOLDEN = 0x9E37_79B9_7F4A_7C15L;

    private final boolean counts;
    private volatile long[] entries = new long[GROUP << Integer.SIZE - TAG_BITS];
    private long draws;

    /// @param counts whether frequencies are needed
    UseTable(boolean counts) {
        this.counts = counts;
    }

    /// A hash of 32 bits. It follows the key's place, so a walk through a bucket reads the entries
    /// in order.
    static long hash(Bytes bucket, Bytes key) {
        return hash(bucket, (int) PersistentMap.place(key));
    }

    static long hash(Bytes bucket, int place) {
        return place + bucket.hashCode() * GOLDEN & 0xFFFF_FFFFL;
    }

    /// Spreads consecutive numbers over all bits.
    static long scatter(long number) {
        var mixed = number * GOLDEN;
        return (mixed ^ mixed >>> 32) * GOLDEN;
    }

    private static int group(long hash, long[] all) {
        return (int) (hash * all.length >>> 32) & -GROUP;
    }

    private static int index(long hash, long[] all) {
        var first = group(hash, all);
        for (var i = first; i < first + GROUP; i++) {
            if (all[i] >>> TAG_SHIFT == (hash & (1 << TAG_BITS) - 1) && all[i] != 0) {
                return i;
            }
        }
        return -1;
    }

    /// @param pause the milliseconds since the last use from which this one counts for the
    ///   frequency
    void note(long hash, long millis, int pause) {
        var all = entries;
        var index = index(hash, all);
        long frequency = NEW;
        if (index < 0) {
            index = weakest(all, group(hash, all), millis);
        } else if (counts) {
            frequency = frequency(all[index], millis);
            var odds = Math.max(0, frequency - NEW) * GROWTH + 1;
            if (frequency < MOST
                    && idle(all[index], millis) >= pause
                    && (scatter(++draws) >>> 32) % odds == 0) {
                frequency++;
            }
        }
        all[index] = hash << TAG_SHIFT | frequency << TIME_BITS | millis & TIME;
    }

    private int weakest(long[] all, int first, long millis) {
        var weakest = first;
        var least = Long.MAX_VALUE;
        for (var i = first; i < first + GROUP; i++) {
            var worth = worthOf(all[i], millis);
            if (worth < least) {
                least = worth;
                weakest = i;
            }
        }
        return weakest;
    }

    /// The entry of a key, or 0.
    long find(long hash) {
        var all = entries;
        var index = index(hash, all);
        return index < 0 ? 0 : all[index];
    }

    void remove(long hash) {
        var all = entries;
        var index = index(hash, all);
        if (index >= 0) {
            all[index] = 0;
        }
    }

    long worth(long hash, long millis) {
        return worthOf(find(hash), millis);
    }

    private long worthOf(long entry, long millis) {
        if (entry == 0) {
            return 0;
        }
        var used = TIME + millis - idle(entry, millis);
        return counts ? used + ((long) frequency(entry, millis) << TIME_BITS) : used;
    }

    static int frequency(long entry, long millis) {
        return entry == 0
                ? NEW
                : (int) Math.max(0, (entry >>> TIME_BITS & MOST) - idle(entry, millis) / 60_000);
    }

    private static long idle(long entry, long millis) {
        return Math.max(0, millis - entry << Long.SIZE - TIME_BITS >> Long.SIZE - TIME_BITS);
    }

    /// Doubles the table until it has room for `keys`. One more bit of the hash splits each group.
    void grow(long keys) {
        for (var old = entries;
                keys + keys / 4 > old.length && old.length < MOST_ENTRIES;
                old = entries) {
            var all = new long[2 * old.length];
            var bit = TAG_SHIFT + Integer.numberOfLeadingZeros(old.length / GROUP);
            for (var i = 0; i < old.length; i++) {
                var half = (int) (old[i] >>> bit & 1);
                all[i + (i & -GROUP) + half * GROUP] = old[i];
            }
            entries = all;
        }
    }
}
