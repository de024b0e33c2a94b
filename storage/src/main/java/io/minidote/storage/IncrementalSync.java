package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongSupplier;

/// A new file that is synced at intervals, while it is written.
///
/// A sync of the log waits for all writes that the disk has received before it. With one sync at
/// the end of a segment or a snapshot, clients would wait until the whole file is written.
final class IncrementalSync implements DiskFile {

    /// Bytes between two syncs on a quick disk.
    private static final long SHORTEST_INTERVAL = 1 << 20;

    /// A sync of this many bytes is slow on most disks, and so no reason for a longer interval.
    private static final long LONGEST_INTERVAL = 4 << 20;

    /// After a slower sync the next interval is twice as long. On such a disk, many syncs would
    /// delay the file until the log has no room.
    static final Duration SLOW_SYNC = Duration.ofMillis(20);

    private final DiskFile file;
    private final LongSupplier nanoTime;
    private long interval = SHORTEST_INTERVAL;
    private long unsynced;

    IncrementalSync(DiskFile file, LongSupplier nanoTime) {
        this.file = file;
        this.nanoTime = nanoTime;
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public int read(long at, ByteBuffer into) throws IOException {
        return file.read(at, into);
    }

    @Override
    public void write(long at, ByteBuffer from) throws IOException {
        unsynced += from.remaining();
        file.write(at, from);
        syncIfDue();
    }

    @Override
    public void writeLast(long at, ByteBuffer from) throws IOException {
        unsynced += from.remaining();
        file.writeLast(at, from);
        syncIfDue();
    }

    private void syncIfDue() throws IOException {
        if (unsynced >= interval) {
            var began = nanoTime.getAsLong();
            sync();
            var isSlow = nanoTime.getAsLong() - began > SLOW_SYNC.toNanos();
            interval = isSlow ? Math.min(2 * interval, LONGEST_INTERVAL) : SHORTEST_INTERVAL;
        }
    }

    @Override
    public void sync() throws IOException {
        file.sync();
        unsynced = 0;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
