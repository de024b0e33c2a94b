package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterClockTest {

    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    private Duration uptime = Duration.ZERO;
    private Duration error = Duration.ZERO;

    /// The process stands still for this time after its next read of a clock.
    private Duration pause = Duration.ZERO;

    private final ClusterClock clock = new ClusterClock(this::read, () -> read().plus(error));

    private Instant read() {
        var now = START.plus(uptime);
        uptime = uptime.plus(pause);
        pause = Duration.ZERO;
        return now;
    }

    @Test
    void readersIgnoreAJumpOfTheMachinesClock() {
        clock.follow(Duration.ofSeconds(7));
        uptime = Duration.ofSeconds(1);
        error = Duration.ofDays(1);
        assertThat(clock.now()).isEqualTo(START.plusSeconds(8));
    }

    @Test
    void pauseWithinATickIsNoSleep() {
        var suspensions = new Suspensions(() -> Optional.of(uptime));
        assertThat(suspensions.before(clock.tick())).isEmpty();
        pause = Duration.ofMinutes(1);
        assertThat(suspensions.before(clock.tick())).isEmpty();
        assertThat(suspensions.before(clock.tick())).isEmpty();
    }
}
