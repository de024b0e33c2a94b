package io.minidote.storage;

import io.minidote.base.MalformedBytes;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// One open segment: its file, its numbers of replicas, and the positions of their frames.
///
/// One thread writes it. Others read up to [#readable], and use the index of an origin.
final class Segment {

    /// Minimum distance between two entries in the index of an origin.
    static final int INDEX_STEP = 64 << 10;

    final SegmentHeader header;
    final DiskFile file;
    final String path;

    /// The replicas by their numbers, from number 1 on.
    final List<ReplicaId> numbered = new ArrayList<>();

    private final Map<ReplicaId, OriginIndex> indexes = new ConcurrentHashMap<>();

    /// The position of the next group. A mark there is overwritten.
    int end;

    /// The position up to which everything is on disk.
    int synced;

    /// The position up to which everything is persisted, as the sync mode defines that. Any thread
    /// may read up to it.
    volatile int readable;

    /// Whether the segment is being deleted: set before the file is closed, because readers may
    /// still use it.
    private volatile boolean dropped;

    private final Object syncing = new Object();
    private Optional<IOException> failedSync = Optional.empty();

    Segment(SegmentHeader header, DiskFile file, String path) {
        this.header = header;
        this.file = file;
        this.path = path;
        header.origins().forEach(origin -> numbered.add(origin.replica()));
        this.end = header.length();
        this.synced = header.length();
        this.readable = header.length();
    }

    static Segment open(Disk disk, String name) throws IOException {
        var file = disk.open(name);
        try {
            return new Segment(SegmentHeader.read(file, disk.path(name)), file, disk.path(name));
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    /// Free bytes for groups. There is always room for a mark after them.
    int room() {
        return header.size() - FrameGroup.HEADER - end;
    }

    CorruptFile damagedAt(long offset, String why, Object... values) {
        return new CorruptFile(path, offset, why.formatted(values));
    }

    CorruptFile damagedAt(long offset, MalformedBytes malformed) {
        return new CorruptFile(path, offset, String.valueOf(malformed.getMessage()));
    }

    /// Syncs the file. The system reports a failed write to one sync only: another one at the same
    /// time, or a later one, would succeed although the data is lost.
    void sync() throws IOException {
        synchronized (syncing) {
            if (failedSync.isPresent()) {
                throw new IOException(path + ": a sync has failed", failedSync.get());
            }
            try {
                file.sync();
            } catch (IOException failed) {
                failedSync = Optional.of(failed);
                throw failed;
            }
        }
    }

    /// Closes the segment for readers. It is not the last one, so nothing is unsynced.
    void drop() throws IOException {
        dropped = true;
        file.close();
    }

    boolean isDropped() {
        return dropped;
    }

    OriginIndex indexed(ReplicaId origin) {
        return indexes.computeIfAbsent(origin, _ -> new OriginIndex());
    }

    /// The index of `origin`; empty if the segment has none of its frames.
    OriginIndex index(ReplicaId origin) {
        return indexes.getOrDefault(origin, OriginIndex.NONE);
    }

    /// The positions of groups with frames of one origin, one entry for about 64 KB of the segment.
    static final class OriginIndex {

        static final OriginIndex NONE = new OriginIndex();

        private long[] counters = new long[4];
        private int[] offsets = new int[4];
        private int size;

        /// The number of the origin in this segment, set with its first frame.
        private int number;

        /// Records that a frame beginning at `counter` is in the group at `offset`.
        synchronized void add(int number, long counter, int offset) {
            if (size > 0 && offset - offsets[size - 1] < INDEX_STEP) {
                return;
            }
            if (size == counters.length) {
                counters = Arrays.copyOf(counters, size * 2);
                offsets = Arrays.copyOf(offsets, size * 2);
            }
            this.number = number;
            counters[size] = counter;
            offsets[size] = offset;
            size++;
        }

        synchronized int number() {
            return number;
        }

        synchronized boolean reachesBackTo(long counter) {
            return size > 0 && counters[0] <= counter;
        }

        synchronized boolean isEmpty() {
            return size == 0;
        }

        /// The last known group with a frame at or before `counter`; the first group if there is
        /// none.
        synchronized int offsetFor(long counter) {
            var found = Arrays.binarySearch(counters, 0, size, counter);
            return offsets[found >= 0 ? found : Math.max(0, -found - 2)];
        }

        /// The first position from `offset` on at which a frame of this origin may be, or the
        /// largest number if there is none.
        synchronized int from(int offset) {
            for (var i = floor(offset); i < size; i++) {
                if (i >= 0 && offset < offsets[i] + (long) INDEX_STEP && offset >= offsets[i]) {
                    return offset;
                }
                if (i >= 0 && offsets[i] >= offset) {
                    return offsets[i];
                }
            }
            return Integer.MAX_VALUE;
        }

        private int floor(int offset) {
            var found = Arrays.binarySearch(offsets, 0, size, offset);
            return found >= 0 ? found : -found - 2;
        }
    }
}
