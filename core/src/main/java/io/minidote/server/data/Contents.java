package io.minidote.server.data;

import io.minidote.base.Capability;
import io.minidote.broadcast.Head;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Folds;
import io.minidote.membership.Upgrade;
import io.minidote.scope.EdgeScope;
import io.minidote.server.time.Recorded;
import io.minidote.state.Move;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;

/// The answers of [Data], for the parts that only read. All but [#published] are about the working
/// state, which may contain updates that are not on disk yet.
public interface Contents extends Recorded {

    // --- events

    VectorClock delivered();

    /// The events that are delivered, or wait for others.
    VectorClock taken();

    /// The last delivered transaction of an origin.
    Head head(ReplicaId origin);

    Dot nextDot();

    /// The delivered events, as a reply names them.
    VectorClock replyClock();

    /// Whether a clock has transactions of an earlier group that no member has, and that are
    /// concurrent with stable ones.
    boolean isCutOff(VectorClock clock);

    /// The view that clients read. It covers only persisted transactions.
    View published();

    /// All objects. Making this value takes time, so a single object is read by [#get].
    Objects objects();

    // --- the cluster

    /// The cluster in the published view, or the one that this replica is joining; 0 if none.
    long cluster();

    /// See [io.minidote.execution.WorkingState#isAlone].
    boolean isAlone();

    /// The scope for which this data is filtered; all at a hub.
    EdgeScope scope();

    /// The format level.
    int level();

    Upgrade upgrade();

    /// Whether this replica and a peer both have a capability.
    boolean accepts(ReplicaId peer, Capability capability);

    StrongKeys strong();

    Move move();

    Folds folds();

    RememberedReplies answers();

    // --- room

    /// See [io.minidote.execution.WorkingState#weight].
    long weight();

    /// Whether the heap has room for this many bytes more.
    boolean fitsHeap(long bytes);

    /// Whether the log has room for one more frame beside all waiting ones, which are appended as
    /// soon as their dependencies are delivered.
    boolean fits(int bytes);

    /// Whether frames of this step are listed that the log does not have yet.
    boolean hasListed();

    /// The length of the own transactions that are on disk, and not yet given to the peers.
    long sendableBytes();
}
