package io.minidote.sim;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.GroupStatus;
import io.minidote.replica.StrongStatus;
import io.minidote.sim.checker.Event;
import io.minidote.sim.tally.Count;
import io.minidote.state.StrongFact;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The groups of strong keys in one run.
final class Groups {
    enum Engine {
        NONE,
        LIBRARY,
        LATE_LOG
    }

    private final Run run;
    final Map<ReplicaId, LateLog> lateLogs = new TreeMap<>();

    /// For each group, the latest status of its latest leader; before that, its first status.
    private final Map<ReplicaId, GroupStatus> latest = new TreeMap<>();

    /// The latest status of each replica. It may have a change that an earlier leader has begun.
    private final Map<ReplicaId, GroupStatus> known = new TreeMap<>();

    /// For each group, the sets of voters of which a majority had the data of an entry. Each has
    /// the last counter of these entries.
    private final Map<ReplicaId, Map<Set<ReplicaId>, Long>> keepers = new TreeMap<>();

    /// The last committed counter of each group.
    private final Map<ReplicaId, Long> committed = new TreeMap<>();

    /// For each group, the replicas whose status has advised its restart.
    private final Map<ReplicaId, Set<ReplicaId>> advisers = new TreeMap<>();

    private final Map<ReplicaId, String> eras = new TreeMap<>();
    private VectorClock logged = VectorClock.EMPTY;

    /// The requests to forget by force that were not refused. One takes effect before its answer.
    int forcedRemovals;

    /// The replicas that the operator has told to continue without lost disks.
    final Set<ReplicaId> toldToFound = new TreeSet<>();

    /// Whether one of them has done so.
    private boolean isFoundedByForce;

    private final Set<ReplicaId> lostDisks = new TreeSet<>();

    /// Whether a group with entries has lost the disks of half of its voters. A member that has
    /// none of these entries then founds another group.
    private boolean hasLostEntries;

    Groups(Run run) {
        this.run = run;
    }

    void reported(ReplicaId by, GroupStatus status) {
        known.put(by, status);
        var leads = status.leader().equals(Optional.of(by));
        latest.merge(
                status.group(),
                status,
                (old, next) -> leads && next.term() >= old.term() ? next : old);
    }

    /// Whether half of the latest committed voters are gone, or half of the pending ones.
    boolean hasLostMajority(ReplicaId group, Set<ReplicaId> members) {
        var ofLeader =
                Optional.ofNullable(latest.get(group)).stream()
                        .flatMap(it -> Stream.of(it.voters(), it.pendingVoters()));
        var ofMembers =
                members.stream()
                        .flatMap(member -> Optional.ofNullable(known.get(member)).stream())
                        .filter(it -> it.group().equals(group))
                        .map(GroupStatus::pendingVoters);
        return Stream.concat(ofLeader, ofMembers)
                .filter(voters -> !voters.isEmpty())
                .anyMatch(voters ->
                        2 * voters.stream().filter(members::contains).count() <= voters.size());
    }

    /// A replica with this status has proposed or released the entries up to a counter.
    void reliedOn(GroupStatus status, long upTo) {
        keepers.computeIfAbsent(status.group(), _ -> new LinkedHashMap<>())
                .merge(status.voters(), upTo, Math::max);
    }

    void committed(ReplicaId group, long upTo) {
        separate(group);
        committed.merge(group, upTo, Math::max);
    }

    /// A local push may have asked for the era of a group before the members were forced apart.
    private void separate(ReplicaId group) {
        if (!committed.containsKey(group) && forcedRemovals > 0) {
            eras.replace(group, "0", "0." + group.incarnation());
        }
    }

    /// Whether the members lack a committed entry, and a majority of the voters that kept its data
    /// is gone.
    ///
    /// @param delivered the highest counter of the group at a member
    boolean hasLostKeepers(ReplicaId group, Set<ReplicaId> members, long delivered) {
        return committed.getOrDefault(group, 0L) > delivered
                && keepers.getOrDefault(group, Map.of()).entrySet().stream()
                        .filter(kept -> kept.getValue() > delivered)
                        .map(Map.Entry::getKey)
                        .anyMatch(voters ->
                                2 * voters.stream().filter(members::contains).count()
                                        < voters.size());
    }

    void measured(ReplicaId at, StrongStatus status) {
        if (status.advice().isPresent()) {
            advisers.computeIfAbsent(status.group().orElseThrow().group(), _ -> new TreeSet<>())
                    .add(at);
        }
    }

    /// The members that have not advised a restart of a group.
    List<ReplicaId> withoutAdvice(ReplicaId group, Set<ReplicaId> members) {
        var advising = advisers.getOrDefault(group, Set.of());
        return members.stream()
                .filter(member -> !advising.contains(member) && !run.roles.isEdge(member.name()))
                .toList();
    }

    void lostDisk(ReplicaId replica) {
        lostDisks.add(replica);
        for (var status : latest.values()) {
            var voters = status.effectiveVoters();
            hasLostEntries |=
                    logged.get(status.group()) > 0
                            && 2 * voters.stream().filter(lostDisks::contains).count()
                                    >= voters.size();
        }
    }

    /// See [Decision]. Groups that were founded concurrently share an era: only one of them may
    /// decide anything.
    String era(StrongKeys keys) {
        keys.group().ifPresent(this::separate);
        var isFirst =
                run.tally.of(Count.GROUP_RESTARTED) + forcedRemovals == 0
                        && !isFoundedByForce
                        && !hasLostEntries;
        return keys.group()
                .map(group ->
                        eras.computeIfAbsent(
                                group, _ -> Integer.toString(isFirst ? 0 : eras.size() + 1)))
                .orElse("0");
    }

    /// A group has no log of its own. Checkers see it as a replica that logs each transaction just
    /// before the first member does.
    void beforeAppend(Tagged<Transaction> tagged) {
        var origin = tagged.first().replica();
        isFoundedByForce |=
                toldToFound.contains(origin)
                        && (tagged.payload() instanceof Transaction.Founded
                                || tagged.payload() instanceof Transaction.Joined(var joiner, _, _)
                                        && joiner.equals(origin));
        if (origin.name().equals(StrongFact.GROUP_NAME) && !logged.contains(tagged.first())) {
            if (logged.get(origin) == 0) {
                run.tell(new Event.Started(origin, origin, VectorClock.EMPTY, true));
            }
            logged = logged.with(tagged.last());
            run.tell(new Event.Adopted(origin, tagged.after()));
            Event.ofAppend(origin, tagged).forEach(run::tell);
        }
    }
}
