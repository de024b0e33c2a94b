package io.minidote.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/// A new file that is synced at intervals, while it is written.
///
/// A sync of the log waits for all writes that the disk has received before it. With one sync at
/// the end of a segment or a snapshot, clients would wait until the whole file is written.
final class IncrementalSync extends ForwardingFile {

    /// Bytes between two syncs on a quick disk, which writes them in about a millisecond.
    private static final long SHORTEST_INTERVAL = 256 << 10;

    /// The same after [#hurry].
    private static final long HURRIED_INTERVAL = 1 << 20;

    /// A sync of this many bytes is slow on most disks, and so no reason for a longer interval.
    static final long LONGEST_INTERVAL = 4 << 20;

    /// The interval has a byte for this time of the quickest sync: 125 MB/s. That sync shows the
    /// latency of the disk; the others also show its queue, which longer intervals would lengthen.
    private static final long QUICKEST_NANOS_PER_BYTE = 8;

    /// The same for the latest sync: 16 MB/s. On a disk that has become slow, many syncs would
    /// delay the file until the log has no room.
    private static final long LATEST_NANOS_PER_BYTE = 64;

    private final LongSupplier nanoTime;
    private long shortest = SHORTEST_INTERVAL;
    private long interval = SHORTEST_INTERVAL;
    private long unsynced;
    private long quickest = Long.MAX_VALUE;

    IncrementalSync(DiskFile file, LongSupplier nanoTime) {
        super(file);
        this.nanoTime = nanoTime;
    }

    @Override
    public void write(long at, ByteBuffer from) throws IOException {
        var start = from.position();
        while (from.hasRemaining()) {
            var length = (int) Math.min(from.remaining(), interval);
            file.write(at + from.position() - start, from.slice(from.position(), length));
            from.position(from.position() + length);
            unsynced += length;
            syncIfDue();
        }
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
            var latest = nanoTime.getAsLong() - began;
            quickest = Math.min(quickest, latest);
            var fitting =
                    Math.max(quickest / QUICKEST_NANOS_PER_BYTE, latest / LATEST_NANOS_PER_BYTE);
            interval = Math.clamp(fitting, shortest, Math.min(2 * interval, LONGEST_INTERVAL));
        }
    }

    @Override
    public void sync() throws IOException {
        file.sync();
        unsynced = 0;
    }

    @Override
    public void hurry() {
        shortest = HURRIED_INTERVAL;
        interval = Math.max(interval, shortest);
    }
}
