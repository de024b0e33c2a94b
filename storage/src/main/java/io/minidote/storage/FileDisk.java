package io.minidote.storage;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A folder of the real file system. Its files are readable by their owner only.
public final class FileDisk implements Disk {

    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(
                    EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE));

    /// Bytes of zeros that one call writes into a new file. Linux caches a file in pieces as large
    /// as the writes that made them, and each sync looks through all of a changed piece.
    private static final int ZEROS = 64 << 10;

    /// Maximum bytes that are read or written by one call.
    private static final int PIECE = 1 << 20;

    /// The usual size of a block of a file system.
    private static final int BLOCK = 4 << 10;

    private final Path folder;
    private final boolean readOnly;

    /// The file system of the folder, looked up when it is first needed.
    private volatile @Nullable Volume volume;

    /// File systems that write changed blocks elsewhere, by the names that Linux has for them.
    private static final Set<String> COPYING = Set.of("zfs", "bcachefs");

    /// It writes changed blocks of the log in place ([FileFolders]), but counts its own bookkeeping
    /// against a quota.
    private static final String BTRFS = "btrfs";

    private FileDisk(Path folder, boolean readOnly) {
        this.folder = folder;
        this.readOnly = readOnly;
    }

    /// @param folder exists already
    public static FileDisk in(Path folder) {
        return new FileDisk(folder, false);
    }

    /// Opens a folder for reading only, even if another process writes to it.
    public static FileDisk readOnly(Path folder) {
        return new FileDisk(folder, true);
    }

    /// The size of the file system that a folder is on, or will be once it is made; nothing if the
    /// system does not tell.
    public static OptionalLong size(Path folder) {
        var existing = folder.toAbsolutePath().normalize();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Volume.of(existing).size();
    }

    @Override
    public DiskFile create(String name, long size) throws IOException {
        var path = folder.resolve(name);
        var file =
                new IncrementalSync(
                        new OpenFile(path, make(path, size), overwritesFreely(), volume()),
                        System::nanoTime);
        try {
            var zeros = ByteBuffer.allocate((int) Math.min(size, ZEROS));
            for (var at = 0L; at < size; at += zeros.limit()) {
                zeros.clear().limit((int) Math.min(size - at, zeros.capacity()));
                file.write(at, zeros);
            }
            if (size > 0) {
                file.sync(); // some file systems look for the room only now
            }

            return file;
        } catch (IOException failed) {
            file.close();
            Files.deleteIfExists(path);
            throw failed;
        }
    }

    private FileChannel make(Path path, long size) throws IOException {
        var options =
                EnumSet.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        try {
            return FileChannel.open(path, options, OWNER_ONLY);
        } catch (AccessDeniedException | FileAlreadyExistsException | NoSuchFileException wrong) {
            throw wrong;
        } catch (FileSystemException noRoom) { // not even for a name
            volume().noteFull();
            throw new DiskFull(path.toString(), size, noRoom);
        }
    }

    private Volume volume() {
        var known = volume;
        if (known == null) {
            known = Volume.of(folder);
            volume = known;
        }
        return known;
    }

    @Override
    public long free() throws IOException {
        var free = volume().free();
        return free + Math.min(GradualDeletion.on(volume()).pending(), Long.MAX_VALUE - free);
    }

    @Override
    public boolean overwritesInPlace() {
        return !COPYING.contains(volume().type());
    }

    /// Whether a write over a file never fails for want of room.
    private boolean overwritesFreely() {
        return overwritesInPlace() && !volume().type().equals(BTRFS);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        var path = folder.resolve(name);
        return new OpenFile(path, FileChannel.open(path, options()), overwritesFreely(), volume());
    }

    private Set<? extends OpenOption> options() {
        return readOnly
                ? EnumSet.of(StandardOpenOption.READ)
                : EnumSet.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                folder.resolve(from),
                folder.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        GradualDeletion.on(volume()).delete(this, name);
    }

    @Override
    public List<String> list() throws IOException {
        var names = new TreeSet<String>();
        try (var paths = Files.newDirectoryStream(folder)) {
            for (var path : paths) {
                if (Files.isRegularFile(path)) {
                    names.add(path.getFileName().toString());
                }
            }
        }
        return new ArrayList<>(names);
    }

    @Override
    public void sync() throws IOException {
        try (var directory = FileChannel.open(folder, StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /// The number is the time of the last change, in nanoseconds.
    @Override
    public void stamp(String name, long number) throws IOException {
        Files.setLastModifiedTime(folder.resolve(name), FileTime.from(number, NANOSECONDS));
    }

    @Override
    public long stampOf(String name) throws IOException {
        return Files.getLastModifiedTime(folder.resolve(name)).to(NANOSECONDS);
    }

    @Override
    public String path(String name) {
        return folder.resolve(name).toString();
    }

    /// The JDK closes a channel under a thread that is interrupted while it reads. Others read the
    /// same file, so there is a channel for reading alone, which is opened again when that happens;
    /// the interrupted thread stays interrupted.
    ///
    /// Why the system refused a write is known only from a message in the user's language, and a
    /// quota has another reason than a full disk. So what counts is the write: one that makes a
    /// file longer needs room, and where it fails there was none. That is safe, for a file is
    /// relied on only once it has its full length and is synced. A disk that is broken and not full
    /// shows it at the next write to the log.
    private static final class OpenFile implements DiskFile {

        private final Path path;

        /// Whether overwriting needs no room.
        private final boolean inPlace;

        private final Volume volume;
        private final FileChannel writing;
        private volatile FileChannel reading;
        private volatile boolean closed;

        /// Whether the file is longer than when it was last synced.
        private volatile boolean grown;

        /// A lower bound of its size. After each question for the size, Linux gives the next write
        /// an exact time, and the next sync may have to write the inode.
        private volatile long knownSize;

        OpenFile(Path path, FileChannel writing, boolean inPlace, Volume volume)
                throws IOException {
            this.path = path;
            this.inPlace = inPlace;
            this.volume = volume;
            this.writing = writing;
            try {
                this.reading = FileChannel.open(path, StandardOpenOption.READ);
            } catch (IOException failed) {
                writing.close();
                throw failed;
            }
        }

        @Override
        public long size() throws IOException {
            return writing.size();
        }

        @Override
        public int read(long at, ByteBuffer into) throws IOException {
            var interrupted = false;
            var start = into.position();
            try {
                while (into.hasRemaining()) {
                    var channel = reading;
                    try {
                        interrupted |= Thread.interrupted();
                        var piece = piece(into);
                        var read = channel.read(piece, at + into.position() - start);
                        if (read < 0) {
                            break;
                        }
                        into.position(into.position() + read);
                    } catch (ClosedChannelException gone) {
                        interrupted |= Thread.interrupted();
                        reopen(channel, gone);
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
            return into.position() - start;
        }

        /// The next bytes of a buffer. Java copies what it reads or writes through memory outside
        /// the heap, and keeps as much of that for each thread as the longest piece took.
        private static ByteBuffer piece(ByteBuffer whole) {
            return whole.slice(whole.position(), Math.min(whole.remaining(), PIECE));
        }

        private synchronized void reopen(FileChannel dead, ClosedChannelException gone)
                throws IOException {
            if (closed) {
                throw gone;
            }
            if (reading == dead) {
                reading = FileChannel.open(path, StandardOpenOption.READ);
            }
        }

        @Override
        public void write(long at, ByteBuffer from) throws IOException {
            var end = at + from.remaining();
            if (end > knownSize) {
                knownSize = writing.size();
            }
            var grows = end > knownSize;
            if (grows) {
                grown = true;
            }
            var start = from.position();
            try {
                while (from.hasRemaining()) {
                    var written = writing.write(piece(from), at + from.position() - start);
                    from.position(from.position() + written);
                }
            } catch (ClosedChannelException closed) {
                throw closed;
            } catch (IOException failed) {
                if (!grows && inPlace) {
                    throw failed;
                }
                volume.noteFull(); // a failed sync may have other reasons
                throw new DiskFull(path.toString(), from.remaining(), failed);
            }
        }

        /// Fills a block that the write begins. Otherwise the system would first read that block
        /// from the disk, if it has dropped it from its cache.
        @Override
        public void writeLast(long at, ByteBuffer from) throws IOException {
            var blockEnd = Math.ceilDiv(at + from.remaining(), BLOCK) * BLOCK;
            var fills = blockEnd - BLOCK >= at && blockEnd <= knownSize;
            write(at, fills ? ByteBuffer.allocate((int) (blockEnd - at)).put(from).clear() : from);
        }

        @Override
        public void sync() throws IOException {
            try {
                writing.force(false);
                grown = false;
            } catch (ClosedChannelException closed) {
                throw closed;
            } catch (IOException failed) {
                throw grown ? new DiskFull(path.toString(), writing.size(), failed) : failed;
            }
        }

        @Override
        public void uncache(long at, long length) {
            LinuxFile.uncache(path, at, length);
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            reading.close();
            writing.close();
        }
    }
}
