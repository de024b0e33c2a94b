package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A replica takes many turns per second, idle or not. In a large cluster it must not go through
/// all members each time. What a turn allocates shows that at any speed of the machine.
class IdleCostTest {

    private static final int TURNS = 100;

    @Test
    void anIdleTurnCostsTheSameInAClusterOfAnySize() {
        assertThat(bytesPerTurn(16)).isLessThan(bytesPerTurn(4) * 11 / 10);
    }

    private static long bytesPerTurn(int members) {
        var cluster =
                new Cluster(
                        IntStream.range(0, members)
                                .mapToObj("n%02d"::formatted)
                                .toArray(String[]::new));
        for (var i = 0; i < 7; i++) {
            cluster.pass(1_000); // longer than it takes to know that none is silent
        }
        var one = cluster.machine("n01");
        assertThat(one.view.membership().members()).hasSize(members);
        var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var least = Long.MAX_VALUE;
        for (var i = 0; i < TURNS; i++) {
            var before = thread.getCurrentThreadAllocatedBytes();
            one.step();
            least = Math.min(least, thread.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }
}
