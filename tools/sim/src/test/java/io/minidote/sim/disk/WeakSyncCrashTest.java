package io.minidote.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.sim.random.Chance;
import io.minidote.storage.Disk;
import io.minidote.storage.ForwardingDisk;
import io.minidote.storage.LogOptions;
import io.minidote.storage.OperationLog;
import io.minidote.storage.Progress;
import io.minidote.storage.SyncMode;
import io.minidote.storage.UnsyncedMark;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node with changing `log.sync` is killed, loses power, and has syncs and write-backs fail. It
/// may keep its replica only with all acknowledged frames, and must keep it after a kill alone.
class WeakSyncCrashTest {

    private static final int SEEDS = 200;
    private static final int RUNS = 12;

    enum Variant {
        REAL,
        SAME_BOOT_ID,
        UNWATCHED_LOG,
        NO_COUNT
    }

    @Test
    void aReplicaContinuesOnlyWithAllItsFrames() throws IOException {
        simulate(Variant.REAL);
    }

    @ParameterizedTest
    @EnumSource(names = {"SAME_BOOT_ID", "UNWATCHED_LOG", "NO_COUNT"})
    void aBrokenVariantReusesDots(Variant variant) {
        assertThatThrownBy(() -> simulate(variant)).hasMessageContaining("acknowledged frames");
    }

    private static void simulate(Variant variant) throws IOException {
        for (var seed = 0; seed < SEEDS; seed++) {
            var machine = new Machine(seed, variant);
            for (var run = 0; run < RUNS; run++) {
                machine.run();
            }
        }
    }

    private static final class Machine {
        private final long seed;
        private final Variant variant;
        private final Chance chance;
        private final SimulatedDisk disk;
        private int boots;
        private ReplicaId replica = new ReplicaId("a", 1);
        private long acknowledged;
        private boolean wasOnlyKilled = true;

        Machine(long seed, Variant variant) {
            this.seed = seed;
            this.variant = variant;
            chance = new Chance(seed);
            disk = new SimulatedDisk(seed);
        }

        void run() throws IOException {
            var sync = chance.pick(List.of(SyncMode.values()));
            var mark = new UnsyncedMark(disk, disk);
            identify(mark, sync);
            var hasFailed = chance.percent(80) && write(mark, sync);
            wasOnlyKilled = !hasFailed;
            if (chance.percent(30)) {
                disk.crash();
                boots += variant == Variant.SAME_BOOT_ID ? 0 : 1;
                wasOnlyKilled = false;
            } else {
                disk.restart();
                if (hasFailed || chance.percent(20)) {
                    disk.failWriteBack(name -> name.endsWith(".log"));
                    wasOnlyKilled = false;
                }
            }
        }

        private void identify(UnsyncedMark mark, SyncMode sync) throws IOException {
            var cache = Optional.of("boot: " + boots + "\n");
            if (mark.mayHaveLost(cache)) {
                assertThat(wasOnlyKilled).as("seed %d: a new replica after a kill", seed).isFalse();
                replica = new ReplicaId("a", replica.incarnation() + 1);
                acknowledged = 0;
                mark.renew(cache);
            }
            if (sync == SyncMode.ALWAYS) {
                mark.delete();
            } else {
                mark.write(cache);
            }
        }

        /// @return whether a sync has failed
        private boolean write(UnsyncedMark mark, SyncMode sync) throws IOException {
            var log =
                    OperationLog.open(
                            logFolder(mark),
                            new LogOptions(4096, sync, 1, InstantSource.fixed(Instant.EPOCH)),
                            0,
                            VectorClock.EMPTY,
                            _ -> {},
                            Progress.SILENT);
            var last = log.clock().get(replica);
            assertThat(last)
                    .as("seed %d: the acknowledged frames of %s", seed, replica)
                    .isGreaterThanOrEqualTo(acknowledged);
            for (var left = chance.below(8); left > 0; left--) {
                log.append(
                        List.of(new Frame(new Dot(replica, ++last), 1, Bytes.of("x".repeat(300)))));
                if (chance.percent(5)) {
                    acknowledged = sync == SyncMode.ALWAYS ? acknowledged : last;
                    disk.failNextSync();
                    assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
                    return true;
                }
                if (sync == SyncMode.ALWAYS || chance.percent(20)) {
                    log.sync();
                }
                acknowledged = last;
            }
            return false;
        }

        private Disk logFolder(UnsyncedMark mark) {
            return switch (variant) {
                case REAL, SAME_BOOT_ID -> mark.watchedLog();
                case UNWATCHED_LOG -> disk;
                case NO_COUNT ->
                        new ForwardingDisk(mark.watchedLog()) {
                            @Override
                            public void noteUnsynced(long frames) {}
                        };
            };
        }
    }
}
