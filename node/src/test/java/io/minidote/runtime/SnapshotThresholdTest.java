package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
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
        assertThat(threshold.isReached(bytes - 1, changes - 1, newest, Instant.MAX)).isFalse();
        assertThat(threshold.isReached(bytes, 0, newest, Instant.EPOCH)).isTrue();
        assertThat(threshold.isReached(1, changes, newest, Instant.MAX)).isEqualTo(scales);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 10", "2, 2, 40", "1, 30, 90"})
    void changesWaitForTheRestAfterASnapshot(int work, int ended, int next) {
        var threshold = new SnapshotThreshold(256, true, Instant.EPOCH);
        threshold.wrote(Instant.EPOCH, Instant.ofEpochSecond(ended), Duration.ofSeconds(work));
        assertThat(threshold.isReached(1, 1 << 30, 0, Instant.ofEpochSecond(next - 1))).isFalse();
        assertThat(threshold.isReached(1, 1 << 30, 0, Instant.ofEpochSecond(next))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, 40, 1", "64, 1024, 68", "1, 25600, 101", "1000, 16, 3"})
    void effectsAndTheirElementsCount(int dots, int bytes, int changes) {
        var frame =
                new Frame(new Dot(new ReplicaId("a", 1), 1), dots, Bytes.owning(new byte[bytes]));
        assertThat(SnapshotThreshold.changes(frame)).isEqualTo(changes);
    }
}
