package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The tree of a sequence's elements, as far as their hooks are still known.
///
/// The order of elements is that of Fugue (Weidner and Kleppmann 2023): a tree in which an element
/// comes after those that hang on its left and before those that hang on its right. An insert
/// between two elements hangs on the deeper of the two, so the elements that one issuer inserts
/// there stay together.
///
/// Unlike in Fugue, an insert hangs on no element that is removed in its issuer's view. So a
/// removed element can be dropped as soon as its removal is stable. The same side of the same
/// parent may then have removed elements that the issuer has seen; the new element is closer to the
/// parent than all of these. Of the siblings that the issuer has not seen, the one with the greater
/// level is closer, and levels grow with the elements seen.
///
/// So an insert is never compared with elements that its issuer has seen, and an element's hook can
/// be dropped once the element is stable.
public final class SequenceTree {

    /// The children on one side of a parent, by the keys that order them.
    record Branch(Optional<Position> parent, Side side, long level, Position top) {

        static Branch of(Hook hook, Position top) {
            return new Branch(hook.parent(), hook.side(), hook.level(), top);
        }

        boolean hangsBeside(Branch other) {
            return parent.equals(other.parent) && side == other.side;
        }

        boolean isCloserThan(Branch other) {
            return level != other.level ? level > other.level : top.compareTo(other.top) > 0;
        }
    }

    /// A branch with two of its places. It also has all places between them.
    record Extent(Branch branch, Position low, Position high) {}

    private static final Hook BEFORE_STABLE = new Hook(Optional.empty(), Side.RIGHT, 1);

    private final RunList runs;
    private final Predicate<Dot> known;

    /// The last result of [#branch]. A branch has no gaps, so the result holds for all runs with
    /// ranks from [#lowest] to [#highest].
    private @Nullable Branch found;

    private long lowest;
    private long highest = -1;

    /// The branches that hang on the elements in `known`, or on the beginning.
    SequenceTree(RunList runs, Predicate<Dot> known) {
        this.runs = runs;
        this.known = known;
    }

    /// The hook of an insert before the visible element with an index, or behind the last one.
    public static Hook hook(Runs runs, long index) {
        return hook(runs, index - 1, index == runs.elements().size ? -1 : index);
    }

    /// The hook of an insert between the visible elements with these indexes; -1 stands for none.
    /// Those between them count as removed.
    static Hook hook(RunList runs, long before, long behind) {
        var left = before < 0 ? null : runs.showing(before);
        var parent = Optional.ofNullable(left).map(Place::position);
        if (runs.isStable()) { // all levels are 0
            return left == null ? BEFORE_STABLE : new Hook(parent, Side.RIGHT, 1);
        }
        var right = behind < 0 ? null : runs.showing(behind);
        if (right != null && level(right) > level(left)) {
            var level = Math.max(level(right), level(beside(runs, right, Side.LEFT)));
            return new Hook(Optional.of(right.position()), Side.LEFT, level + 1);
        }
        var level =
                Math.max(
                        level(left),
                        level(left == null ? runs.at(0) : beside(runs, left, Side.RIGHT)));
        return new Hook(parent, Side.RIGHT, level + 1);
    }

    private static long level(@Nullable Place place) {
        return place == null ? 0 : place.run().level(place.index());
    }

    /// The next element on one side, removed or not.
    private static @Nullable Place beside(RunList runs, Place place, Side side) {
        var step = side == Side.LEFT ? -1 : 1;
        var index = place.index() + step;
        if (index >= 0 && index < place.run().size()) {
            return place.at(index);
        }
        var rank = place.rank() + step;
        if (rank < 0 || rank == runs.size()) {
            return null;
        }
        return side == Side.LEFT ? last(runs, rank) : runs.at(rank);
    }

    private static Place last(RunList runs, long rank) {
        var first = runs.at(rank);
        return first.at(first.run().size() - 1);
    }

    /// The place of an insert: before the run with a rank, or inside a run.
    ///
    /// @param index number of visible elements before it
    /// @param inside the place that follows it in the same run, if any
    record Spot(long rank, long index, @Nullable Place inside) {

        static Spot inside(Place next) {
            return new Spot(next.rank(), next.shownBefore(), next);
        }

        Runs insert(Runs runs, List<Run> brought) {
            return inside == null
                    ? runs.insert(rank, index, brought)
                    : runs.replace(inside, 0, brought);
        }
    }

    /// Adds the filled runs of an insert or a move at the place that the hook names.
    public static Runs insert(Runs runs, Hook hook, List<Run> brought, Stamp stamp) {
        var spot = spot(runs, hook, brought.getFirst().first(), stamp);
        return spot == null ? runs : spot.insert(runs, brought);
    }

