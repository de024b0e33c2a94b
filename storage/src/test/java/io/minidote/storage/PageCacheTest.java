package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class PageCacheTest {

    private static final Bytes CHUNK = Bytes.of("c".repeat(300_000));
    private static final int CHUNKS = 100;
    private static final int PAGE = 4 << 10;

    @TempDir private Path folder;

    @BeforeEach
    void theFolderIsOnADisk() throws IOException {
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(folder).type()));
    }

    @Test
    void aSnapshotLeavesTheCacheBehindItsWriterAndItsReader() throws IOException {
        var snapshots = Snapshots.open(FileDisk.in(folder));
        var name = SnapshotFormat.fileName(1);

        snapshots.write(1, Collections.nCopies(CHUNKS, CHUNK).iterator());
        assertThat(cachedBytes(name)).isLessThan(3 * PageCache.STEP);

        snapshots.stored(name).check(Progress.SILENT);
        assertThat(cachedBytes(name)).isLessThan(3 * PageCache.STEP);
    }

    @Test
    void theFileOfATransferLeavesTheCacheBehindItsReader() throws IOException {
        try (var file = new GrowingSnapshot(FileDisk.in(folder).create("f", 0), "f", () -> {})) {
            var writer = new SnapshotFormat.Writer(file, 0);
            for (var i = 0; i < CHUNKS; i++) {
                writer.write(CHUNK);
                assertThat(file.chunk(i)).isEqualTo(CHUNK);
            }
            assertThat(cachedBytes("f")).isLessThan(3 * PageCache.STEP);
        }
    }

    private long cachedBytes(String name) throws IOException {
        try (var arena = Arena.ofConfined();
                var file = FileChannel.open(folder.resolve(name))) {
            var mapped = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
            var bytes = 0L;
            for (var at = 0L; at < mapped.byteSize(); at += PAGE) {
                bytes += mapped.asSlice(at, 1).isLoaded() ? PAGE : 0;
            }
            return bytes;
        }
    }
}
