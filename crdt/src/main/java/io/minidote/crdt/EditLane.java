package io.minidote.crdt;

import io.minidote.base.Iterators;
import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.EditLog.Sums;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.OriginTotals.Base;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The edits of one origin in an [EditLog], at least one. Immutable.
///
/// Their counters ascend with their ranks, unless an interactive transaction took its rank from an
/// old view.
final class EditLane implements Weighed {

    /// All entries except the last one.
    private final PersistentSortedSet<EditBlock> blocks;

    private final Entry last;
    private final Sums sums;

    private EditLane(PersistentSortedSet<EditBlock> blocks, Entry last, Sums sums) {
        this.blocks = blocks;
        this.last = last;
        this.sums = sums;
    }

    static EditLane of(Entry entry) {
        return new EditLane(PersistentSortedSet.empty(), entry, Sums.NONE.plus(entry));
    }

    ReplicaId origin() {
        return last.dot().replica();
    }

    Folded.UpTo first() {
        return blocks.isEmpty() ? last.place() : blocks.at(0).first();
    }

    Entry last() {
        return last;
    }

    Sums sums() {
        return sums;
    }

    /// @param withLast whether they include the last entry
    List<EditBlock> blocks(boolean withLast) {
        return (withLast ? pack(blocks, List.of(last)) : blocks).list();
    }

    /// @param ascending entries after all of the blocks
    private static PersistentSortedSet<EditBlock> pack(
            PersistentSortedSet<EditBlock> blocks, List<Entry> ascending) {
        var all = blocks;
        for (var from = 0; from < ascending.size(); ) {
            var rest = ascending.subList(from, ascending.size());
            var block = all.isEmpty() ? null : all.at(all.size() - 1);
            if (block == null || block.takes(rest) == 0) {
                block = new EditBlock(rest.getFirst().dot().replica(), rest.getFirst().rank());
            } else {
                all = all.without(block);
            }
            var count = block.takes(rest);
            all = all.with(block.with(rest.subList(0, count)));
            from += count;
        }
        return all;
    }

    /// @param entry one that is not in this lane
    EditLane with(Entry entry) {
        if (entry.compareTo(last) > 0) {
            return new EditLane(pack(blocks, List.of(last)), entry, sums.plus(entry));
        }
        var from = firstBlock(entry.place());
        var entries = entriesFrom(from);
        entries.add(entry);
        return withTail(from, entries, sums.plus(entry));
    }

    /// @param ascending entries after all of this lane
    EditLane withLater(List<Entry> ascending) {
        var entries = entriesFrom(blocks.size());
        entries.addAll(ascending);
        var more = sums;
        for (var entry : ascending) {
            more = more.plus(entry);
        }
        return withTail(blocks.size(), entries, more);
    }

    /// The index of the first block with entries after a place.
    private int firstBlock(Folded place) {
        return blocks.count(block -> block.endsBy(place));
    }

    /// A new list of the entries from a block on.
    private List<Entry> entriesFrom(int block) {
        var entries = new ArrayList<Entry>();
        for (var i = block; i < blocks.size(); i++) {
            entries.addAll(blocks.at(i).entries(Folded.NOTHING));
        }
        entries.add(last);
        return entries;
    }

    /// Replaces the entries from a block on.
    private EditLane withTail(int block, List<Entry> entries, Sums all) {
        entries.sort(null);
        var end = entries.removeLast();
        var kept = blocks;
        while (kept.size() > block) {
            kept = kept.without(kept.at(kept.size() - 1));
        }
        return new EditLane(pack(kept, entries), end, all);
    }

    /// The first block with an entry of the latest transaction, which begins at a counter. Its
    /// entries are neighbours.
    private int blockFrom(long counter) {
        var at = blocks.size();
        while (last.dot().counter() < counter
                && at > 0
                && blocks.at(at - 1).sums().highest() < counter) {
            at--;
        }
        while (at > 0 && blocks.at(at - 1).sums().highest() >= counter) {
            at--;
        }
        return at;
    }

    /// The entries of that transaction.
    List<Entry> from(long counter) {
        var entries = entriesFrom(blockFrom(counter));
        entries.removeIf(entry -> entry.dot().counter() < counter);
        return entries;
    }

