package io.minidote.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// Reads the values that [ByteWriter] has written, from bytes that may be damaged or hostile.
///
/// A length or a count is accepted only if that many bytes follow, so allocations are bounded by
/// the received bytes. Malformed bytes throw [MalformedBytes].
public class ByteReader {

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Bytes bytes;
    private final byte[] array;
    private int position;
    private final int limit;
    private boolean isDistrusted;
    private IntConsumer beforeElements = _ -> {};

    /// Counts up to this one are not passed to [#beforeElements].
    protected int uncheckedUpTo = -1;

    public ByteReader(Bytes bytes) {
        this(bytes, bytes.length());
    }

    /// Reads only the first `length` bytes.
    public ByteReader(Bytes bytes, int length) {
        this.bytes = bytes;
        array = bytes.array();
        limit = length;
    }

    /// The bytes that it reads from.
    public Bytes all() {
        return bytes;
    }

    public int position() {
        return position;
    }

    public int remaining() {
        return limit - position;
    }

    /// Returns to an earlier position.
    public void returnTo(int position) {
        this.position = position;
    }

    public int readByte() {
        need(1, "a byte");
        return array[position++] & 0xFF;
    }

    /// Skips the next byte if it has this value.
    ///
    /// @return whether it had
    public boolean skip(int value) {
        if (remaining() == 0 || (array[position] & 0xFF) != value) {
            return false;
        }
        position++;
        return true;
    }

    public boolean readBoolean() {
        var value = readByte();
        if (value > 1) {
            throw malformed(position - 1, "0 or 1", Integer.toString(value));
        }
        return value == 1;
    }

    public long readVarint() {
        var at = position;
        if (at < limit && array[at] >= 0) { // most numbers are counts and lengths
            position = at + 1;
            return array[at];
        }
        return readLongVarint();
    }

    /// Reads the groups of seven bits all at once: the processor can't predict the end of a loop.
    private long readLongVarint() {
        var at = position;
        if (limit - at <= Long.BYTES) {
            return readVarintByBytes();
        }
        var word = (long) WORDS.get(array, at);
        var ends = ~word & 0x8080_8080_8080_8080L;
        var before = Long.numberOfTrailingZeros(ends) / Byte.SIZE;
        var last = array[at + before];
        if (last <= 0) {
            return readVarintByBytes();
        }
        position = at + before + 1;
        word &= ends ^ ends - 1;
        word = word & 0x007F_007F_007F_007FL | (word & 0x7F00_7F00_7F00_7F00L) >>> 1;
        word = word & 0x0000_3FFF_0000_3FFFL | (word & 0x3FFF_0000_3FFF_0000L) >>> 2;
        return word & 0x0FFF_FFFFL | word >>> 32 << 28 | (long) last << 7 * before;
    }

