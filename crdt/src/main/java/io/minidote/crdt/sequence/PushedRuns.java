package io.minidote.crdt.sequence;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Runs.Place;
import io.minidote.crdt.sequence.SequenceTree.Spot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// [Runs] with the latest pushes beside their trees: adjacent inserts of one element each, before
/// or behind all other visible elements.
///
/// A push then copies no path of a tree, and the pushes enter the trees together. Those that are
/// stable by then enter without their hooks.
final class PushedRuns extends RunList {

    private static final int MOST_PUSHES = RunLeaf.MOST_RUNS;

    private static final Run[] NO_RUNS = {};
    private static final int[] NO_COUNTERS = {};

    /// A run with its name, its hook and the name of its parent.
    private static final long RUN_WEIGHT =
            Weighed.object(17) + 3 * Weighed.object(16) + 2 * Weighed.object(4);

    private final Runs base;

    /// Number of runs of the base before the pushes.
    private final long rank;

    /// Number of visible elements before the pushes: none, or all of the base.
    private final long before;

    /// Unfilled, in their order.
    private final Run[] pushes;

    /// The low bits of their counters, which spare a search the other objects.
    private final int[] counters;

    private final ElementRope pushed;

    /// The index among the pushes of the latest one.
    private final int latest;

    private final long weight;

    private PushedRuns(
            Runs base,
            long rank,
            long before,
            Run[] pushes,
            int[] counters,
            ElementRope pushed,
            int latest) {
        this.base = base;
        this.rank = rank;
        this.before = before;
        this.pushes = pushes;
        this.counters = counters;
        this.pushed = pushed;
        this.latest = latest;
        weight =
                Weighed.object(48)
                        + base.weight()
                        + 2 * Weighed.array(4L * pushes.length)
                        + RUN_WEIGHT * pushes.length
                        + pushed.weight();
    }

    /// Begins with one insert; null if that is no push, or if the trees need it at once.
    static @Nullable RunList of(Runs base, Spot spot, List<Run> brought) {
        if (!isPush(spot, brought)
                || spot.index() > 0 && spot.index() < base.shown()
                || base.isSmall()
                || base.tree().bounds[RunBounds.DEFERRED] > 0) {
            return null;
        }
        var none =
                new PushedRuns(
                        base,
                        spot.rank(),
                        spot.index(),
                        NO_RUNS,
                        NO_COUNTERS,
                        ElementRope.EMPTY,
                        0);
        none.lastBranch = base.lastBranch;
        return none.with(spot, brought);
    }

    private static boolean isPush(Spot spot, List<Run> brought) {
        var run = brought.getFirst();
        return brought.size() == 1
                && run.size() == 1
                && run.hook().isPresent()
                && spot.inside() == null;
    }

    @Override
    @Nullable RunList with(Spot spot, List<Run> brought) {
        if (!isPush(spot, brought) || spot.rank() < rank || spot.rank() > rank + pushes.length) {
            return null;
        }
        var run = brought.getFirst();
        var at = (int) (spot.rank() - rank);
        var runs = new Run[pushes.length + 1];
        var numbers = new int[runs.length];
        copyAround(at, pushes, runs);
        copyAround(at, counters, numbers);
        runs[at] = run.with(Content.Plain.unfilled(1));
        numbers[at] = (int) run.first().counter();
        var more =
                new PushedRuns(
                        base,
                        rank,
                        before,
                        runs,
                        numbers,
                        pushed.replace(at, at, run.elements()),
                        at);
        more.lastBranch = lastBranch;
        return runs.length < MOST_PUSHES ? more : more.trees(VectorClock.EMPTY);
    }

    private void copyAround(int index, Object from, Object to) {
        System.arraycopy(from, 0, to, 0, index);
        System.arraycopy(from, index, to, index + 1, pushes.length - index);
    }

