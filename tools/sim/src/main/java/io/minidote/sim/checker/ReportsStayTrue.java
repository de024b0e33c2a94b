package io.minidote.sim.checker;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Each transaction of a replica has seen the floors of all its reports that do not cover it. The
/// stable clock relies on that, but a wrong floor rarely changes a value.
///
/// Looked at: the own transactions in each log, against the earlier and the later reports.
final class ReportsStayTrue extends Checker {

    private final Map<ReplicaId, VectorClock> floors = new HashMap<>(); // never iterated

    /// The own transactions of each replica that none of its reports covers.
    private final Map<ReplicaId, List<Tagged<Transaction>>> unreported =
            new HashMap<>(); // never iterated

    ReportsStayTrue() {
        super("reports stay true");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Sent(var at, var envelope)
                    when envelope.message() instanceof PeerMessage.Delivered report -> {
                floors.merge(at, report.floor(), VectorClock::join);
                var beyond = unreported(at);
                beyond.removeIf(it -> report.clock().contains(it.last()));
                beyond.forEach(it -> compare(it, report.floor()));
            }
            case Event.Appended(var at, var tagged) when tagged.first().replica().equals(at) -> {
                compare(tagged, floors.getOrDefault(at, VectorClock.EMPTY));
                unreported(at).add(tagged);
            }
            case Event.Started started -> unreported.remove(started.at());
            case Event.RolledBack(var at) -> floors.remove(at);
            default -> {}
        }
    }

    private List<Tagged<Transaction>> unreported(ReplicaId at) {
        return unreported.computeIfAbsent(at, _ -> new ArrayList<>());
    }

    private void compare(Tagged<Transaction> tagged, VectorClock floor) {
        check(
                tagged.seen().covers(floor),
                "%s has seen only %s, but a report without it has the floor %s",
                tagged.first(),
                tagged.seen(),
                floor);
    }
}
