package io.minidote.server.data;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Upgrade;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Tracks the events that contain the writes of this node's clients, under any of its replicas. A
/// view that covers them shows each write that the node has acknowledged.
public final class OwnWrites {

    private final ReplicaId self;

    /// The last own event that may have changed data of clients. Announcements don't.
    private long last;

    /// The archived writes that are not reissued yet; empty if no clock can name them.
    private Optional<VectorClock> archived = Optional.of(VectorClock.EMPTY);

    /// The words for what their reissue waits for.
    private Optional<String> obstacle = Optional.empty();

    /// At an edge: the counters of the own [remarks][Effect#isRemark] that no hub is known to have.
    private final Deque<Long> remarks = new ArrayDeque<>();

    private final boolean isEdge;

    /// @param saved the clock of the snapshot; each own event in it may be a write
    public OwnWrites(ReplicaId self, boolean isEdge, VectorClock saved) {
        this.self = self;
        this.isEdge = isEdge;
        last = saved.get(self);
    }

    /// Notes a transaction of this replica.
    public void issued(Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        if (tagged.payload() instanceof Transaction.Assembled
                || !effects.isEmpty() && !Upgrade.isAnnouncement(effects.getFirst().key())) {
            last = tagged.first().counter() + tagged.dots() - 1;
        }
        if (isEdge && !effects.stream().allMatch(Effect::isRemark)) {
            effects.stream()
                    .filter(Effect::isRemark)
                    .forEach(it -> remarks.add(tagged.first().counter() + it.offset()));
        }
    }

    /// A hub has the own events up to this counter.
    public void confirmed(long counter) {
        while (!remarks.isEmpty() && remarks.getFirst() <= counter) {
            remarks.removeFirst();
        }
    }

    /// The number of unconfirmed events that are no updates of clients, but remarks on them. Those
    /// in the snapshot of this start are unknown.
    public int unconfirmedRemarks() {
        return remarks.size();
    }

    public Optional<VectorClock> archived() {
        return archived;
    }

    public void archived(Optional<VectorClock> writes) {
        archived = writes;
    }

    public Optional<String> obstacle() {
        return obstacle;
    }

    public void obstacle(Optional<String> why) {
        obstacle = why;
    }

    /// All writes of the node; empty if no clock can name them.
    ///
    /// @param delivered the clock of this replica
    public Optional<VectorClock> all(VectorClock delivered) {
        return archived.map(ofNode(delivered, self.name()).cutTo(self, last)::join);
    }

    /// The entries of `clock` for the replicas of one node.
    public static VectorClock ofNode(VectorClock clock, String node) {
        var entries = VectorClock.EMPTY;
        for (var origin : clock.replicas()) {
            if (origin.name().equals(node)) {
                entries = entries.with(origin, clock.get(origin));
            }
        }
        return entries;
    }
}
