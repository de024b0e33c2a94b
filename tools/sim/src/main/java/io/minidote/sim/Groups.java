package io.minidote.sim;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.GroupStatus;
import io.minidote.sim.checker.Event;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Transaction;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The groups of strong keys in one run.
final class Groups {
    enum Engine {
        NONE,
        LIBRARY,
        LATE_LOG
    }

    private final Run run;
    Engine engine = Engine.NONE;
    final Map<ReplicaId, LateLog> lateLogs = new TreeMap<>();

    /// All sets of voters that each group has had since its first entry.
    private final Map<ReplicaId, Set<SortedSet<ReplicaId>>> voters = new TreeMap<>();

    private final Map<ReplicaId, SortedSet<ReplicaId>> latestChanges = new TreeMap<>();
    private final Map<ReplicaId, String> eras = new TreeMap<>();
    private VectorClock logged = VectorClock.EMPTY;

    /// The requests to forget by force that were not refused. One takes effect before its answer.
    int forcedRemovals;

    /// The times that the operator has given up lost disks, and told a node to found the cluster.
    int forcedFoundings;

    Groups(Run run) {
        this.run = run;
    }

    void reported(GroupStatus status) {
        if (!status.voters().isEmpty() && (status.isReady() || logged.get(status.group()) == 0)) {
            if (logged.get(status.group()) == 0 && status.isReady()) {
                voters.remove(status.group());
                had(status.group(), latestChanges.getOrDefault(status.group(), status.voters()));
            }
            had(status.group(), status.voters());
        }
    }

    /// A change of the voters is in effect from its beginning, even if it is never committed.
    void beganChange(ReplicaId group, SortedSet<ReplicaId> next) {
        latestChanges.put(group, next);
        had(group, next);
    }

    /// Notes voters that may have been in effect.
    void had(ReplicaId group, SortedSet<ReplicaId> some) {
        voters.computeIfAbsent(group, _ -> new HashSet<>()).add(new TreeSet<>(some));
    }

    /// Whether half of the voters that a group once had are gone.
    boolean hasLostMajority(ReplicaId group, Set<ReplicaId> members) {
        return voters.getOrDefault(group, Collections.emptySet()).stream()
                .anyMatch(all -> 2 * all.stream().filter(members::contains).count() <= all.size());
    }

    /// See [Decision]. Groups that were founded concurrently share an era: only one of them may
    /// decide anything.
    String era(StrongKeys keys) {
        var isFirst = run.tally.of(Count.GROUP_RESTARTED) + forcedRemovals + forcedFoundings == 0;
        return keys.group()
                .map(group ->
                        eras.computeIfAbsent(
                                group, _ -> Integer.toString(isFirst ? 0 : eras.size() + 1)))
                .orElse("0");
    }

    /// A group has no log of its own. Checkers see it as a replica that logs each transaction just
    /// before the first member does.
    void beforeAppend(Tagged<Transaction> tagged) {
        var group = tagged.first().replica();
        if (group.name().equals(StrongFact.GROUP_NAME) && !logged.contains(tagged.first())) {
            if (logged.get(group) == 0) {
                run.tell(new Event.Started(group, group, VectorClock.EMPTY, true));
            }
            logged = logged.with(tagged.last());
            run.tell(new Event.Adopted(group, tagged.after()));
            Event.ofAppend(group, tagged).forEach(run::tell);
        }
    }
}
