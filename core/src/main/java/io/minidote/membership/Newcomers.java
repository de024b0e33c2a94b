package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The times at which members first reported that they hear a replica which is no member.
///
/// A member goes on reporting a dead replica for some seconds, or until it hears a successor with
/// the same name. Only its reports after that show that both replicas are alive.
final class Newcomers {
    private final Map<ReplicaId, Map<ReplicaId, Instant>> reported = new TreeMap<>();

    void reported(ReplicaId newcomer, ReplicaId by, Instant now) {
        reported.computeIfAbsent(newcomer, _ -> new TreeMap<>()).putIfAbsent(by, now);
    }

    void retain(Collection<ReplicaId> heard) {
        reported.keySet().retainAll(heard);
    }

    /// The first report of the last of these members; empty if a report is missing.
    Optional<Instant> knownToAll(ReplicaId newcomer, Collection<ReplicaId> members) {
        var times = reported.get(newcomer);
        return times != null && times.keySet().containsAll(members)
                ? members.stream().map(times::get).max(Instant::compareTo)
                : Optional.empty();
    }
}
