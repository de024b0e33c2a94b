package io.minidote.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.MergePlan.TooLarge;
import io.minidote.transfer.StateRetries.DiskAttempt;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// At each failure all sizes were 640.
class StateRetriesTest {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private static DiskAttempt attempt(long room, long weight, long theirBytes) {
        return new DiskAttempt(new ReplicaId("b", 1), Instant.EPOCH, room, weight, theirBytes);
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "3, 30", "4, 40", "90, 900", "5000, 900"})
    void theRestFollowsTheWork(int seconds, int rest) {
        assertThat(StateRetries.rest(Duration.ofSeconds(seconds), INTERVAL)).isEqualTo(rest);
    }

    /// This replica had five updates, of which the donor had `before`, and has `now`.
    @ParameterizedTest
    @CsvSource({"1, 4, 630, false", "1, 4, 629, true", "1, 5, 700, true", "5, 6, 640, false"})
    void anotherPauseNeedsABetterState(int before, int now, long bytes, boolean mayFit) {
        var known = new TooLarge(clock(5), clock(before), 640, "");
        assertThat(StateRetries.mayFitMemory(known, clock(now), bytes)).isEqualTo(mayFit);
    }

    private static VectorClock clock(long updates) {
        return VectorClock.EMPTY.with(new ReplicaId("a", 1), updates);
    }

    @ParameterizedTest
    @CsvSource({"900, 630, false, false", "900, 629, true, false", "901, 640, true, true"})
    void failuresLapse(int seconds, long weight, boolean ofMemory, boolean ofDisk) {
        var age = Duration.ofSeconds(seconds);
        var failed = attempt(640, 640, 640);
        assertThat(StateRetries.hasMemoryFailureLapsed(age, INTERVAL, weight, 640))
                .isEqualTo(ofMemory);
        assertThat(StateRetries.hasDiskFailureLapsed(failed, Instant.EPOCH.plus(age)))
                .isEqualTo(ofDisk);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 640, 640, 640, true",
        "2, 650, 630, 630, false",
        "2, 651, 640, 640, true",
        "2, 640, 629, 640, true",
        "2, 640, 640, 629, true"
    })
    void aThirdMergeOnDiskNeedsABetterChance(
            int failures, long room, long weight, long theirBytes, boolean mayFit) {
        var failed = Collections.nCopies(failures, attempt(640, 640, 640));
        var next = attempt(room, weight, theirBytes);
        assertThat(StateRetries.mayFitDisk(failed, next)).isEqualTo(mayFit);
    }
}
