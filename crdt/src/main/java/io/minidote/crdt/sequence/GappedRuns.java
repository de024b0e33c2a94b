package io.minidote.crdt.sequence;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [RunList] with a *gap*: a few adjacent elements that the runs still show, although they are
/// removed. An immutable value.
///
/// A removal moves no element, so the trees need not know of it at once. Trims, pops and backspaces
/// only widen the gap, and closing it rewrites each leaf once for all of them. A removal that is
/// stable by then leaves no run behind.
public final class GappedRuns implements Weighed {

    private static final DotSet[] NO_GAP = {};

    public static final GappedRuns NONE = of(Runs.NONE);

    /// Maximum number of elements in a gap.
    private static final int WIDEST = 32;

    /// The memory that the elements of a gap may keep, judged by the average element.
    private static final int MOST_BYTES = 8 << 10;

    private final RunList runs;

    /// Number of visible elements.
    private final long size;

    /// The index in [#runs] of the first element of the gap.
    private final long from;

    /// For each element of the gap its removals.
    private final DotSet[] removals;

    /// The weight of these sets.
    private final int removalsWeight;

    /// Number of empty sets: 0, except between the names of one removal, which come in any order.
    private final int holes;

    /// The result of [#elements], for repeated searches. Threads replace it without ordering.
    private @Nullable ElementRope visible;

    private GappedRuns(RunList runs, long from, DotSet[] removals, int removalsWeight, int holes) {
        this.runs = runs;
        size = runs.shown() - removals.length;
        this.from = from;
        this.removals = removals;
        this.removalsWeight = removalsWeight;
        this.holes = holes;
    }

    public static GappedRuns of(Runs runs) {
        return new GappedRuns(runs, 0, NO_GAP, 0, 0);
    }

    private boolean hasGap() {
        return removals.length > 0;
    }

    private long end() {
        return from + removals.length;
    }

    /// Whether it has no run, not even a removed one.
    public boolean isEmpty() {
        return size == 0 && runs.size() == 0;
    }

    /// Whether some runs wait beside the trees: see [PushedRuns].
    public boolean hasPushes() {
        return runs instanceof PushedRuns;
    }

    /// See [Runs#isSmall].
    public boolean isSmall() {
        return !hasGap() && runs.isSmall();
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : Weighed.object(36)
                        + runs.weight()
                        + (hasGap() ? Weighed.array(4L * removals.length) + removalsWeight : 0);
    }

    /// About the average memory of an element, without its metadata.
    public long elementWeight() {
        return runs.elementsWeight() / Math.max(1, runs.shown());
    }

    /// See `Crdt.load`.
    public long load(int depth) {
        return depth == 0 ? removals.length + runs.changed() : runs.load(depth == 1);
    }

    // --- reads, by the indexes that clients see

    public long size() {
        return size;
    }

    private long inRuns(long index) {
        return index < from ? index : index + removals.length;
    }

    /// The place of an element. Its run may continue into the gap, and its [Place#before] counts
    /// the gap.
    public Place showing(long index) {
        return runs.showing(inRuns(index));
    }

    /// The names of the elements from `begin` up to `end`, or to the end of the first run.
    public Names names(long begin, long end) {
        var place = showing(begin);
        var count = (hasGap() && begin < from ? Math.min(end, from) : end) - begin;
        return place.run()
                .names()
                .slice(place.index(), (int) Math.min(place.run().size(), place.index() + count));
    }

    /// The hook of an insert before the element with an index, or behind the last one.
    public Hook hook(long index) {
        return SequenceTree.hook(
                runs, index == 0 ? -1 : inRuns(index - 1), index == size() ? -1 : inRuns(index));
    }

    public Bytes get(long index) {
        return runs.get(inRuns(index));
    }

    /// Shows `count` elements from an index on. A range is valid until the action returns.
    public void show(long begin, int count, Consumer<ByteRange> action) {
        var range = new ByteRange();
        var first = Math.clamp(from - begin, 0, count);
        runs.show(begin, first, range, action);
        runs.show(inRuns(begin + first), count - first, range, action);
    }

    /// The visible elements. They may be a changed copy.
    public ElementRope elements() {
        var known = visible;
        if (known == null) {
            known = runs.elements().replace(from, end(), List.of());
            visible = known;
        }
        return known;
    }

    /// See [RunList#has].
    boolean has(Dot dot) {
        return runs.has(dot);
    }

    // --- changes

    /// See [SequenceTree#insert].
    ///
    /// @param top the element with that hook, on which the others hang
    public GappedRuns with(Hook hook, Position top, List<Run> brought, Stamp stamp) {
        var spot = SequenceTree.spot(runs, hook, top, stamp);
        if (spot == null) {
            return this;
        }
        if (spot.index() > from && spot.index() < end()) {
            return of(closed()).with(hook, top, brought, stamp);
        }
        var more = runs.with(spot, brought);
        if (more == null) {
            return new GappedRuns(
                            runs.trees(VectorClock.EMPTY), from, removals, removalsWeight, holes)
                    .with(hook, top, brought, stamp);
        }
        var shift = hasGap() && spot.index() <= from ? more.shown() - runs.shown() : 0;
        return new GappedRuns(more, from + shift, removals, removalsWeight, holes);
    }

