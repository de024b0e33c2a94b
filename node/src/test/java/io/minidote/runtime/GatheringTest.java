package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GatheringTest {

    private static final long MILLI = 1_000_000;

    private long yieldNanos = MILLI / 10;
    private final Gathering gathering = new Gathering(0, () -> yieldNanos);

    @Test
    void onlyATurnThatLacksUsualRequestsWaits() {
        assertThat(gathering.yieldsWith(8)).isFalse();
        gathering.decide(50 * MILLI, 16);
        assertThat(gathering.yieldsWith(0)).isFalse();
        assertThat(gathering.yieldsWith(8)).isTrue();
        assertThat(gathering.yieldsWith(16)).isFalse();
        gathering.decide(100 * MILLI, 16);
        assertThat(gathering.yieldsWith(8)).isTrue();
        gathering.decide(150 * MILLI, 0);
        assertThat(gathering.yieldsWith(8)).isFalse();
    }

    @Test
    void aTurnWaitsForTwoYieldsAtMost() {
        gathering.decide(0, 16);
        assertThat(gathering.mayYield(1)).isTrue();
        assertThat(gathering.mayYield(2)).isFalse();
    }

    @Test
    void oneStallDoesNotEndIt() {
        gathering.decide(0, 16);
        for (var i = 0; i < 10; i++) {
            yieldNanos = i == 0 ? 30 * MILLI : MILLI / 2;
            assertThat(gathering.yieldsWith(8)).isTrue();
        }
        gathering.decide(50 * MILLI, 16);
        assertThat(gathering.yieldsWith(8)).isTrue();
    }

    @Test
    void longYieldsEndItForAWhile() {
        gathering.decide(0, 16);
        yieldNanos = 3 * MILLI;
        assertThat(gathering.yieldsWith(8)).isTrue();
        gathering.decide(50 * MILLI, 16);
        assertThat(gathering.yieldsWith(8)).isFalse();
        gathering.decide(200 * MILLI, 16);
        assertThat(gathering.yieldsWith(8)).isFalse();
        gathering.decide(250 * MILLI, 16);
        assertThat(gathering.yieldsWith(8)).isTrue();
    }
}
