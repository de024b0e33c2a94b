package io.minidote.torture.environment;

import io.minidote.local.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Sets the clocks of nodes by libfaketime, which reads the offset of a process's clock from a
/// file.
public final class Clocks {

    private final Path folder;
    private final Optional<Path> library;

    /// @param folder for one file per node
    /// @param library if empty, nodes use the clock of the machine
    public Clocks(Path folder, Optional<Path> library) {
        this.folder = folder;
        this.library = library;
    }

    /// The environment of a process with a clock of its own.
    Surroundings around(String node) throws IOException {
        if (library.isEmpty()) {
            return Surroundings.USUAL;
        }
        if (Files.notExists(file(node))) {
            set(node, Duration.ZERO);
        }
        // The variables are set by `env`, and so only for the process itself. A program before it
        // would pass on its own shared memory of the library, and the process would wait for that
        // for ever.
        return new Surroundings(
                List.of(
                        "env",
                        "LD_PRELOAD=" + library.get(),
                        "FAKETIME_TIMESTAMP_FILE=" + file(node).toAbsolutePath(),
                        // Seconds between two reads of the file.
                        "FAKETIME_CACHE_DURATION=1",
                        // Only the wall clock jumps; measured time is real. The second variable
                        // says so for waits: without it, those of a JVM would end at once, in an
                        // endless loop.
                        "FAKETIME_DONT_FAKE_MONOTONIC=1",
                        "FAKETIME_FORCE_MONOTONIC_FIX=0"));
    }

    /// Sets the offset of a node's clock.
    public void set(String node, Duration off) throws IOException {
        // The rename is atomic: a reader finds the old or the new content.
        var beside = file(node).resolveSibling(node + ".clock.new");
        Files.writeString(beside, "%+d\n".formatted(off.toSeconds()));
        Files.move(beside, file(node), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(String node) {
        return folder.resolve(node + ".clock");
    }
}
