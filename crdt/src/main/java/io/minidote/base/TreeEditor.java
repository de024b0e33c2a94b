package io.minidote.base;

import io.minidote.base.TreeBranch.Row;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of a [ByteTree], in any order. Of several changes of one entry the last one counts.
///
/// A few wait as objects, and a small tree takes them in one copy. Many are collected as bytes,
/// sorted, and merged into the tree, so that no node is copied twice.
public final class TreeEditor {

    /// Up to this number, the changes of a tree with branches are made one by one.
    private static final int FEW = 4;

    private static final int MOST_WAITING = 24;

    private static final int PAGE_BYTES = 16 << 10;

    private ByteTree tree;

    /// The first of the waiting changes, which are sorted.
    private @Nullable Change waiting;

    private int count;
    private @Nullable Collected collected;

    TreeEditor(ByteTree tree) {
        this.tree = tree;
    }

    public void put(long order, Bytes name, Bytes value) {
        add(new Change(order, name, value));
    }

    public void remove(long order, Bytes name) {
        add(new Change(order, name, null));
    }

    private void add(Change change) {
        if (collected != null || count == MOST_WAITING) {
            collectWaiting();
            collect(change);
            return;
        }
        Change before = null;
        var behind = waiting;
        while (behind != null && behind.compare(change) < 0) {
            before = behind;
            behind = behind.next;
        }
        change.next = behind != null && behind.compare(change) == 0 ? behind.next : behind;
        if (before == null) {
            waiting = change;
        } else {
            before.next = change;
        }
        count++;
    }

    private void collectWaiting() {
        for (; waiting != null; waiting = waiting.next) {
            collect(waiting);
        }
    }

    private void collect(Change change) {
        if (collected == null) {
            collected = new Collected();
        }
        var value = change.value == null ? Bytes.EMPTY : change.value;
        var leaf = TreeLeaf.of(tree.isWide, change.order, change.name, value);
        if (leaf.length > TreeLeaf.LONGEST / 2) { // the tree takes it without a further copy
            collected.packer.flush();
            collected.pages.add(leaf);
        } else {
            collected.packer.add(leaf, 0, 1);
        }
        collected.removals.set(collected.size++, change.value == null);
    }

    /// The tree with all changes so far.
    public ByteTree build() {
        if (waiting != null && tree.root instanceof byte[] leaf) {
            changeIfSmall(leaf);
        }
        if (count > FEW) {
            collectWaiting();
        }
        for (; waiting != null; waiting = waiting.next) {
            tree =
                    waiting.value == null
                            ? tree.without(waiting.order, waiting.name)
                            : tree.with(waiting.order, waiting.name, waiting.value);
        }
        count = 0;
        if (collected != null) {
            var merge = new Merge(collected);
            var root = merge.into(tree.root, collected.size);
            tree = tree.changed(root, tree.bytes() + merge.growth);
            collected = null;
        }
        return tree;
    }

    /// Makes the waiting changes of the only leaf, unless it would have to be divided.
    private void changeIfSmall(byte[] leaf) {
        var size = TreeLeaf.size(leaf);
        var bodies = (long) TreeLeaf.bodies(leaf, 0, size);
        for (var change = waiting; change != null; change = change.next) {
            change.found = TreeLeaf.search(leaf, change.order, change.name);
            if (change.found >= 0) {
                size--;
                bodies -= TreeLeaf.bodies(leaf, change.found, change.found + 1);
            }
            if (change.value != null) {
                size++;
                bodies += TreeLeaf.bodyLength(change.name, change.value);
            }
        }
        var length = bodies + (long) size * TreeLeaf.slot(tree.isWide);
        if (length <= ByteTree.SMALL_BYTES) {
            tree =
                    tree.changed(
                            fill(TreeLeaf.allocate(tree.isWide, size, (int) bodies), leaf), length);
            waiting = null;
        }
    }

