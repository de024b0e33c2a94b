package io.minidote.base;

import java.util.Arrays;

/// Sorts the entries of [leaves][TreeLeaf] without an object for each. Objects for millions of
/// entries would live long enough for the collector to copy them.
///
/// It sorts numbers that have some bits of an entry's key in front of its index. Entries that agree
/// in these bits are sorted again by the following ones.
final class SortedEntries {

    /// Up to this number of entries are sorted by insertion.
    private static final int FEW = 6;

    /// Names that agree in this many bytes are compared whole.
    private static final int DEEPEST = 256;

    /// Fewer entries fit into the processor's cache.
    private static final int MANY = 8_192;

    private static final int TOGETHER = 64;

    /// Whether the key is order, name and arrival. Otherwise it is name and value.
    private final boolean isByOrder;

    /// The leaf of each entry and its index there, in the order of arrival.
    private final byte[][] leaves;

    private final char[] indexes;

    /// The lowest [#bits] of each are an index of the two other arrays.
    private final long[] sorted;

    private final int bits;
    private int size;
    private int loadedFrom = -TOGETHER;

    /// Never used: without it the compiler would remove the loads in [#expect].
    @SuppressWarnings("UnusedVariable")
    private int loaded;

    SortedEntries(int capacity, boolean isByOrder) {
        this.isByOrder = isByOrder;
        leaves = new byte[capacity][];
        indexes = new char[capacity];
        sorted = new long[capacity];
        bits = Integer.SIZE - Integer.numberOfLeadingZeros(capacity);
    }

    void add(byte[] leaf) {
        for (var i = 0; i < TreeLeaf.size(leaf); i++) {
            add(leaf, i);
        }
    }

    void add(byte[] leaf, int index) {
        leaves[size] = leaf;
        indexes[size] = (char) index;
        sorted[size] = size;
        size++;
    }

    /// The number of entries that were added before the one with this rank.
    int arrival(int rank) {
        return (int) (sorted[rank] & (1L << bits) - 1);
    }

    byte[] leaf(int rank) {
        return leaves[arrival(rank)];
    }

    int index(int rank) {
        return indexes[arrival(rank)];
    }

    /// Announces that the entries from this rank on are read next. They lie all over the memory, so
    /// the processor loads many of them at the same time.
    void expect(int rank) {
        if (size < MANY || rank >= loadedFrom && rank < loadedFrom + TOGETHER) {
            return;
        }
        loadedFrom = rank;
        var to = Math.min(size, rank + TOGETHER);
        var sum = 0;
        for (var i = rank; i < to; i++) {
            sum += leaf(i).length + index(i);
        }
        for (var i = rank; i < to; i++) {
            sum += TreeLeaf.start(leaf(i), index(i));
        }
        for (var i = rank; i < to; i++) {
            sum += leaf(i)[TreeLeaf.start(leaf(i), index(i))];
        }
        loaded = sum;
    }

    void sort() {
        sort(0, size, isByOrder ? -Long.BYTES : 0);
    }

    /// @param depth the bytes of the names in which these entries agree; negative within the order
    private void sort(int from, int to, int depth) {
        if (to - from > 1) {
            expect(from);
        }
        if (to - from <= FEW) {
            insert(from, to);
            return;
        }
        if (depth >= DEEPEST) {
            var all = new Integer[to - from];
            Arrays.setAll(all, i -> arrival(from + i));
            Arrays.sort(all, this::compare);
            for (var i = from; i < to; i++) {
                sorted[i] = all[i - from];
            }
            return;
        }
        var first = word(from, depth);
        var differing = 0L;
        for (var i = from + 1; i < to; i++) {
            if (to - from < size) {
                expect(i);
            }
            differing |= word(i, depth) ^ first;
        }
        var common = Long.numberOfLeadingZeros(differing);
        if (differing == 0) {
            sort(from, to, deeper(depth, Long.SIZE));
            return;
        }
        var start = deeper(depth, common);
        for (var i = from; i < to; i++) {
            sorted[i] = (word(i, start) ^ Long.MIN_VALUE) >> bits << bits | arrival(i);
        }
        Arrays.sort(sorted, from, to);
        for (int begin = from, end = from + 1; end <= to; end++) {
            if (end == to || sorted[end] >> bits != sorted[begin] >> bits) {
                sort(begin, end, deeper(start, Long.SIZE - bits));
                begin = end;
            }
        }
    }

    private static int deeper(int depth, int agreeingBits) {
        var deeper = depth + agreeingBits / Byte.SIZE;
        return depth < 0 ? Math.min(deeper, 0) : deeper;
    }

    /// Eight bytes of an order or a name, filled up with zeros.
    private long word(int rank, int depth) {
        var leaf = leaf(rank);
        if (depth < 0) {
            return (TreeLeaf.order(leaf, index(rank)) ^ Long.MIN_VALUE)
                    << (Long.BYTES + depth) * Byte.SIZE;
        }
        var start = TreeLeaf.start(leaf, index(rank));
        var from = TreeLeaf.nameFrom(leaf, start) + depth;
        return TreeLeaf.word(leaf, from, TreeLeaf.nameTo(leaf, start));
    }

    private void insert(int from, int to) {
        for (var i = from + 1; i < to; i++) {
            var entry = arrival(i);
            var at = i;
            for (; at > from && compare(arrival(at - 1), entry) > 0; at--) {
                sorted[at] = sorted[at - 1];
            }
            sorted[at] = entry;
        }
    }

    private int compare(int a, int b) {
        if (isByOrder) {
            var byKey = TreeLeaf.compare(leaves[a], indexes[a], leaves[b], indexes[b]);
            return byKey != 0 ? byKey : Integer.compare(a, b);
        }
        var byName = TreeLeaf.compareNames(leaves[a], indexes[a], leaves[b], indexes[b]);
        return byName != 0
                ? byName
                : TreeLeaf.compareValues(leaves[a], indexes[a], leaves[b], indexes[b]);
    }
}
