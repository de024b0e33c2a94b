package io.minidote.crdt.sequence;

import io.minidote.clock.Dot;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Hook.Side;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Applies the inserts and deletes of one transaction together, with the result of applying them
/// one by one. The pushes and pops of a queue then rewrite each leaf once.
///
/// An insert that hangs on an end of the previous inserts lies directly beside them, because no
/// other replica has seen those. A delete moves no element, so it can wait for later inserts.
public final class JoinedChanges {

    private record Removal(Names names, Dot by) {}

    private Runs runs;

    /// Inserts that are not yet applied, in the order of their elements.
    private final ArrayDeque<Run> inserted = new ArrayDeque<>();

    /// The stamp and hook of the first of them, on which the others hang.
    private record Top(Stamp stamp, Hook hook) {}

    private @Nullable Top top;
    private final List<Removal> removals = new ArrayList<>();

    public JoinedChanges(Runs runs) {
        this.runs = runs;
    }

    /// @param run filled, with `hook`
    public void insert(Hook hook, Run run, Stamp stamp) {
        if (top == null || runs.has(stamp.dot()) || !hangsOnAnEnd(hook)) {
            applyInserts();
            top = new Top(stamp, hook);
        }
        if (hook.side() == Side.LEFT) {
            inserted.addFirst(run);
        } else {
            inserted.addLast(run);
        }
    }

    private boolean hangsOnAnEnd(Hook hook) {
        var end =
                hook.side() == Side.LEFT ? inserted.getFirst().first() : inserted.getLast().last();
        return hook.parent().equals(Optional.of(end));
    }

    public void delete(List<Names> names, Dot by) {
        for (var each : names) {
            removals.add(new Removal(each, by));
        }
    }

    public Runs result() {
        applyInserts();
        for (var next = 0; next < removals.size(); ) {
            next = removeFrom(next);
        }
        removals.clear();
        return runs;
    }

    private void applyInserts() {
        if (top != null) {
            var first = Position.of(top.stamp().dot(), 0);
            runs =
                    SequenceTree.insert(runs, top.hook(), first, List.copyOf(inserted), top.stamp())
                            .compacted();
            inserted.clear();
            top = null;
        }
    }

    /// Applies a removal, and the following ones while they continue it in the same leaf.
    ///
    /// @return the index of the next removal
    private int removeFrom(int index) {
        var first = removals.get(index);
        var isLast = index + 1 == removals.size();
        var place = isLast || runs.hasMoves() ? null : runs.find(first.names().first());
        if (place == null || !shows(place.run(), place.index(), first.names())) {
            runs = runs.without(List.of(first.names()), first.by());
            return index + 1;
        }
        var gap = new Gap(place);
        var next = index;
        while (next < removals.size() && gap.widen(removals.get(next))) {
            next++;
        }
        runs = gap.close();
        return next;
    }

    /// Whether a run shows all these elements, from an index on.
    private static boolean shows(Run run, int index, Names names) {
        return index >= 0
                && names.count() <= run.shown() - index
                && run.places().slice(index, index + names.count()).equals(names);
    }

    /// Adjacent elements of one leaf that are being removed.
    private final class Gap {
        private final long leaf;
        private final ArrayDeque<Run> gone = new ArrayDeque<>();

        /// The ranks of the first and the last run that it has touched.
        private long low;

        private long high;

        /// The visible rests of these two runs.
        private @Nullable Run left;

        private @Nullable Run right;

        /// The indexes of its elements.
        private long from;

        private long to;

        Gap(Place place) {
            leaf = runs.tree().leafStart(place.rank());
            low = place.rank();
            high = low;
            left = stretch(place.run(), 0, place.index());
            right = stretch(place.run(), place.index(), place.run().size());
            from = place.shownBefore();
            to = from;
        }

        private static @Nullable Run stretch(Run run, int from, int to) {
            return from == to ? null : run.slice(from, to);
        }

        private @Nullable Run inLeaf(long rank) {
            return rank >= leaf && rank < runs.size() && runs.tree().leafStart(rank) == leaf
                    ? runs.at(rank).run()
                    : null;
        }

        /// @return false if the elements are not directly beside it
        boolean widen(Removal removal) {
            var names = removal.names();
            var count = names.count();
            var after = right == null ? inLeaf(high + 1) : right;
            if (after != null && shows(after, 0, names)) {
                high += right == null ? 1 : 0;
                gone.addLast(after.slice(0, count).without(removal.by()));
                right = stretch(after, count, after.size());
                to += count;
                return true;
            }
            var before = left == null ? inLeaf(low - 1) : left;
            if (before == null || !shows(before, before.size() - count, names)) {
                return false;
            }
            low -= left == null ? 1 : 0;
            gone.addFirst(before.slice(before.size() - count, before.size()).without(removal.by()));
            left = stretch(before, 0, before.size() - count);
            from -= count;
            return true;
        }

        Runs close() {
            if (left != null) {
                gone.addFirst(left);
            }
            if (right != null) {
                gone.addLast(right);
            }
            return runs.splice(
                    low,
                    (int) (high - low + 1),
                    List.copyOf(gone),
                    runs.elements().replace(from, to, List.of()));
        }
    }
}
