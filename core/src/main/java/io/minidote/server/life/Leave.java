package io.minidote.server.life;

import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The request of an operator that this replica leaves the cluster, while it is carried out.
///
/// First the replica accepts no updates of clients, and waits for its turn and until the reachable
/// members have all its data. Then it issues its own `Transaction.Forgotten`, and has left when
/// they have that, too. If the deadline passes before `Forgotten`, it stays a member. If it passes
/// later, it continues as a new replica.
public final class Leave {

    /// Null if no operator has asked: the edge leaves for another scope.
    public final @Nullable CallId id;

    public final Instant deadline;

    /// Whether the node starts over after it has left.
    public final boolean rebuilds;

    /// The events that the reachable members must have before the next step.
    public VectorClock needed;

    /// Whether the reachable members know of the request, and none of them leaves before this one.
    public boolean hasTurn;

    public Leave(@Nullable CallId id, Instant deadline, VectorClock needed, boolean rebuilds) {
        this.id = id;
        this.deadline = deadline;
        this.needed = needed;
        this.rebuilds = rebuilds;
    }
}
