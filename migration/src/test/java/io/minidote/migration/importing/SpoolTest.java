package io.minidote.migration.importing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpoolTest {

    @Test
    void allBytesPrecedeTheEndAndNoFileStays(@TempDir Path folder) throws IOException {
        var bytes = new byte[200_000];
        new Random(1).nextBytes(bytes);
        try (var spool = new Spool(folder, 10_000)) {
            Thread.ofPlatform().start(() -> spool.fill(new ByteArrayInputStream(bytes)));
            assertThat(spool.readNBytes(bytes.length)).isEqualTo(bytes);
            assertThatThrownBy(spool::read).isInstanceOf(EOFException.class);
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void anUnusableFolderIsNoLostConnection(@TempDir Path folder) throws IOException {
        try (var spool = new Spool(folder.resolve("missing"), 10)) {
            spool.fill(new ByteArrayInputStream(new byte[1]));
            assertThatThrownBy(spool::read)
                    .isInstanceOf(ImportFailed.class)
                    .hasMessageContaining("--spool");
        }
    }
}
