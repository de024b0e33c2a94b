package io.minidote.base;

/// A stable radix sort of keys with values, without an object for a pair. The JDK sorts only single
/// numbers, and its compilation alone would be a large part of a start.
final class PairSort {
    /// Up to this number of pairs are sorted by insertion.
    private static final int FEW = 24;

    /// Maximum bits of a digit. The ends of more groups would not fit into the processor's cache.
    private static final int DIGIT = 10;

    private final long[] keys;
    private final long[] values;
    private final long[] spareKeys;
    private final long[] spareValues;

    private PairSort(long[] keys, long[] values, int size) {
        this.keys = keys;
        this.values = values;
        spareKeys = new long[size];
        spareValues = new long[size];
    }

    /// Sorts the first `size` keys, and moves their values with them.
    static void sort(long[] keys, long[] values, int size) {
        if (size <= FEW) {
            insert(keys, values, 0, size);
        } else {
            new PairSort(keys, values, size).sort(0, size);
        }
    }

    private void sort(int from, int to) {
        var ends = group(from, to);
        var begin = from;
        for (var end : ends) {
            if (end - begin > FEW) {
                sort(begin, end);
            } else {
                insert(keys, values, begin, end);
            }
            begin = end;
        }
    }

    /// Groups pairs by the first digit in which their keys differ.
    ///
    /// @return the ends of the groups; none if all keys are equal
    private int[] group(int from, int to) {
        var least = keys[from];
        var greatest = least;
        for (var i = from; i < to; i++) {
            least = Math.min(least, keys[i]);
            greatest = Math.max(greatest, keys[i]);
        }
        if (least == greatest) {
            return new int[0];
        }
        var shift =
                Math.max(
                        0,
                        BitCursor.width(greatest - least)
                                - Math.min(DIGIT, BitCursor.width(to - from) - 1));
        var next = new int[(int) (greatest - least >>> shift) + 1];
        count(from, to, least, shift, next);
        move(from, to, least, shift, next);
        return next;
    }

    /// @param starts receives the start of each group
    private void count(int from, int to, long least, int shift, int[] starts) {
        for (var i = from; i < to; i++) {
            starts[(int) (keys[i] - least >>> shift)]++;
        }
        for (int digit = 0, start = from; digit < starts.length; digit++) {
            var size = starts[digit];
            starts[digit] = start;
            start += size;
        }
    }

    /// @param next the next position in each group
    private void move(int from, int to, long least, int shift, int[] next) {
        System.arraycopy(keys, from, spareKeys, 0, to - from);
        System.arraycopy(values, from, spareValues, 0, to - from);
        for (var i = 0; i < to - from; i++) {
            var at = next[(int) (spareKeys[i] - least >>> shift)]++;
            keys[at] = spareKeys[i];
            values[at] = spareValues[i];
        }
    }

    private static void insert(long[] keys, long[] values, int from, int to) {
        for (var i = from + 1; i < to; i++) {
            var key = keys[i];
            var value = values[i];
            var at = i;
            for (; at > from && keys[at - 1] > key; at--) {
                keys[at] = keys[at - 1];
                values[at] = values[at - 1];
            }
            keys[at] = key;
            values[at] = value;
        }
    }
}
