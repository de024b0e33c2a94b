package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HashPaceTest {
    private long now;
    private boolean mustHurry;
    private final HashPace pace = new HashPace(() -> mustHurry, () -> now, nanos -> now += nanos);

    /// The rests in a job of ten steps.
    private long rests(int position) {
        now = 0;
        pace.begin(position, 8 << 20);
        for (var i = 0; i < 100; i++) {
            now += HashPace.STEP_NANOS / 10;
            pace.run();
        }
        return now - 10 * HashPace.STEP_NANOS;
    }

    @Test
    void membersBeginInTurnAndRestAfterEachStepUnlessTheyMustHurry() {
        assertThat(rests(0)).isEqualTo(10 * HashPace.REST_NANOS);
        assertThat(rests(1)).isStrictlyBetween(rests(0), rests(2));
        mustHurry = true;
        assertThat(rests(2)).isZero();
    }
}
