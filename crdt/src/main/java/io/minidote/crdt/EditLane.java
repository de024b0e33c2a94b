package io.minidote.crdt;

import io.minidote.base.FewElements;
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

    /// Packing copies the last block, so this many entries wait for it together.
    private static final int MOST_RECENT = 16;

    /// The entries before [#recent].
    private final PersistentSortedSet<EditBlock> blocks;

    /// The last entries in their order, at least one.
    private final List<Entry> recent;

    private final long recentWeight;
    private final Sums sums;

    private EditLane(
            PersistentSortedSet<EditBlock> blocks,
            List<Entry> recent,
            long recentWeight,
            Sums sums) {
        this.blocks = blocks;
        this.recent = recent;
        this.recentWeight = recentWeight;
        this.sums = sums;
    }

    /// @param ascending one or more entries of one origin
    static EditLane of(List<Entry> ascending) {
        return of(PersistentSortedSet.empty(), ascending, plus(Sums.NONE, ascending));
    }

    /// @param ascending one or more entries after all of the blocks
    private static EditLane of(
            PersistentSortedSet<EditBlock> blocks, List<Entry> ascending, Sums sums) {
        if (ascending.size() > MOST_RECENT) {
            return packed(blocks, ascending, sums);
        }
        var weight = 0L;
        for (var entry : ascending) {
            weight += entry.weight();
        }
        return new EditLane(blocks, List.copyOf(ascending), weight, sums);
    }

    /// The same with all entries but the last one in blocks.
    private static EditLane packed(
            PersistentSortedSet<EditBlock> blocks, List<Entry> ascending, Sums sums) {
        var last = ascending.getLast();
        var others = ascending.subList(0, ascending.size() - 1);
        return new EditLane(pack(blocks, others), List.of(last), last.weight(), sums);
    }

    /// See [Crdt#packed].
    EditLane packed() {
        return recent.size() == 1 ? this : packed(blocks, recent, sums);
    }

    private static Sums plus(Sums sums, List<Entry> entries) {
        var more = sums;
        for (var entry : entries) {
            more = more.plus(entry);
        }
        return more;
    }

    ReplicaId origin() {
        return last().dot().replica();
    }

    Folded.UpTo first() {
        return blocks.isEmpty() ? recent.getFirst().place() : blocks.at(0).first();
    }

    Entry last() {
        return recent.getLast();
    }

    Sums sums() {
        return sums;
    }

    /// @param withLast whether they include the last entry
    List<EditBlock> blocks(boolean withLast) {
        return pack(blocks, recent.subList(0, recent.size() - (withLast ? 0 : 1))).list();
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
        var count = recent.size();
        if (count == MOST_RECENT || entry.compareTo(last()) < 0) {
            return with(List.of(entry));
        }
        return new EditLane(
                blocks,
                FewElements.replace(recent, count, count, entry),
                recentWeight + entry.weight(),
                sums.plus(entry));
    }

    /// @param ascending one or more entries that are not in this lane
    EditLane with(List<Entry> ascending) {
        var from = firstBlock(ascending.getFirst().place());
        var entries = entriesFrom(from);
        entries.addAll(ascending);
        return withTail(from, entries, plus(sums, ascending));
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
        entries.addAll(recent);
        return entries;
    }

    /// Replaces the entries from a block on.
    private EditLane withTail(int block, List<Entry> entries, Sums all) {
        entries.sort(null);
        var kept = blocks;
        while (kept.size() > block) {
            kept = kept.without(kept.at(kept.size() - 1));
        }
        return of(kept, entries, all);
    }

    /// The first block with an entry of the latest transaction, which begins at a counter. Its
    /// entries are neighbours.
    private int blockFrom(long counter) {
        var at = blocks.size();
        var isRecent = FewElements.anyMatch(recent, entry -> entry.dot().counter() >= counter);
        while (!isRecent && at > 0 && blocks.at(at - 1).sums().highest() < counter) {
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
        if (last().dot().counter() >= counter) {
            return last().rank();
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
        if (place.reaches(last())) {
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
        var end = new ArrayList<Entry>(recent.size());
        for (var entry : recent) {
            var changed = rule.apply(entry);
            if (changed != null) {
                end.add(changed);
            }
        }
        var differs = !recent.equals(end);
        var left = new ArrayList<EditBlock>(blocks.size());
        for (var block : blocks.list()) {
            var changed = goes.test(block) ? null : mayChange.test(block) ? block.map(rule) : block;
            differs |= changed != block;
            if (changed != null) {
                left.add(changed);
            }
        }
        if (!differs || end.isEmpty() && left.isEmpty()) {
            return differs ? null : this;
        }
        if (end.isEmpty()) {
            end.addAll(left.removeLast().entries(Folded.NOTHING));
        }
        var all = plus(Sums.NONE, end);
        for (var block : left) {
            all = all.plus(block.sums());
        }
        return of(PersistentSortedSet.of(left), end, all);
    }

    /// The entries after a place, in ascending order. It unpacks one block at a time.
    Iterator<Entry> after(Folded place) {
        if (place.reaches(last())) {
            return List.<Entry>of().iterator();
        }
        var next = new int[] {firstBlock(place)};
        if (next[0] == blocks.size()) {
            return recentAfter(place).iterator(); // a read after each edit
        }
        var unpacked = new ArrayDeque<Entry>();
        return Iterators.until(() -> {
            if (unpacked.isEmpty() && next[0] <= blocks.size()) {
                var at = next[0]++;
                unpacked.addAll(at < blocks.size() ? blocks.at(at).entries(place) : recent);
            }
            return unpacked.poll();
        });
    }

    private List<Entry> recentAfter(Folded place) {
        var from = recent.size();
        while (from > 0 && !place.reaches(recent.get(from - 1))) {
            from--;
        }
        return recent.subList(from, recent.size());
    }

    @Override
    public long weight() {
        return Weighed.object(20)
                + Sums.WEIGHT
                + Weighed.object(8)
                + (recent.size() > 2 ? Weighed.array(4L * recent.size()) : 0)
                + recentWeight
                + blocks.weight();
    }
}
