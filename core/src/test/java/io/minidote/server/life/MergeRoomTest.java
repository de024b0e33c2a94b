package io.minidote.server.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.transfer.StateRetries.DiskAttempt;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeRoomTest {

    @ParameterizedTest
    @CsvSource({
        "60, 1000, 1000, 1000, false",
        "60, 1005, 995, 2000, false",
        "60, 1100, 1000, 1000, true",
        "60, 1000, 900, 1000, true",
        "60, 1000, 1000, 900, true",
        "901, 1000, 1000, 1000, true"
    })
    void aThirdMergeNeedsABetterChance(
            int seconds, long room, long weight, long theirBytes, boolean isAdmitted) {
        var donor = new ReplicaId("a", 1);
        var merges = new MergeRoom();
        for (var i = 0; i < 2; i++) {
            assertThat(merges.admits(new DiskAttempt(donor, Instant.EPOCH, 1000, 1000, 1000)))
                    .isTrue();
            merges.fail();
        }

        var next = new DiskAttempt(donor, Instant.ofEpochSecond(seconds), room, weight, theirBytes);
        assertThat(merges.admits(next)).isEqualTo(isAdmitted);
    }
}
