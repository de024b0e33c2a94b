package io.minidote.base;

import java.util.Collections;
import java.util.Iterator;
import java.util.stream.IntStream;

/// Visits the entries of a [ByteTree] in the order of their names.
///
/// Sorting takes 14 bytes for each entry, nearly as much as a short entry itself. So a large tree
/// is divided into ranges of names, which are sorted one at a time. That takes two bytes for each
/// entry.
final class NameOrder {

    /// The least number of entries that is worth a range, and thus a pass over the leaves.
    private static final int RANGE = 1 << 17;

    private static final int MOST_RANGES = 16;

    /// The number of sampled entries for each range.
    private static final int SAMPLES = 64;

    private final ByteTree tree;
    private final int[] sizes;
    private final SortedEntries sample;

    /// The range of each entry, by its rank in the tree.
    private final byte[] ranges;

    private int rank;

    private NameOrder(ByteTree tree, int count) {
        this.tree = tree;
        sizes = new int[count];
        ranges = new byte[tree.size()];
        sample = new SortedEntries(count * SAMPLES, false);
        for (var i = 0; i < count * SAMPLES; i++) {
            var at = tree.at(i * (tree.size() / (count * SAMPLES)));
            sample.add(at.leaf, at.index);
        }
        sample.sort();
        TreeBranch.forEachLeaf(tree.root, this::classify);
    }

    static Iterator<TreeEntry> of(ByteTree tree) {
        var count = Math.min(MOST_RANGES, tree.size() / RANGE);
        if (count <= 1) {
            var all = new SortedEntries(tree.size(), false);
            TreeBranch.forEachLeaf(tree.root, all::add);
            return visit(all, tree.size());
        }
        var order = new NameOrder(tree, count);
        return Iterators.flatMap(
                IntStream.range(0, count).iterator(),
                range -> visit(order.collect(range), order.sizes[range]));
    }

    private void classify(byte[] leaf) {
        for (var i = 0; i < TreeLeaf.size(leaf); i++) {
            var low = 0;
            for (var high = sizes.length; high - low > 1; ) {
                var middle = (low + high) / 2;
                var first = middle * SAMPLES;
                if (TreeLeaf.compareNames(leaf, i, sample.leaf(first), sample.index(first)) < 0) {
                    high = middle;
                } else {
                    low = middle;
                }
            }
            ranges[rank++] = (byte) low;
            sizes[low]++;
        }
    }

    private SortedEntries collect(int range) {
        var entries = new SortedEntries(sizes[range], false);
        var at = tree.at(0);
        for (var i = 0; i < ranges.length; i++) {
            if (ranges[i] == range) {
                at.moveTo(i);
                entries.add(at.leaf, at.index);
            }
        }
        return entries;
    }

    private static Iterator<TreeEntry> visit(SortedEntries entries, int size) {
        if (size == 0) {
            return Collections.emptyIterator();
        }
        entries.sort();
        var entry = new TreeEntry(entries.leaf(0), 0);
        return new Iterator<>() {
            private int rank;

            @Override
            public boolean hasNext() {
                return rank < size;
            }

            @Override
            public TreeEntry next() {
                entries.expect(rank);
                entry.leaf = entries.leaf(rank);
                entry.index = entries.index(rank++);
                return entry;
            }
        };
    }
}
