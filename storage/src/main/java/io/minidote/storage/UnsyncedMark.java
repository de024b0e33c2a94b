package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The file `unsynced`, which tells a start whether the log may have lost acknowledged frames.
///
/// With a weak `log.sync`, frames count as persisted once the operating system has them. They
/// survive the end of the process, but not that of the system's cache. So the file names that
/// cache. If a start finds the same one and no sync has failed, the log is complete.
///
/// The file exists from before the first append until a clean stop. Its content needs no sync: each
/// event that could take it also changes the name of the cache.
public final class UnsyncedMark {

    private static final String FILE = "unsynced";
    private static final String FAILED = "failed\n";

    private final Disk folder;
    private final Disk log;

    /// @param folder the place of the file
    /// @param log the folder of the log
    public UnsyncedMark(Disk folder, Disk log) {
        this.folder = folder;
        this.log = log;
    }

    public boolean exists() throws IOException {
        return folder.list().contains(FILE);
    }

    /// Creates or renews the file.
    ///
    /// @param cache lines that name the system's cache; empty if it has no name
    public void write(Optional<String> cache) throws IOException {
        if (!exists()) {
            folder.create(FILE, 0).close();
            folder.sync();
        }
        try {
            overwrite(cache.orElse("unknown\n"));
        } catch (DiskFull _) {
            // The start after a kill makes a new replica then.
        }
    }

    private void overwrite(String text) throws IOException {
        try (var file = folder.open(FILE)) {
            file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /// Whether the last run may have lost acknowledged frames. If not, they are on disk afterwards.
    ///
    /// @param cache as for [#write]
    public boolean mayHaveLost(Optional<String> cache) throws IOException {
        if (!exists()) {
            return false;
        }
        var written = new String(folder.read(FILE).array(), StandardCharsets.UTF_8);
        return cache.filter(written::startsWith).isEmpty() || !syncsLog();
    }

    /// The sync also reports writes that failed after the process had ended.
    private boolean syncsLog() throws IOException {
        var segments = log.list().stream().filter(SegmentHeader::isFileName).toList();
        if (segments.isEmpty()) {
            return true;
        }
        // Each segment is synced before the next one begins.
        try (var last = watchedLog().open(segments.getLast())) {
            last.sync();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Notes that all frames are on disk.
    public void delete() throws IOException {
        if (exists()) {
            folder.delete(FILE);
            folder.sync();
        }
    }

    /// The folder of the log. A failure of a segment is noted in the file before it is thrown.
    public Disk watchedLog() {
        return new WatchedLog();
    }

    private IOException noted(IOException failure) {
        try {
            if (exists()) {
                overwrite(FAILED);
            }
        } catch (IOException another) {
            failure.addSuppressed(another);
        }
        return failure;
    }

    private final class WatchedSegment extends ForwardingFile {

        WatchedSegment(DiskFile file) {
            super(file);
        }

        @Override
        public void write(long at, ByteBuffer from) throws IOException {
            try {
                file.write(at, from);
            } catch (IOException failure) {
                throw failure instanceof DiskFull ? failure : noted(failure);
            }
        }

        @Override
        public void writeLast(long at, ByteBuffer from) throws IOException {
            try {
                file.writeLast(at, from);
            } catch (IOException failure) {
                throw failure instanceof DiskFull ? failure : noted(failure);
            }
        }

        @Override
        public void sync() throws IOException {
            try {
                file.sync();
            } catch (ClosedChannelException pruned) {
                throw pruned;
            } catch (IOException failure) {
                throw noted(failure);
            }
        }
    }

    private final class WatchedLog extends ForwardingDisk {

        WatchedLog() {
            super(log);
        }

        @Override
        public DiskFile open(String name) throws IOException {
            var file = disk.open(name);
            return SegmentHeader.isFileName(name) ? new WatchedSegment(file) : file;
        }
    }
}
