package io.minidote.doors.redis.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeadlinesTest {

    @Test
    void theRequestsOfAMillisecondShareADeadline() {
        var timeout = Duration.ofMinutes(1);
        var deadlines = new Deadlines(timeout);
        var now = System.nanoTime() + 2_000_000;
        var before = Instant.now();

        var first = deadlines.of(now);

        assertThat(first).isBetween(before.plus(timeout), Instant.now().plus(timeout));
        assertThat(deadlines.of(now + 1_000_000)).isSameAs(first);
        assertThat(deadlines.of(now + 1_000_001)).isNotSameAs(first);
    }
}
