package io.minidote.base;

import java.util.Arrays;
import java.util.List;

/// Sorts the entries of a [TreeAppender]'s leaves by order, name and arrival.
///
/// Most of the time goes into loads from all over the leaves. So the orders are sorted apart from
/// them, and an entry is loaded once: to compare it with those of the same order, and to copy it.
final class LeafSort {

    /// Up to this number of entries with one order are sorted by insertion.
    private static final int FEW = 8;

    /// The number of entries that the processor loads at the same time.
    private static final int TOGETHER = 32;

    /// Enough for an index or a position in a leaf of several entries.
    private static final int BITS = 10;

    private static final int MASK = (1 << BITS) - 1;

    private final byte[][] leaves;
    private final long[] orders;

    /// For each entry: the number of its leaf, its index there, and the start and the end of its
    /// body. The end is 0 for the last body of a leaf.
    private final long[] spans;

    private int size;
    private int loadedUpTo;

    /// Never used: without it the compiler would remove the loads in [#load].
    @SuppressWarnings("UnusedVariable")
    private int loaded;

    /// @param count the number of their entries
    LeafSort(List<byte[]> leaves, int count) {
        this.leaves = leaves.toArray(byte[][]::new);
        orders = new long[count];
        spans = new long[count];
        for (var i = 0; i < this.leaves.length; i++) {
            add(i);
        }
    }

    private void add(int number) {
        var leaf = leaves[number];
        var count = TreeLeaf.size(leaf);
        for (var i = 0; i < count; i++) {
            var end = i + 1 < count ? TreeLeaf.start(leaf, i + 1) : 0;
            orders[size] = TreeLeaf.order(leaf, i);
            spans[size++] =
                    (((long) number << BITS | i) << BITS | TreeLeaf.start(leaf, i)) << BITS | end;
        }
    }

    private byte[] leaf(long span) {
        return leaves[(int) (span >>> 3 * BITS)];
    }

    private static int index(long span) {
        return (int) (span >>> 2 * BITS) & MASK;
    }

    private static int start(long span) {
        return (int) (span >>> BITS) & MASK;
    }

    /// Appends the entries in their order. Of several with one order and name it takes the last.
    void into(TreeAppender sorted) {
        PairSort.sort(orders, spans, size);
        for (var rank = 0; rank < size; ) {
            rank = appendOrder(rank, sorted);
        }
    }

    /// Appends the entries with the order at a rank, and returns the rank behind them.
    private int appendOrder(int from, TreeAppender sorted) {
        var to = from + 1;
        while (to < size && orders[to] == orders[from]) {
            to++;
        }
        load(from);
        if (to - from > FEW) {
            sortMany(from, to);
        } else {
            sortFew(from, to);
        }
        for (var rank = from; rank < to; rank++) {
            load(rank);
            var span = spans[rank];
            if (rank + 1 == to || compare(span, spans[rank + 1]) != 0) {
                var leaf = leaf(span);
                var end = (int) span & MASK;
                sorted.add(orders[rank], leaf, start(span), end == 0 ? leaf.length : end);
            }
        }
        return to;
    }

    private void load(int rank) {
        if (rank >= loadedUpTo) {
            loadedUpTo = Math.min(size, rank + TOGETHER);
            var sum = 0;
            for (var i = rank; i < loadedUpTo; i++) {
                sum += leaf(spans[i])[start(spans[i])];
            }
            loaded = sum;
        }
    }

    private void sortFew(int from, int to) {
        for (var i = from + 1; i < to; i++) {
            var span = spans[i];
            var at = i;
            for (; at > from && compare(spans[at - 1], span) > 0; at--) {
                spans[at] = spans[at - 1];
            }
            spans[at] = span;
        }
    }

    private void sortMany(int from, int to) {
        var arrived = Arrays.copyOfRange(spans, from, to);
        var entries = new SortedEntries(arrived.length, true);
        for (var span : arrived) {
            entries.add(leaf(span), index(span));
        }
        entries.sort();
        for (var i = 0; i < arrived.length; i++) {
            spans[from + i] = arrived[entries.arrival(i)];
        }
    }

    /// Compares the names.
    private int compare(long span, long other) {
        var mine = leaf(span);
        var theirs = leaf(other);
        return Arrays.compareUnsigned(
                mine,
                TreeLeaf.nameFrom(mine, start(span)),
                TreeLeaf.nameTo(mine, start(span)),
                theirs,
                TreeLeaf.nameFrom(theirs, start(other)),
                TreeLeaf.nameTo(theirs, start(other)));
    }
}
