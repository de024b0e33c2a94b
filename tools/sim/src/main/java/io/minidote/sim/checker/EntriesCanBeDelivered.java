package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.HashMap;
import java.util.Map;

/// A majority of the voters has all that an entry of the group depends on, before it is proposed.
/// Otherwise the loss of one disk could leave a committed entry that no replica can deliver.
///
/// Looked at: each proposal, against the views that the voters have published.
final class EntriesCanBeDelivered extends Checker {

    private final Map<ReplicaId, VectorClock> shown = new HashMap<>(); // never iterated

    EntriesCanBeDelivered() {
        super("entries can be delivered");
    }

    @Override
    public void on(Event event) {
        if (event instanceof Event.Published(var at, var view)) {
            shown.merge(at, view.clock(), VectorClock::join);
        } else if (event instanceof Event.Proposed(var at, var after, var voters)) {
            var holders =
                    voters.stream()
                            .filter(it -> shown.getOrDefault(it, VectorClock.EMPTY).covers(after))
                            .toList();
            check(
                    2 * holders.size() > voters.size(),
                    "%s proposes an entry after %s, which only %s of the voters %s have",
                    at,
                    after,
                    holders,
                    voters);
        }
    }
}
