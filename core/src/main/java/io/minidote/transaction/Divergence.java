package io.minidote.transaction;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;

/// The point at which a copy of a replica and its original have continued differently. Behind it
/// the cluster has other events under the same dots.
///
/// The later updates of the copy are reissued under the name of a replica that never existed, so
/// that no member takes them for those of the original.
///
/// @param of the replica that was copied
/// @param common the number of events that both have
/// @param copy the name for the copy, whose events are in an archive of this node
public record Divergence(ReplicaId of, long common, ReplicaId copy) {

    /// The same with another number of common events.
    public Divergence after(long events) {
        return new Divergence(of, events, copy);
    }

    /// A later transaction of the copy, or one that has seen such, with the name of the copy.
    public Tagged<Transaction> renamed(Tagged<Transaction> update) {
        var first = update.first();
        var isOwn = first.replica().equals(of);
        var after = renamed(update.after());
        return new Tagged<>(
                isOwn ? new Dot(copy, first.counter()) : first,
                update.dots(),
                isOwn ? after.with(copy, first.counter() - 1) : after,
                renamed(update.seen()),
                update.time(),
                update.payload());
    }

    private VectorClock renamed(VectorClock clock) {
        var events = clock.get(of);
        return events > common ? clock.cutTo(of, common).with(copy, events) : clock;
    }
}
