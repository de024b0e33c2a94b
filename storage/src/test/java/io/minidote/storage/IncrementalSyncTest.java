package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncrementalSyncTest {

    private static final int MIB = 1 << 20;

    private final TimedFile disk = new TimedFile();

    @Test
    void aQuickDiskNeverGetsMoreThanOneMibAtOnce() throws IOException {
        write(5);

        assertThat(disk.mibAtSyncs).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void aSlowDiskGetsFewSyncsUntilItIsQuickAgain() throws IOException {
        disk.slowSyncs = 4;

        write(17);

        assertThat(disk.mibAtSyncs).containsExactly(1, 3, 7, 11, 15, 16, 17);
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

    /// Records its size at each sync.
    private static final class TimedFile implements DiskFile {

        final List<Integer> mibAtSyncs = new ArrayList<>();
        int slowSyncs;
        boolean fails;
        long nanos;
        private long size;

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
            from.position(from.limit());
        }

        @Override
        public void sync() throws IOException {
            if (fails) {
                throw new IOException("lost");
            }
            if (mibAtSyncs.size() < slowSyncs) {
                nanos += 2 * IncrementalSync.SLOW_SYNC.toNanos();
            }
            mibAtSyncs.add((int) (size / MIB));
        }

        @Override
        public void close() {}
    }
}
