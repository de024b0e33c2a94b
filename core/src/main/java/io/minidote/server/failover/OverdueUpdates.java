package io.minidote.server.failover;

import io.minidote.clock.ReplicaId;
import io.minidote.server.data.Contents;
import io.minidote.server.exchange.Exchange;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Availability;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The updates that a peer has reported and this replica lacks, while their origin is quiet. They
/// are the first sign that the origin or its entry has lost power or is frozen: the link needs
/// seconds to notice.
final class OverdueUpdates {
    /// Updates that don't arrive within this number of greetings no longer hold clients up.
    private static final int STUCK_AFTER = 5;

    /// @param counter the last event of the origin that is published here
    private record Lack(long counter, Instant since) {}

    private final Known knowledge;
    private final Contents data;
    private final Exchange exchange;
    private final Availability availability;

    /// All by origin.
    private final Map<ReplicaId, Lack> lacks = new TreeMap<>();

    private final Set<ReplicaId> overdue = new TreeSet<>();
    private final Set<ReplicaId> suspects = new TreeSet<>();

    OverdueUpdates(Known knowledge, Contents data, Exchange exchange, Availability availability) {
        this.knowledge = knowledge;
        this.data = data;
        this.exchange = exchange;
        this.availability = availability;
    }

    boolean isEmpty() {
        return overdue.isEmpty();
    }

    /// Whether no update can become overdue before the next report.
    boolean isIdle() {
        return lacks.isEmpty();
    }

    /// The origins that have sent nothing since their updates were overdue.
    Set<ReplicaId> suspects() {
        return suspects;
    }

    void look(List<ReplicaId> members) {
        var answering = availability.answering();
        var routes = exchange.routes();
        overdue.clear();
        lacks.keySet().retainAll(members);
        suspects.removeIf(origin -> !members.contains(origin) || !availability.isQuiet(origin));
        for (var origin : members) {
            var isForwarded = routes.isForwarded(origin);
            var counter = data.published().clock().get(origin);
            if (answering.stream()
                    .noneMatch(peer ->
                            (isForwarded || !peer.equals(origin))
                                    && knowledge.reported(peer).get(origin) > counter)) {
                lacks.remove(origin);
                continue;
            }
            var lack = lacks.get(origin);
            if (lack == null || lack.counter() != counter) {
                lack = new Lack(counter, availability.now());
                lacks.put(origin, lack);
            }
            var isQuiet = isForwarded ? routes.isQuiet(origin) : availability.isQuiet(origin);
            if (isQuiet && !availability.isOlder(lack.since(), STUCK_AFTER)) {
                overdue.add(origin);
                if (availability.isQuiet(origin)) {
                    suspects.add(origin);
                }
            }
        }
    }

    /// Requests them from the peers. They may then arrive twice, so this is only for a waiting
    /// client.
    void pull() {
        overdue.forEach(origin -> exchange.feeds().puller().pullElsewhere(origin, data.taken()));
    }
}
