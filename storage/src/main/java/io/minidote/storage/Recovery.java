package io.minidote.storage;

import io.minidote.base.MalformedBytes;
import io.minidote.broadcast.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a whole log from a disk, and distinguishes the effects of a crash from damage.
///
/// [#read] changes nothing; [#repair] makes the end of the log on disk equal to the part that was
/// read.
final class Recovery {

    private static final int WINDOW = 1 << 20;

    /// The state of the end of the last segment.
    ///
    /// @param mark the kind of mark at its end, [FrameGroup.Kind#FRAMES] if there is none
    /// @param vouched the furthest position that is known to be on disk
    /// @param lastByte the end of the bytes after the log that are not all zero
    private record Tail(FrameGroup.Kind mark, int vouched, int lastByte) {}

    private final Disk disk;
    private final long fromIndex;
    private final Consumer<Frame> replay;
    private final Progress progress;

    private final List<Segment> segments = new ArrayList<>();
    private final OriginIndex origins = new OriginIndex();
    private long index;
    private Tail tail = new Tail(FrameGroup.Kind.FRAMES, 0, 0);

    /// Bytes read so far.
    private long done;

    private long total;

    /// The position of the segment that is being read.
    private int current;

    /// Reads that segment; null before its first group.
    private @Nullable FrameGroupReader reader;

    /// The furthest position of the last segment that is known to be on disk.
    private int vouched;

    /// @param fromIndex frames before it are checked, not replayed
    /// @param replay receives all other frames, in order
    Recovery(Disk disk, long fromIndex, Consumer<Frame> replay, Progress progress) {
        this.disk = disk;
        this.fromIndex = fromIndex;
        this.replay = replay;
        this.progress = progress;
    }

    /// The index from which on the log on `disk` can be replayed: that of its oldest frame, or of
    /// the first one after the last merged state; 0 if there is no log.
    static long replayableFrom(Disk disk) throws IOException {
        var from = 0L;
        var oldest = true;
        for (var name : disk.list()) {
            if (SegmentHeader.isFileName(name)) {
                try (var file = disk.open(name)) {
                    var header = SegmentHeader.read(file, disk.path(name));
                    from = oldest || header.adopted() ? header.firstIndex() : from;
                    oldest = false;
                }
            }
        }
        return from;
    }

    /// The number of frames that the log has up to the end of the whole groups in a segment.
    static long framesUpTo(Segment segment) throws IOException {
        var reader = new FrameGroupReader(segment.file, segment.header, WINDOW);
        var frames = segment.header.firstIndex();
        var at = segment.header.length();
        while (reader.at(at, segment.header.size()) instanceof FrameGroupReader.Found.Whole whole
                && whole.group().kind() == FrameGroup.Kind.FRAMES
                && whole.group().index() == frames) {
            frames += whole.group().frames();
            at = whole.group().end();
        }
        return frames;
    }

    // ---- what was found ------------------------------------------------------------------------

    /// The segments, the last one open at its end; none if there is no log.
    List<Segment> segments() {
        return segments;
    }

    OriginIndex origins() {
        return origins;
    }

    /// The number of frames that were ever appended, as far as they exist.
    long appended() {
        return index;
    }

    /// Whether the log was closed properly.
    boolean stoppedCleanly() {
        return tail.mark == FrameGroup.Kind.CLOSED && tail.lastByte <= segments.getLast().end;
    }

    // ---- reading -------------------------------------------------------------------------------

    /// Reads all segments.
    ///
    /// @throws CorruptFile if data is damaged that was once complete on disk
    void read() throws IOException {
        open();
        while (!isRead()) {
            readGroup();
        }
    }

    /// Opens all segments for [#readGroup].
    void open() throws IOException {
        for (var name : disk.list()) {
            if (SegmentHeader.isFileName(name)) {
                segments.add(Segment.open(disk, name));
            }
        }
        if (segments.isEmpty()) {
            return;
        }
        checkOrder();
        var oldest = segments.getFirst().header;
        origins.beginWith(oldest);
        index = oldest.firstIndex();
        for (var segment : segments) {
            total += segment.header.size();
        }
    }

    boolean isRead() {
        return current == segments.size();
    }

