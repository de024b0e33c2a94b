package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GaugesTest {

    @Test
    void onlySteadyGrowthBeyondTheToleranceCounts() {
        var gauges = new Gauges();
        for (var round = 0; round < 40; round++) {
            gauges.add("leak", 100, 10L * round + round % 3);
            gauges.add("drift", 100, round);
            gauges.add("saw", 100, round % 7 * 1_000L);
            gauges.add("warm-up", 100, Math.min(round, 12) * 1_000L);
            if (round >= 25) {
                gauges.add("late", 100, 500);
            }
            gauges.endRound();
        }
        assertThat(gauges.grown())
                .map(line -> line.substring(0, line.indexOf(' ')))
                .containsExactly("late", "leak");
    }
}
