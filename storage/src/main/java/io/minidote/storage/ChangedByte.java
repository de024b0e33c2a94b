package io.minidote.storage;

import java.nio.ByteBuffer;

/// Tells damage from a torn write by the bytes of a broken group alone.
///
/// A crash leaves the old bytes at the beginning or the end of a sector: zeros, or a mark in place
/// of the header. It never changes one byte between new ones. Any other fault counts as torn,
/// because some disks leave arbitrary bytes in a sector when the power fails.
final class ChangedByte {

    private static final int SECTOR = 512;

    /// A shorter run of missing bytes is unlikely to have the checksum of one changed byte.
    private static final int HOLE = 4;

    private ChangedByte() {}

    /// @param bytes a broken header and the eight bytes behind it
    /// @param offset their position in the segment
    static boolean isInHeader(ByteBuffer bytes, int offset) {
        var endIsNew =
                offset % SECTOR + FrameGroup.HEADER < SECTOR
                        && bytes.getLong(FrameGroup.HEADER) != 0;
        var magic = bytes.getInt(0);
        var beginsOld =
                bytes.get(0) == 0
                        || magic >>> 8 == FrameGroup.Kind.OPENED.magic >>> 8
                        || magic >>> 8 == FrameGroup.Kind.CLOSED.magic >>> 8;
        var difference = magic ^ FrameGroup.Kind.FRAMES.magic;
        var firstChanged = Integer.numberOfTrailingZeros(difference) / 8 * 8;
        return endIsNew && !beginsOld && difference >>> firstChanged >>> 8 == 0;
    }

    /// @param frames the bytes behind the valid header of a broken group, with their padding
    static boolean isInFrames(ByteBuffer frames, FrameGroup group) {
        var changed = Checksums.changedByte(frames, group.payloadChecksum());
        return changed.isPresent() && !mayBeTorn(frames, group, changed.getAsInt());
    }

    private static boolean mayBeTorn(ByteBuffer frames, FrameGroup group, int changed) {
        var offset = group.offset() + FrameGroup.HEADER;
        for (int from = 0, to; from < group.payloadLength(); from = to) {
            to = Math.min(group.payloadLength(), from + SECTOR - (offset + from) % SECTOR);
            var first = from;
            while (first < to && frames.get(first) == 0) {
                first++;
            }
            var end = to;
            while (end > from && frames.get(end - 1) == 0) {
                end--;
            }
            var isAtEdge = from <= changed && changed < first || end <= changed && changed < to;
            if (isAtEdge || first - from >= HOLE || to - end >= HOLE) {
                return true;
            }
        }
        return false;
    }
}
