package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Input;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SuspensionsTest {

    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private Duration uptime = Duration.ofSeconds(500);

    private static Input.Tick tick(int steady, int clock) {
        return new Input.Tick(START.plusSeconds(steady), START.plusSeconds(clock));
    }

    @Test
    void uptimeTellsASleepFromAClockThatWasSet() {
        var suspensions = new Suspensions(() -> Optional.of(uptime));
        assertThat(suspensions.before(tick(0, 40))).isEmpty();

        uptime = uptime.plusSeconds(1);
        assertThat(suspensions.before(tick(1, 3641))).isEmpty();

        uptime = uptime.plusSeconds(601);
        assertThat(suspensions.before(tick(2, 4242)))
                .contains(new Input.Slept(Duration.ofSeconds(600)));
        assertThat(suspensions.before(tick(3, 4243))).isEmpty();
    }

    @Test
    void withoutAnUptimeEachJumpAheadIsASleep() {
        var suspensions = new Suspensions(Optional::empty);
        assertThat(suspensions.before(tick(0, 0))).isEmpty();
        assertThat(suspensions.before(tick(1, 61)))
                .contains(new Input.Slept(Duration.ofSeconds(60)));
        assertThat(suspensions.before(tick(2, 2))).isEmpty();
    }
}
