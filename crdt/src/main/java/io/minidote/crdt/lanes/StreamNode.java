package io.minidote.crdt.lanes;

import io.minidote.base.Weighed;
import java.util.Arrays;
import java.util.List;

/// A node in the tree of [StreamEntries]: consecutive entries of one lane.
public sealed interface StreamNode extends Weighed {

    Loose NONE = new Loose(new StreamEntry[0], 0);

    /// A test that the entries up to some index pass, and no later one.
    interface Prefix {
        boolean has(Leaf leaf, int index);
    }

    int size();

    int height();

    Leaf firstLeaf();

    /// Adds the entries from the index `from` up to `to`.
    void addTo(List<StreamEntry> list, int from, int to);

    /// Removes some entries, but not all.
    StreamNode cut(int from, int to);

    /// Removes the entries in a range, which may reach beyond the node.
    static StreamNode without(StreamNode node, int from, int to) {
        var first = Math.max(0, from);
        var end = Math.min(node.size(), to);
        return first >= end ? node : end - first == node.size() ? NONE : node.cut(first, end);
    }

    static StreamNode join(StreamNode left, StreamNode right) {
        if (left.size() == 0 || right.size() == 0) {
            return left.size() == 0 ? right : left;
        }
        return new Branch(
                left,
                right,
                left.firstLeaf(),
                left.size() + right.size(),
                Math.max(left.height(), right.height()) + 1,
                Weighed.object(28) + left.weight() + right.weight());
    }

    /// A tree gets higher only when its right side is as high as its left one, and a removal never
    /// makes it higher. So it stays shallow without rotations.
    static StreamNode append(StreamNode node, Leaf leaf) {
        return node instanceof Branch branch && branch.right.height() < branch.left.height()
                ? join(branch.left, append(branch.right, leaf))
                : join(node, leaf);
    }

    record Branch(
            StreamNode left, StreamNode right, Leaf firstLeaf, int size, int height, long weight)
            implements StreamNode {

        @Override
        public void addTo(List<StreamEntry> list, int from, int to) {
            var middle = left.size();
            if (from < middle) {
                left.addTo(list, from, Math.min(to, middle));
            }
            if (to > middle) {
                right.addTo(list, Math.max(0, from - middle), to - middle);
            }
        }

        @Override
        public StreamNode cut(int from, int to) {
            return join(
                    without(left, from, to), without(right, from - left.size(), to - left.size()));
        }
    }

    abstract sealed class Leaf implements StreamNode permits Loose, StreamLeaf {

        public abstract StreamEntry at(int index);

        public abstract StreamId id(int index);

        public abstract long counter(int index);

        @Override
        public final int height() {
            return 0;
        }

        @Override
        public final Leaf firstLeaf() {
            return this;
        }

        @Override
        public final void addTo(List<StreamEntry> list, int from, int to) {
            for (var i = from; i < to; i++) {
                list.add(at(i));
            }
        }
    }

    /// Entries as objects: the newest ones, and those that [StreamLeaf] does not pack.
    final class Loose extends Leaf {

        private final StreamEntry[] entries;
        private final long entryWeight;

        private Loose(StreamEntry[] entries, long entryWeight) {
            this.entries = entries;
            this.entryWeight = entryWeight;
        }

        public Loose with(StreamEntry entry) {
            var more = Arrays.copyOf(entries, entries.length + 1);
            more[entries.length] = entry;
            return new Loose(more, entryWeight + entry.weight());
        }

        @Override
        public Loose cut(int from, int to) {
            var left = Arrays.copyOf(entries, entries.length - (to - from));
            System.arraycopy(entries, to, left, from, entries.length - to);
            var weight = entryWeight;
            for (var i = from; i < to; i++) {
                weight -= entries[i].weight();
            }
            return new Loose(left, weight);
        }

        @Override
        public int size() {
            return entries.length;
        }

        @Override
        public StreamEntry at(int index) {
            return entries[index];
        }

        @Override
        public StreamId id(int index) {
            return entries[index].id();
        }

        @Override
        public long counter(int index) {
            return entries[index].counter();
        }

        @Override
        public long weight() {
            return entries.length == 0
                    ? 0
                    : Weighed.object(12) + Weighed.array(4L * entries.length) + entryWeight;
        }
    }
}
