package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DurationsTest {

    @Test
    void theResultsAreThoseOfDuration() {
        var random = new Random(1);
        for (var i = 0; i < 10_000; i++) {
            var seconds = random.nextLong(1L << random.nextInt(40));
            var duration = Duration.ofSeconds(seconds, random.nextInt(1_000_000_000));
            var n = 1 + random.nextInt(1 << random.nextInt(20));
            assertThat(Durations.times(duration, n)).isEqualTo(duration.multipliedBy(n));
            assertThat(Durations.fraction(duration, n)).isEqualTo(duration.dividedBy(n));
        }
    }
}
