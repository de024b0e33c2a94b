package io.minidote.crdt.sequence;

import io.minidote.base.ByteRange;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.sequence.Runs.Place;
import io.minidote.crdt.sequence.SequenceTree.Spot;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The runs of a sequence in their order, as far as inserts and reads need them. An immutable
/// value. All other changes work on the [#trees].
public abstract sealed class RunList implements Weighed permits Runs, PushedRuns {

    /// The branch that an insert has searched last, in this version or an earlier one. Threads
    /// replace it without ordering.
    SequenceTree.@Nullable Extent lastBranch;

    /// Number of runs. Runs that continue each other may count twice.
    public abstract long size();

    /// Number of visible elements.
    abstract long shown();

    /// The first place of a run.
    abstract Place at(long rank);

    /// The place of the element that clients see at an index.
    abstract Place showing(long index);

    /// The place with a name.
    abstract @Nullable Place find(Position position);

    /// Whether the first place that an event creates is here.
    abstract boolean has(Dot dot);

    /// The rank of the last change, near which the next one is likely.
    abstract long changed();

    /// See `Crdt.load`.
    ///
    /// @param isNear whether it reads the objects that it refers to, or those behind them
    abstract long load(boolean isNear);

    abstract boolean isStable();

    abstract DotSet awaitsStability();

    abstract Bytes get(long index);

    /// Shows `count` elements from an index on, each in `range`.
    abstract void show(long from, int count, ByteRange range, Consumer<ByteRange> action);

    /// The index of the first of these elements, if one visible run has them all; otherwise -1. No
    /// element may have been moved.
    abstract long indexOf(Names names);

    /// The weight of the visible elements.
    abstract long elementsWeight();

    /// See [Runs#isSmall].
    public abstract boolean isSmall();

    /// The visible elements.
    abstract ElementRope elements();

    /// Inserts filled runs. Null if that needs the [#trees], in which the spot has another rank.
    abstract @Nullable RunList with(Spot spot, List<Run> brought);

    /// The runs that lie in the trees already.
    abstract Runs base();

    /// All runs in trees.
    ///
    /// @param stable the events whose hooks may be left out
    abstract Runs trees(VectorClock stable);
}
