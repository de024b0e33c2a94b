package io.minidote.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The lock of a data directory, against other processes and against other class loaders.
///
/// The system's usual lock belongs to the process: closing any descriptor of the file releases it.
/// Four measures make up for that:
///
/// - The directory itself is locked first. The JVM has one table of locks for all class loaders and
///   all spellings of a path, so a second caller never opens the file.
/// - With native access, the lock belongs to its descriptor instead of the process.
/// - The file names its holder. While Linux shows that this process has the file open for writing,
///   the directory is in use, even if a copy of the file has released the system's lock.
/// - A holder without native access [renews][RenewedLock] its lock, and says so in the file. A
///   process that can't see that holder, as in another container, waits for a renewal.
final class DirectoryLock implements Closeable {

    static final String FILE = "lock";

    private static final String HERE = "this very process";

    /// Follows the pid of a holder that renews its lock. Earlier releases ignore white space.
    private static final String RENEWS = "\n\n";

    /// The pause before a second attempt: [#isTaken] takes the locks briefly.
    private static final long PAUSE_NANOS = 100_000_000;

    /// Descriptors of files that other code of this process has locked. They must never be closed.
    private static final List<Closeable> KEPT = new CopyOnWriteArrayList<>();

    private final Path folder;
    private final Path path;

    /// The open descriptors, the latest first.
    private final Deque<Closeable> open = new ArrayDeque<>();

    private boolean renews;

    private DirectoryLock(Path folder) {
        this.folder = folder;
        path = folder.resolve(FILE);
    }

    /// @throws UnusableDirectory if it has a holder
    static DirectoryLock take(Path folder) throws IOException {
        try {
            return attempt(folder, true);
        } catch (UnusableDirectory _) {
            LockSupport.parkNanos(PAUSE_NANOS);
            return attempt(folder, true);
        }
    }

    /// Whether the directory has a holder. Changes nothing.
    static boolean isTaken(Path folder) throws IOException {
        if (!Files.isReadable(folder.resolve(FILE))) {
            return false;
        }
        try (var _ = attempt(folder, false)) {
            return false;
        } catch (UnusableDirectory _) {
            return true;
        }
    }

    private static DirectoryLock attempt(Path folder, boolean isExclusive) throws IOException {
        var lock = new DirectoryLock(folder);
        try {
            lock.lockInJvm();
            lock.lockFile(isExclusive);
            return lock;
        } catch (Throwable failed) {
            lock.close();
            throw failed;
        }
    }

    private void lockInJvm() throws IOException {
        try {
            var directory = FileChannel.open(folder, StandardOpenOption.READ);
            open.push(directory);
            var _ = directory.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException _) {
            throw inUse(HERE);
        } catch (IOException _) {
            // This file system locks no directories. The other checks remain.
        }
        // A hard link to the file lies in another directory.
        if (isWrittenBy("self")) {
            throw inUse(HERE);
        }
    }

    private void lockFile(boolean isExclusive) throws IOException {
        if (isExclusive) {
            create();
        }
        // An interrupt would close a channel that reads or writes.
        var file = new RandomAccessFile(path.toFile(), isExclusive ? "rw" : "r");
        open.push(file);
        var self = Long.toString(ProcessHandle.current().pid());
        if (content(file).endsWith(RENEWS) && isFree(file)) {
            awaitRenewal();
        }
        var isLocked = isExclusive ? lockDescriptor() || lockProcess(file) : isFree(file);
        var holder = holder(file);
        if (!isLocked || !holder.isEmpty() && isWrittenBy(holder) && !isOwnThread(holder)) {
            throw inUse("another process" + (holder.isEmpty() ? "" : ", pid " + holder));
        }
        if (isExclusive) {
            write(file, self + (renews ? RENEWS : "\n"));
        }
        if (renews) {
            open.push(() -> write(file, self + "\n"));
        }
    }

    /// An interrupt must not shorten the wait.
    private static void awaitRenewal() {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, RenewedLock.RETURN.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void create() throws IOException {
        try {
            Files.createFile(
                    path,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException _) {
            if (Files.exists(path) && !Files.isWritable(path)) {
                throw new AccessDeniedException(path.toString());
            }
        }
    }

    private boolean lockDescriptor() {
        var locked = LinuxFile.lock(path);
        locked.ifPresent(file -> open.push(file::unlockAndClose));
        return locked.isPresent();
    }

    private boolean lockProcess(RandomAccessFile file) throws IOException {
        var lock = new RenewedLock(file.getChannel());
        try {
            renews = lock.take();
        } catch (OverlappingFileLockException _) {
            throw lockedHere();
        }
        open.push(lock);
        return renews;
    }

    private boolean isFree(RandomAccessFile file) throws IOException {
        try (var lock = file.getChannel().tryLock(0, Long.MAX_VALUE, true)) {
            return lock != null;
        } catch (OverlappingFileLockException _) {
            throw lockedHere();
        }
    }

    private UnusableDirectory lockedHere() {
        KEPT.add(open.pop());
        return inUse(HERE);
    }

    private UnusableDirectory inUse(String holder) {
        return new UnusableDirectory(folder, "is in use by " + holder);
    }

    /// The id of the latest process that has held the lock, or an empty text.
    private static String holder(RandomAccessFile file) throws IOException {
        var text = content(file).strip();
        return text.matches("[0-9]+") ? text : "";
    }

    private static String content(RandomAccessFile file) throws IOException {
        var bytes = new byte[32];
        file.seek(0);
        return new String(bytes, 0, Math.max(0, file.read(bytes)), StandardCharsets.US_ASCII);
    }

    /// Overwrites the latest id, so that a full disk has room for it.
    private static void write(RandomAccessFile file, String holder) {
        try {
            file.seek(0);
            file.writeBytes(holder);
            file.setLength(holder.length());
        } catch (IOException _) {
            // The next process learns that the folder is in use, but not by which process.
        }
    }

    /// Whether Linux shows that a process has the file open for writing. Does not open the file.
    private boolean isWrittenBy(String process) {
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc", process, "fd"))) {
            for (var descriptor : descriptors) {
                if (writesFile(descriptor)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException _) {
            return false; // another system, another user, or a process that has ended
        }
    }

    /// Linux lists each thread like a process, with the descriptors of its process. The first
    /// thread has the id of the process, and any other may have that of an earlier holder.
    private static boolean isOwnThread(String id) {
        return Files.exists(Path.of("/proc/self/task", id));
    }

    private boolean writesFile(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).endsWith(FILE)
                    && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE)
                    && Files.isSameFile(descriptor, path);
        } catch (IOException _) {
            return false; // closed meanwhile
        }
    }

    /// A second call has no effect.
    @Override
    public synchronized void close() throws IOException {
        if (!open.isEmpty()) {
            try {
                open.pop().close();
            } finally {
                close();
            }
        }
    }
}