    /// The rank of the entries of that transaction.
    long rankFrom(long counter) {
        if (last.dot().counter() >= counter) {
            return last.rank();
        }
        return from(counter).stream().mapToLong(Entry::rank).min().orElseThrow();
    }

    /// Gives the entries of that transaction at least a rank.
    EditLane raised(long counter, long rank) {
        if (sums.highest() < counter || rankFrom(counter) >= rank) {
            return this;
        }
        var from = blockFrom(counter);
        var entries = entriesFrom(from);
        entries.replaceAll(entry ->
                entry.dot().counter() >= counter && entry.rank() < rank
                        ? entry.withRank(rank)
                        : entry);
        return withTail(from, entries, sums);
    }

    /// The entries after a place; null if there are none.
    @Nullable EditLane behind(Folded place) {
        if (place.reaches(last)) {
            return null;
        }
        return change(
                block -> block.endsBy(place),
                block -> place.reaches(block.first()),
                entry -> place.reaches(entry) ? null : entry);
    }

    /// The entries that an effect has not seen; null if there are none.
    @Nullable EditLane without(Stamp stamp) {
        var seen = stamp.seen().get(origin());
        var own = origin().equals(stamp.dot().replica()) ? stamp.first().counter() : Long.MAX_VALUE;
        Predicate<Sums> maySee = some -> some.lowest() <= seen || some.highest() >= own;
        if (sums.highest() <= seen || !maySee.test(sums)) {
            return sums.highest() <= seen ? null : this;
        }
        return change(
                block -> block.sums().highest() <= seen,
                block -> maySee.test(block.sums()),
                entry -> stamp.saw(entry.dot()) ? null : entry);
    }

    /// See [EditLog#withSeen].
    @Nullable EditLane withSeen(UnaryOperator<List<Base>> rule, Predicate<List<Base>> mayChange) {
        if (!mayChange.test(sums.least())) {
            return this;
        }
        return change(
                _ -> false,
                block -> mayChange.test(block.sums().least()),
                entry ->
                        new Entry(
                                entry.rank(), entry.dot(), entry.edit(), rule.apply(entry.seen())));
    }

    /// Changes or drops entries, which keep their order. Returns this lane if none differs.
    ///
    /// @param goes selects the blocks that are dropped unread
    /// @param mayChange selects those of the others that are unpacked
    private @Nullable EditLane change(
            Predicate<EditBlock> goes,
            Predicate<EditBlock> mayChange,
            Function<Entry, @Nullable Entry> rule) {
        var end = rule.apply(last);
        var differs = !last.equals(end);
        var left = new ArrayList<EditBlock>(blocks.size());
        for (var block : blocks.list()) {
            var changed = goes.test(block) ? null : mayChange.test(block) ? block.map(rule) : block;
            differs |= changed != block;
            if (changed != null) {
                left.add(changed);
            }
        }
        if (!differs || end == null && left.isEmpty()) {
            return differs ? null : this;
        }
        var unpacked = List.<Entry>of();
        if (end == null) {
            unpacked = left.removeLast().entries(Folded.NOTHING);
            end = unpacked.removeLast();
        }
        var rest = pack(PersistentSortedSet.of(left), unpacked);
        var all = Sums.NONE.plus(end);
        for (var block : rest.list()) {
            all = all.plus(block.sums());
        }
        return new EditLane(rest, end, all);
    }

    /// The entries after a place, in ascending order. It unpacks one block at a time.
    Iterator<Entry> after(Folded place) {
        if (place.reaches(last)) {
            return List.<Entry>of().iterator();
        }
        var next = new int[] {firstBlock(place)};
        if (next[0] == blocks.size()) {
            return List.of(last).iterator(); // a read after each edit
        }
        var unpacked = new ArrayDeque<Entry>();
        return Iterators.until(() -> {
            if (unpacked.isEmpty() && next[0] <= blocks.size()) {
                var at = next[0]++;
                unpacked.addAll(at < blocks.size() ? blocks.at(at).entries(place) : List.of(last));
            }
            return unpacked.poll();
        });
    }

    @Override
    public long weight() {
        return Weighed.object(12) + Sums.WEIGHT + last.weight() + blocks.weight();
    }
}
