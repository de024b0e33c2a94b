package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotThresholdTest {
    @ParameterizedTest
    @CsvSource({"true, 0, 256, 32", "true, 1600, 3200, 100", "false, 1000, 256, 256"})
    void aPauseLowersItUntilTheNextUpdate(boolean scales, long newest, long busy, long inPause) {
        var threshold = new SnapshotThreshold(256, scales);
        var paused = Instant.EPOCH.plus(SnapshotThreshold.IDLE);
        threshold.note(0, Instant.EPOCH);
        threshold.note(0, paused.minusMillis(1));
        assertThat(threshold.bytes(newest)).isEqualTo(busy);

        threshold.note(0, paused);
        assertThat(threshold.bytes(newest)).isEqualTo(inPause);

        threshold.note(1, paused);
        assertThat(threshold.bytes(newest)).isEqualTo(busy);
    }
}
