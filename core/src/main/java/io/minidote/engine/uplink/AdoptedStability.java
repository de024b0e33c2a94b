package io.minidote.engine.uplink;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import org.jspecify.annotations.Nullable;

/// The stable clock that an edge takes from its uplink, or from an edge of its site.
///
/// A replica has delivered every event that is concurrent with its stable ones. So its stable clock
/// holds at each replica that has delivered the same events.
public final class AdoptedStability {

    /// @param clock the events that `from` had delivered when it found `stable`
    private record Offer(ReplicaId from, VectorClock clock, VectorClock stable) {}

    private final ReplicaContext context;

    /// The first offer that waits for its clock, and the newest. If each replaced the one before,
    /// none might ever count.
    private @Nullable Offer first;

    private @Nullable Offer newest;

    private VectorClock adopted = VectorClock.EMPTY;
    private VectorClock offered = VectorClock.EMPTY;

    public AdoptedStability(ReplicaContext context) {
        this.context = context;
    }

    /// The stable clock that belongs to the published view. The present one may rest on events that
    /// are not on disk yet.
    public VectorClock offer() {
        var view = context.published();
        var isCurrent = view.clock().covers(context.delivered());
        offered = offered.join(isCurrent ? context.stability.stable() : view.stable());
        return offered;
    }

    /// Handles the offer of a peer. The copy of a disk takes none, because the members have counted
    /// the reports of the original.
    public void received(ReplicaId from, VectorClock clock, VectorClock stable) {
        if (context.peers.isEdge()
                && context.life.isComplete()
                && context.membership().remains(from)
                && !context.compares(from)
                && !adopted.covers(stable)
                && clock.covers(stable)) {
            newest = new Offer(from, clock, stable);
            if (first == null || !context.peers.reaches(first.from())) {
                first = newest;
            }
        }
    }

    /// Adopts the offers whose clocks are delivered, as far as this replica's own floor allows.
    public void step() {
        if (newest != null && take(newest)) {
            first = null;
            newest = null;
        } else if (first != null && take(first)) {
            first = newest;
        }
        if (!context.stability.stable().covers(adopted)) {
            context.stability.merge(adopted.meet(context.stability.counted(context.self)));
        }
    }

    private boolean take(Offer offer) {
        var isDelivered = context.delivered().covers(offer.clock());
        if (isDelivered) {
            adopted = adopted.join(offer.stable());
        }
        return isDelivered;
    }
}
