package io.minidote.crdt;

import io.minidote.base.Iterators;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable sorted set of edits, in a few bytes each.
///
/// An unstable edit is needed even if a later one overwrites it: an absent member may have made an
/// edit that comes between the two and reads the bytes. So edits are packed instead of dropped.
final class EditLog implements Iterable<Entry>, Weighed {

    /// @param weight of the entries as objects
    /// @param appended number of bytes that they append
    /// @param furthest minimum length of any string after them, before any append
    record Sums(int count, long weight, long appended, long furthest) {

        static final Sums NONE = new Sums(0, 0, 0, 0);
        static final long WEIGHT = Weighed.object(28);

        Sums plus(Entry entry) {
            return plus(
                    new Sums(1, entry.weight(), entry.edit().appends(), entry.edit().reaches()));
        }

        Sums plus(Sums more) {
            return new Sums(
                    count + more.count,
                    weight + more.weight,
                    appended + more.appended,
                    Math.max(furthest, more.furthest));
        }
    }

    static final EditLog EMPTY = new EditLog(PersistentSortedSet.empty(), null, null, Sums.NONE);

    /// All entries except the last one.
    private final PersistentSortedSet<EditBlock> blocks;

    private final @Nullable Entry first;
    private final @Nullable Entry last;
    private final Sums sums;

    private EditLog(
            PersistentSortedSet<EditBlock> blocks,
            @Nullable Entry first,
            @Nullable Entry last,
            Sums sums) {
        this.blocks = blocks;
        this.first = first;
        this.last = last;
        this.sums = sums;
    }

    boolean isEmpty() {
        return last == null;
    }

    int size() {
        return sums.count;
    }

    Sums sums() {
        return sums;
    }

    Entry first() {
        return Objects.requireNonNull(first);
    }

    Entry last() {
        return Objects.requireNonNull(last);
    }

    /// @param entry one that is not in this log
    EditLog with(Entry entry) {
        if (last == null) {
            return new EditLog(blocks, entry, entry, sums.plus(entry));
        }
        var isLast = entry.compareTo(last) > 0;
        return new EditLog(
                pack(isLast ? last : entry),
                isLast || entry.compareTo(first()) > 0 ? first : entry,
                isLast ? entry : last,
                sums.plus(entry));
    }

    private PersistentSortedSet<EditBlock> pack(Entry entry) {
        var empty = new EditBlock(entry.dot().replica(), entry.rank());
        var before = blocks.count(block -> block.compareTo(empty) < 0);
        var next = before < blocks.size() ? blocks.at(before) : empty;
        var block = next.compareTo(empty) == 0 ? next : empty;
        if (block.endsBy(entry.place())) {
            return blocks.without(block).with(block.with(List.of(entry)));
        }
        // An interactive transaction took its rank from an old view.
        var entries = block.entries(Folded.NOTHING);
        entries.add(entry);
        entries.sort(null);
        return blocks.without(block).with(block.withOnly(entries));
    }

    /// The log without the entries up to a place.
    EditLog behind(Folded place) {
        if (last == null || place.reaches(last)) {
            return EMPTY;
        }
        if (!place.reaches(first())) {
            return this;
        }
        var left = new ArrayList<EditBlock>();
        var leftSums = Sums.NONE.plus(last);
        for (var block : blocks.slice(firstBlock(place), blocks.size())) {
            if (block.endsBy(place)) {
                continue;
            }
            var isCut = block.window() == EditBlock.window(place.rank());
            left.add(isCut ? block.withOnly(block.entries(place)) : block);
            leftSums = leftSums.plus(left.getLast().sums());
        }
        return new EditLog(PersistentSortedSet.of(left), new Cursor(place).next(), last, leftSums);
    }

    private int firstBlock(Folded place) {
        var window = EditBlock.window(place.rank());
        return blocks.count(block -> block.window() < window);
    }

    /// The entries after a place, in ascending order.
    Iterable<Entry> after(Folded place) {
        return () -> new Cursor(place);
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Cursor(Folded.NOTHING);
    }

    /// Unpacks one window at a time.
    private final class Cursor implements Iterator<Entry> {

        private final Folded after;
        private boolean hasNext;
        private int nextBlock;
        private Iterator<Entry> window = Collections.emptyIterator();

        Cursor(Folded after) {
            this.after = after;
            hasNext = last != null && !after.reaches(last);
            nextBlock = hasNext ? firstBlock(after) : 0;
        }

        @Override
        public boolean hasNext() {
            return hasNext;
        }

        @Override
        public Entry next() {
            if (!hasNext) {
                throw new NoSuchElementException();
            }
            while (!window.hasNext() && nextBlock < blocks.size()) {
                unpack(blocks.at(nextBlock).window());
            }
            hasNext = window.hasNext();
            return hasNext ? window.next() : last();
        }

        private void unpack(long number) {
            var entries = new ArrayList<Entry>();
            while (nextBlock < blocks.size() && blocks.at(nextBlock).window() == number) {
                var block = blocks.at(nextBlock++);
                if (!block.endsBy(after)) {
                    entries.addAll(block.entries(after));
                }
            }
            entries.sort(null);
            window = entries.iterator();
        }
    }

    /// The blocks stay packed: a reader holds the whole image before it builds the log.
    void writeImage(ImageWriter image) {
        image.count(last == null ? 0 : blocks.size() + 1);
        if (last != null) {
            Edits.writeEntry(last, image.item());
            blocks.forEach(block -> block.writeImage(image));
        }
    }

    static EditLog readImage(ImageReader image) {
        var count = image.count();
        if (count == 0) {
            return EMPTY;
        }
        var last = Edits.readEntry(image.item());
        var first = last;
        var sums = Sums.NONE.plus(last);
        var blocks = new ArrayList<EditBlock>();
        while (--count > 0) {
            var entries = EditBlock.readImage(image);
            var least = entries.getFirst();
            var block = new EditBlock(least.dot().replica(), least.rank()).with(entries);
            image.require(
                    entries.getLast().compareTo(last) < 0
                            && (blocks.isEmpty() || blocks.getLast().compareTo(block) < 0),
                    "blocks of edits in ascending order");
            blocks.add(block);
            first = least.compareTo(first) < 0 ? least : first;
            sums = sums.plus(block.sums());
        }
        return new EditLog(PersistentSortedSet.of(blocks), first, last, sums);
    }

    @Override
    public long weight() {
        return last == null
                ? 0
                : Weighed.object(16) + Sums.WEIGHT + last.weight() + blocks.weight();
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof EditLog that
                        && sums.equals(that.sums)
                        && Iterators.match(iterator(), that.iterator());
    }

    @Override
    public int hashCode() {
        return sums.hashCode();
    }

    @Override
    public String toString() {
        var all = new ArrayList<Entry>();
        forEach(all::add);
        return all.toString();
    }
}
