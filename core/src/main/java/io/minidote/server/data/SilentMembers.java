package io.minidote.server.data;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.life.Work;
import io.minidote.transaction.Transaction;
import java.util.List;

/// Bounds the events that silent members can know. They can't extend the life of a key that was
/// created beyond this bound.
final class SilentMembers {

    private final Data data;
    private final Issuer issuer;

    /// The clock after a strong transaction that silent members can't deliver, if there is one.
    private VectorClock undeliverable = VectorClock.EMPTY;

    SilentMembers(Data data, Issuer issuer) {
        this.data = data;
        this.issuer = issuer;
    }

    /// The most that silent members can know: the events sent to them, and all events of replicas
    /// that don't belong to the group.
    VectorClock known(Stability.Island island) {
        var known = new VectorClock[] {island.given()};
        data.delivered()
                .forEach((origin, counter) -> {
                    if (!island.group().contains(origin)) {
                        known[0] = known[0].with(origin, counter);
                    }
                });
        return data.strong()
                .group()
                .filter(group -> isUndeliverable(group, known[0]))
                .map(group -> known[0].cutTo(group, undeliverable.get(group)))
                .orElse(known[0]);
    }

    /// Entries of the group may reach a silent member unnoticed. But it can deliver none that
    /// depends on an event that it can't know. If there is no such event, this replica issues one.
    void findUndeliverable(ReplicaId group, Stability.Island island) {
        var known = known(island).with(group, data.delivered().get(group));
        if (!isUndeliverable(group, known)) {
            var head = data.head(group);
            undeliverable = head.after().with(group, head.counter());
        }
        if (known.covers(data.delivered())) {
            issuer.perform(Duty.once(Work.MAINTAIN, () -> new Transaction.Changes(List.of())));
        }
    }

    private boolean isUndeliverable(ReplicaId group, VectorClock known) {
        return undeliverable.get(group) > 0 && !known.covers(undeliverable);
    }
}
