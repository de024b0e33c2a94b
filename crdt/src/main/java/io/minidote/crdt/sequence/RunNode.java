package io.minidote.crdt.sequence;

import io.minidote.base.Weighed;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Runs.Place;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node of the tree that holds the [runs][Run] of a sequence in their order, without the bytes of
/// their elements. The *rank* of a run is the number of runs before it.
///
/// Replicas are stored as numbers. A sequence only adds numbers, and it does so in a copy. So the
/// numbers of a newer version also serve the nodes of an older one.
public abstract sealed class RunNode extends Rope<RunNode> permits RunBranch, RunLeaf, Tombstones {

    private static final RunNode[] NO_CHILDREN = {};

    /// Number of elements that clients see.
    public final long shown;

    /// See [RunBounds].
    public final long[] bounds;

    /// The events of a removal, with itself, after which its issuer saw no element here. Null
    /// unless one has read this node. Threads replace it without ordering.
    RunBounds.@Nullable Known emptyAfter;

    /// Null until it is needed.
    private volatile long @Nullable [] placeBounds;

    /// @param weight without the node itself and its bounds
    RunNode(int height, long size, long shown, long[] bounds, long weight) {
        super(height, size, weight + ownWeight(bounds));
        this.shown = shown;
        this.bounds = bounds;
    }

    /// Bounds of the names of its places, without those of elements that moves have brought. An
    /// element may have been at very many places.
    final long[] placeBounds() {
        if (bounds[RunBounds.MOVED] == 0) {
            return bounds; // nearly always
        }
        var known = placeBounds;
        if (known == null) {
            known = measurePlaces();
            placeBounds = known;
        }
        return known;
    }

    long[] measurePlaces() {
        var all = new long[bounds.length];
        for (var child : children()) {
            RunBounds.addAll(all, child.placeBounds());
        }
        return all;
    }

    static long ownWeight(long[] bounds) {
        return Weighed.object(44) + Weighed.array(8L * bounds.length);
    }

    @Override
    public RunNode[] children() {
        return NO_CHILDREN;
    }

    @Override
    final RunNode branch(RunNode[] children) {
        return RunBranch.of(children);
    }

    @Override
    RunNode changed(RunNode[] children, RunNode old, RunNode made) {
        return branch(children);
    }

    @Override
    @Nullable RunNode joinedLeaf(RunNode next) {
        return null;
    }

    /// The runs of a leaf; none for a branch.
    List<Run> runs() {
        return List.of();
    }

    /// The place of a visible element, or the first place of a run.
    ///
    /// @param sought within this node: the index of the element if `isShown`, else the run's rank
    /// @param rank of this node's first run
    /// @param before number of visible elements before this node
    abstract Place place(long sought, boolean isShown, long rank, long before);

    /// The runs from a rank on, up to the end of their leaf. It must have a visible element.
    final Iterator<Run> restOfLeaf(long rank) {
        var index = rank;
        var node = this;
        while (node.height > 0) {
            var all = node.children();
            var i = 0;
            while (all[i].size <= index) {
                index -= all[i++].size;
            }
            node = all[i];
        }
        return ((RunLeaf) node).runsFrom((int) index);
    }

    /// Offers the runs that may have the sought names to a search.
    ///
    /// @return whether the search has ended
    abstract boolean search(NameSearch search, long rank, long before);

    /// The replacement of this node if `added` take the place of `count` runs at a rank. Several
    /// must lie in one leaf that has a visible element.
    abstract @Nullable RunNode splice(
            long rank, int count, List<Run> added, ReplicaNumbers numbers);

    /// The replacement of this node without the metadata that is stable.
    ///
    /// @param known the same events as `stable`
    final @Nullable RunNode stabilize(VectorClock stable, RunBounds.Known known) {
        if (!known.hasAwaited(bounds)) {
            return this;
        }
        return shown == 0
                        && bounds[RunBounds.MOVED] == 0
                        && known.hasAllRemovals(bounds)
                        && known.hasAllNames(bounds)
                ? null
                : stabilizeContent(stable, known);
    }

    abstract @Nullable RunNode stabilizeContent(VectorClock stable, RunBounds.Known known);

    /// The same runs, with [Tombstones] in place of the leaves that have no visible element.
    RunNode packed() {
        return this;
    }

    /// The later of two numberings of one sequence.
    static ReplicaNumbers later(ReplicaNumbers one, ReplicaNumbers other) {
        return one.size() >= other.size() ? one : other;
    }
}
