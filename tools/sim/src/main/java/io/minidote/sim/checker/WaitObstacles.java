package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Transaction;
import java.util.Map;
import java.util.TreeMap;

/// The faults of nodes and links that can make a wait of P15 expire.
final class WaitObstacles {
    /// A fault has effects for this long: a member counts as silent after 300 ms, and a request is
    /// repeated after 150 ms.
    private static final long AFTERMATH_MICROS = 450_000;

    /// The start of each running replica.
    private final Map<ReplicaId, Long> started = new TreeMap<>();

    /// The latest time at which each replica has dropped updates: without room in its log or
    /// memory, or before a state transfer ended.
    private final Map<ReplicaId, Long> dropped = new TreeMap<>();

    private long now;
    private long latestFault = Long.MIN_VALUE;

    void on(Event event) {
        switch (event) {
            case Event.Stepped stepped -> now = stepped.micros();
            case Event.Started start -> started.put(start.at(), now);
            case Event.Stopped(var at) -> started.remove(at);
            case Event.Appended(_, var tagged)
                    when tagged.payload() instanceof Transaction.Forgotten ->
                    latestFault = now;
            case Event.LackedRoom(var at) -> dropped.put(at, now);
            case Event.Measured it when it.status().memory().holdsBackPeers() ->
                    dropped.put(it.at(), now);
            case Event.Adopted(var at, _) when !at.name().equals(StrongFact.GROUP_NAME) ->
                    dropped.put(at, now);
            case Event.ClockChanged _ -> latestFault = now;
            default -> {}
        }
    }

    boolean explain(Event.WaitExpired wait) {
        var since = wait.began() - AFTERMATH_MICROS;
        if (Math.max(latestFault, wait.linksHealthySince()) >= since) {
            return true;
        }
        return wait.kind().equals("drain")
                ? lackedReceivers(wait)
                        || dropped.entrySet().stream()
                                .anyMatch(it ->
                                        !it.getKey().equals(wait.at()) && it.getValue() >= since)
                : dropped.getOrDefault(wait.at(), Long.MIN_VALUE) >= since;
    }

    /// Whether no other replica runs, or one has had only a part of the drain's time.
    private boolean lackedReceivers(Event.WaitExpired drain) {
        return started.size() == 1 || started.values().stream().anyMatch(at -> at > drain.began());
    }
}
