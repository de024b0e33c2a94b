package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Consecutive names, as in a [Run].
///
/// @param typed whether each name belongs to an insert of its own, with consecutive counters;
///   otherwise all belong to one insert
public record Names(Position first, boolean typed, int count) {

    private static final Comparator<Names> BY_FIRST = Comparator.comparing(Names::first);

    /// Sorts names that may overlap next to each other.
    private static final Comparator<Names> BY_LINE =
            Comparator.comparing(Names::typed).thenComparing(BY_FIRST);

    public Position at(int index) {
        if (index == 0) {
            return first;
        }
        return typed
                ? new Position(first.replica(), first.counter() + index, first.offset())
                : new Position(first.replica(), first.counter(), first.offset() + index);
    }

    public Position last() {
        return at(count - 1);
    }

    /// The index of a name among these, or a negative number.
    public int indexOf(Position position) {
        if (!position.replica().equals(first.replica())
                || (typed
                        ? position.offset() != first.offset()
                        : position.counter() != first.counter())) {
            return -1;
        }
        var steps = stepsTo(position);
        return steps < count ? (int) Math.max(steps, -1) : -1;
    }

    /// The distance from the first of these names to another one that could belong to the same
    /// sequence of names; negative if that comes before.
    long stepsTo(Position position) {
        return typed
                ? position.counter() - first.counter()
                : (long) position.offset() - first.offset();
    }

    public Names slice(int from, int to) {
        return from == 0 && to == count ? this : new Names(at(from), typed, to - from);
    }

    /// Whether both contain some of the same names.
    boolean meets(Names other) {
        return isInLineWith(other)
                && stepsTo(other.first) < count
                && other.stepsTo(first) < other.count;
    }

    int countCommon(Names other) {
        var steps = stepsTo(other.first);
        return meets(other) ? (int) (Math.min(count, steps + other.count) - Math.max(0, steps)) : 0;
    }

    /// Whether the names of one can continue those of the other.
    private boolean isInLineWith(Names other) {
        return typed == other.typed
                && first.replica().equals(other.first.replica())
                && (typed || first.counter() == other.first.counter());
    }

    boolean continuedBy(Names next) {
        return typed == next.typed && at(count).equals(next.first);
    }

    /// Number of names at the beginning whose dots `known` accepts. Of each replica's dots it
    /// accepts a prefix.
    int countKnown(Predicate<Dot> known) {
        if (!typed) {
            return known.test(first.dot()) ? count : 0;
        }
        var low = 0;
        var high = count;
        while (low < high) {
            var middle = (low + high) >>> 1;
            if (known.test(at(middle).dot())) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// The same names in the same order, with consecutive ones joined.
    public static List<Names> joined(List<Names> names) {
        var joined = new ArrayList<Names>();
        names.forEach(each -> append(joined, each));
        return joined;
    }

    /// Adds names to a list, joined with the last ones if they continue them.
    static void append(List<Names> names, Names next) {
        if (!names.isEmpty() && names.getLast().continuedBy(next)) {
            var before = names.removeLast();
            names.add(new Names(before.first, before.typed, before.count + next.count));
        } else {
            names.add(next);
        }
    }

    /// In the order of names, not of their elements: elements inserted at the front one by one have
    /// their names in reverse.
    public static List<Names> sorted(List<Names> names) {
        return names.stream().sorted(BY_FIRST).toList();
    }

    /// Each of these names once, in any order.
    public static List<Names> distinct(List<Names> names) {
        var distinct = new ArrayList<Names>(names.size());
        for (var each : names.stream().sorted(BY_LINE).toList()) {
            var known = distinct.isEmpty() ? 0 : distinct.getLast().countUpToEnd(each);
            if (known < each.count) {
                distinct.add(each.slice((int) known, each.count));
            }
        }
        return distinct;
    }

    /// Number of names from the first one of `next` up to the last of these; 0 if `next` begins
    /// after them.
    private long countUpToEnd(Names next) {
        return isInLineWith(next) ? Math.max(0, count - stepsTo(next.first)) : 0;
    }
}
