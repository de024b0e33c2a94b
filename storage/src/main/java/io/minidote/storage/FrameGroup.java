package io.minidote.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// The unit of writing: a header of 40 bytes, and frames up to the next multiple of 8.
///
/// A mark is a group without frames that records how the log was left. It exists only at the end:
/// the next group overwrites it.
///
/// @param offset its position in the segment, which it also contains
/// @param synced the position in the segment up to which everything was known to be on disk when it
///   was written
/// @param index the index of its first frame
record FrameGroup(
        Kind kind,
        int offset,
        int payloadLength,
        int payloadChecksum,
        int frames,
        int synced,
        long index) {

    enum Kind {
        FRAMES("mdFR"),
        /// A process has opened or synced the log, and has not appended or closed it since.
        OPENED("mdOP"),
        /// The log was closed here, with all before it on disk.
        CLOSED("mdCL");

        final int magic;

        Kind(String letters) {
            magic = ByteBuffer.wrap(letters.getBytes(StandardCharsets.US_ASCII)).getInt();
        }
    }

    static final int HEADER = 40;
    static final int ALIGNMENT = 8;

    private static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    int end() {
        return offset + HEADER + padded(payloadLength);
    }

    static int padded(int length) {
        return (length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /// Writes the header into the first 40 bytes of `buffer`.
    void encode(byte[] buffer, long salt, int segment) {
        INTS.set(buffer, 0, kind.magic);
        INTS.set(buffer, 8, offset);
        INTS.set(buffer, 12, payloadLength);
        INTS.set(buffer, 16, payloadChecksum);
        INTS.set(buffer, 20, frames);
        INTS.set(buffer, 24, synced);
        INTS.set(buffer, 28, (int) (index >>> 32));
        INTS.set(buffer, 32, (int) index);
        INTS.set(buffer, 36, segment);
        INTS.set(buffer, 4, checksum(buffer, 0, salt));
    }

    /// Whether a group may begin at `at`: a quick check before [#decode].
    static boolean mayBeginAt(byte[] buffer, int at) {
        var magic = getInt(buffer, at);
        return magic == Kind.FRAMES.magic
                || magic == Kind.OPENED.magic
                || magic == Kind.CLOSED.magic;
    }

    /// The result of reading 40 bytes that may be the header of a group.
    sealed interface Header {
        record Valid(FrameGroup group) implements Header {}

        record Broken(String why) implements Header {}
    }

    /// @param offset the position of `buffer[at]` in the segment
    /// @param limit the end of the segment
    static Header decode(byte[] buffer, int at, int offset, int limit, long salt, int segment) {
        if (!mayBeginAt(buffer, at)) {
            return new Header.Broken("no group begins with %08x".formatted(getInt(buffer, at)));
        }
        var stored = getInt(buffer, at + 4);
        var computed = checksum(buffer, at, salt);
        if (stored != computed) {
            return new Header.Broken(Checksums.differ("the group's header", stored, computed));
        }
        var kind = Kind.FRAMES;
        for (var each : Kind.values()) {
            kind = each.magic == getInt(buffer, at) ? each : kind;
        }
        var group =
                new FrameGroup(
                        kind,
                        getInt(buffer, at + 8),
                        getInt(buffer, at + 12),
                        getInt(buffer, at + 16),
                        getInt(buffer, at + 20),
                        getInt(buffer, at + 24),
                        (long) getInt(buffer, at + 28) << 32
                                | getInt(buffer, at + 32) & 0xFFFFFFFFL);
        if (getInt(buffer, at + 36) != segment || group.offset != offset) {
            return new Header.Broken(
                    "this group belongs to byte %d of segment %d"
                            .formatted(group.offset, getInt(buffer, at + 36)));
        }
        if (group.payloadLength < 0 || group.payloadLength > limit - offset - HEADER) {
            return new Header.Broken(
                    "a group of %d bytes where %d are left"
                            .formatted(group.payloadLength, limit - offset - HEADER));
        }
        return new Header.Valid(group);
    }

    private static int checksum(byte[] buffer, int at, long salt) {
        var crc = Checksums.beginningWith(salt);
        crc.update(buffer, at, 4);
        crc.update(buffer, at + 8, HEADER - 8);
        return (int) crc.getValue();
    }

    private static int getInt(byte[] buffer, int at) {
        return (int) INTS.get(buffer, at);
    }
}
