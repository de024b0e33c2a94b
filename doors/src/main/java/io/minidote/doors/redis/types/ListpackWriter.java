package io.minidote.doors.redis.types;

import io.minidote.base.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Writes a listpack of Redis: elements that can be walked in both directions.
final class ListpackWriter {

    /// The length, the number of elements, and the end mark.
    private static final int FRAME = 7;

    /// A word of this length is not copied.
    private static final int UNCOPIED = 512;

    private static final int LONGEST_PART = 64 << 10;

    /// The bytes before those of [#out].
    private final List<ByteBuffer> parts = new ArrayList<>();

    private int partBytes;
    private final ByteWriter out = new ByteWriter();
    private int size;

    int size() {
        return size;
    }

    void add(long number) {
        var start = length();
        if (number >>> 7 == 0) {
            out.writeByte((int) number);
        } else if (number == (short) number) {
            head(0xf1, number, Short.BYTES);
        } else {
            head(0xf4, number, Long.BYTES);
        }
        end(start);
    }

    void add(ByteBuffer word) {
        var start = length();
        if (word.remaining() < 64) {
            out.writeByte(0x80 | word.remaining());
        } else if (word.remaining() < 4096) {
            head(0xe0 | (word.remaining() >> 8), word.remaining(), 1);
        } else {
            head(0xf0, word.remaining(), Integer.BYTES);
        }
        if (word.remaining() < UNCOPIED) {
            out.writeRaw(word.duplicate(), word.remaining());
        } else {
            endPart();
            parts.add(word.duplicate());
            partBytes += word.remaining();
        }
        end(start);
    }

    private void head(int encoding, long number, int bytes) {
        out.writeByte(encoding);
        for (var i = 0; i < bytes; i++) {
            out.writeByte((int) (number >> (Byte.SIZE * i)) & 0xff);
        }
    }

    /// Whether all servers agree on the encoding of a word. At the limit between two sizes of the
    /// length behind an element, older ones such as Redis 7.0 expect the larger size.
    static boolean isPortable(ByteBuffer word) {
        var limit = word.remaining() + 1 + Integer.BYTES + 1;
        return limit != 1 << 14 && limit != 1 << 21 && limit != 1 << 28;
    }

    /// Writes the length of the element behind it, seven bits a byte.
    private void end(int start) {
        var length = length() - start;
        var bytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), 7);
        for (var i = bytes - 1; i >= 0; i--) {
            out.writeByte(((length >> (7 * i)) & 127) | (i == bytes - 1 ? 0 : 128));
        }
        size++;
        if (out.length() > LONGEST_PART) {
            endPart();
        }
    }

    private int length() {
        return partBytes + out.length();
    }

    private void endPart() {
        parts.add(out.toBytes().asBuffer());
        partBytes += out.length();
        out.clear();
    }

    /// Ends the listpack, and writes it as a string.
    void writeTo(RdbOutput file) {
        var head = ByteBuffer.allocate(FRAME - 1).order(ByteOrder.LITTLE_ENDIAN);
        parts.addFirst(
                head.putInt(length() + FRAME).putShort((short) Math.min(size, 0xffff)).flip());
        out.writeByte(0xff);
        endPart();
        file.string(parts);
    }
}
