package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.storage.contract.DiskContract;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest extends DiskContract {

    @TempDir private Path folder;

    @Override
    protected Disk newDisk() {
        return FileDisk.in(folder);
    }

    @Test
    void filesAreReadableByTheirOwnerOnly() throws IOException {
        newDisk().create("f", 1).close();
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(folder.resolve("f"))))
                .isEqualTo("rw-------");
    }

    @Test
    void aLargeNewFileIsSyncedBeforeItsEnd() throws IOException {
        var events = folder.resolve("events.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            newDisk().create("large", 4 << 20).close();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(
                        sync -> folder.resolve("large").toString().equals(sync.getString("path")))
                .hasSizeGreaterThan(1);
    }

    @Test
    void anInterruptedReaderReadsStaysInterruptedAndDisturbsNoOther() throws IOException {
        try (var file = newDisk().create("f", 0)) {
            write(file, 0, "text");
            Thread.currentThread().interrupt();
            assertThat(read(file, 0, 4)).isEqualTo("text");
            assertThat(Thread.interrupted()).isTrue();
            write(file, 0, "next");
            assertThat(read(file, 0, 4)).isEqualTo("next");
        }
    }

    /// No file may be that long, and the system says so in words that have nothing of a full disk.
    @Test
    void aFileThatCannotGrowHasNoRoomUnderAnySystemError() throws IOException {
        assumeThat(Files.getFileStore(folder).type()).isNotIn("tmpfs", "xfs");
        try (var file = newDisk().create("f", 8)) {
            assertThatThrownBy(() -> write(file, Long.MAX_VALUE - 100, "text"))
                    .isInstanceOf(DiskFull.class);
            write(file, 0, "text");
            assertThat(read(file, 0, 4)).isEqualTo("text");
        }
    }

    @Test
    void aReadOnlyDiskOnlyLooks() throws IOException {
        try (var file = newDisk().create("f", 0)) {
            write(file, 0, "text");
        }
        try (var file = FileDisk.readOnly(folder).open("f")) {
            assertThat(read(file, 0, 4)).isEqualTo("text");
            assertThatThrownBy(() -> write(file, 0, "x"))
                    .isInstanceOf(NonWritableChannelException.class);
        }
    }

    @Test
    void lastBytesChangeNeitherEarlierOnesNorTheSize() throws IOException {
        var expected = new StringBuilder();
        try (var file = newDisk().create("f", 30_000)) {
            for (var i = 0; expected.length() < 29_000; i++) {
                var text = (i + ",").repeat(i % 7 * 40);
                file.writeLast(
                        expected.length(),
                        ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
                expected.append(text);
                assertThat(read(file, 0, expected.length())).isEqualTo(expected.toString());
                assertThat(file.size()).isEqualTo(30_000);
            }
        }
    }
}
