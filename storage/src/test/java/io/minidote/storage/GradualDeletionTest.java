package io.minidote.storage;

import static io.minidote.storage.GradualDeletion.LARGE;
import static io.minidote.storage.GradualDeletion.LEAST_FREE;
import static io.minidote.storage.GradualDeletion.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(
        value = OS.LINUX,
        architectures = {"amd64", "aarch64"})
class GradualDeletionTest {
    @TempDir private Path folder;

    private final List<Runnable> jobs = new ArrayList<>();

    /// The size of the deleted file before each step.
    private final List<Long> sizes = new ArrayList<>();

    private long free = LEAST_FREE;
    private final GradualDeletion deletion =
            new GradualDeletion(
                    () -> {
                        sizes.addAll(openSizes());
                        return free;
                    },
                    jobs::add);
    private Path file;

    @BeforeEach
    void create() throws IOException {
        file = folder.toRealPath().resolve("old");
        try (var sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(LARGE);
        }
    }

    @Test
    void theNameGoesAtOnceAndTheContentInSteps() throws IOException {
        delete();
        assertThat(deletion.pending()).isEqualTo(LARGE);
        finish();
        assertThat(sizes)
                .isEqualTo(
                        LongStream.iterate(LARGE, size -> size > STEP, size -> size - STEP)
                                .boxed()
                                .toList());
    }

    @Test
    void aHardLinkKeepsTheWholeFile() throws IOException {
        var copy = Files.createLink(folder.resolve("copy"), file);
        delete();
        assertThat(deletion.pending()).isZero();
        finish();
        assertThat(copy).hasSize(LARGE);
    }

    @Test
    void anotherProcessReadsTheWholeFile() throws IOException {
        var reader = new ProcessBuilder("cat").redirectInput(file.toFile()).start();
        try (var content = reader.getInputStream()) {
            delete();
            finish();
            assertThat(content.readAllBytes().length).isEqualTo(LARGE);
        }
    }

    @Test
    void aNearlyFullDiskGetsTheSpaceAtOnce() throws IOException {
        free--;
        delete();
        assertThat(jobs).isEmpty();
        assertThat(openSizes()).isEmpty();
    }

    @Test
    void theStepsEndWhenTheDiskFills() throws IOException {
        delete();
        free--;
        finish();
        assertThat(sizes).containsExactly(LARGE);
    }

    private void delete() throws IOException {
        deletion.delete(FileDisk.in(folder), "old");
        assertThat(file).doesNotExist();
    }

    private void finish() {
        jobs.forEach(Runnable::run);
        assertThat(deletion.pending()).isZero();
        assertThat(openSizes()).isEmpty();
    }

    private List<Long> openSizes() {
        var open = new ArrayList<Long>();
        for (var descriptor : new File("/proc/self/fd").listFiles()) {
            try {
                if (Files.readSymbolicLink(descriptor.toPath())
                        .toString()
                        .equals(file + " (deleted)")) {
                    open.add(descriptor.length());
                }
            } catch (IOException _) {
                // It was closed meanwhile.
            }
        }
        return open;
    }
}
