package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of a [ByteTree], in any order. Of several changes of one entry the last one counts.
///
/// The first few are made at once. Further ones are collected as bytes, sorted, and merged into the
/// tree, so that no node is copied twice.
public final class TreeEditor {

    private static final int FEW = 4;
    private static final int PAGE_BYTES = 16 << 10;

    private ByteTree tree;
    private int count;
    private @Nullable Collected collected;

    TreeEditor(ByteTree tree) {
        this.tree = tree;
    }

    public void put(long order, Bytes name, Bytes value) {
        if (count++ < FEW) {
            tree = tree.with(order, name, value);
        } else {
            collect(order, name, value, false);
        }
    }

    public void remove(long order, Bytes name) {
        if (count++ < FEW) {
            tree = tree.without(order, name);
        } else {
            collect(order, name, Bytes.EMPTY, true);
        }
    }

    private void collect(long order, Bytes name, Bytes value, boolean removes) {
        if (collected == null) {
            collected = new Collected();
        }
        collected.packer.add(TreeLeaf.of(tree.isWide, order, name, value), 0, 1);
        collected.removals.set(collected.size++, removes);
    }

    /// The tree with all changes so far.
    public ByteTree build() {
        if (collected != null) {
            var merge = new Merge(collected);
            var root = merge.into(tree.root, collected.size);
            tree = tree.changed(root, tree.bytes() + merge.growth);
            collected = null;
        }
        return tree;
    }

    /// Changes in the order of their arrival.
    private static final class Collected {
        private final List<byte[]> pages = new ArrayList<>();
        private final TreeLeaf.Packer packer = new TreeLeaf.Packer(PAGE_BYTES, pages::add);
        private final BitSet removals = new BitSet();
        private int size;
    }

    private static final class Merge {

        private final SortedEntries changes;
        private final BitSet removals;

        /// The first change that is not yet made.
        private int next;

        private long growth;

        Merge(Collected collected) {
            collected.packer.flush();
            changes = new SortedEntries(collected.size, true);
            collected.pages.forEach(changes::add);
            changes.sort();
            removals = collected.removals;
        }

        /// Makes the changes up to `end`, and returns a node or a row of nodes.
        Object into(Object node, int end) {
            if (!(node instanceof TreeBranch branch)) {
                return intoLeaf((byte[]) node, end);
            }
            var count = branch.children.length;
            var row = new Row(count + 2);
            var done = 0;
            while (next < end) {
                var change = new TreeEntry(changes.leaf(next), changes.index(next));
                var child = branch.childFor(change.order(), change.name());
                row.add(branch, done, child);
                done = child + 1;
                var upTo =
                        done == count || next + 1 == end ? end : before(branch.children[done], end);
                row.add(into(branch.children[child], upTo));
            }
            row.add(branch, done, count);
            return row.parents();
        }

        /// The end of the changes that come before a node.
        private int before(Object node, int end) {
            var leaf = TreeBranch.firstLeaf(node);
            var change = next + 1;
            while (change < end && compare(leaf, 0, change) > 0) {
                change++;
            }
            return change;
        }

        private int compare(byte[] leaf, int index, int change) {
            return TreeLeaf.compare(leaf, index, changes.leaf(change), changes.index(change));
        }

        private Row intoLeaf(byte[] leaf, int end) {
            var row = new Row(2);
            var packer = new TreeLeaf.Packer(TreeLeaf.LONGEST, row::add);
            var size = TreeLeaf.size(leaf);
            var done = 0;
            for (; next < end; next++) {
                var page = changes.leaf(next);
                var index = changes.index(next);
                if (next + 1 < end && compare(page, index, next + 1) == 0) {
                    continue;
                }
                var from = done;
                while (done < size && compare(leaf, done, next) < 0) {
                    done++;
                }
                packer.add(leaf, from, done);
                if (done < size && compare(leaf, done, next) == 0) {
                    growth -= TreeLeaf.length(leaf, done, done + 1);
                    done++;
                }
                if (!removals.get(changes.arrival(next))) {
                    growth += TreeLeaf.length(page, index, index + 1);
                    packer.add(page, index, index + 1);
                }
            }
            packer.add(leaf, done, size);
            packer.flush();
            return row;
        }
    }
}
