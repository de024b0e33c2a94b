package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The numbers and strings of RDB in a stream of bytes, with their position and checksum. The end
/// of the stream is an [EOFException].
public final class RdbInput {

    /// The maximum length of a string in Redis.
    public static final int LONGEST = 512 << 20;

    private static final int BUFFER = 64 << 10;

    /// Three bytes of LZF stand for at most 264.
    private static final int BEST_RATIO = 88;

    private final InputStream source;
    private final long size;
    private final Consumer<String> omissions;
    private final byte[] buffer;
    private final Crc64 checksum = new Crc64();

    /// Indexes in the buffer: `summed <= next <= end`.
    private int summed;

    private int next;
    private int end;

    /// The position of the buffer's first byte.
    private long start;

    /// The length of the string that was skipped last.
    private long skippedLength;

    public RdbInput(InputStream source, long size) {
        this(source, size, _ -> {});
    }

    /// @param omissions gets the kind of each detail that is read and not passed on
    /// @param size the number of bytes, or [Long#MAX_VALUE] if it is unknown
    public RdbInput(InputStream source, long size, Consumer<String> omissions) {
        this.source = source;
        this.omissions = omissions;
        this.size = size;
        buffer = new byte[Math.clamp(size, 1, BUFFER)];
    }

    public long position() {
        return start + next;
    }

    /// The number of bytes after the position.
    long remaining() {
        return size - position();
    }

    /// Whether a byte can be read without asking the stream.
    public boolean hasBuffered() {
        return next < end;
    }

    public BadInput bad(String cause) {
        return new BadInput(String.format(Locale.ROOT, "at byte %,d: %s", position(), cause));
    }

    public void require(boolean condition, String cause) {
        if (!condition) {
            throw bad(cause);
        }
    }

    void omit(String detail) {
        omissions.accept(detail);
    }

    long skippedLength() {
        return skippedLength;
    }

    void beginChecksum() {
        checksum.reset();
        summed = next;
    }

    /// The checksum of the bytes that were read since the beginning of the file or payload.
    public long checksum() {
        checksum.update(buffer, summed, next - summed);
        summed = next;
        return checksum.getValue();
    }

    /// The next byte, which stays unread.
    public int peek() throws IOException {
        if (next == end) {
            fill();
        }
        return buffer[next] & 0xff;
    }

    private void fill() throws IOException {
        checksum();
        var count = source.read(buffer, 0, (int) Math.min(buffer.length, size - position()));
        if (count <= 0) {
            throw new EOFException("the data ends early");
        }
        start += end;
        summed = 0;
        next = 0;
        end = count;
    }

    public int octet() throws IOException {
        var octet = peek();
        next++;
        return octet;
    }

    /// An unsigned number of `count` bytes, the lowest first.
    long fixed(int count) throws IOException {
        var number = 0L;
        for (var i = 0; i < count; i++) {
            number |= (long) octet() << (Byte.SIZE * i);
        }
        return number;
    }

    /// An unsigned number of up to 64 bits.
    long number() throws IOException {
        var first = octet();
        require(first <= 0x81, "a number has an unknown encoding");
        return switch (first >> 6) {
            case 0 -> first;
            case 1 -> ((first & 63) << 8) | octet();
            default ->
                    first == 0x80
                            ? Long.reverseBytes(fixed(4)) >>> 32
                            : Long.reverseBytes(fixed(8));
        };
    }

    void skipNumbers(long count) throws IOException {
        for (var i = 0L; i < count; i++) {
            number();
        }
    }

    /// The number of the following things, each of which takes at least one byte.
    long count() throws IOException {
        return checked(number());
    }

    private long checked(long length) {
        if (length < 0 || length > size - position()) {
            throw bad(
                    "a length of %s reaches beyond the end: the data is cut off or damaged"
                            .formatted(Long.toUnsignedString(length)));
        }
        return length;
    }

    /// Allocates memory as the bytes arrive.
    public byte[] bytes(int length) throws IOException {
        var bytes = new byte[(int) Math.min(checked(length), BUFFER)];
        for (var at = 0; at < length; ) {
            peek();
            if (at == bytes.length) {
                var grown = (int) Math.min(length, 4L * at);
                Charges.bytes(grown);
                bytes = Arrays.copyOf(bytes, grown);
            }
            var count = Math.min(end - next, bytes.length - at);
            System.arraycopy(buffer, next, bytes, at, count);
            next += count;
            at += count;
        }
        return bytes;
    }

    public void skip(long length) throws IOException {
        for (var left = checked(length); left > 0; ) {
            peek();
            var count = (int) Math.min(end - next, left);
            next += count;
            left -= count;
        }
    }

    /// A string that is no value of a user, such as a key or a listpack.
    Bytes string(int longest) throws IOException {
        var string = stringUpTo(longest);
        if (string == null) {
            throw bad(RdbValue.tooLong("a name or a packed collection", skippedLength));
        }
        return string;
    }

    void skipString() throws IOException {
        var _ = stringUpTo(0);
    }

    /// Skips a longer string, and returns null for it.
    @Nullable Bytes stringUpTo(int longest) throws IOException {
        if (peek() < 0xc0) {
            var length = count();
            if (length <= longest) {
                return Bytes.owning(bytes((int) length));
            }
            skippedLength = length;
            skip(length);
            return null;
        }
        return switch (octet()) {
            case 0xc0 -> Bytes.of((byte) fixed(1));
            case 0xc1 -> Bytes.of((short) fixed(2));
            case 0xc2 -> Bytes.of(fixed(4) << 32 >> 32);
            case 0xc3 -> compressed(longest);
            default -> throw bad("a string has an unknown encoding");
        };
    }

    private @Nullable Bytes compressed(int longest) throws IOException {
        var length = count();
        var whole = number();
        require(
                whole > 0 && length / 2 <= whole && whole / BEST_RATIO <= length,
                "the lengths of a compressed string are impossible");
        if (whole > longest) {
            skippedLength = whole;
            skip(length);
            return null;
        }
        var from = bytes((int) length);
        Charges.bytes(2 * whole);
        var to = new byte[(int) whole];
        try {
            require(decompress(from, to) == whole, "a compressed string is too short");
        } catch (IndexOutOfBoundsException _) {
            throw bad("a compressed string is damaged");
        }
        return Bytes.owning(to);
    }

    /// Decompresses LZF: literal bytes, and references to earlier bytes. Returns the length.
    private static int decompress(byte[] from, byte[] to) {
        var at = 0;
        var next = 0;
        while (next < from.length) {
            var control = from[next++] & 0xff;
            if (control < 32) {
                System.arraycopy(from, next, to, at, control + 1);
                next += control + 1;
                at += control + 1;
            } else {
                var count = control >> 5;
                count += count == 7 ? from[next++] & 0xff : 0;
                var back = at - (((control & 31) << 8) | (from[next++] & 0xff)) - 1;
                for (var i = 0; i < count + 2; i++) {
                    to[at++] = to[back++];
                }
            }
        }
        return at;
    }
}