    private byte[] fill(byte[] made, byte[] old) {
        var done = 0;
        var index = 0;
        var filled = 0;
        for (var change = waiting; change != null; change = change.next) {
            var at = change.found < 0 ? ~change.found : change.found;
            filled = TreeLeaf.copy(old, done, at, made, index, filled);
            index += at - done;
            done = change.found < 0 ? at : at + 1;
            if (change.value != null) {
                filled =
                        TreeLeaf.put(
                                made, index++, filled, change.order, change.name, change.value);
            }
        }
        var _ = TreeLeaf.copy(old, done, TreeLeaf.size(old), made, index, filled);
        return made;
    }

    private static final class Change {
        private final long order;
        private final Bytes name;

        /// Null for a removal.
        private final @Nullable Bytes value;

        private @Nullable Change next;

        /// The result of [TreeLeaf#search] in the only leaf.
        private int found;

        Change(long order, Bytes name, @Nullable Bytes value) {
            this.order = order;
            this.name = name;
            this.value = value;
        }

        int compare(Change other) {
            return order != other.order
                    ? Long.compare(order, other.order)
                    : name.compareTo(other.name);
        }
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
                return next + 1 == end ? intoLeaf((byte[]) node) : intoLeaf((byte[]) node, end);
            }
            var others = branch.children.clone();
            var changed = 0;
            for (var child = 0; next < end; child++) {
                child = childForNext(branch, child);
                var upTo = child + 1 == others.length ? end : before(branch, child + 1, end);
                others[child] = into(branch.children[child], upTo);
                changed |= 1 << child;
            }
            return branch.replaceAll(changed, others);
        }

        private int childForNext(TreeBranch branch, int from) {
            var order = order(next);
            var child = branch.childBefore(order, from);
            return child + 1 < branch.children.length && branch.order(child + 1) == order
                    ? branch.childFor(
                            order, new TreeEntry(changes.leaf(next), changes.index(next)).name())
                    : child;
        }

        /// The end of the changes that come before a child. It is loaded only for equal orders.
        private int before(TreeBranch branch, int child, int end) {
            var change = next + 1;
            while (change < end && order(change) < branch.order(child)) {
                change++;
            }
            if (change < end && order(change) == branch.order(child)) {
                var leaf = TreeBranch.firstLeaf(branch.children[child]);
                while (change < end && compare(leaf, 0, change) > 0) {
                    change++;
                }
            }
            return change;
        }

        private long order(int change) {
            return TreeLeaf.order(changes.leaf(change), changes.index(change));
        }

        private int compare(byte[] leaf, int index, int change) {
            return TreeLeaf.compare(leaf, index, changes.leaf(change), changes.index(change));
        }

        /// Makes one change, as most leaves of a large tree get. A full leaf is divided near its
        /// middle, so that the next changes find room.
        private Object intoLeaf(byte[] leaf) {
            var size = TreeLeaf.size(leaf);
            var order = order(next);
            var from = 0;
            while (from < size && TreeLeaf.order(leaf, from) < order) {
                from++;
            }
            while (from < size && compare(leaf, from, next) < 0) {
                from++;
            }
            var to = from < size && compare(leaf, from, next) == 0 ? from + 1 : from;
            var index = changes.index(next);
            var added = removals.get(changes.arrival(next)) ? 0 : 1;
            var by = TreeLeaf.slice(changes.leaf(next++), index, index + added);
            growth += by.length - TreeLeaf.HEADER - TreeLeaf.length(leaf, from, to);
            return from == to && added == 0
                    ? leaf
                    : ByteTree.Splice.inLeaf(leaf, from, to, by, TreeLeaf.LONGEST);
        }

        private Row intoLeaf(byte[] leaf, int end) {
            var row = new Row(2);
            var packer = new TreeLeaf.Packer(TreeLeaf.LONGEST, row::add);
            var size = TreeLeaf.size(leaf);
            var done = 0;
            for (; next < end; next++) {
                changes.expect(next);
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
