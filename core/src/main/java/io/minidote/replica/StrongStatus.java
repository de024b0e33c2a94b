package io.minidote.replica;

import io.minidote.clock.ReplicaId;
import io.minidote.state.StrongRule;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The strong keys and their group, for operators.
///
/// @param group empty if no group runs
/// @param reachable number of effective voters that this replica reaches, including itself
/// @param waiting number of strong requests of this replica without an answer
/// @param done number of those that were carried out since the start
/// @param refused number of [Response.NoQuorum] since the start
/// @param unknown number of [Response.Unknown] since the start
/// @param behind number of delivered updates that can't be stable before the group's next entry
/// @param relays the first relay for each member that is reached through others
/// @param advice the cause and the remedy, if the group can't continue without an operator
public record StrongStatus(
        List<Rule> rules,
        Optional<GroupStatus> group,
        int reachable,
        int waiting,
        long done,
        long refused,
        long unknown,
        long behind,
        SortedMap<ReplicaId, ReplicaId> relays,
        Optional<String> advice) {
    public static final StrongStatus NONE =
            new StrongStatus(
                    List.of(),
                    Optional.empty(),
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    Collections.emptySortedMap(),
                    Optional.empty());

    /// @param isInForce whether writes of its keys are linearizable
    /// @param missing the members that have not confirmed it
    /// @param obstacle for a rule of `strong.keys` that is not added yet: the event that it awaits
    public record Rule(
            StrongRule rule,
            boolean isInForce,
            List<ReplicaId> missing,
            Optional<String> obstacle) {
        public Rule(StrongRule rule, boolean isInForce, List<ReplicaId> missing) {
            this(rule, isInForce, missing, Optional.empty());
        }

        /// `in force`, or a clause that begins with `waits for`.
        public String state() {
            if (isInForce) {
                return "in force";
            }
            var names = String.join(", ", missing.stream().map(ReplicaId::toString).toList());
            return "waits for " + obstacle.orElse(names.isEmpty() ? "the voters" : names);
        }

        /// The reason to refuse a write of its keys.
        public String notInForce() {
            return "the pattern %s is not in force yet: it %s".formatted(rule, state());
        }
    }

    /// Whether a leader is known, a majority of the voters is reachable, and the group needs no
    /// operator.
    public boolean hasQuorum() {
        return advice.isEmpty()
                && group.filter(it ->
                                it.leader().isPresent()
                                        && 2 * reachable > it.effectiveVoters().size())
                        .isPresent();
    }
}