    /// See [Runs#without]. The result must be [#bounded] before it is kept.
    public GappedRuns without(List<Names> names, Dot remove) {
        var left = this;
        for (var i = 0; i < names.size(); i++) {
            left = left.without(names.get(i), remove);
        }
        return left.holes == 0 ? left : of(left.closed());
    }

    private GappedRuns without(Names names, Dot remove) {
        var count = names.count();
        var first = runs.base().hasMoves() || count > WIDEST ? -1 : runs.indexOf(names);
        if (first < 0) {
            return of(closed().without(List.of(names), remove));
        }
        if (!hasGap() || Math.max(end(), first + count) - Math.min(from, first) <= WIDEST) {
            return widened(first, count, remove);
        }
        var closed = closed();
        if (first < end() && first + count > from) {
            return of(closed.without(List.of(names), remove));
        }
        var shift = first < from ? 0 : runs.shown() - closed.shown();
        return of(closed).widened(first - shift, count, remove);
    }

    /// The gap also has these elements, and those on the way to them.
    private GappedRuns widened(long first, int count, Dot remove) {
        var begin = hasGap() ? Math.min(from, first) : first;
        var wider = new DotSet[(int) (Math.max(end(), first + count) - begin)];
        System.arraycopy(removals, 0, wider, hasGap() ? (int) (from - begin) : 0, removals.length);
        var weight = removalsWeight;
        var empty = holes + wider.length - removals.length;
        for (var i = 0; i < wider.length; i++) {
            var by = wider[i] == null ? DotSet.EMPTY : wider[i];
            if (begin + i >= first && begin + i < first + count) {
                wider[i] = by.with(remove);
                weight += (int) (wider[i].weight() - by.weight());
                empty -= by.isEmpty() ? 1 : 0;
            } else if (wider[i] == null) {
                wider[i] = by;
            }
        }
        return new GappedRuns(runs, begin, wider, weight, empty);
    }

    /// Closes a gap that would keep much memory, or that would keep a small sequence from being
    /// stored as [its leaves][Runs#writeLeaves].
    public GappedRuns bounded() {
        return !hasGap() || !runs.isSmall() && keepsLittle() ? this : of(closed());
    }

    /// The average tells little about a gap that has most elements, as that of a short queue does.
    private boolean keepsLittle() {
        var weight = runs.elementsWeight();
        return size() > removals.length
                ? weight * removals.length <= MOST_BYTES * runs.shown()
                : weight <= MOST_BYTES;
    }

    // --- closing the gap

    /// The trees with all pushes and removals. They may be a changed copy.
    public Runs closed() {
        return closed(VectorClock.EMPTY);
    }

    private Runs closed(VectorClock stable) {
        var trees = runs.trees(stable);
        return hasGap() ? new Closing(trees, stable).run() : trees;
    }

    /// One pass over the runs of the gap, leaf by leaf.
    private final class Closing {
        private final VectorClock stable;
        private Runs left;
        private ElementRope elements;

        /// Number of elements of the gap that it has passed, and of those that stay visible.
        private int passed;

        private int kept;

        /// Number of passed elements that are yet to be cut from [#elements].
        private int cut;

        Closing(Runs trees, VectorClock stable) {
            left = trees;
            elements = trees.elements();
            this.stable = stable;
        }

        Runs run() {
            while (passed < removals.length) {
                var place = left.tree().place(from + kept, true, 0, 0);
                var pieces = new ArrayList<Run>(removals.length - passed + 2);
                var count = 0;
                for (var rest = left.tree().restOfLeaf(place.rank());
                        passed < removals.length && rest.hasNext(); ) {
                    pass(rest.next(), count++ == 0 ? place.index() : 0, pieces);
                }
                if (passed == removals.length) {
                    cutElements();
                }
                left = left.splice(place.rank(), count, pieces, elements);
            }
            return left;
        }

        /// @param start the index in the run at which the rest of the gap begins
        private void pass(Run run, int start, List<Run> pieces) {
            if (start > 0) {
                pieces.add(run.slice(0, start));
            }
            var index = start;
            while (index < run.shown() && passed < removals.length) {
                var by = removals[passed];
                var count = 1;
                while (index + count < run.size()
                        && passed + count < removals.length
                        && removals[passed + count].equals(by)) {
                    count++;
                }
                if (by.isEmpty()) {
                    cutElements();
                    kept += count;
                    pieces.add(run.slice(index, index + count));
                } else {
                    cut += count;
                    if (run.hook().isPresent() || !by.anyMatch(stable::contains)) {
                        pieces.add(
                                run.slice(index, index + count).with(new Content.Gone(count, by)));
                    }
                }
                index += count;
                passed += count;
            }
            if (index < run.size()) {
                pieces.add(run.slice(index, run.size()));
            }
        }

        private void cutElements() {
            elements = elements.replace(from + kept, from + kept + cut, List.of());
            cut = 0;
        }
    }

    // --- stability

    /// See [Runs#stabilize].
    public GappedRuns stabilize(VectorClock stable) {
        return with(closed(stable).stabilize(stable));
    }

    /// See [Runs#packed].
    public GappedRuns packed() {
        return with(closed().packed());
    }

    private GappedRuns with(Runs closed) {
        return closed == runs ? this : of(closed);
    }

    public boolean isStable() {
        return !hasGap() && runs.isStable();
    }

    public DotSet awaitsStability() {
        var dots = runs.awaitsStability();
        for (var removal : removals) {
            dots = dots.with(removal).firsts();
        }
        return dots;
    }
}
