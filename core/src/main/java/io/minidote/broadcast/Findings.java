package io.minidote.broadcast;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The result of a comparison of all data.
///
/// @param time its end; later findings replace earlier ones
/// @param members the members that took part from its beginning to its end
/// @param keys the number of compared keys
/// @param skipped the number of keys that changed during each attempt to compare them
/// @param hasMore whether more keys differ than are named
public record Findings(
        HybridTime time,
        SortedSet<ReplicaId> members,
        long keys,
        long skipped,
        SortedMap<KeyName, Difference> differences,
        boolean hasMore) {

    /// The members that disagree about a key.
    ///
    /// @param hasMajority whether more than half of all members agree
    /// @param members those that the majority contradicts; without a majority all that took part
    public record Difference(boolean hasMajority, SortedSet<ReplicaId> members) {
        public Difference {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        }

        private boolean standsAmong(Set<ReplicaId> remaining) {
            return hasMajority
                    ? !Collections.disjoint(members, remaining)
                    : remaining.containsAll(members);
        }
    }

    public Findings {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        differences = Collections.unmodifiableSortedMap(new TreeMap<>(differences));
    }

    /// Whether the only hub had no member to compare with, and knows no difference.
    public boolean isBlank() {
        return members.size() == 1 && differences.isEmpty();
    }

    /// The same without the differences of replicas that are no members any more.
    public Findings among(Set<ReplicaId> remaining) {
        var standing = new TreeMap<>(differences);
        standing.values().removeIf(each -> !each.standsAmong(remaining));
        return new Findings(time, members, keys, skipped, standing, hasMore && !standing.isEmpty());
    }

    /// The members that a majority contradicts at some key. Empty if that is true of all members:
    /// then none is better than another, and the cluster has to serve on.
    public SortedSet<ReplicaId> contradicted(Set<ReplicaId> remaining) {
        var contradicted = new TreeSet<ReplicaId>();
        differences.values().stream()
                .filter(Difference::hasMajority)
                .forEach(each -> contradicted.addAll(each.members()));
        contradicted.retainAll(remaining);
        return contradicted.containsAll(remaining) ? Collections.emptySortedSet() : contradicted;
    }
}
