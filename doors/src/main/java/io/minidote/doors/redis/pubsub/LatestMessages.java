package io.minidote.doors.redis.pubsub;

import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.ReplicaAccess;
import java.time.Instant;
import java.util.List;

/// The moment of the latest message or key event at a door, whether or not it had a subscriber. It
/// shows whether a session may have missed one on its way here. For any thread.
public final class LatestMessages {

    private final ReplicaAccess replica;

    /// Covers each update that has caused a message, and perhaps a few later ones.
    private volatile VectorClock updates = VectorClock.EMPTY;

    /// Covers each update that has caused a key event. Only one thread changes it.
    private volatile VectorClock keyChanges = VectorClock.EMPTY;

    private volatile Instant withoutUpdate = Instant.MIN;

    LatestMessages(ReplicaAccess replica) {
        this.replica = replica;
    }

    /// Notes the message of an update that the view shows.
    void noteUpdate() {
        updates = replica.view().clock();
    }

    void noteKeyChange(Dot first) {
        keyChanges = keyChanges.with(first);
    }

    /// Notes a message that no update of this shard has caused, such as that of an expiry.
    public void noteWithoutUpdate() {
        withoutUpdate = replica.now();
    }

    /// The origins whose updates beyond a clock may have caused messages.
    public List<ReplicaId> originsBeyond(VectorClock seen) {
        return replica.view().membership().completed(seen).lacking(updates).replicas();
    }

    public boolean hasKeyEventBeyond(VectorClock seen) {
        return !replica.view().membership().completed(seen).covers(keyChanges);
    }

    public boolean hasOneWithoutUpdateSince(Instant time) {
        return !withoutUpdate.isBefore(time);
    }
}
