package io.minidote.consensus;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.GroupPlan;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The leader's rules for making the voters follow the members, one change at a time.
///
/// A successor votes before a living voter leaves. Otherwise four members would pass through two
/// voters, and one failure would stop the group. Raft counts a change from its append, so the
/// quorum is a majority of the pending voters, which `status` shows behind `changing to`.
///
/// @param present the members that have been heard lately, including the leader
/// @param isCurrent whether a seat has nearly all of the log
record VoterDecision(
        Seat leader,
        Seats seats,
        GroupPlan plan,
        GroupOptions options,
        Map<ReplicaId, GroupMessage.Presence> present,
        Predicate<Seat> isCurrent) {
    sealed interface Change {
        record Admit(ReplicaId replica) implements Change {}

        record Promote(Seat learner) implements Change {}

        record Remove(Seat seat) implements Change {}

        record HandOver(Seat voter) implements Change {}
    }

    /// The number of voters among a number of candidates. A fourth would survive no more failures
    /// than three. A second keeps the entries when a disk is lost.
    static long wanted(long candidates) {
        return candidates == 4 ? 3 : Math.min(candidates, 5);
    }

    /// A lost voter is removed before its successor is added, or the majority would grow beyond the
    /// living voters. A living voter is removed after that, so that the group survives a failure
    /// during the change.
    Optional<Change> next() {
        return removal(seat -> !stays(seat) && !awaitsSuccessor(seat))
                .or(this::handOver)
                .or(this::resize);
    }

    private boolean awaitsSuccessor(Seat seat) {
        return votes(seat) && isPresent(seat) && staying() < wanted();
    }

    /// The number of voters that keep their seats.
    private long staying() {
        return seats.voters().stream().filter(this::stays).count();
    }

    private long wanted() {
        return wanted(staying() + learners().size() + candidates().size());
    }

    private List<Seat> learners() {
        return seats.all().stream().filter(seat -> !votes(seat)).toList();
    }

    /// The members that could get a seat.
    private List<ReplicaId> candidates() {
        return plan.reachable().stream()
                .filter(it -> present.containsKey(it) && mayVote(it) && !seats.hasName(it.name()))
                .toList();
    }

    private Optional<Change> resize() {
        var staying = staying();
        var learners = learners();
        var wanted = wanted();
        if (!learners.isEmpty()) {
            return staying < wanted
                            || learners.stream().map(Seat::replica).anyMatch(this::evensSites)
                    ? learners.stream()
                            .filter(isCurrent)
                            .filter(this::isPresent)
                            .findFirst()
                            .map(Change.Promote::new)
                    : removal(learners::contains);
        }
        if (staying <= wanted) {
            return candidates().stream()
                    .filter(it -> staying < wanted || evensSites(it))
                    .max(
                            Comparator.comparingLong(this::votersAtSiteOf)
                                    .reversed()
                                    .thenComparing(this::mayLead))
                    .map(Change.Admit::new);
        }
        return removal(seat -> !isPresent(seat)).or(() -> removal(_ -> true));
    }

    /// Whether a member should replace a voter, because another site has two voters more than its
    /// own. It becomes a surplus voter first. That happens only while all voters are present.
    private boolean evensSites(ReplicaId member) {
        return staying() == wanted()
                && seats.voters().stream().allMatch(seat -> stays(seat) && isPresent(seat))
                && seats.voters().stream()
                        .anyMatch(seat ->
                                votersAtSiteOf(seat.replica()) >= votersAtSiteOf(member) + 2);
    }

    /// Members without a site count as one site.
    private long votersAtSiteOf(ReplicaId member) {
        var site = plan.sites().of(member);
        return seats.voters().stream()
                .filter(seat -> stays(seat) && plan.sites().of(seat.replica()).equals(site))
                .count();
    }

    /// The leader is never removed: in MicroRaft it could then count its own vote. Nor is a voter
    /// without which no majority is present.
    private Optional<Change> removal(Predicate<Seat> isUnwanted) {
        return others().filter(isUnwanted)
                .filter(this::isDispensable)
                .max(Comparator.comparingLong(seat -> votersAtSiteOf(seat.replica())))
                .map(Change.Remove::new);
    }

    private boolean isDispensable(Seat seat) {
        var rest = seats.voters().stream().filter(other -> !other.equals(seat)).toList();
        return 2 * rest.stream().filter(this::isPresent).count() > rest.size();
    }

    private Optional<Change> handOver() {
        return others().filter(seat ->
                        votes(seat) && stays(seat) && isPresent(seat) && isCurrent.test(seat))
                .filter(seat ->
                        !stays(leader) || !mayLead(leader.replica()) && mayLead(seat.replica()))
                .findFirst()
                .map(Change.HandOver::new);
    }

    private Stream<Seat> others() {
        return seats.all().stream().filter(seat -> !seat.equals(leader));
    }

    private boolean votes(Seat seat) {
        return seats.voters().contains(seat);
    }

    /// A silent voter keeps its seat. A voter without its log loses it, as does a silent learner.
    private boolean stays(Seat seat) {
        var isHeard = present.containsKey(seat.replica());
        return mayVote(seat.replica()) && (votes(seat) ? !isHeard || isPresent(seat) : isHeard);
    }

    private boolean isPresent(Seat seat) {
        var presence = present.get(seat.replica());
        return presence != null && presence.seat() == seat.number();
    }

    private boolean mayVote(ReplicaId replica) {
        var presence = present.get(replica);
        return plan.members().contains(replica)
                && options.admits(replica)
                && (presence == null || presence.mayVote());
    }

    private boolean mayLead(ReplicaId replica) {
        var presence = present.get(replica);
        return presence != null && presence.mayLead();
    }
}