    private long readVarintByBytes() {
        var at = position;
        var value = 0L;
        for (var shift = 0; shift < 64; shift += 7) {
            if (at >= limit) {
                throw malformed(at, "a byte", "0 bytes left");
            }
            var next = array[at++];
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                if (next == 0 || shift == 63 && next > 1) {
                    throw malformed(position, "the shortest form of a number", "a longer one");
                }
                position = at;
                return value;
            }
        }
        throw malformed(position, "a number of at most 64 bits", "more");
    }

    /// Skips numbers in bytes that are known to be well-formed.
    public void skipVarints(int count) {
        var at = position;
        for (var left = count; left > 0; at++) {
            if (array[at] >= 0) {
                left--;
            }
        }
        position = at;
    }

    /// Reads a number from 0 to `most`.
    ///
    /// @param what the counted things, for the message
    public long readVarint(long most, String what) {
        var start = position;
        var value = readVarint();
        if (value < 0 || value > most) {
            throw tooLarge(start, what, most, value);
        }
        return value;
    }

    /// Reads the number of values that follow. Each takes at least one byte, so it is at most the
    /// number of remaining bytes.
    public int readCount(String what) {
        var start = position;
        var most = remaining();
        var count = readVarint();
        if (count < 0 || count > most) {
            throw tooLarge(start, "a count of " + what, most, count);
        }
        if (count > uncheckedUpTo) {
            beforeElements.accept((int) count);
        }
        return (int) count;
    }

    /// Reads what [ByteWriter#writeAll] wrote.
    public <T> List<T> readAll(String what, Supplier<T> read) {
        var items = new ArrayList<T>();
        for (var left = readCount(what); left > 0; left--) {
            items.add(read.get());
        }
        return items;
    }

    /// Passes each count to `check` before its elements are read.
    public void checkCounts(IntConsumer check) {
        beforeElements = check;
    }

    /// Passes elements to that check which no count has announced.
    public void checkCount(int count) {
        beforeElements.accept(count);
    }

    private MalformedBytes tooLarge(int start, String what, long most, long value) {
        return malformed(start, what + " of at most " + most, Long.toUnsignedString(value));
    }

    public long readSigned() {
        var value = readVarint();
        return value >>> 1 ^ -(value & 1);
    }

    public long readLong() {
        need(8, "eight bytes");
        position += 8;
        return Long.reverseBytes((long) WORDS.get(array, position - 8));
    }

    public int readInt() {
        need(4, "four bytes");
        var value = 0;
        for (var i = 0; i < 4; i++) {
            value = value << 8 | array[position++] & 0xFF;
        }
        return value;
    }

    public Bytes readBytes() {
        return readRaw((int) readVarint(remaining(), "a length"));
    }

    /// The same, but returns `usual` itself if the bytes are equal to it.
    public Bytes readBytes(Bytes usual) {
        var length = (int) readVarint(remaining(), "a length");
        if (length <= remaining() && bytes.compare(position, position + length, usual) == 0) {
            position += length;
            return usual;
        }
        return readRaw(length);
    }

    /// Skips what [#readBytes] would read.
    public void skipBytes() {
        var _ = skipToEnd();
    }

    /// Skips bytes with a length, and returns their position.
    public int skipToEnd() {
        var length = (int) readVarint(remaining(), "a length");
        need(length, "bytes of that length");
        position += length;
        return position - length;
    }

    /// Reads `length` bytes without a length before them.
    public Bytes readRaw(int length) {
        if (remaining() < length) {
            throw malformed(position, length + " bytes", remaining() + " bytes left");
        }
        var from = position;
        position += length;
        return bytes.slice(from, position);
    }

    public String readText() {
        var start = position;
        var raw = readBytes();
        if (raw.isAscii()) {
            return raw.text(); // as nearly always: names
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(raw.toArray()))
                    .toString();
        } catch (CharacterCodingException notText) {
            throw malformed(start, "UTF-8 text", raw.toString());
        }
    }

    /// Checks that all bytes were read.
    public void end() {
        if (remaining() > 0) {
            throw malformed(position, "the end", remaining() + " more bytes");
        }
    }

    /// Lets the leaves of trees be checked when they are read. Bytes from this replica's memory
    /// need no check.
    public void distrust() {
        isDistrusted = true;
    }

    public boolean isDistrusted() {
        return isDistrusted;
    }

    public void require(boolean holds, String expected) {
        if (!holds) {
            throw malformed(position, expected, "other bytes");
        }
    }

    public MalformedBytes malformed(int offset, String expected, String found) {
        return new MalformedBytes(offset, expected, found);
    }

    private void need(int length, String what) {
        if (remaining() < length) {
            throw malformed(position, what, remaining() + " bytes left");
        }
    }

    /// Compares two ranges of the bytes, as [Bytes#compareTo] does.
    public int compare(int from, int to, int otherFrom, int otherTo) {
        return Arrays.compareUnsigned(array, from, to, array, otherFrom, otherTo);
    }
}
