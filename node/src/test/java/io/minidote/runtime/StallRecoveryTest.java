package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StallRecoveryTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final Duration SHORT = Duration.ofSeconds(2);

    private final StallRecovery frozen =
            StallRecovery.over(0).stalled(10 * SECOND, Duration.ofSeconds(4), true);

    @Test
    void aFreezeCountsUntilTheNodeHasCaughtUpAndASecondHasPassed() {
        assertThat(frozen.hasFrozen(0, 15 * SECOND)).isTrue();
        assertThat(frozen.caughtUp().hasFrozen(0, 11 * SECOND - 1)).isTrue();
        assertThat(frozen.caughtUp().hasFrozen(0, 11 * SECOND)).isFalse();
    }

    @Test
    void aNewConnectionHasNotFrozen() {
        assertThat(frozen.hasFrozen(10 * SECOND, 10 * SECOND)).isFalse();
    }

    @Test
    void aShortStallRightAfterAFreezeDoesNotHideIt() {
        var again = frozen.caughtUp().stalled(12 * SECOND, SHORT, false);
        assertThat(again.hasFrozen(0, 12 * SECOND)).isTrue();
    }

    @Test
    void aLaterShortStallCountsForASecond() {
        var later = frozen.caughtUp().stalled(20 * SECOND, SHORT, false);
        assertThat(later.hasFrozen(0, 20 * SECOND)).isFalse();
        assertThat(later.lasts(20 * SECOND)).isTrue();
        assertThat(later.lasts(21 * SECOND)).isFalse();
        assertThat(StallRecovery.over(0).lasts(0)).isFalse();
    }

    @Test
    void aWaitCountsFromTheEndOfTheStall() {
        assertThat(frozen.since(Duration.ofSeconds(9), 11 * SECOND)).hasSeconds(1);
        assertThat(frozen.since(Duration.ofSeconds(6), 20 * SECOND)).hasSeconds(6);
    }
}
