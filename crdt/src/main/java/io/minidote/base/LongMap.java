package io.minidote.base;

/// A map from evenly distributed numbers, such as hashes, to positive numbers, without an object
/// for each entry. Not thread-safe.
public final class LongMap {

    /// The value of a key that is absent.
    public static final long NONE = 0;

    private static final int SMALLEST = 16;

    /// Each key with its value, as near behind its own place as there was room.
    private long[] pairs = new long[SMALLEST];

    private int size;

    public boolean isEmpty() {
        return size == 0;
    }

    public long get(long key) {
        return pairs[find(key) + 1];
    }

    private int find(long key) {
        var at = wrapped(2 * key);
        while (pairs[at + 1] != NONE && pairs[at] != key) {
            at = wrapped(at + 2L);
        }
        return at;
    }

    private int wrapped(long index) {
        return (int) index & pairs.length - 1;
    }

    /// @return whether the key was absent
    public boolean putIfAbsent(long key, long value) {
        var at = find(key);
        if (pairs[at + 1] != NONE) {
            return false;
        }
        pairs[at] = key;
        pairs[at + 1] = value;
        if (++size > pairs.length / 3) {
            resize(2 * pairs.length);
        }
        return true;
    }

    /// @return the value that the key had
    public long remove(long key) {
        var gap = find(key);
        var value = pairs[gap + 1];
        if (value == NONE) {
            return NONE;
        }
        for (var at = wrapped(gap + 2L); pairs[at + 1] != NONE; at = wrapped(at + 2L)) {
            if (wrapped(at - 2 * pairs[at]) >= wrapped((long) at - gap)) {
                pairs[gap] = pairs[at];
                pairs[gap + 1] = pairs[at + 1];
                gap = at;
            }
        }
        pairs[gap + 1] = NONE;
        if (--size < pairs.length / 16 && pairs.length > SMALLEST) {
            resize(pairs.length / 2);
        }
        return value;
    }

    private void resize(int length) {
        var old = pairs;
        pairs = new long[length];
        for (var from = 0; from < old.length; from += 2) {
            if (old[from + 1] != NONE) {
                var at = find(old[from]);
                pairs[at] = old[from];
                pairs[at + 1] = old[from + 1];
            }
        }
    }
}
