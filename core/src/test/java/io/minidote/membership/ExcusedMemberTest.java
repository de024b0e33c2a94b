package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.members.RemovalDecision;
import io.minidote.server.peers.NoInflow;
import io.minidote.server.peers.Peers;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The member a forgets f, and both admit d. Then d admits e before it knows its admission by f. So
/// e counts as excused at e, but not at a.
class ExcusedMemberTest {
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId D = new ReplicaId("d", 1);
    private static final ReplicaId E = new ReplicaId("e", 1);
    private static final ReplicaId F = new ReplicaId("f", 1);
    private static final NavigableMap<ReplicaId, Long> SEVEN = new TreeMap<>(Map.of(F, 7L));

    private final Membership before =
            Membership.NONE.founded(1, A).joined(F, A).forgotten(F).ceased(A, SEVEN).joined(D, A);
    private final Membership atA = before.joined(D, F).joined(E, D).ceased(D, SEVEN);
    private final Membership atE = before.joined(E, D).joined(D, F).ceased(D, SEVEN);
    private final RemovalDecision decision =
            new RemovalDecision(
                    E,
                    ExchangeLimits.DEFAULT,
                    new Peers(
                            E,
                            Role.HUB,
                            ExchangeLimits.DEFAULT,
                            () -> Membership.NONE,
                            NoInflow.INSTANCE));

    @Test
    void itReportsOnceIfTheForgettingDoesNotEnd() {
        assertThat(atA.cut(F)).isEmpty();
        assertThat(owed(0, atE, 7)).isEmpty();
        assertThat(owed(60, atE, 7)).contains(new Transaction.Ceased(SEVEN));

        assertThat(atA.ceased(E, SEVEN).cut(F)).contains(7L);
        assertThat(owed(61, atE.ceased(E, SEVEN), 7)).isEmpty();
        assertThat(owed(120, atE.ceased(E, SEVEN), 7)).isEmpty();
    }

    @Test
    void itsReportNeverRaisesTheCut() {
        assertThat(owed(0, atE, 8)).isEmpty();
        assertThat(owed(60, atE, 8)).isEmpty();
    }

    private Optional<Transaction> owed(int second, Membership membership, long delivered) {

        return decision.owed(
                membership, VectorClock.EMPTY.with(F, delivered), Instant.ofEpochSecond(second));
    }
}
