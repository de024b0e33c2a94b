package io.minidote.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes values as bytes: integers in groups of seven bits, least first; bytes and texts behind
/// their length. [ByteReader] reads them back.
public class ByteWriter {

    /// Size from which on a value is not copied into the buffer, but once into the result.
    public static final int LARGE = 1 << 20;

    private static final int STREAM_BUFFER = 16 << 10;

    /// Maximum length of an array.
    private static final int LONGEST = Integer.MAX_VALUE - 8;

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// A value outside the buffer, such as one longer than [#LARGE].
    ///
    /// @param at the number of bytes of [#buffer] before it
    private record Large(int at, Bytes value) {}

    /// The written bytes would exceed the limit of the writer.
    public static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        private TooLong() {
            super("more bytes than the limit of the writer", null, false, false);
        }
    }

    private int limit = LONGEST;

    private byte[] buffer;

    /// Number of written bytes in [#buffer].
    private int length;

    private final List<Large> large = new ArrayList<>(0);

    /// The bytes of [#large] together.
    private int largeBytes;

    private @Nullable Consumer<ByteBuffer> drain;
    private long drained;

    public ByteWriter() {
        this(64);
    }

    public ByteWriter(int capacity) {
        buffer = new byte[Math.max(capacity, 16)];
    }

    /// Lets a write throw [TooLong] instead of taking memory for more than `bytes`.
    public void limit(int bytes) {
        limit = bytes;
    }

    /// From now on the written bytes go to a consumer when the buffer is full, and at [#drain]. So
    /// a large value is passed on without a copy. The consumer must not keep the buffers.
    public void drainInto(Consumer<ByteBuffer> consumer) {
        drain = consumer;
    }

    /// Passes the bytes of some writes to a consumer, which must not keep the buffers.
    ///
    /// @param expected about the number of bytes
    /// @return their exact number
    public static long stream(
            long expected, Consumer<ByteWriter> writes, Consumer<ByteBuffer> consumer) {
        var out = new ByteWriter((int) Math.min(expected, STREAM_BUFFER));
        out.drainInto(consumer);
        writes.accept(out);
        out.drain();
        return out.total();
    }

    /// The bytes of some writes. A large result is the only copy of them, for which the writes run
    /// twice.
    ///
    /// @param expected about the number of bytes
    public static Bytes collect(long expected, Consumer<ByteWriter> writes) {
        if (expected <= LARGE) {
            var out = new ByteWriter((int) expected);
            writes.accept(out);
            return out.toBytes();
        }
        var all = new byte[Math.toIntExact(stream(expected, writes, _ -> {}))];
        stream(expected, writes, ByteBuffer.wrap(all)::put);
        return Bytes.owning(all);
    }

    /// The number of written bytes, with those that were drained.
    public long total() {
        return drained + length();
    }

    /// Moves the written bytes to the consumer, if there is one.
    public void drain() {
        if (drain != null) {
            moveTo(drain);
        }
    }

    /// Moves the written bytes to a consumer, which must not keep the buffers.
    public void moveTo(Consumer<ByteBuffer> consumer) {
        var from = 0;
        for (var each : large) {
            consumer.accept(ByteBuffer.wrap(buffer, from, each.at() - from));
            consumer.accept(each.value().asBuffer());
            from = each.at();
        }
        consumer.accept(ByteBuffer.wrap(buffer, from, length - from));
        drained += length();
        clear();
    }

    public int length() {
        return length + largeBytes;
    }

    /// Drops everything written.
    public void clear() {
        length = 0;
        large.clear();
        largeBytes = 0;
    }

    /// Drops everything written after a length, which no value crosses.
    protected void truncate(int whole) {
        while (!large.isEmpty() && length() > whole && startOfLast() >= whole) {
            largeBytes -= large.removeLast().value().length();
        }
        length = whole - largeBytes;
    }

    private int startOfLast() {
        var last = large.getLast();
        return last.at() + largeBytes - last.value().length();
    }

    public void copyTo(ByteBuffer target, int offset) {
        var whole = large.isEmpty() ? buffer : toArray();
        ByteCopies.put(whole, target, offset, length());
    }

    public void copyTo(byte[] target, int offset) {
        System.arraycopy(large.isEmpty() ? buffer : toArray(), 0, target, offset, length());
    }

    public Bytes toBytes() {
        return Bytes.owning(toArray());
    }

    /// The written bytes, without copies of the large values.
    public List<Bytes> toParts() {
        var parts = new ArrayList<Bytes>();
        var from = 0;
        for (var each : large) {
            parts.add(Bytes.owning(Arrays.copyOfRange(buffer, from, each.at())));
            parts.add(each.value());
            from = each.at();
        }
        parts.add(Bytes.owning(Arrays.copyOfRange(buffer, from, length)));
        return parts;
    }

    public static Bytes joined(Bytes... all) {
        var length = 0;
        for (var each : all) {
            length += each.length();
        }
        var joined = new byte[length];
        var at = 0;
        for (var each : all) {
            each.copyTo(joined, at);
            at += each.length();
        }
        return Bytes.owning(joined);
    }

    /// The written bytes with others inserted at a position.
    public Bytes toBytes(int at, Bytes inserted) {
        if (large.isEmpty()) { // nearly always
            var all = new byte[length + inserted.length()];
            System.arraycopy(buffer, 0, all, 0, at);
            inserted.copyTo(all, at);
            System.arraycopy(buffer, at, all, at + inserted.length(), length - at);
            return Bytes.owning(all);
        }
        return Bytes.owning(join(with(at, inserted)));
    }

    /// The number of bytes that [#writeVarint] writes.
    public static int length(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /// The number of bytes that [#writeSigned] writes.
    public static int signedLength(long value) {
        return length(value << 1 ^ value >> 63);
    }

    /// The large values, and another one at a position of the whole.
    private List<Large> with(int at, Bytes value) {
        var inserted = new ArrayList<>(large);
        var index = 0;
        var before = 0;
        while (index < large.size() && large.get(index).at() + before < at) {
            before += large.get(index).value().length();
            index++;
        }
        inserted.add(index, new Large(at - before, value));
        return inserted;
    }

    public byte[] toArray() {
        return large.isEmpty() ? Arrays.copyOf(buffer, length) : join(large);
    }

    private byte[] join(List<Large> inserted) {
        var whole =
                new byte[length + inserted.stream().mapToInt(each -> each.value().length()).sum()];
        var from = 0;
        var to = 0;
        for (var each : inserted) {
            System.arraycopy(buffer, from, whole, to, each.at() - from);
            to += each.at() - from;
            from = each.at();
            each.value().copyTo(whole, to);
            to += each.value().length();
        }
        System.arraycopy(buffer, from, whole, to, length - from);
        return whole;
    }

    public void writeByte(int value) {
        room(1);
        buffer[length++] = (byte) value;
    }

    public void writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
    }

    /// An unsigned number; small ones take one byte.
    public void writeVarint(long value) {
        if (value >>> 7 == 0 && length < buffer.length) { // most numbers are counts and lengths
            buffer[length++] = (byte) value;
        } else {
            writeLongVarint(value);
        }
    }

    private void writeLongVarint(long value) {
        room(10);
        var before = (Long.SIZE - 1 - Long.numberOfLeadingZeros(value | 1)) / 7;
        // Spreads eight groups of seven bits over bytes, each marked as not the last.
        var word = value & 0x0FFF_FFFFL | (value & 0x00FF_FFFF_F000_0000L) << 4;
        word = word & 0x0000_3FFF_0000_3FFFL | (word & 0x0FFF_C000_0FFF_C000L) << 2;
        word = word & 0x007F_007F_007F_007FL | (word & 0x3F80_3F80_3F80_3F80L) << 1;
        WORDS.set(buffer, length, word | 0x8080_8080_8080_8080L);
        buffer[length + Long.BYTES] = (byte) (value >>> 56 | 0x80);
        buffer[length + before] = (byte) (value >>> 7 * before);
        length += before + 1;
    }

    /// A signed number; those near zero take one byte.
    public void writeSigned(long value) {
        writeVarint(value << 1 ^ value >> 63);
    }

    /// Eight bytes, most significant first.
    public void writeLong(long value) {
        room(8);
        WORDS.set(buffer, length, Long.reverseBytes(value));
        length += 8;
    }

    /// Four bytes, most significant first.
    public void writeInt(int value) {
        room(4);
        for (var shift = 24; shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
    }

    public void writeBytes(Bytes value) {
        writeVarint(value.length());
        writeRaw(value);
    }

    /// The same for a range of a buffer, whose position stays.
    public void writeBytes(ByteBuffer from, int offset, int count) {
        writeVarint(count);
        room(count);
        from.get(offset, buffer, length, count);
        length += count;
    }

    /// The bytes themselves, without their length.
    public void writeRaw(Bytes value) {
        if (value.length() > LARGE) {
            refer(value);
            return;
        }
        room(value.length());
        value.copyTo(buffer, length);
        length += value.length();
    }

    /// As [#writeRaw], but the value takes no room in the buffer: only the result copies it.
    public void refer(Bytes value) {
        checkLimit(value.length());
        largeBytes = Math.addExact(largeBytes, value.length());
        large.add(new Large(length, value));
        drain();
    }

    /// A part of `value`, without its length.
    public void writeRaw(Bytes value, int from, int to) {
        writeRaw(value.array(), from, to);
    }

    void writeRaw(byte[] value, int from, int to) {
        if (drain != null && to - from > LARGE) {
            drain();
            drain.accept(ByteBuffer.wrap(value).slice(from, to - from).asReadOnlyBuffer());
            drained += to - from;
            return;
        }
        room(to - from);
        System.arraycopy(value, from, buffer, length, to - from);
        length += to - from;
    }

    /// The next `count` bytes of a buffer, without their length.
    public void writeRaw(ByteBuffer from, int count) {
        room(count);
        from.get(buffer, length, count);
        length += count;
    }

    public void writeText(String value) {
        var utf8 = value.getBytes(StandardCharsets.UTF_8);
        writeVarint(utf8.length);
        room(utf8.length);
        System.arraycopy(utf8, 0, buffer, length, utf8.length);
        length += utf8.length;
    }

    /// Writes the number of the items, and then each of them.
    public <T> void writeAll(Collection<T> items, Consumer<T> write) {
        writeVarint(items.size());
        items.forEach(write);
    }

    private void room(int more) {
        if (buffer.length - length < more) {
            grow(more);
        }
    }

    private void grow(int more) {
        drain();
        if (buffer.length - length < more) {
            checkLimit(more);
            var needed = (long) length + more;
            buffer = Arrays.copyOf(buffer, (int) Math.min(2 * needed, limit));
        }
    }

    private void checkLimit(int more) {
        if ((long) length() + more > limit) {
            throw new TooLong();
        }
    }
}
