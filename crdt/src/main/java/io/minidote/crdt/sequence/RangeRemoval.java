package io.minidote.crdt.sequence;

import io.minidote.clock.ReplicaNumbers;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Removes the elements that an issuer saw between two places of a sequence. The result is that of
/// a delete that names each of them.
///
/// Only the leaves at both ends of the range and those with concurrent updates are read.
public final class RangeRemoval {

    public enum Kind {
        /// Leaves alone the elements that the issuer saw as removed.
        VISIBLE,

        /// The same for a removal that is stable at once: nothing is kept of the elements.
        STABLE,

        /// The rule of `Sequence.Effect.Reset`, which marks removed elements once more.
        RESET
    }

    private final Runs runs;
    private final @Nullable Place first;
    private final @Nullable Place last;
    private final Stamp stamp;
    private final Kind kind;
    private final ReplicaNumbers numbers;
    private final RunBounds.Known seen;

    /// Whether the issuer's view lacks earlier transactions of its own replica.
    private final boolean hasGap;

    /// Covers all events that the issuer saw, also those behind a gap.
    private final RunBounds.Known atMostSeen;

    /// Elements that may have several places, and are removed by their names.
    private final List<Names> moved = new ArrayList<>();

    private ElementRope elements;

    /// Number of visible elements so far that stay.
    private long kept;

    /// Number of elements behind those that are yet to be cut from [#elements].
    private long cut;

    /// @param first null for the beginning
    /// @param last null for the end
    public RangeRemoval(
            Runs runs, @Nullable Place first, @Nullable Place last, Stamp stamp, Kind kind) {
        this.runs = runs;
        this.first = first;
        this.last = last;
        this.stamp = stamp;
        this.kind = kind;
        numbers = RunCodec.numbering(stamp.dot().replica(), runs.numbers());
        seen = RunBounds.Known.seenBy(stamp, numbers);
        hasGap = stamp.seen().get(stamp.dot().replica()) != stamp.first().counter() - 1;
        // The undoing of a replacement has the winner's dot, and has seen nothing of its side.
        var sawOnlyView = hasGap && stamp.dot().equals(stamp.first());
        atMostSeen =
                new RunBounds.Known(
                        sawOnlyView ? stamp.seen() : stamp.seen().with(stamp.dot()), numbers);
        elements = runs.elements();
    }

    public Runs apply() {
        var tree = remove(runs.tree(), 0);
        var left = elements.replace(kept, kept + cut, List.of());
        return runs.next(tree, left, numbers, runs.changed()).without(moved, stamp.dot());
    }

    private void keep(long count) {
        if (count > 0) {
            elements = elements.replace(kept, kept + cut, List.of());
            cut = 0;
            kept += count;
        }
    }

    private @Nullable RunNode remove(RunNode node, long rank) {
        var from = first == null ? -1 : first.rank();
        var to = last == null ? Long.MAX_VALUE : last.rank();
        if (rank > to
                || rank + node.size <= from
                || !atMostSeen.mayHaveNames(kind == Kind.RESET ? node.bounds : node.placeBounds())
                || node.shown == 0 && spares(node)
                || wasEmpty(node)) {
            keep(node.shown);
            return node;
        }
        var pending = moved.size();
        var rest = remove(node, rank, from, to);
        if (rest != null
                && kind == Kind.VISIBLE
                && rank > from
                && rank + node.size <= to
                && moved.size() == pending
                && !hasGap) {
            rest.emptyAfter = atMostSeen;
        }
        return rest;
    }

    /// Whether the issuer has seen an earlier removal of all that it saw below a node. During a
    /// partition, the removed runs of both sides may lie in every leaf.
    private boolean wasEmpty(RunNode node) {
        var earlier = node.emptyAfter;
        return earlier != null
                && kind != Kind.RESET
                && seen.covers(earlier)
                && !atMostSeen.mayHaveMoreNames(earlier, node.placeBounds());
    }

    /// @param from the rank of the first run of the range, and `to` that of the last
    private @Nullable RunNode remove(RunNode node, long rank, long from, long to) {
        if (rank > from && rank + node.size <= to && seen.hasAllNames(node.bounds)) {
            if (kind == Kind.STABLE) {
                cut += node.shown;
                return null;
            }
            if (node instanceof RunBranch branch && mayDefer(branch)) {
                cut += node.shown;
                return branch.beforeRemoval()
                        .removed(branch.deferredRemoval().with(stamp.dot()), numbers);
            }
        }
        var next = rank;
        if (node instanceof RunBranch branch) {
            var children = new ArrayList<RunNode>();
            for (var child : branch.children()) {
                Rope.add(children, child.height, remove(child, next));
                next += child.size;
            }
            return branch.withChildren(children);
        }
        var left = new ArrayList<Run>();
        for (var run : node.runs()) {
            var begin = first != null && next == from ? first.index() : 0;
            var end = last != null && next == to ? last.index() + 1 : run.size();
            remove(run, begin, next < from || next > to ? 0 : Math.min(end, countSeen(run)), left);
            next++;
        }
        return RunLeaf.of(left, numbers);
    }

    /// Whether the removed runs below a node stay as they are.
    private boolean spares(RunNode node) {
        return kind == Kind.RESET
                ? !RunBounds.hasRemovals(node.bounds)
                : seen.hasAllRemovals(node.bounds);
    }

    /// A branch that is mostly removed already is opened: its few visible elements cost less now
    /// than its compression would later.
    private boolean mayDefer(RunBranch branch) {
        var before = branch.beforeRemoval();
        return branch.bounds[RunBounds.MOVED] == 0
                && before.shown > RunLeaf.MOST_RUNS
                && spares(before)
                && (kind == Kind.RESET || !branch.deferredRemoval().anyMatch(stamp::saw));
    }

    private int countSeen(Run run) {
        if (kind == Kind.RESET) {
            return run.names().countKnown(stamp::saw);
        }
        return run.shown() == 0 && run.removedBy().anyMatch(stamp::saw)
                ? 0
                : run.countKnown(stamp::saw);
    }

    private void remove(Run run, int begin, int end, List<Run> left) {
        var byName =
                begin < end
                        && kind == Kind.VISIBLE
                        && runs.hasMoves()
                        && (run.moved().isPresent() || run.shown() == 0);
        if (byName) {
            moved.add(run.names().slice(begin, end));
        }
        if (byName || begin >= end) {
            keep(run, left);
            return;
        }
        if (begin > 0) {
            keep(run.slice(0, begin), left);
        }
        var stretch = run.slice(begin, end);
        cut += stretch.shown();
        if (kind != Kind.STABLE) {
            left.add(stretch.without(stamp.dot()));
        }
        if (end < run.size()) {
            keep(run.slice(end, run.size()), left);
        }
    }

    private void keep(Run run, List<Run> left) {
        keep(run.shown());
        left.add(run);
    }
}
