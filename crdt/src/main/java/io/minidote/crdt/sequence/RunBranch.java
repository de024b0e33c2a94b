package io.minidote.crdt.sequence;

import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Run.Content;
import io.minidote.crdt.sequence.Runs.Place;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [RunNode] with children.
///
/// The removal of all elements below a branch is *deferred*: the branch records it, and passes it
/// to its children when they are used. Usually the removal becomes stable first, and the branch is
/// dropped unread.
final class RunBranch extends RunNode {

    private static final class Deferred {
        private final RunBranch before;
        private final DotSet by;
        private final ReplicaNumbers numbers;
        private volatile @Nullable WeakReference<RunNode[]> children;

        Deferred(RunBranch before, DotSet by, ReplicaNumbers numbers) {
            this.before = before;
            this.by = by;
            this.numbers = numbers;
        }

        RunNode[] children() {
            var cached = children;
            var made = cached == null ? null : cached.get();
            if (made == null) {
                var nodes = new ArrayList<RunNode>();
                for (var child : before.children) {
                    add(nodes, child.height, removed(child));
                }
                made = nodes.toArray(RunNode[]::new);
                children = new WeakReference<>(made);
            }
            return made;
        }

        private RunNode removed(RunNode node) {
            if (node.shown == 0) {
                return node;
            }
            if (node instanceof RunBranch branch) {
                return branch.removed(by, numbers);
            }
            var runs = new ArrayList<>(node.runs());
            runs.replaceAll(
                    run -> run.shown() > 0 ? run.with(new Content.Gone(run.size(), by)) : run);
            return Tombstones.of(runs, numbers);
        }
    }

    private final RunNode[] children;
    private final @Nullable Deferred deferred;

    /// Of a branch of leaves, once a search has needed it.
    private @Nullable NameFilter filter;

    /// True once [#packed] has found nothing to do. Threads that race find the same.
    private boolean isPacked;

    private RunBranch(
            RunNode[] children,
            long size,
            long shown,
            long[] bounds,
            long weight,
            @Nullable Deferred deferred) {
        super(children[0].height + 1, size, shown, bounds, weight);
        this.children = children;
        this.deferred = deferred;
    }

    static RunBranch of(RunNode[] children) {
        var size = 0L;
        var shown = 0L;
        var weight = Weighed.array(4L * children.length);
        var length = 0;
        for (var child : children) {
            size += child.size;
            shown += child.shown;
            weight += child.weight();
            length = Math.max(length, child.bounds.length);
        }
        var bounds = new long[length];
        for (var child : children) {
            RunBounds.addAll(bounds, child.bounds);
        }
        return new RunBranch(children, size, shown, bounds, weight, null);
    }

    @Override
    RunNode changed(RunNode[] children, RunNode old, RunNode made) {
        if (deferred != null || RunBounds.shrinks(old.bounds, made.bounds)) {
            return of(children);
        }
        return new RunBranch(
                children,
                size - old.size + made.size,
                shown - old.shown + made.shown,
                RunBounds.union(bounds, made.bounds),
                weight() - ownWeight(bounds) - old.weight() + made.weight(),
                null);
    }

    @Override
    public RunNode[] children() {
        return deferred == null ? children : deferred.children();
    }

    /// A branch with a deferred removal counts as full, so balancing does not open it.
    @Override
    int width() {
        return deferred == null ? children.length : MOST_CHILDREN;
    }

    /// This branch with its visible elements removed. It must have some, and none that was moved.
    RunBranch removed(DotSet by, ReplicaNumbers numbers) {
        var more = RunBounds.copy(bounds, numbers);
        RunBounds.addRemovals(more, by, numbers);
        more[RunBounds.DEFERRED] = 1;
        return new RunBranch(children, size, 0, more, weight(), new Deferred(this, by, numbers));
    }

    /// This branch before its deferred removal.
    RunBranch beforeRemoval() {
        return deferred == null ? this : deferred.before;
    }

    DotSet deferredRemoval() {
        return deferred == null ? DotSet.EMPTY : deferred.by;
    }

