package io.minidote.strong;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.GroupStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The members of one group as this replica sees them: the leader, the voters, and the events on
/// their disks.
final class Quorum {
    private final Host host;
    final ReplicaId group;
    final GroupRoutes routes;
    GroupStatus status;

    /// The clocks in [Message]s, which come sooner than the regular reports.
    private final Map<ReplicaId, VectorClock> told = new TreeMap<>();

    Quorum(Host host, ReplicaId group) {
        this.host = host;
        this.group = group;
        routes = new GroupRoutes(host, group);
        status = new GroupStatus(group, 0, Optional.empty(), new TreeSet<>(), false);
    }

    void send(ReplicaId to, Message message) {
        routes.send(to, message);
    }

    void told(ReplicaId by, VectorClock clock) {
        told.merge(by, clock, VectorClock::join);
    }

    VectorClock onDisk(ReplicaId member) {
        return member.equals(host.self())
                ? host.published()
                : host.reported(member).join(told.getOrDefault(member, VectorClock.EMPTY));
    }

    private int count(Set<ReplicaId> voters, Predicate<ReplicaId> which) {
        var count = 0;
        for (var voter : voters) {
            count += host.state().membership().remains(voter) && which.test(voter) ? 1 : 0;
        }
        return count;
    }

    boolean majorityHas(VectorClock clock) {
        return isMajority(voter -> onDisk(voter).covers(clock));
    }

    /// The same without the voters whose clocks may count other events under these dots.
    boolean majorityShares(VectorClock clock) {
        return isMajority(voter -> onDisk(voter).covers(clock) && !mayDifferFrom(voter));
    }

    /// Whether this replica may be a copy in the eyes of a member, or has another history. A member
    /// without a link can't compare, so the first relay stands for it.
    boolean mayDifferFrom(ReplicaId member) {
        return host.mayDifferFrom(routes.next(member));
    }

    /// A pending change may be committed or dropped, so both sets of voters need a majority.
    private boolean isMajority(Predicate<ReplicaId> which) {
        var pending = status.pendingVoters();
        return 2 * count(status.voters(), which) > status.voters().size()
                && (pending.isEmpty() || 2 * count(pending, which) > pending.size());
    }

    /// The committed and the pending voters.
    Stream<ReplicaId> voters() {
        return Stream.concat(status.voters().stream(), status.pendingVoters().stream()).distinct();
    }

    /// The last counter of the group that a majority has on disk.
    long withMajority() {
        return voters().mapToLong(voter -> onDisk(voter).get(group))
                .filter(counter -> majorityHas(VectorClock.EMPTY.with(group, counter)))
                .max()
                .orElse(0);
    }

    /// The forgotten voters, if they are a majority. They may have committed entries that no member
    /// can deliver, so they keep their seats. With successors the group would report a quorum, and
    /// still decide nothing.
    List<ReplicaId> forgottenMajority() {
        var forgotten =
                status.voters().stream().filter(host.state().membership()::isForgotten).toList();
        return 2 * forgotten.size() > status.voters().size() ? forgotten : List.of();
    }

    int reachable() {
        return count(status.effectiveVoters(), routes::reaches);
    }

    /// Whether this replica has to exchange messages with a member.
    boolean needs(ReplicaId member) {
        return status.votes(member)
                || status.leader()
                        .filter(it -> it.equals(member) || it.equals(host.self()))
                        .isPresent();
    }

    /// The leader, if it is another replica and reachable.
    Optional<ReplicaId> otherLeader() {
        return status.leader()
                .filter(leader -> !leader.equals(host.self()) && routes.reaches(leader));
    }

    /// Whether a call has no chance, not even after an election.
    boolean isLost() {
        return otherLeader().isEmpty() && isMinority();
    }

    private boolean isMinority() {
        return !status.voters().isEmpty() && 2 * reachable() <= status.effectiveVoters().size();
    }

    /// The likely reason why a call has no result.
    String trouble() {
        if (isMinority()) {
            return "%d of %d voters reachable"
                    .formatted(reachable(), status.effectiveVoters().size());
        }
        return status.leader()
                .filter(routes::reaches)
                .map(leader ->
                        "no result from the leader %s within strong.timeout"
                                .formatted(leader.name()))
                .orElse("no leader is reachable");
    }
}
