package io.minidote.storage;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Writes groups at the end of a segment. For one thread at a time.
final class FrameGroupWriter {

    /// Maximum bytes of frames after which a group ends.
    private static final int GROUP_BYTES = 1 << 20;

    private static final int BUFFER = 64 << 10;

    /// Maximum bytes that a frame takes beside its own: a replica spelled out, numbers, and a
    /// header of its own.
    static final int FRAME_OVERHEAD = 192;

    /// Makes room after a write that found none; returns whether the write may be repeated.
    interface MakeRoom {

        /// @param failures the number of writes that have found no room in a row
        boolean after(int failures) throws IOException;
    }

    private final OriginIndex origins;
    private final MakeRoom makeRoom;
    private byte[] buffer = new byte[BUFFER];

    FrameGroupWriter(OriginIndex origins, MakeRoom makeRoom) {
        this.origins = origins;
        this.makeRoom = makeRoom;
    }

    /// Whether `segment` has room for a group with `frame` alone.
    static boolean fits(Frame frame, Segment segment) {
        return frame.bytes().length() + FRAME_OVERHEAD <= segment.room();
    }

    /// Writes as many frames as fit into one group, from `frames[from]` on, which must fit.
    ///
    /// @param index the index of the first of them
    /// @return the position of the next frame in the list
    int write(Segment segment, List<Frame> frames, int from, long index) throws IOException {
        if (frames.get(from).bytes().length() > GROUP_BYTES) {
            writeLarge(segment, frames.get(from), index);
            return from + 1;
        }
        var limit = Math.min(segment.room(), GROUP_BYTES);
        var length = FrameGroup.HEADER;
        var next = from;
        while (next < frames.size()) {
            var frame = frames.get(next);
            var needed = length + frame.bytes().length() + FRAME_OVERHEAD;
            if (needed > limit && next > from) {
                break;
            }
            if (buffer.length < needed) {
                buffer = Arrays.copyOf(buffer, Math.max(needed, 2 * buffer.length));
            }
            length = encode(frame, length, segment);
            next++;
        }
        var padded = FrameGroup.padded(length);
        Arrays.fill(buffer, length, padded, (byte) 0);
        var checksum = Checksums.of(buffer, FrameGroup.HEADER, padded);
        encodeHeader(segment, length, checksum, next - from, index);
        write(segment, 0, ByteBuffer.wrap(buffer, 0, padded));
        segment.end += padded;
        return next;
    }

    /// Writes a group of one frame without a copy of the frame.
    private void writeLarge(Segment segment, Frame frame, long index) throws IOException {
        var start = encodeStart(frame, FrameGroup.HEADER, segment);
        var length = start + frame.bytes().length();
        var padding = new byte[FrameGroup.padded(length) - length];
        var checksum =
                Checksums.of(
                        ByteBuffer.wrap(buffer, FrameGroup.HEADER, start - FrameGroup.HEADER),
                        frame.bytes().asBuffer(),
                        ByteBuffer.wrap(padding));
        encodeHeader(segment, length, checksum, 1, index);
        write(segment, 0, ByteBuffer.wrap(buffer, 0, start));
        write(segment, start, frame.bytes().asBuffer());
        write(segment, length, ByteBuffer.wrap(padding));
        segment.end += length + padding.length;
    }

    /// @param length of the group, without padding
    private void encodeHeader(Segment segment, int length, int checksum, int frames, long index) {
        Invariant.check(
                segment.end + FrameGroup.padded(length)
                        <= segment.header.size() - FrameGroup.HEADER,
                "a group of %d bytes at %d leaves no room for a mark in %s",
                FrameGroup.padded(length),
                segment.end,
                segment.path);
        new FrameGroup(
                        FrameGroup.Kind.FRAMES,
                        segment.end,
                        length - FrameGroup.HEADER,
                        checksum,
                        frames,
                        segment.synced,
                        index)
                .encode(buffer, segment.header.salt(), segment.header.number());
    }

    /// Writes a part of a group. A file system that copies overwritten blocks needs room for that,
    /// and its quota does not show in the number of free bytes.
    ///
    /// @param at the part's offset in the group
    private void write(Segment segment, int at, ByteBuffer bytes) throws IOException {
        for (var failures = 1; ; failures++) {
            try {
                if (at == 0) {
                    segment.file.writeLast(segment.end, bytes.duplicate());
                } else { // the rest of a large group is not copied
                    segment.file.write(segment.end + at, bytes.duplicate());
                }
                return;
            } catch (DiskFull full) {
                if (!makeRoom.after(failures)) {
                    throw full;
                }
            }
        }
    }

    /// Writes a mark and syncs it.
    static void mark(Segment segment, FrameGroup.Kind kind, long index) throws IOException {
        segment.file.write(segment.end, encodeMark(segment, kind, index));
        segment.sync();
    }

    /// Records how far a sync has reached, so that later damage is not taken for a torn write. The
    /// mark needs no sync: it survives the end of the process, and is true whenever it is read.
    static void vouch(Segment segment, long index) throws IOException {
        try {
            segment.file.writeLast(segment.end, encodeMark(segment, FrameGroup.Kind.OPENED, index));
        } catch (DiskFull _) {
            // A file system that copies blocks has no room. The frames are safe all the same.
        }
    }

    private static ByteBuffer encodeMark(Segment segment, FrameGroup.Kind kind, long index) {
        var bytes = new byte[FrameGroup.HEADER];
        var group = new FrameGroup(kind, segment.end, 0, 0, 0, segment.synced, index);
        group.encode(bytes, segment.header.salt(), segment.header.number());
        return ByteBuffer.wrap(bytes);
    }

    private int encode(Frame frame, int at, Segment segment) {
        var position = encodeStart(frame, at, segment);
        frame.bytes().copyTo(buffer, position);
        return position + frame.bytes().length();
    }

    /// Encodes what comes before the bytes of a frame.
    private int encodeStart(Frame frame, int at, Segment segment) {
        var first = frame.first();
        var origin = origins.of(first.replica());
        Invariant.check(
                first.counter() == origin.last + 1,
                "%s would leave a gap in the log, which has %d of it",
                first,
                origin.last);
        origin.last = frame.last();
        int position;
        if (origin.number == 0) {
            segment.numbered.add(origin.replica);
            origin.number = segment.numbered.size();
            position = encodeNewcomer(origin.replica, at);
        } else {
            position = putVarint(at, origin.number);
        }
        segment.indexed(origin.replica).add(origin.number, first.counter(), segment.end);
        position = putVarint(position, first.counter());
        position = putVarint(position, frame.dots());
        return putVarint(position, frame.bytes().length());
    }

    private int encodeNewcomer(ReplicaId replica, int at) {
        var position = putVarint(at, 0);
        position = putVarint(position, replica.name().length());
        for (var i = 0; i < replica.name().length(); i++) {
            buffer[position++] = (byte) replica.name().charAt(i); // names are ASCII
        }
        for (var shift = 56; shift >= 0; shift -= 8) {
            buffer[position++] = (byte) (replica.incarnation() >>> shift);
        }
        return position;
    }

    private int putVarint(int at, long value) {
        var position = at;
        var rest = value;
        while (rest > 0x7F) {
            buffer[position++] = (byte) (rest & 0x7F | 0x80);
            rest >>>= 7;
        }
        buffer[position++] = (byte) rest;
        return position;
    }
}
