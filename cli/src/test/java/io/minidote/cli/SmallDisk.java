package io.minidote.cli;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file system of its own in memory, so that it can be full.
record SmallDisk(Path path) implements AutoCloseable {

    /// Skips the test on a machine that does not allow it to mount.
    ///
    /// @param path a folder to be made
    /// @param size as `mount` takes it, such as `12m`
    static SmallDisk mount(Path path, String size) throws IOException {
        Files.createDirectory(path);
        assumeThat(run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", path.toString()))
                .as("exit status of mount")
                .isZero();
        return new SmallDisk(path);
    }

    void resize(String size) throws IOException {
        if (run("mount", "-o", "remount,size=" + size, path.toString()) != 0) {
            throw new IOException("%s can't be given %s".formatted(path, size));
        }
    }

    @Override
    public void close() throws IOException {
        run("umount", path.toString());
    }

    private static int run(String... words) throws IOException {
        return Child.of(words).run().exitCode();
    }
}
