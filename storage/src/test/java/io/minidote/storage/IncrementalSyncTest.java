package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Test;

class IncrementalSyncTest {

    private static final int MIB = 1 << 20;

    private final TimedFile disk = new TimedFile();

    @Test
    void aQuickDiskGetsAQuarterOfAMibAtOnce() throws IOException {
        write(1);

        assertThat(disk.kibOfSyncs).containsExactly(256, 256, 256, 256);
    }

    @Test
    void aTransferredStateGetsAMibAtOnce() throws IOException {
        try (var file =
                new GrowingSnapshot(
                        new IncrementalSync(disk, () -> disk.nanos), "state", () -> {})) {
            file.write(0, ByteBuffer.allocate(2 * MIB));
        }
        assertThat(disk.kibOfSyncs).containsExactly(1024, 1024);
    }

    @Test
    void aLongWriteIsDivided() throws IOException {
        var bytes = ByteBuffer.allocate(MIB + 7).position(7);
        try (var file = new IncrementalSync(disk, () -> disk.nanos)) {
            file.write(100, bytes);
        }

        assertThat(disk.kibOfSyncs).containsExactly(256, 256, 256, 256);
        assertThat(disk.size()).isEqualTo(100 + MIB);
        assertThat(bytes.hasRemaining()).isFalse();
    }

    @Test
    void aSlowDiskGetsFewSyncsUntilItIsQuickAgain() throws IOException {
        disk.millis = (sync, _) -> sync < 5 ? 40 : 1;
        write(12);

        assertThat(disk.kibOfSyncs).containsExactly(256, 512, 1024, 2048, 4096, 4096, 256);
    }

    @Test
    void aDiskThatBecomesSlowGetsFewSyncs() throws IOException {
        disk.millis = (sync, _) -> sync == 0 ? 1 : 400;
        write(12);

        assertThat(disk.kibOfSyncs).containsExactly(256, 256, 512, 1024, 2048, 4096, 4096);
    }

    @Test
    void aBusyDiskReturnsToShortIntervalsAfterAStall() throws IOException {
        disk.millis = (sync, kib) -> sync == 0 ? 1 : sync < 6 ? 400 : kib / 50;
        write(32);

        assertThat(disk.kibOfSyncs).contains(4096).endsWith(256, 256, 256);
    }

    @Test
    void aFailedSyncFailsTheWrite() {
        disk.fails = true;

        assertThatThrownBy(() -> write(1)).isInstanceOf(IOException.class).hasMessage("lost");
    }

    private void write(int mib) throws IOException {
        try (var file = new IncrementalSync(disk, () -> disk.nanos)) {
            for (var at = 0L; at < (long) mib * MIB; at += MIB / 4) {
                file.write(at, ByteBuffer.allocate(MIB / 4));
            }
        }
    }

    /// Records the bytes of each sync.
    private static final class TimedFile implements DiskFile {

        final List<Integer> kibOfSyncs = new ArrayList<>();

        /// The time of a sync, by its number and its KiB.
        IntBinaryOperator millis = (_, _) -> 1;

        boolean fails;
        long nanos;
        private long size;
        private int unsynced;

        @Override
        public long size() {
            return size;
        }

        @Override
        public int read(long at, ByteBuffer into) {
            return 0;
        }

        @Override
        public void write(long at, ByteBuffer from) {
            size = at + from.remaining();
            unsynced += from.remaining();
            from.position(from.limit());
        }

        @Override
        public void sync() throws IOException {
            if (fails) {
                throw new IOException("lost");
            }
            nanos += 1_000_000L * millis.applyAsInt(kibOfSyncs.size(), unsynced >> 10);
            kibOfSyncs.add(unsynced >> 10);
            unsynced = 0;
        }

        @Override
        public void close() {}
    }
}
