package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotThresholdTest {
    @ParameterizedTest
    @CsvSource({
        "true, 0, 256, 200000",
        "true, 1024000000, 2048000000, 1000000",
        "false, 1000, 256, 9000000"
    })
    void bytesOrChangesReachIt(boolean scales, long newest, long bytes, long changes) {
        var threshold = new SnapshotThreshold(256, scales, Instant.EPOCH);
        assertThat(threshold.isReached(bytes - 1, 0, newest, Instant.EPOCH)).isFalse();
        assertThat(threshold.isReached(1, changes - 1, newest, Instant.MAX)).isFalse();
        assertThat(threshold.isReached(bytes, 0, newest, Instant.EPOCH)).isTrue();
        assertThat(threshold.isReached(1, changes, newest, Instant.MAX)).isEqualTo(scales);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 30", "2, 2, 40", "1, 30, 90"})
    void changesWaitForTheRestAfterASnapshot(int work, int ended, int next) {
        var threshold = new SnapshotThreshold(256, true, Instant.EPOCH);
        threshold.wrote(Instant.EPOCH, Instant.ofEpochSecond(ended), Duration.ofSeconds(work));
        assertThat(threshold.isReached(1, 1 << 30, 0, Instant.ofEpochSecond(next - 1))).isFalse();
        assertThat(threshold.isReached(1, 1 << 30, 0, Instant.ofEpochSecond(next))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1000, 1, true", "50000, 1, false", "1000, 2, false"})
    void theEndOfABulkLoadShortensOneRest(int rate, int snapshots, boolean isDue) {
        var threshold = new SnapshotThreshold(256, true, Instant.EPOCH);
        for (var i = 0; i < snapshots; i++) {
            threshold.wrote(Instant.EPOCH, Instant.EPOCH, Duration.ofSeconds(5));
        }
        assertThat(threshold.isReached(1, 1_000_000, 0, Instant.ofEpochSecond(20))).isFalse();
        assertThat(threshold.isReached(1, 1_000_000 + 5 * rate, 0, Instant.ofEpochSecond(25)))
                .isEqualTo(isDue);
    }
}
