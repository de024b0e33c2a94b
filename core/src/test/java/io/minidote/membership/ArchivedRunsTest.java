package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.LastWriterWinsRegister.Operation.Assign;
import io.minidote.membership.RunHistory.Run;
import io.minidote.transaction.Divergence;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The node b has received the updates of a, whose disk was copied.
class ArchivedRunsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final Run COMMON = new Run(1, 5);

    private final ArchivedRuns archived = new ArchivedRuns();

    private void announce(Run... runs) {
        var list = new RunHistory(List.of(runs));
        var before = VectorClock.EMPTY.with(A, list.runs().getLast().from());
        Transaction announcement =
                new Transaction.Changes(
                        List.of(new Effect<>(0, RunHistory.key(A), new Assign(list.text()))));
        var first = new Dot(A, before.get(A) + 1);
        archived.add(
                new Tagged<>(
                        first, RunHistory.DOTS, before, before, HybridTime.ZERO, announcement));
    }

    private List<Long> common(String node, long delivered, Run... present) {
        var clock = VectorClock.EMPTY.with(A, delivered);
        return archived.divergences(node, clock, _ -> new RunHistory(List.of(present))).stream()
                .map(Divergence::common)
                .toList();
    }

    @Test
    void theHistoriesPartWhereOnlyOneOfThemBeginsARun() {
        announce(COMMON, new Run(2, 20));

        assertThat(common("b", 30, COMMON)).containsExactly(20L);
        assertThat(common("b", 30, COMMON, new Run(3, 12))).containsExactly(12L);
    }

    @Test
    void equalRunsHaveOneHistory() {
        announce(COMMON);

        assertThat(common("b", 30, COMMON)).isEmpty();
    }

    @Test
    void theClusterMayLackTheLaterEventsOfTheArchive() {
        announce(COMMON, new Run(2, 20));

        assertThat(common("b", 20, COMMON)).isEmpty();
    }

    @Test
    void manyLaterStartsAreNoFork() {
        announce(COMMON);
        var later =
                LongStream.range(0, RunHistory.MOST)
                        .mapToObj(it -> new Run(10 + it, 50 + 2 * it))
                        .toArray(Run[]::new);

        assertThat(common("b", 100, later)).isEmpty();
    }

    @Test
    void theOwnReplicasOfTheNodeAreLeftOut() {
        announce(COMMON, new Run(2, 20));

        assertThat(common("a", 30, COMMON)).isEmpty();
    }
}
