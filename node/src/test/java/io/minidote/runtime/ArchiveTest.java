package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.node.Configuration;
import io.minidote.node.OptionsInTest;
import io.minidote.node.Setting;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ArchiveTest {

    private static final Duration HISTORY = Duration.ofDays(1);

    /// The snapshots are of 1970, so this machine's clock is decades ahead of the cluster's time.
    @Test
    void historyAgesByTheTimeOfTheCluster() throws IOException {
        var options =
                OptionsInTest.of(
                        Configuration.defaults()
                                .with(Setting.NODE_NAME, "a")
                                .with(Setting.LOG_HISTORY_TIME, HISTORY));
        var storage = new MemoryStorage(new ReplicaId("a", 1));
        var incarnation = Incarnation.recover(1, storage, options, _ -> {});
        var failures = new ArrayList<Throwable>();
        var archive =
                new Archive(options, false, new SteadyClock(), (_, broken) -> failures.add(broken));
        try (var _ = incarnation.log()) {
            for (var appends = 1; appends <= 3; appends++) {
                var saved = new SavedState(appends, View.EMPTY, new TreeMap<>(), HybridTime.ZERO);
                incarnation.snapshots().write(appends, file -> SavedCodec.write(saved, file));
            }

            archive.noteTime(Instant.EPOCH.plus(HISTORY).minusSeconds(1));
            archive.prune(incarnation, VectorClock.EMPTY);
            assertThat(storage.snapshots().list()).hasSize(3);

            archive.noteTime(Instant.EPOCH.plus(HISTORY));
            archive.prune(incarnation, VectorClock.EMPTY);
            assertThat(storage.snapshots().list()).hasSize(2);
            assertThat(failures).isEmpty();
        } finally {
            archive.close();
        }
    }
}
