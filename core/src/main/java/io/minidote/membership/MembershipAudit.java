package io.minidote.membership;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;

/// The invariants of a [Membership]. Its constructor can't check them, because it also takes the
/// states of peers.
public final class MembershipAudit {

    private MembershipAudit() {}

    /// @param delivered the events that have made it
    public static void check(Membership membership, VectorClock delivered) {
        for (var edge : membership.edges().keySet()) {
            Invariant.check(membership.contains(edge), "the edge %s is no member", edge);
        }
        membership
                .retired()
                .forEach((replica, end) -> {
                    Invariant.check(
                            !membership.contains(replica)
                                    && !membership.leaving().containsKey(replica),
                            "%s is retired, and still a member or leaving",
                            replica);
                    // Abridged clocks rely on this.
                    Invariant.check(
                            delivered.contains(end.by()) && delivered.get(replica) >= end.at(),
                            "%s has ended with %s, but only %s was delivered",
                            replica,
                            end,
                            delivered);
                });
        membership.cuts().forEach((leaver, cut) -> checkCut(membership, leaver, cut, delivered));
    }

    private static void checkCut(
            Membership membership, ReplicaId leaver, long cut, VectorClock delivered) {
        Invariant.check(
                cut <= delivered.get(leaver),
                "%s has the cut %s, but only %s was delivered",
                leaver,
                cut,
                delivered);
        // A member with events beyond the cut would have to start over.
        membership
                .ceased(leaver)
                .forEach((member, events) ->
                        Invariant.check(
                                events <= cut || !membership.remains(member),
                                "%s has the cut %s, but %s has reported %s",
                                leaver,
                                cut,
                                member,
                                events));
    }
}
