package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The members a and b remain. f leaves first, and then g.
class ClosedGroupTest {
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);
    private static final ReplicaId F = new ReplicaId("f", 1);
    private static final ReplicaId G = new ReplicaId("g", 1);

    private final Membership reportedOnF =
            Membership.NONE
                    .founded(1, A)
                    .joined(B, A)
                    .joined(F, A)
                    .joined(G, A)
                    .forgotten(F)
                    .ceased(A, new TreeMap<>(Map.of(F, 5L)))
                    .ceased(B, new TreeMap<>(Map.of(F, 6L)));

    @Test
    void aLaterDepartureOfAMemberThatHasReportedLeavesTheCut() {
        var membership = reportedOnF.ceased(G, new TreeMap<>(Map.of(F, 7L))).forgotten(G);
        assertThat(membership.cuts()).isEqualTo(Map.of(F, 7L));
    }

    @Test
    void aMemberThatLeavesWithoutAReportJoinsTheGroup() {
        var membership = reportedOnF.forgotten(G).ceased(A, new TreeMap<>(Map.of(F, 5L, G, 2L)));
        assertThat(membership.cuts()).isEmpty();
        assertThat(membership.awaitedFor(F)).containsExactly(B);
        assertThat(membership.ceased(B, new TreeMap<>(Map.of(F, 9L, G, 3L))).cuts())
                .isEqualTo(Map.of(F, 9L, G, 3L));
    }

    @Test
    void eachReplicaOfAGroupWaitsOnlyForTheFloorsOfItsOwnEvents() {
        var both = new TreeMap<>(Map.of(F, 6L, G, 3L));
        var membership = reportedOnF.forgotten(G).ceased(A, both).ceased(B, both);
        var floors =
                Map.of(A, VectorClock.EMPTY.with(F, 6).with(G, 3), B, VectorClock.EMPTY.with(F, 6));
        assertThat(membership.readyToRetire(floors::get)).isEqualTo(Map.of(F, 6L));
    }
}
