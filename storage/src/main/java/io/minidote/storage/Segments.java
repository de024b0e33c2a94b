package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The files of an open log: a list of segments, and the spare that becomes the next one.
///
/// Any thread may read the list. The locks are those of [OperationLog]: one thread at a time
/// changes the list, and one at a time makes or deletes the spare.
final class Segments {

    static final String SPARE = "spare";

    /// Bytes that stay free on file systems on which appending needs new room.
    private static final long COPYING_RESERVE = 16L << 20;

    private final Disk disk;

    /// Whether the zeros of a segment can be overwritten on a full disk.
    private final boolean inPlace;

    private final LogOptions options;
    private final OriginIndex origins;
    private volatile List<Segment> all;
    private volatile Optional<DiskFile> spare = Optional.empty();

    /// @param found the open segments on the disk, the oldest first
    Segments(Disk disk, LogOptions options, OriginIndex origins, List<Segment> found) {
        this.disk = disk;
        inPlace = disk.overwritesInPlace();
        this.options = options;
        this.origins = origins;
        this.all = List.copyOf(found);
    }

    // ---- the row -------------------------------------------------------------------------------

    /// The present segments, the oldest first.
    List<Segment> all() {
        return all;
    }

    /// The segment to which frames are appended.
    Segment last() {
        return all.getLast();
    }

    /// The index of the oldest frame, or of the first one after the last merged state.
    long replayableFrom() {
        var segments = all;
        var from = segments.getFirst().header.firstIndex();
        for (var segment : segments) {
            from = segment.header.adopted() ? segment.header.firstIndex() : from;
        }
        return from;
    }

    /// Bytes of the segments with frames from `index` on, and of later ones.
    long bytesFrom(long index) {
        var segments = all;
        var first = segments.size() - 1;
        while (first > 0 && segments.get(first).header.firstIndex() > index) {
            first--;
        }
        return segments.subList(first, segments.size()).stream().mapToLong(this::bytes).sum();
    }

    private long bytes(Segment segment) {
        return disk.isInHeap() ? segment.readable : segment.header.size();
    }

    /// All segments but the last, as [Retention] sees them.
    List<Retention.Stretch> stretches() {
        var segments = all;
        var stretches = new ArrayList<Retention.Stretch>();
        for (var i = 0; i + 1 < segments.size(); i++) {
            var next = segments.get(i + 1).header;
            stretches.add(
                    new Retention.Stretch(
                            next.firstIndex(), next.clock(), next.begun(), bytes(segments.get(i))));
        }
        return stretches;
    }

    /// Turns the spare into the next segment. It is renamed when its header is on disk, so a
    /// segment without a header is never the effect of a crash.
    ///
    /// @param firstIndex the index of the next frame
    /// @param adopted whether a merged state comes just before it
    void begin(long firstIndex, boolean adopted) throws IOException {
        var number = all.isEmpty() ? 1 : last().header.number() + 1;
        var header =
                SegmentHeader.encode(
                        options.salt(),
                        number,
                        firstIndex,
                        options.segmentBytes(),
                        options.time().instant(),
                        adopted,
                        origins.had());
        if (header.length() > options.segmentBytes() / 4) {
            throw new IOException(
                    "log.segment.bytes = %d is too small for a log of %d origins"
                            .formatted(options.segmentBytes(), origins.size()));
        }
        var name = SegmentHeader.fileName(number);
        try (var file = spare.orElseThrow()) {
            file.write(0, ByteBuffer.wrap(header.toArray()));
            file.sync();
            disk.rename(SPARE, name);
            disk.sync();
        }
        spare = Optional.empty();
        var longer = new ArrayList<>(all);
        longer.add(Segment.open(disk, name));
        all = List.copyOf(longer);
        origins.numberAsIn(last());
    }

    /// Removes the `count` oldest segments from the list. Their files remain until [#delete].
    List<Segment> removeOldest(int count) {
        var segments = all;
        all = List.copyOf(segments.subList(count, segments.size()));
        origins.beginWith(all.getFirst().header);
        return segments.subList(0, count);
    }

    /// Deletes the files of removed segments.
    void delete(List<Segment> removed) throws IOException {
        for (var segment : removed) {
            segment.drop();
            disk.delete(SegmentHeader.fileName(segment.header.number()));
            disk.sync(); // one by one, lest a crash leaves a hole between them
        }
    }

    // ---- the spare -----------------------------------------------------------------------------

    boolean hasSpare() {
        return spare.isPresent();
    }

    /// Makes the spare, which must not exist. Throws [DiskFull] if there is no room for it.
    void allocateSpare() throws IOException {
        disk.deleteIfPresent(SPARE); // half made when something failed
        var file = disk.create(SPARE, options.segmentBytes());
        file.sync();
        disk.sync();
        spare = Optional.of(file);
    }

    /// Deletes the spare; returns whether there was one.
    boolean giveUpSpare() throws IOException {
        if (spare.isEmpty()) {
            return false;
        }
        spare.get().close();
        spare = Optional.empty();
        disk.delete(SPARE);
        disk.sync();
        return true;
    }

    // ---- room ----------------------------------------------------------------------------------

    /// Bytes of groups that can be written even if the disk is full.
    long room() {
        return Math.min(Math.max(currentRoom(), hasSpare() ? spareRoom() : 0), copyingRoom());
    }

    /// Bytes of groups for which the last segment has room.
    int currentRoom() {
        return Math.max(0, last().room());
    }

    private int spareRoom() {
        var headerBytes = 128 + origins.size() * (ReplicaId.MAX_NAME_LENGTH + 32);
        return Math.max(0, options.segmentBytes() - headerBytes - FrameGroup.HEADER);
    }

    /// Bytes that can be written over the zeros of a segment. Only file systems that need new room
    /// for that have a limit. Some room stays free, or not even a file could be deleted.
    long copyingRoom() {
        if (inPlace) {
            return Long.MAX_VALUE;
        }
        try {
            return Math.max(0, disk.free() - COPYING_RESERVE);
        } catch (IOException unknown) {
            return 0;
        }
    }

    // ---- the end -------------------------------------------------------------------------------

    /// Closes all files.
    void close() throws IOException {
        close(all);
        if (spare.isPresent()) {
            spare.get().close();
        }
    }

    static void close(List<Segment> segments) throws IOException {
        for (var segment : segments) {
            segment.file.close();
        }
    }
}