    @Override
    Runs trees(VectorClock stable) {
        var runs = new ArrayList<Run>(pushes.length);
        for (var run : pushes) {
            runs.add(stable.contains(run.first().dot()) ? run.hanging() : run);
        }
        var trees = base.splice(rank, 0, runs, elements());
        trees.lastBranch = lastBranch;
        return trees;
    }

    @Override
    Runs base() {
        return base;
    }

    /// Number of visible elements before those of the base.
    private int beforeBase() {
        return before == 0 ? pushes.length : 0;
    }

    @Override
    public long weight() {
        return weight;
    }

    @Override
    long load(boolean isNear) {
        return base.load(isNear)
                + (isNear
                        ? counters[0] + pushes.length + pushed.size
                        : pushes[latest].first().counter()
                                + pushes[latest].level(0)
                                + pushed.load());
    }

    // --- places

    @Override
    public long size() {
        return base.size() + pushes.length;
    }

    @Override
    long shown() {
        return base.shown() + pushes.length;
    }

    @Override
    long changed() {
        return rank + latest;
    }

    private Place push(long index) {
        return new Place(rank + index, before + index, pushes[(int) index], 0);
    }

    private Place shifted(Place inBase) {
        return inBase.rank() < rank
                ? inBase
                : new Place(
                        inBase.rank() + pushes.length,
                        inBase.before() + pushes.length,
                        inBase.run(),
                        inBase.index());
    }

    @Override
    Place at(long sought) {
        return sought >= rank && sought < rank + pushes.length
                ? push(sought - rank)
                : shifted(base.at(sought < rank ? sought : sought - pushes.length));
    }

    private boolean isPushed(long index) {
        return index >= before && index < before + pushes.length;
    }

    @Override
    Place showing(long index) {
        return isPushed(index) ? push(index - before) : shifted(base.showing(index - beforeBase()));
    }

    @Override
    @Nullable Place find(Position position) {
        var index = indexOf(position);
        if (index >= 0) {
            return push(index);
        }
        var place = base.find(position);
        return place == null ? null : shifted(place);
    }

    private int indexOf(Position position) {
        for (var i = 0; i < counters.length; i++) {
            if (counters[i] == (int) position.counter() && pushes[i].first().equals(position)) {
                return i;
            }
        }
        return -1;
    }

    @Override
    long indexOf(Names names) {
        var index = indexOf(names.first());
        if (index >= 0) {
            return names.count() == 1 ? before + index : -1;
        }
        var inBase = base.indexOf(names);
        return inBase < 0 ? -1 : beforeBase() + inBase;
    }

    @Override
    boolean has(Dot dot) {
        return indexOf(Position.of(dot, 0)) >= 0 || base.has(dot);
    }

    // --- elements

    @Override
    Bytes get(long index) {
        return isPushed(index) ? pushed.get(index - before) : base.get(index - beforeBase());
    }

    @Override
    void show(long from, int count, ByteRange range, Consumer<ByteRange> action) {
        var first = Math.clamp(before - from, 0, count);
        var last = Math.clamp(before + pushes.length - from, 0, count);
        base.show(from, first, range, action);
        pushed.show(from + first - before, last - first, range, action);
        base.show(from + last - pushes.length, count - last, range, action);
    }

    @Override
    long elementsWeight() {
        return base.elementsWeight() + pushed.weight();
    }

    @Override
    public boolean isSmall() {
        return false;
    }

    @Override
    ElementRope elements() {
        var added = new ArrayList<Bytes>(pushes.length);
        pushed.show(0, pushes.length, new ByteRange(), element -> added.add(element.toBytes()));
        return base.elements().replace(before, before, added);
    }

    // --- stability

    @Override
    boolean isStable() {
        return false;
    }

    @Override
    DotSet awaitsStability() {
        var dots = base.awaitsStability();
        for (var run : pushes) {
            dots = dots.with(run.first().dot()).firsts();
        }
        return dots;
    }
}