    /// Reads the next group of frames, or the end of a segment.
    void readGroup() throws IOException {
        var segment = segments.get(current);
        if (reader == null) {
            checkBeginning(segment, current == 0);
            reader = new FrameGroupReader(segment.file, segment.header, WINDOW);
            vouched = segment.header.length();
        }
        var hasMore =
                current + 1 < segments.size()
                        ? readRolled(segment, reader, segments.get(current + 1).header)
                        : readLast(segment, reader);
        if (!hasMore) {
            segment.readable = segment.end;
            reader = null;
            current++;
            done += segment.header.size();
            progress.at(done, total);
        }
    }

    private void checkOrder() throws IOException {
        var number = segments.getFirst().header.number();
        for (var segment : segments) {
            if (segment.header.number() != number) {
                throw segment.damagedAt(
                        0,
                        "this is segment %d, segment %d should be here",
                        segment.header.number(),
                        number);
            }
            if (!disk.path(SegmentHeader.fileName(number)).equals(segment.path)) {
                throw segment.damagedAt(0, "segment %d under a wrong name", number);
            }
            number++;
        }
    }

    /// Checks that a segment begins where the segments before it end. Only after a merged state,
    /// which counts as one frame, it may have a later beginning.
    private void checkBeginning(Segment segment, boolean oldest) throws IOException {
        var header = segment.header;
        var had = header.clock();
        var clock = origins.clock();
        var goesOn =
                header.adopted() && !oldest
                        ? header.firstIndex() == index + 1 && had.covers(clock)
                        : header.firstIndex() == index && had.equals(clock);
        if (!goesOn) {
            throw segment.damagedAt(
                    0,
                    "it goes on after %d frames %s, the segments before it hold %d frames %s",
                    header.firstIndex(),
                    had,
                    index,
                    clock);
        }
        index = header.firstIndex();
        origins.jumpTo(had);
    }

    /// Reads a group of a segment that is not the last. It was synced before the next one was
    /// begun, so all of it must be there.
    ///
    /// @return false at its end
    private boolean readRolled(Segment segment, FrameGroupReader reader, SegmentHeader next)
            throws IOException {
        if (index >= next.firstIndex() - (next.adopted() ? 1 : 0)) {
            segment.synced = segment.end;
            return false;
        }
        switch (reader.at(segment.end, segment.header.size())) {
            case FrameGroupReader.Found.Whole whole
                    when whole.group().kind() == FrameGroup.Kind.FRAMES
                            && whole.group().index() == index ->
                    replayGroup(segment, whole);
            case FrameGroupReader.Found.Whole whole ->
                    throw segment.damagedAt(
                            segment.end,
                            "%s with index %d where frame %d was",
                            whole.group().kind(),
                            whole.group().index(),
                            index);
            case FrameGroupReader.Found.Broken(var why) ->
                    throw segment.damagedAt(
                            segment.end,
                            "%s; frame %d was here, the next segment begins at frame %d",
                            why,
                            index,
                            next.firstIndex());
        }
        progress.at(done + segment.end, total);
        return true;
    }

    /// @return false at the end of the log
    private boolean readLast(Segment segment, FrameGroupReader reader) throws IOException {
        var found = reader.at(segment.end, segment.header.size());
        progress.at(done + segment.end, total);
        if (found instanceof FrameGroupReader.Found.Whole whole
                && whole.group().index() == index
                && whole.group().kind() == FrameGroup.Kind.FRAMES) {
            vouched = Math.max(vouched, whole.group().synced());
            replayGroup(segment, whole);
            return true;
        }
        tail = tail(segment, reader, found);
        return false;
    }

    private Tail tail(Segment segment, FrameGroupReader reader, FrameGroupReader.Found found)
            throws IOException {
        if (!(found instanceof FrameGroupReader.Found.Whole(var mark, _, _, _))
                || mark.index() != index) {
            var remains = reader.remains(segment.end);
            refuseDamage(segment, found, remains);
            if (found instanceof FrameGroupReader.Found.Broken(var why)
                    && reader.hasChangedByte(segment.end)) {
                throw segment.damagedAt(segment.end, "%s; no crash tears a write like that", why);
            }
            return new Tail(FrameGroup.Kind.FRAMES, vouched, remains.lastByte());
        }
        var behind = segment.end + FrameGroup.HEADER;
        var remains = reader.remains(behind);
        refuseDamage(segment, found, remains);
        var lastByte = remains.lastByte() == behind ? segment.end : remains.lastByte();
        return new Tail(mark.kind(), Math.max(vouched, mark.synced()), lastByte);
    }