    /// The place that a hook names; null if the runs have that insert already.
    ///
    /// @param top the element with that hook
    static @Nullable Spot spot(RunList runs, Hook hook, Position top, Stamp stamp) {
        if (runs.has(stamp.dot())) {
            return null;
        }
        var branch = Branch.of(hook, top);
        var parent = hook.parent().isEmpty() ? null : runs.find(hook.parent().get());
        if (parent == null) { // the beginning, because a parent is always here
            return spot(runs, 0, 0, Side.RIGHT, branch, stamp);
        }
        if (hook.side() == Side.LEFT) {
            return parent.index() > 0
                    ? Spot.inside(parent)
                    : spot(runs, parent.rank(), parent.before(), Side.LEFT, branch, stamp);
        }
        var run = parent.run();
        var next = parent.index() + 1;
        if (next < run.size() && !isCloser(run.slice(next, run.size()), branch, stamp)) {
            return Spot.inside(parent.at(next));
        }
        return spot(
                runs, parent.rank() + 1, parent.before() + run.shown(), Side.RIGHT, branch, stamp);
    }

    private static boolean isCloser(Run sibling, Branch branch, Stamp stamp) {
        return sibling.hook().isPresent()
                && !stamp.saw(sibling.first().dot())
                && Branch.of(sibling.hook().get(), sibling.first()).isCloserThan(branch);
    }

    /// The place beyond the sibling branches that are closer to the parent.
    ///
    /// @param rank number of runs before the gap beside the parent
    /// @param before number of visible elements there
    private static Spot spot(
            RunList runs, long rank, long before, Side side, Branch branch, Stamp stamp) {
        var most = side == Side.LEFT ? rank : runs.size() - rank;
        var step = side == Side.LEFT ? -1 : 1;
        var nearest = side == Side.LEFT ? rank - 1 : rank;
        if (most == 0 || runs.isStable() || stamp.saw(runs.at(nearest).run().last().dot())) {
            return new Spot(rank, before, null);
        }
        var tree = new SequenceTree(runs, stamp::saw);
        tree.recall();
        var guess = Math.clamp(step * (runs.changed() - nearest), 0, most - 1);
        var gap =
                rank
                        + step
                                * countAccepted(
                                        most,
                                        guess,
                                        n -> tree.isCloser(nearest + step * n, branch));
        tree.remember();
        return new Spot(gap, gap == runs.size() ? runs.shown() : runs.at(gap).before(), null);
    }

    /// Begins with the branch that the last insert has found. Many inserts may lie beside one whose
    /// hooks are a long chain.
    private void recall() {
        var last = runs.lastBranch;
        if (last == null
                || known.test(last.branch.top.dot())
                || last.branch.parent.filter(parent -> !known.test(parent.dot())).isPresent()) {
            return;
        }
        var low = runs.find(last.low);
        var high = runs.find(last.high);
        if (low != null && high != null) {
            found = last.branch;
            lowest = low.rank();
            highest = high.rank();
        }
    }

    private void remember() {
        if (found != null && highest - lowest > RunLeaf.MOST_RUNS) {
            runs.lastBranch =
                    new Extent(found, runs.at(lowest).run().last(), runs.at(highest).run().last());
        }
    }

    /// The length of the prefix of the numbers below `most` that `accepts` accepts. The steps of
    /// the search double from `guess` on, and then halve.
    private static long countAccepted(long most, long guess, LongPredicate accepts) {
        var low = 0L;
        var high = most;
        var next = guess;
        for (var step = 1L; low < high; step = Math.min(most, 2 * step)) {
            if (accepts.test(next)) {
                low = next + 1;
                next = Math.min(next + step, (low + high) / 2);
            } else {
                high = next;
                next = Math.max(next - step, (low + high) / 2);
            }
        }
        return low;
    }

    /// Whether a run belongs to a sibling branch that is closer to the parent and that the issuer
    /// of `branch` has not seen.
    private boolean isCloser(long rank, Branch branch) {
        var other = branch(last(runs, rank));
        return other != null && other.hangsBeside(branch) && other.isCloserThan(branch);
    }

    /// The branch of an element; null if the element is known, or if its hook was dropped.
    @Nullable Branch branch(Place place) {
        var at = place;
        var low = at.rank();
        var high = low;
        for (var steps = runs.size(); steps >= 0; steps--) {
            var run = at.run();
            var seen = run.countKnown(known);
            if (seen > at.index() || run.hook().isEmpty()) {
                return null;
            }
            if (at.rank() >= lowest && at.rank() <= highest) {
                lowest = Math.min(lowest, low);
                highest = Math.max(highest, high);
                return found;
            }
            var hook = run.slice(seen, run.size()).hook().orElseThrow();
            var parent = hook.parent().filter(position -> !known.test(position.dot()));
            var next = parent.isEmpty() ? null : runs.find(parent.get());
            if (next == null) {
                lowest = low;
                highest = high;
                found = Branch.of(hook, run.at(seen));
                return found;
            }
            at = next;
            low = Math.min(low, at.rank());
            high = Math.max(high, at.rank());
        }
        return null; // only a damaged state has hooks in a circle
    }
}
