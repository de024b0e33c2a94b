package io.minidote.crdt.lanes;

import io.minidote.base.Weighed;
import io.minidote.crdt.lanes.StreamNode.Branch;
import io.minidote.crdt.lanes.StreamNode.Leaf;
import io.minidote.crdt.lanes.StreamNode.Loose;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// The entries of one lane, by index: an immutable tree that grows only at its end. An append
/// copies no path until the last leaf is full, and a removal of any range copies two paths.
///
/// Its weight follows its leaves, so it may differ between replicas with equal entries.
public final class StreamEntries implements Weighed {

    public static final StreamEntries EMPTY = new StreamEntries(StreamNode.NONE, StreamNode.NONE);

    public final StreamNode older;
    public final Loose newest;

    public StreamEntries(StreamNode older, Loose newest) {
        this.older = older;
        this.newest = newest;
    }

    /// @param entries of one replica, with ascending ids and counters
    public static StreamEntries of(List<StreamEntry> entries) {
        var all = EMPTY;
        for (var entry : entries) {
            all = all.with(entry);
        }
        return all;
    }

    public int size() {
        return older.size() + newest.size();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /// @param entry one that comes after all others
    public StreamEntries with(StreamEntry entry) {
        return newest.size() < StreamLeaf.MOST
                ? new StreamEntries(older, newest.with(entry))
                : new StreamEntries(
                        StreamNode.append(older, StreamLeaf.pack(newest)),
                        StreamNode.NONE.with(entry));
    }

    public StreamEntries without(int from, int to) {
        var before = older.size();
        return from >= to
                ? this
                : new StreamEntries(
                        StreamNode.without(older, from, to),
                        (Loose) StreamNode.without(newest, from - before, to - before));
    }

    /// Number of entries in a prefix.
    public int count(StreamNode.Prefix prefix) {
        var isNew = newest.size() > 0 && prefix.has(newest, 0);
        if (!isNew && (older.size() == 0 || !prefix.has(older.firstLeaf(), 0))) {
            return 0;
        }
        var node = isNew ? newest : older;
        var before = isNew ? older.size() : 0;
        while (node instanceof Branch branch) {
            var isRight = prefix.has(branch.right().firstLeaf(), 0);
            before += isRight ? branch.size() - branch.right().size() : 0;
            node = isRight ? branch.right() : branch.left();
        }
        var low = 1;
        for (var high = node.size(); low < high; ) {
            var middle = low + high >>> 1;
            if (prefix.has((Leaf) node, middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return before + low;
    }

    /// Tells whether an entry has a counter. The counters must be asked for in ascending order.
    LongPredicate ascendingLookup() {
        return new LongPredicate() {
            private long[] counters = {};

            @Override
            public boolean test(long counter) {
                if (counters.length == 0 || counters[counters.length - 1] < counter) {
                    var from = count((leaf, at) -> leaf.counter(at) < counter);
                    counters =
                            from == size()
                                    ? new long[] {Long.MAX_VALUE}
                                    : some(from).stream().mapToLong(StreamEntry::counter).toArray();
                }
                return Arrays.binarySearch(counters, counter) >= 0;
            }
        };
    }

    public StreamEntry at(int index) {
        return slice(index, index + 1).getFirst();
    }

    public List<StreamEntry> slice(int from, int to) {
        var slice = new ArrayList<StreamEntry>(to - from);
        var before = older.size();
        if (from < Math.min(to, before)) {
            older.addTo(slice, from, Math.min(to, before));
        }
        newest.addTo(slice, Math.max(0, from - before), to - before);
        return slice;
    }

    public List<StreamEntry> list() {
        return slice(0, size());
    }

    private List<StreamEntry> some(int from) {
        return slice(from, Math.min(size(), from + StreamLeaf.MOST));
    }

    /// Passes the entries from an index on, without making objects of all at once.
    public void forEach(int from, Consumer<StreamEntry> action) {
        for (var at = from; at < size(); at += StreamLeaf.MOST) {
            some(at).forEach(action);
        }
    }

    @Override
    public long weight() {
        return isEmpty() ? 0 : Weighed.object(8) + older.weight() + newest.weight();
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof StreamEntries that) || size() != that.size()) {
            return false;
        }
        for (var at = older == that.older ? older.size() : 0; at < size(); at += StreamLeaf.MOST) {
            if (!some(at).equals(that.some(at))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return size();
    }

    @Override
    public String toString() {
        return list().toString();
    }
}
