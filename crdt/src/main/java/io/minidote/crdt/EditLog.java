package io.minidote.crdt;

import io.minidote.base.FewElements;
import io.minidote.base.Iterators;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Edits.Entry;
import io.minidote.crdt.Edits.Folded;
import io.minidote.crdt.dots.OriginTotals.Base;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An immutable sorted set of edits, in a few bytes each. It has a lane for each origin, so that a
/// reset does not pass the edits which it has not seen.
///
/// An unstable edit is needed even if a later one overwrites it: an absent member may have made an
/// edit that comes between the two and reads the bytes. So edits are packed instead of dropped.
final class EditLog implements Iterable<Entry>, Weighed {

    /// @param weight of the entries as objects
    /// @param appended number of bytes that they append
    /// @param furthest minimum length of any string after them, before any append
    /// @param lowest the least counter of their dots; `highest` is the greatest
    /// @param least for each origin of increments that some have seen, the shortest seen part
    record Sums(
            int count,
            long weight,
            long appended,
            long furthest,
            long lowest,
            long highest,
            List<Base> least) {

        static final Sums NONE = new Sums(0, 0, 0, 0, Long.MAX_VALUE, 0, List.of());
        static final long WEIGHT = Weighed.object(48);

        Sums plus(Entry entry) {
            var counter = entry.dot().counter();
            return new Sums(
                    count + 1,
                    weight + entry.weight(),
                    appended + entry.edit().appends(),
                    Math.max(furthest, entry.edit().reaches()),
                    Math.min(lowest, counter),
                    Math.max(highest, counter),
                    leastWith(entry.seen()));
        }

        Sums plus(Sums more) {
            return new Sums(
                    count + more.count,
                    weight + more.weight,
                    appended + more.appended,
                    Math.max(furthest, more.furthest),
                    Math.min(lowest, more.lowest),
                    Math.max(highest, more.highest),
                    leastWith(more.least));
        }

        private List<Base> leastWith(List<Base> more) {
            if (least.isEmpty() || more.isEmpty()) {
                return least.isEmpty() ? more : least;
            }
            var all = least;
            for (var base : more) {
                var at = 0;
                while (at < all.size() && !all.get(at).origin().equals(base.origin())) {
                    at++;
                }
                if (at == all.size() || base.upTo() < all.get(at).upTo()) {
                    all = FewElements.replace(all, at, Math.min(at + 1, all.size()), base);
                }
            }
            return all;
        }
    }

    static final EditLog EMPTY = new EditLog(List.of(), Sums.NONE);

    /// In the order of their origins.
    private final List<EditLane> lanes;

    private final Sums sums;

    private EditLog(List<EditLane> lanes, Sums sums) {
        this.lanes = lanes;
        this.sums = sums;
    }

    private static EditLog of(List<EditLane> lanes) {
        if (lanes.isEmpty()) {
            return EMPTY;
        }
        var sums = lanes.getFirst().sums();
        for (var i = 1; i < lanes.size(); i++) {
            sums = sums.plus(lanes.get(i).sums());
        }
        return new EditLog(List.copyOf(lanes), sums);
    }

    boolean isEmpty() {
        return lanes.isEmpty();
    }

    int size() {
        return sums.count;
    }

    Sums sums() {
        return sums;
    }

    /// The place of the first entry.
    Folded.UpTo first() {
        var first = lanes.getFirst().first();
        for (var i = 1; i < lanes.size(); i++) {
            first = first.reaches(lanes.get(i).first()) ? lanes.get(i).first() : first;
        }
        return first;
    }

    Entry last() {
        var last = lanes.getFirst().last();
        for (var i = 1; i < lanes.size(); i++) {
            last = last.compareTo(lanes.get(i).last()) < 0 ? lanes.get(i).last() : last;
        }
        return last;
    }

    /// The index of an origin's lane, or of the place for it.
    private int index(ReplicaId origin) {
        var at = 0;
        while (at < lanes.size() && lanes.get(at).origin().compareTo(origin) < 0) {
            at++;
        }
        return at;
    }

    private @Nullable EditLane lane(ReplicaId origin) {
        var at = index(origin);
        return at < lanes.size() && lanes.get(at).origin().equals(origin) ? lanes.get(at) : null;
    }

    private EditLog with(EditLane lane) {
        var at = index(lane.origin());
        var replaces = at < lanes.size() && lanes.get(at).origin().equals(lane.origin());
        return of(FewElements.replace(lanes, at, replaces ? at + 1 : at, lane));
    }

    /// @param entry one that is not in this log
    EditLog with(Entry entry) {
        var lane = lane(entry.dot().replica());
        return with(lane == null ? EditLane.of(List.of(entry)) : lane.with(entry));
    }

    /// The same for many entries, which are packed together.
    EditLog with(List<Entry> ascending) {
        var byOrigin = new TreeMap<ReplicaId, List<Entry>>();
        for (var entry : ascending) {
            byOrigin.computeIfAbsent(entry.dot().replica(), _ -> new ArrayList<>()).add(entry);
        }
        var log = this;
        for (var each : byOrigin.entrySet()) {
            var lane = lane(each.getKey());
            log =
                    log.with(
                            lane == null
                                    ? EditLane.of(each.getValue())
                                    : lane.with(each.getValue()));
        }
        return log;
    }

