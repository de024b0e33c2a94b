package io.minidote.server.reports;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.integrity.OwnHistory;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.life.LifeState;
import io.minidote.server.peers.Presence;
import org.jspecify.annotations.Nullable;

/// The stable clock that an edge takes from its uplink, or from an edge of its site.
///
/// A replica has delivered every event that is concurrent with its stable ones. So its stable clock
/// holds at each replica that has delivered the same events.
final class AdoptedStability {

    /// @param clock the events that `from` had delivered when it found `stable`
    private record Offer(ReplicaId from, VectorClock clock, VectorClock stable) {}

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Knowledge knowledge;
    private final Contents data;
    private final OwnHistory history;

    /// The first offer that waits for its clock, and the newest. If each replaced the one before,
    /// none might ever count.
    private @Nullable Offer first;

    private @Nullable Offer newest;

    private VectorClock adopted = VectorClock.EMPTY;
    private VectorClock offered = VectorClock.EMPTY;

    AdoptedStability(
            ReplicaId self,
            LifeState life,
            Presence peers,
            Knowledge knowledge,
            Contents data,
            OwnHistory history) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.knowledge = knowledge;
        this.data = data;
        this.history = history;
    }

    /// The stable clock that belongs to the published view. The present one may rest on events that
    /// are not on disk yet.
    VectorClock offer() {
        var view = data.published();
        var isCurrent = view.clock().covers(data.delivered());
        offered = offered.join(isCurrent ? knowledge.stable() : view.stable());
        return offered;
    }

    /// Handles the offer of a peer. The copy of a disk takes none, because the members have counted
    /// the reports of the original.
    void received(ReplicaId from, VectorClock clock, VectorClock stable) {
        if (peers.isEdge()
                && life.isComplete()
                && data.membership().remains(from)
                && !history.compares(from)
                && !adopted.covers(stable)
                && clock.covers(stable)) {
            newest = new Offer(from, clock, stable);
            if (first == null || !peers.reaches(first.from())) {
                first = newest;
            }
        }
    }

    /// Adopts the offers whose clocks are delivered, as far as this replica's own floor allows.
    void step() {
        if (newest != null && take(newest)) {
            first = null;
            newest = null;
        } else if (first != null && take(first)) {
            first = newest;
        }
        if (!knowledge.stable().covers(adopted)) {
            knowledge.merge(adopted.meet(knowledge.counted(self)));
        }
    }

    private boolean take(Offer offer) {
        var isDelivered = data.delivered().covers(offer.clock());
        if (isDelivered) {
            adopted = adopted.join(offer.stable());
        }
        return isDelivered;
    }
}