    /// Refuses damage, unless a crash may have torn the end of the log: then no later group may
    /// know this position to be synced.
    private static void refuseDamage(
            Segment segment, FrameGroupReader.Found found, FrameGroupReader.Remains remains)
            throws CorruptFile {
        if (remains.vouched() > segment.end) {
            var why =
                    found instanceof FrameGroupReader.Found.Broken(var broken)
                            ? broken
                            : "the log ends";
            throw segment.damagedAt(
                    segment.end,
                    "%s; the group at byte %d was written when everything before byte %d was on disk",
                    why,
                    remains.by(),
                    remains.vouched());
        }
    }

    private void replayGroup(Segment segment, FrameGroupReader.Found.Whole whole)
            throws CorruptFile {
        var group = whole.group();
        var cursor = whole.frames();
        try {
            for (var i = 0; i < group.frames(); i++) {
                if (!cursor.next()) {
                    throw segment.damagedAt(
                            group.offset(), "%d frames in a group of %d", i, group.frames());
                }
                var number = cursor.number();
                if (number == 0) {
                    segment.numbered.addAll(cursor.newcomer());
                    number = segment.numbered.size();
                }
                if (number > segment.numbered.size()) {
                    throw segment.damagedAt(group.offset(), "nobody has the number %d", number);
                }
                var origin = origins.of(segment.numbered.get(number - 1));
                if (cursor.counter() != origin.last + 1) {
                    throw segment.damagedAt(
                            group.offset(),
                            "%s:%d after %d",
                            origin.replica,
                            cursor.counter(),
                            origin.last);
                }
                origin.last += cursor.dots();
                segment.indexed(origin.replica).add(number, cursor.counter(), group.offset());
                if (index >= fromIndex) {
                    replay.accept(cursor.frame(origin.replica));
                }
                index++;
            }
            if (cursor.next()) {
                throw segment.damagedAt(
                        group.offset(),
                        "more than %d frames in a group of so many",
                        group.frames());
            }
        } catch (MalformedBytes malformed) {
            throw segment.damagedAt(group.offset(), malformed);
        }
        segment.end = group.end();
    }

    // ---- repair --------------------------------------------------------------------------------

    /// Overwrites the removed end with zeros on disk before anything else is written, so that none
    /// of it appears again after a later group.
    void repair() throws IOException {
        var segment = segments.getLast();
        disk.sync();
        if (!stoppedCleanly()) {
            rewrite(segment, tail.vouched);
            zero(segment, segment.end, tail.lastByte);
            segment.sync();
        }
        segment.synced = segment.end;
    }

    /// Writes the end of the log again, and syncs it. After a failed sync some systems take data in
    /// memory for written, so it may not be on disk. The data is read again for that, because
    /// wrongly read bytes must not be written.
    private static void rewrite(Segment segment, int from) throws IOException {
        var reader = new FrameGroupReader(segment.file, segment.header, WINDOW);
        var at = from;
        while (at < segment.end) {
            switch (reader.at(at, segment.end)) {
                case FrameGroupReader.Found.Broken(var why) ->
                        throw new CorruptFile(segment.path, at, why + "; it was just read, whole");
                case FrameGroupReader.Found.Whole whole -> {
                    var end = whole.group().end();
                    segment.file.write(
                            at,
                            ByteBuffer.wrap(
                                    whole.bytes(), whole.from() - FrameGroup.HEADER, end - at));
                    at = end;
                }
            }
        }
    }

    private static void zero(Segment segment, int from, int to) throws IOException {
        var at = from;
        while (at < to) {
            var zeros = ByteBuffer.allocate(Math.min(WINDOW, to - at));
            segment.file.write(at, zeros);
            at += zeros.limit();
        }
    }
}