    /// The replacement in which a deferred removal has reached the leaves of one more branch.
    @Nullable RunNode compacted() {
        var all = children();
        for (var i = 0; i < all.length; i++) {
            if (all[i].bounds[RunBounds.DEFERRED] > 0) {
                return with(i, ((RunBranch) all[i]).compacted());
            }
        }
        return withChildren(Arrays.asList(all));
    }

    /// The replacement with other children.
    @Nullable RunNode withChildren(List<RunNode> others) {
        var nodes = new ArrayList<RunNode>(others.size());
        for (var node : others) {
            add(nodes, height - 1, node);
        }
        return replacedBy(nodes);
    }

    @Override
    Place place(long sought, boolean isShown, long rank, long before) {
        var all = children();
        var i = sought < (isShown ? shown : size) / 2 ? 0 : all.length;
        var runs = i == 0 ? 0 : size;
        var elements = i == 0 ? 0 : shown;
        while ((isShown ? elements : runs) > sought) {
            runs -= all[--i].size;
            elements -= all[i].shown;
        }
        while ((isShown ? elements + all[i].shown : runs + all[i].size) <= sought) {
            runs += all[i].size;
            elements += all[i++].shown;
        }
        return all[i].place(
                sought - (isShown ? elements : runs), isShown, rank + runs, before + elements);
    }

    /// Tries the child that was used last, then the others from both ends inwards.
    @Override
    boolean search(NameSearch search, long rank, long before) {
        if (height == 1 && search.needsFilters()) {
            var known = filter; // read once: other threads set it without ordering
            if (known == null) {
                known = NameFilter.ofLeaves(children);
                filter = known;
            }
            if (!search.passes(known)) {
                return false;
            }
        }
        var all = children();
        var tried = -1;
        if (search.near() >= rank && search.near() < rank + size) {
            var runs = rank;
            var elements = before;
            for (tried = 0; runs + all[tried].size <= search.near(); tried++) {
                runs += all[tried].size;
                elements += all[tried].shown;
            }
            if (search.visit(all[tried], runs, elements)) {
                return true;
            }
        }
        var lowRank = rank;
        var lowBefore = before;
        var highRank = rank + size;
        var highBefore = before + shown;
        for (int low = 0, high = all.length - 1; low <= high; low++, high--) {
            highRank -= all[high].size;
            highBefore -= all[high].shown;
            if (low != tried && search.visit(all[low], lowRank, lowBefore)
                    || high != tried
                            && high > low
                            && search.visit(all[high], highRank, highBefore)) {
                return true;
            }
            lowRank += all[low].size;
            lowBefore += all[low].shown;
        }
        return false;
    }

    @Override
    @Nullable RunNode splice(long rank, int count, List<Run> added, ReplicaNumbers numbers) {
        var all = children();
        var sought = Math.max(0, rank + count - 1); // an insert may continue the run before it
        var i = sought < size / 2 ? 0 : all.length;
        var start = i == 0 ? 0 : size;
        while (start > sought) {
            start -= all[--i].size;
        }
        while (start + all[i].size <= sought) {
            start += all[i++].size;
        }
        return with(i, all[i].splice(rank - start, count, added, numbers));
    }

    @Override
    RunNode packed() {
        if (isPacked || deferred != null || !RunBounds.hasRemovals(bounds)) {
            return this;
        }
        var nodes = new ArrayList<RunNode>(children.length);
        var isChanged = false;
        for (var child : children) {
            var packed = child.packed();
            isChanged |= packed != child;
            nodes.add(packed);
        }
        isPacked = !isChanged;
        return isChanged ? Objects.requireNonNull(withChildren(nodes)) : this;
    }

    @Override
    @Nullable RunNode stabilizeContent(VectorClock stable, RunBounds.Known known) {
        var all = children();
        var left = new ArrayList<RunNode>(all.length);
        for (var child : all) {
            add(left, height - 1, child.stabilize(stable, known));
        }
        return replacedBy(left);
    }
}
