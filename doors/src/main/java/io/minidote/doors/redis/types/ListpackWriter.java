package io.minidote.doors.redis.types;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Writes a listpack of Redis: elements that can be walked in both directions.
final class ListpackWriter {

    /// The length, the number of elements, and the end mark.
    private static final int FRAME = 7;

    private final ByteWriter out = new ByteWriter();
    private int size;

    int size() {
        return size;
    }

    void add(long number) {
        var start = out.length();
        if (number >>> 7 == 0) {
            out.writeByte((int) number);
        } else if (number == (short) number) {
            head(0xf1, number, Short.BYTES);
        } else {
            head(0xf4, number, Long.BYTES);
        }
        end(start);
    }

    void add(Bytes word) {
        var start = out.length();
        if (word.length() < 64) {
            out.writeByte(0x80 | word.length());
        } else if (word.length() < 4096) {
            head(0xe0 | (word.length() >> 8), word.length(), 1);
        } else {
            head(0xf0, word.length(), Integer.BYTES);
        }
        out.writeRaw(word);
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
    static boolean isPortable(Bytes word) {
        var limit = word.length() + 1 + Integer.BYTES + 1;
        return limit != 1 << 14 && limit != 1 << 21 && limit != 1 << 28;
    }

    /// Writes the length of the element behind it, seven bits a byte.
    private void end(int start) {
        var length = out.length() - start;
        var bytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), 7);
        for (var i = bytes - 1; i >= 0; i--) {
            out.writeByte(((length >> (7 * i)) & 127) | (i == bytes - 1 ? 0 : 128));
        }
        size++;
    }

    Bytes toBytes() {
        var all = ByteBuffer.allocate(out.length() + FRAME).order(ByteOrder.LITTLE_ENDIAN);
        all.putInt(all.capacity()).putShort((short) Math.min(size, 0xffff));
        return Bytes.owning(all.put(out.toBytes().asBuffer()).put((byte) 0xff).array());
    }
}
