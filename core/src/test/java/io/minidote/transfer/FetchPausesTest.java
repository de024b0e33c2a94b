package io.minidote.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class FetchPausesTest {
    private static final ReplicaId DONOR = new ReplicaId("a", 1);
    private static final Instant NOW = Instant.EPOCH;

    private final FetchPauses pauses = new FetchPauses(Duration.ofSeconds(1));

    @Test
    void aStateThatMatchesEndsThePauseAndItsGrowth() {
        pauses.mismatched(DONOR, Duration.ZERO, NOW);
        pauses.mismatched(DONOR, Duration.ZERO, NOW);
        assertThat(pauses.holds(DONOR, NOW)).isTrue();

        pauses.matched();
        assertThat(pauses.holds(DONOR, NOW)).isFalse();

        pauses.mismatched(DONOR, Duration.ZERO, NOW);
        assertThat(pauses.holds(DONOR, NOW)).isFalse();
    }
}