    /// See [Crdt#packed].
    EditLog packed() {
        return change(EditLane::packed);
    }

    /// Whether it has an entry with this dot, or a later one of its replica.
    boolean hasFrom(Dot dot) {
        var lane = lane(dot.replica());
        return lane != null && lane.sums().highest >= dot.counter();
    }

    /// Those entries.
    List<Entry> from(Dot dot) {
        return Objects.requireNonNull(lane(dot.replica())).from(dot.counter());
    }

    /// The least rank of those entries.
    long rankFrom(Dot dot) {
        return Objects.requireNonNull(lane(dot.replica())).rankFrom(dot.counter());
    }

    /// Gives those entries at least a rank.
    EditLog raised(Dot from, long rank) {
        var lane = lane(from.replica());
        var raised = lane == null ? null : lane.raised(from.counter(), rank);
        return raised == null || raised == lane ? this : with(raised);
    }

    boolean hasUnseen(Original original) {
        for (var lane : lanes) {
            var share =
                    original.past().share(lane.origin(), lane.sums().lowest, lane.sums().highest);
            if (share == Original.Share.ALL) {
                continue;
            }
            if (!original.saw(lane.last().dot())) {
                return true;
            }
            for (var entries = lane.after(Folded.NOTHING); entries.hasNext(); ) {
                if (!original.saw(entries.next().dot())) {
                    return true;
                }
            }
        }
        return false;
    }

    /// The log without the entries up to a place.
    EditLog behind(Folded place) {
        return change(lane -> lane.behind(place));
    }

    /// The log without the entries that an effect has seen.
    EditLog without(Stamp stamp) {
        return change(lane -> lane.without(stamp));
    }

    /// Replaces the seen increments of the entries.
    ///
    /// @param mayChange tests [Sums#least] of some entries
    EditLog withSeen(UnaryOperator<List<Base>> rule, Predicate<List<Base>> mayChange) {
        return change(lane -> lane.withSeen(rule, mayChange));
    }

    /// This log if no lane changes.
    private EditLog change(Function<EditLane, @Nullable EditLane> change) {
        var left = new ArrayList<EditLane>(lanes.size());
        var differs = false;
        for (var lane : lanes) {
            var changed = change.apply(lane);
            differs |= changed != lane;
            if (changed != null) {
                left.add(changed);
            }
        }
        return differs ? of(left) : this;
    }

    /// The entries after a place, in ascending order.
    Iterable<Entry> after(Folded place) {
        return () -> {
            EditLane only = null;
            for (var i = 0; i < lanes.size(); i++) {
                if (!place.reaches(lanes.get(i).last())) {
                    if (only != null) {
                        return merged(place);
                    }
                    only = lanes.get(i);
                }
            }
            return only == null ? Collections.emptyIterator() : only.after(place);
        };
    }

    private record Head(Entry entry, Iterator<Entry> rest) {}

    private Iterator<Entry> merged(Folded place) {
        var heads = new PriorityQueue<>(Comparator.comparing(Head::entry));
        lanes.forEach(lane -> advance(lane.after(place), heads));
        return Iterators.until(() -> {
            var least = heads.poll();
            if (least == null) {
                return null;
            }
            advance(least.rest, heads);
            return least.entry;
        });
    }

    private static void advance(Iterator<Entry> entries, PriorityQueue<Head> heads) {
        if (entries.hasNext()) {
            heads.add(new Head(entries.next(), entries));
        }
    }

    @Override
    public Iterator<Entry> iterator() {
        return after(Folded.NOTHING).iterator();
    }

    /// Writes the last entry, then the others in their blocks. These stay packed: a reader holds
    /// the whole image before it builds the log.
    void writeImage(ImageWriter image) {
        if (isEmpty()) {
            image.count(0);
            return;
        }
        var last = last();
        var blocks = new ArrayList<EditBlock>();
        lanes.forEach(lane -> blocks.addAll(lane.blocks(!lane.last().dot().equals(last.dot()))));
        blocks.sort(null);
        image.count(blocks.size() + 1);
        Edits.writeEntry(last, image.item());
        blocks.forEach(block -> block.writeImage(image));
    }

    static EditLog readImage(ImageReader image) {
        var count = image.count();
        if (count == 0) {
            return EMPTY;
        }
        var last = Edits.readEntry(image.item());
        var log = EMPTY;
        while (--count > 0) {
            var entries = EditBlock.readImage(image);
            var lane = log.lane(entries.getFirst().dot().replica());
            image.require(
                    entries.getLast().compareTo(last) < 0
                            && (lane == null || lane.last().compareTo(entries.getFirst()) < 0),
                    "blocks of edits in ascending order");
            log = log.with(entries);
        }
        return log.with(last).packed();
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : Weighed.object(8) + (lanes.size() > 1 ? Sums.WEIGHT : 0) + Weighed.list(lanes);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof EditLog that
                        && size() == that.size()
                        && Iterators.match(iterator(), that.iterator());
    }

    @Override
    public int hashCode() {
        return size();
    }

    @Override
    public String toString() {
        var all = new ArrayList<Entry>();
        forEach(all::add);
        return all.toString();
    }
}
