package io.minidote.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.clock.ReplicaId;
import java.io.Closeable;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing in the holder's process opens a directory to another process.
@Tag("slow")
class DirectoryLockTest {

    private static final String HERE = "is in use by this very process";

    @TempDir private Path parent;
    private Path folder;

    @BeforeEach
    void nameFolder() {
        folder = parent.resolve("data");
    }

    @Test
    void anotherClassLoaderIsRefusedByEveryPathAndLeavesTheLock() throws Exception {
        try (var _ = DataDirectory.open(folder, "a", 1)) {
            var link = Files.createSymbolicLink(parent.resolve("link"), folder);
            var relative = Path.of("").toAbsolutePath().relativize(folder);
            try (var loader = anotherLoader()) {
                for (var path : List.of(folder, link, relative, folder.resolve("../data/."))) {
                    assertThatThrownBy(() -> open(loader, path)).cause().hasMessageEndingWith(HERE);
                    assertThat(type(loader).getMethod("isInUse", Path.class).invoke(null, path))
                            .isEqualTo(true);
                }
            }
            System.gc();
            assertRefusedElsewhere();
        }
        try (var loader = anotherLoader()) {
            open(loader, folder).close();
        }
        assertThat(elsewhere()).isEqualTo("free, opened");
    }

    /// A program that copies its data directory opens and closes the lock file.
    @Test
    void aReadOfTheLockFileLeavesTheLock() throws Exception {
        assumeThat(Path.of("/proc/self/fd")).exists();
        try (var _ = DataDirectory.open(folder, "a", 1)) {
            Files.copy(folder.resolve("lock"), parent.resolve("copy"));
            assertRefusedElsewhere();
        }
    }

    /// Other code of this process may have only the system's lock.
    @Test
    void aPlainLockOfThisProcessIsKept() throws Exception {
        DataDirectory.open(folder, "a", 1).close();
        try (var channel = FileChannel.open(folder.resolve("lock"), StandardOpenOption.WRITE);
                var _ = channel.lock()) {
            assertThatThrownBy(() -> DataDirectory.open(folder, "a", 1)).hasMessageEndingWith(HERE);
            assertThat(DataDirectory.isInUse(folder)).isTrue();
            System.gc();
            assertRefusedElsewhere();
        }
        DataDirectory.open(folder, "a", 1).close();
    }

    /// Threads take their ids from the same numbers, and a container begins them anew.
    @Test
    void aThreadWithTheIdOfTheLastHolderIsNoOtherProcess() throws Exception {
        var thread = Path.of("/proc/thread-self");
        assumeThat(thread).exists();
        DataDirectory.open(folder, "a", 1).close();
        Files.writeString(folder.resolve("lock"), thread.toRealPath().getFileName() + "\n");

        DataDirectory.open(folder, "a", 1).close();
        assertThat(Files.readString(folder.resolve("lock")).strip())
                .isEqualTo(Long.toString(ProcessHandle.current().pid()));
    }

    @Test
    void aCopyByHardLinksIsRefused() throws Exception {
        try (var _ = DataDirectory.open(folder, "a", 1)) {
            var copy = Files.createDirectory(parent.resolve("copy"));
            Files.createLink(copy.resolve("lock"), folder.resolve("lock"));
            assertThatThrownBy(() -> DataDirectory.open(copy, "a", 1)).hasMessageEndingWith(HERE);
        }
    }

    @Test
    void aSecondCloseLeavesTheLockOfTheNextHolder() throws Exception {
        var first = DataDirectory.open(folder, "a", 1);
        first.close();
        try (var _ = DataDirectory.open(folder, "a", 1)) {
            first.close();
            assertThatThrownBy(() -> DataDirectory.open(folder, "a", 1)).hasMessageEndingWith(HERE);
            assertRefusedElsewhere();
        }
    }

