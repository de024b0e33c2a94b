package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member returns, and each transaction that it lacks depends on one of another origin. Those of
/// a single origin are enough to fill the room for waiting ones.
class InterleavedBacklogTest {

    private static final int TRANSACTIONS = 2_000;

    /// Leaves room for about 370 waiting transactions.
    private static final long ROOM = (8 << 20) + 100_000;

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "a b c d e"})
    void theMemberCatchesUpWithinSixSeconds(String names) {
        var writers = List.of(names.split(" "));
        var cluster = Cluster.running((names + " z").split(" ")).cutOff("z");
        for (var i = 0; i < TRANSACTIONS; i++) {
            cluster.machine(writers.get(i % writers.size()))
                    .update(VectorClock.EMPTY, StrongScenario.count("n"));
            cluster.deliverAll();
        }
        var returning = cluster.machine("z");
        returning.room = ROOM;

        cluster.heal("z");
        for (var i = 0; i < 120; i++) {
            cluster.pass(50);
        }

        assertThat(returning.value(StrongScenario.string("n"))).isEqualTo(Bytes.of(TRANSACTIONS));
    }
}
