package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A client without a clock keeps what it has seen when it changes nodes.
///
/// Looked at: each read of such a client. It must show the events that the client has seen before,
/// as far as a completed wait has covered them. Excused are waits for a member that is being
/// forgotten.

final class P15Failover extends Checker {
    private final Map<String, VectorClock> seen = new HashMap<>();

    /// The events that each replica must have, by the kind of wait.
    private final Map<ReplicaId, Map<String, VectorClock>> owed = new HashMap<>();

    private final Set<ReplicaId> forgotten = new HashSet<>();

    /// The newest replica of each name; its join forgets the earlier ones.
    private final Map<String, ReplicaId> newest = new HashMap<>();

    P15Failover() {
        super("P15 failover");
    }

    @Override
    public void on(Event event) {

        switch (event) {
            case Event.Waited(var wait, var from, var to, var shown)
                    when !excused(!remains(from) || !remains(to)) ->
                    owed.computeIfAbsent(to, _ -> new TreeMap<>())
                            .merge(wait, shown, VectorClock::join);
            case Event.ReadWithoutClock(var at, var client, var view) ->
                    read(at, client, view.clock());

            case Event.RolledBack(var at) -> {
                forgotten.add(at);
                owed.remove(at);
            }
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Forgotten(var gone) ->
                    forgotten.add(gone);
            case Event.Started started -> newest.put(started.at().name(), started.at());
            default -> {}
        }
    }

    private boolean remains(ReplicaId replica) {
        return !forgotten.contains(replica) && replica.equals(newest.get(replica.name()));
    }

    private void read(ReplicaId at, String client, VectorClock shown) {
        var before = seen.getOrDefault(client, VectorClock.EMPTY);
        owed.getOrDefault(at, Map.of())
                .forEach((wait, covered) -> {
                    var lacking = shown.lacking(before.meet(covered));
                    check(
                            lacking.isEmpty(),
                            "the %s has seen %s, and misses it at %s after a %s",
                            client,
                            lacking,
                            at,
                            wait);
                });
        seen.put(client, before.join(shown));
    }
}
