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
/// cache. The cache can also lose them alone: after a kill, a failed write-back may be reported to
/// no process. So the [stamp][Disk#stamp] of the file counts the acknowledged frames. If a start
/// finds the same cache and that many frames, and no sync has failed, the log is complete.
///
/// The file exists from before the first append until a clean stop. Neither its content nor its
/// stamp needs a sync: each event that could take them also changes the name of the cache.
///
/// The count is no content of the file, because the write-back of that can fail together with the
/// log's. A failed write of metadata ends the mount.
public final class UnsyncedMark {

    private static final String FILE = "unsynced";
    private static final String FAILED = "failed\n";

    private final Disk folder;
    private final Disk log;

    /// Whether the file names the present cache, so that its stamp has to follow the log.
    private volatile boolean isCounting;

    /// @param folder the place of the file
    /// @param log the folder of the log
    public UnsyncedMark(Disk folder, Disk log) {
        this.folder = folder;
        this.log = log;
    }

    private boolean exists() throws IOException {
        return folder.list().contains(FILE);
    }

    /// Creates the file, or continues it. Only a new replica may find another cache.
    ///
    /// @param cache lines that name the system's cache; empty if it has no name
    public void write(Optional<String> cache) throws IOException {
        if (!exists()) {
            folder.create(FILE, 0).close();
            folder.sync();
        }
        // The count of the last run holds until the log has been opened, and so synced.
        isCounting = names(cache);
        if (!isCounting) {
            renew(cache);
        }
    }

    /// Begins the file again for a new replica, if it exists. No frame of the log is unsynced.
    public void renew(Optional<String> cache) throws IOException {
        if (!exists()) {
            return;
        }
        isCounting = false;
        try {
            overwrite(cache.orElse("unknown\n"));
            isCounting = cache.isPresent() && keepsStamps();
            if (cache.isPresent() && !isCounting) {
                overwrite("unknown\n");
            }
        } catch (DiskFull _) {
            // The start after a kill makes a new replica then.
        }
    }

    /// Some file systems round the times of files.
    private boolean keepsStamps() {
        try {
            folder.stamp(FILE, 1);
            var isExact = folder.stampOf(FILE) == 1;
            folder.stamp(FILE, 0);
            return isExact;
        } catch (IOException _) {
            return false;
        }
    }

    private boolean names(Optional<String> cache) throws IOException {
        var written = new String(folder.read(FILE).array(), StandardCharsets.UTF_8);
        return cache.filter(written::startsWith).isPresent();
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
        return exists() && !(names(cache) && syncsLog(folder.stampOf(FILE)));
    }

    /// Whether the log has some number of frames, and a sync of it succeeds. That sync may report
    /// writes that failed after the process had ended.
    private boolean syncsLog(long frames) throws IOException {
        var segments = log.list().stream().filter(SegmentHeader::isFileName).toList();
        if (segments.isEmpty()) {
            return frames == 0;
        }
        // Each segment is synced before the next one begins.
        try {
            var last = Segment.open(watchedLog(), segments.getLast());
            try (var file = last.file) {
                file.sync();
                return Recovery.framesUpTo(last) >= frames;
            }
        } catch (IOException _) {
            return false;
        }
    }

    /// Notes that all frames are on disk.
    public void delete() throws IOException {
        isCounting = false;
        if (exists()) {
            folder.delete(FILE);
            folder.sync();
        }
    }

    /// The folder of the log. A failure of a segment is noted in the file before it is thrown.
    public Disk watchedLog() {
        return new WatchedLog();
    }

    private synchronized void count(long frames) throws IOException {
        try {
            if (isCounting) {
                folder.stamp(FILE, frames);
            }
        } catch (IOException _) {
            spoil(); // the node goes on, and a start after a kill makes a new replica
        }
    }

    private synchronized void spoil() throws IOException {
        isCounting = false;
        if (exists()) {
            overwrite(FAILED);
        }
    }

    private IOException noted(IOException failure) {
        try {
            spoil();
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
        public void noteUnsynced(long frames) throws IOException {
            count(frames);
        }

        @Override
        public DiskFile open(String name) throws IOException {
            var file = disk.open(name);
            return SegmentHeader.isFileName(name) ? new WatchedSegment(file) : file;
        }
    }
}
