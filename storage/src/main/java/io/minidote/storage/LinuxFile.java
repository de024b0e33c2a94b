package io.minidote.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// A file descriptor of Linux. The JDK cannot tell whether another process has a file open, cannot
/// remove a file from the page cache, has no lock that belongs to a descriptor, and no mount ids.
final class LinuxFile {
    /// The constants below have other values on other architectures.
    private static final boolean IS_SUPPORTED =
            System.getProperty("os.name", "").equals("Linux")
                    && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch", ""))
                    && LinuxFile.class.getModule().isNativeAccessEnabled();

    private static final int O_RDONLY = 0;
    private static final int O_WRONLY = 1;
    private static final int O_CLOEXEC = 0x80000;
    private static final int F_SETSIG = 10;
    private static final int F_OFD_SETLK = 37;
    private static final int F_SETLEASE = 1024;
    private static final int F_WRLCK = 1;
    private static final int F_UNLCK = 2;
    private static final int SIGURG = 23;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int FLOCK_BYTES = 32;
    private static final int AT_FDCWD = -100;
    private static final int STATX_MNT_ID_UNIQUE = 0x4000;
    private static final int STATX_BYTES = 256;
    private static final int STATX_MNT_ID_OFFSET = 144;

    /// Loaded at the first call.
    private static final class Libc {
        static final MethodHandle OPEN = function("open", true, ADDRESS, JAVA_INT);
        static final MethodHandle FCNTL = function("fcntl", true, JAVA_INT, JAVA_INT, JAVA_INT);
        static final MethodHandle LOCK = function("fcntl", true, JAVA_INT, JAVA_INT, ADDRESS);
        static final MethodHandle TRUNCATE = function("ftruncate", false, JAVA_INT, JAVA_LONG);
        static final MethodHandle SYNC = function("fdatasync", false, JAVA_INT);
        static final MethodHandle ADVISE =
                function("posix_fadvise", false, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
        static final MethodHandle CLOSE = function("close", false, JAVA_INT);

        /// @param isVariadic whether the function declares only two parameters
        @SuppressWarnings("restricted") // only used where native access is enabled
        private static MethodHandle function(
                String name, boolean isVariadic, MemoryLayout... parameters) {
            var linker = Linker.nativeLinker();
            var symbol = linker.defaultLookup().findOrThrow(name);
            var type = FunctionDescriptor.of(JAVA_INT, parameters);
            return isVariadic
                    ? linker.downcallHandle(symbol, type, Linker.Option.firstVariadicArg(2))
                    : linker.downcallHandle(symbol, type);
        }
    }

    private interface Call {
        int run() throws Throwable;
    }

    private final int descriptor;

    private LinuxFile(int descriptor) {
        this.descriptor = descriptor;
    }

    /// Empty on another system, without native access, and after an error.
    static Optional<LinuxFile> openForWriting(Path path) {
        return open(path, O_WRONLY);
    }

    /// Locks a whole file until [#unlockAndClose]. This lock and the JDK's exclude each other.
    ///
    /// @return empty if it has a holder, or as [#openForWriting]
    static Optional<LinuxFile> lock(Path path) {
        var file = openForWriting(path);
        if (file.isPresent() && !file.get().setLock(F_WRLCK)) {
            file.get().close();
            return Optional.empty();
        }
        return file;
    }

    /// A child process that is starting shares the descriptor, so closing is not enough.
    void unlockAndClose() {
        var _ = setLock(F_UNLCK);
        close();
    }

    private boolean setLock(int type) {
        return call(() -> {
            try (var arena = Arena.ofConfined()) {
                var range = arena.allocate(FLOCK_BYTES, Long.BYTES); // zeros: all bytes
                range.set(JAVA_SHORT, 0, (short) type);
                return (int) Libc.LOCK.invokeExact(descriptor, F_OFD_SETLK, range);
            }
        })
                == 0;
    }

    /// Removes the synced pages of a range from the page cache, where that is possible.
    static void uncache(Path path, long at, long length) {
        open(path, O_RDONLY)
                .ifPresent(file -> {
                    var _ =
                            call(() ->
                                    (int)
                                            Libc.ADVISE.invokeExact(
                                                    file.descriptor,
                                                    at,
                                                    length,
                                                    POSIX_FADV_DONTNEED));
                    file.close();
                });
    }

    /// An id that no other mount of this boot has. Linux offers it from version 6.8 on.
    static Optional<Long> uniqueMountId(Path path) {
        if (!IS_SUPPORTED) {
            return Optional.empty();
        }
        try (var arena = Arena.ofConfined()) {
            var name = arena.allocateFrom(path.toAbsolutePath().toString());
            var result = arena.allocate(STATX_BYTES, Long.BYTES);
            var status = call(() -> statx(name, result));
            return status == 0 && (result.get(JAVA_INT, 0) & STATX_MNT_ID_UNIQUE) != 0
                    ? Optional.of(result.get(JAVA_LONG, STATX_MNT_ID_OFFSET))
                    : Optional.empty();
        }
    }

    /// It is linked apart from the other functions, because older libraries lack it.
    private static int statx(MemorySegment name, MemorySegment result) throws Throwable {
        var statx = Libc.function("statx", false, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS);
        return (int) statx.invokeExact(AT_FDCWD, name, 0, STATX_MNT_ID_UNIQUE, result);
    }

    private static Optional<LinuxFile> open(Path path, int mode) {
        if (!IS_SUPPORTED) {
            return Optional.empty();
        }
        try (var arena = Arena.ofConfined()) {
            var name = arena.allocateFrom(path.toAbsolutePath().toString());
            var descriptor = call(() -> (int) Libc.OPEN.invokeExact(name, mode | O_CLOEXEC));
            return descriptor < 0 ? Optional.empty() : Optional.of(new LinuxFile(descriptor));
        }
    }

    /// Whether the file has no name and no other descriptor. Linux grants a write lease only to the
    /// sole descriptor of a file.
    boolean isLastReference() {
        return isUnlinked()
                && control(F_SETSIG, SIGURG) // the usual signal of a lease would end the process
                && control(F_SETLEASE, F_WRLCK)
                && control(F_SETLEASE, F_UNLCK);
    }

    private boolean isUnlinked() {
        try {
            var self = Path.of("/proc/self/fd/" + descriptor);
            return Files.getAttribute(self, "unix:nlink").equals(0);
        } catch (IOException unknown) {
            return false;
        }
    }

    private boolean control(int command, int value) {
        return call(() -> (int) Libc.FCNTL.invokeExact(descriptor, command, value)) == 0;
    }

    /// @return whether the new size is on disk
    boolean truncate(long size) {
        return call(() -> (int) Libc.TRUNCATE.invokeExact(descriptor, size)) == 0
                && call(() -> (int) Libc.SYNC.invokeExact(descriptor)) == 0;
    }

    void close() {
        var _ = call(() -> (int) Libc.CLOSE.invokeExact(descriptor));
    }

    /// A function that cannot be linked fails like any other.
    private static int call(Call call) {
        try {
            return call.run();
        } catch (Throwable _) {
            return -1;
        }
    }
}