    /// Most programs run without native access.
    @Test
    void aProgramWithAnInterruptAndACopyKeepsItsLock() throws Exception {
        assumeThat(Path.of("/proc/self/fd")).exists();
        DataDirectory.open(folder, "a", 1).close();
        var holder = start(Holder.class);
        try (var output = holder.inputReader()) {
            assertThat(output.readLine()).isEqualTo("held");
            assertThat(DataDirectory.isInUse(folder)).isTrue();
            assertThatThrownBy(() -> DataDirectory.open(folder, "a", 1))
                    .hasMessageEndingWith("another process, pid " + holder.pid());
            holder.getOutputStream().write('\n');
            holder.getOutputStream().flush();
            assertThat(output.readLine()).isEqualTo("closed");
            DataDirectory.open(folder, "a", 1).close();
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }

    /// The pid of a holder in another container means nothing here.
    @Test
    void aProgramThatCannotBeSeenKeepsItsLockAfterAReadUntilItIsKilled() throws Exception {
        DataDirectory.open(folder, "a", 1).close();
        var holder = start(Holder.class);
        try (var output = holder.inputReader()) {
            assertThat(output.readLine()).isEqualTo("held");
            var file = folder.resolve("lock");
            Files.writeString(file, Files.readString(file).replaceAll("[0-9]", "0"));
            assertThatThrownBy(() -> DataDirectory.open(folder, "a", 1))
                    .hasMessageContaining("is in use by another process");
            assertThat(DataDirectory.isInUse(folder)).isTrue();
        } finally {
            holder.destroyForcibly().waitFor();
        }
        DataDirectory.open(folder, "a", 1).close();
    }

    private void assertRefusedElsewhere() throws Exception {
        assertThat(elsewhere())
                .startsWith("in use, ")
                .endsWith("another process, pid " + ProcessHandle.current().pid());
    }

    private String elsewhere() throws Exception {
        var process = start(Opener.class);
        try (var output = process.inputReader()) {
            return output.readAllAsString().strip();
        } finally {
            process.waitFor();
        }
    }

    private Process start(Class<?> program) throws Exception {
        var classes =
                String.join(
                        ":",
                        Path.of(place(program).toURI()).toString(),
                        Path.of(place(DataDirectory.class).toURI()).toString(),
                        Path.of(place(ReplicaId.class).toURI()).toString());
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(java, "-cp", classes, program.getName(), folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static URL place(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static URLClassLoader anotherLoader() {
        return new URLClassLoader(
                new URL[] {place(DataDirectory.class), place(ReplicaId.class)},
                ClassLoader.getPlatformClassLoader());
    }

    private static Class<?> type(ClassLoader loader) throws ClassNotFoundException {
        var type = loader.loadClass(DataDirectory.class.getName());
        assertThat(type).isNotSameAs(DataDirectory.class);
        return type;
    }

    private static Closeable open(ClassLoader loader, Path path) throws Exception {
        return (Closeable)
                type(loader)
                        .getMethod("open", Path.class, String.class, long.class)
                        .invoke(null, path, "a", 1L);
    }

    static final class Opener {
        private Opener() {}

        static void main(String[] args) throws IOException {
            IO.print(DataDirectory.isInUse(Path.of(args[0])) ? "in use, " : "free, ");
            try (var _ = DataDirectory.open(Path.of(args[0]), "a", 1)) {
                IO.println("opened");
            } catch (UnusableDirectory refused) {
                IO.println(refused.getMessage());
            }
        }
    }

    static final class Holder {
        private Holder() {}

        static void main(String[] args) throws IOException {
            Thread.currentThread().interrupt();
            try (var _ = DirectoryLock.take(Path.of(args[0]))) {
                var _ = Thread.interrupted();
                var _ = Files.readAllBytes(Path.of(args[0], "lock"));
                IO.println("held");
                var _ = System.in.read();
            }
            IO.println("closed");
            var _ = System.in.read();
        }
    }
}
