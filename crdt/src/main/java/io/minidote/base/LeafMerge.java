package io.minidote.base;

import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/// Merges sorted runs of [leaves][TreeLeaf]. It drops each leaf after its last entry, so the
/// entries are in memory only once. Entries of one order keep the sequence of their runs.
final class LeafMerge {
    private static final class Run implements Comparable<Run> {
        final int number;
        final Queue<byte[]> rest;
        byte[] leaf;
        int index;
        long order;

        Run(int number, Queue<byte[]> leaves) {
            this.number = number;
            rest = leaves;
            leaf = leaves.remove();
            order = TreeLeaf.order(leaf, 0);
        }

        /// @return false at the end
        boolean advance() {
            if (++index == TreeLeaf.size(leaf)) {
                if (rest.isEmpty()) {
                    return false;
                }
                leaf = rest.remove();
                index = 0;
            }
            order = TreeLeaf.order(leaf, index);
            return true;
        }

        @Override
        public int compareTo(Run other) {
            return order == other.order ? number - other.number : Long.compare(order, other.order);
        }
    }

    private final Queue<Run> runs = new PriorityQueue<>();

    /// @param leaves at least one; the merge removes them
    void add(Queue<byte[]> leaves) {
        runs.add(new Run(runs.size(), leaves));
    }

    void into(Consumer<byte[]> leaves) {
        var packer = new TreeLeaf.Packer(TreeLeaf.LONGEST, leaves);
        while (!runs.isEmpty()) {
            var run = runs.remove();
            packer.add(run.leaf, run.index, run.index + 1);
            if (run.advance()) {
                runs.add(run);
            }
        }
        packer.flush();
    }
}
