package io.minidote.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/// Bytes as a value: immutable, ordered as unsigned bytes, printed as text where they are text.
public final class Bytes implements Comparable<Bytes>, Weighed {

    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private static final VarHandle LITTLE_LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int LONGEST_INTEGER = Long.toString(Long.MIN_VALUE).length();

    private static final int EXACT_DIGITS = 15;

    /// Maximum length of a printed double.
    private static final int LONGEST_NUMBER = 400;

    private final byte[] bytes;

    /// The hash, computed when it is first needed; 0 until then.
    private int hash;

    private Bytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /// The UTF-8 bytes of a text.
    public static Bytes of(String text) {
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /// A number in decimal digits, as [#integer] reads it.
    public static Bytes of(long number) {
        return of(Long.toString(number));
    }

    public static Bytes copyOf(byte[] bytes) {
        return new Bytes(bytes.clone());
    }

    public static Bytes copyOf(byte[] bytes, int from, int to) {
        return new Bytes(Arrays.copyOfRange(bytes, from, to));
    }

    /// The value of an array that no other code keeps, without a copy.
    public static Bytes owning(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    public int length() {
        return bytes.length;
    }

    public byte at(int index) {
        return bytes[index];
    }

    /// Eight bytes from an index, the first as the lowest.
    public long word(int index) {
        return (long) LITTLE_LONGS.get(bytes, index);
    }

    /// A copy of the bytes from `from` up to, not including, `to`.
    public Bytes slice(int from, int to) {
        return owning(Arrays.copyOfRange(bytes, from, to));
    }

    public boolean startsWith(Bytes prefix) {
        return bytes.length >= prefix.length() && compare(0, prefix.length(), prefix) == 0;
    }

    /// The array itself, which must not be changed.
    byte[] array() {
        return bytes;
    }

    public byte[] toArray() {
        return bytes.clone();
    }

    public void copyTo(byte[] target, int offset) {
        System.arraycopy(bytes, 0, target, offset, bytes.length);
    }

    public void copyTo(int from, int to, byte[] target, int offset) {
        System.arraycopy(bytes, from, target, offset, to - from);
    }

    /// A copy of the bytes from `from` to `to`, in which those from `start` to `end` are replaced.
    public Bytes replace(int from, int to, int start, int end, Bytes by) {
        var all = new byte[start - from + by.length() + to - end];
        System.arraycopy(bytes, from, all, 0, start - from);
        by.copyTo(all, start - from);
        System.arraycopy(bytes, end, all, start - from + by.length(), to - end);
        return owning(all);
    }

    /// The bytes for reading, without a copy.
    public ByteBuffer asBuffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /// Adds the bytes to a checksum, without a copy.
    public void addTo(CRC32C checksum) {
        addTo(checksum, 0);
    }

    /// The same for the bytes from an index on.
    public void addTo(CRC32C checksum, int from) {
        checksum.update(bytes, from, bytes.length - from);
    }

    /// Puts all bytes into a buffer, from its position on.
    public void copyTo(ByteBuffer target) {
        target.put(bytes);
    }

    public void copyTo(ByteBuffer target, int offset) {
        ByteCopies.put(bytes, target, offset, bytes.length);
    }

    /// A copy of bytes in a buffer.
    public static Bytes from(ByteBuffer buffer, int offset, int length) {
        var bytes = new byte[length];
        ByteCopies.get(buffer, offset, bytes, length);
        return owning(bytes);
    }

    /// Whether a buffer in the native byte order has the same bytes from `offset` on.
    public boolean standsIn(ByteBuffer buffer, int offset) {
        var last = bytes.length - Long.BYTES;
        var differs = 0L;
        if (last < 0) {
            for (var i = 0; i < bytes.length; i++) {
                differs |= buffer.get(offset + i) ^ bytes[i];
            }
            return differs == 0;
        }
        for (var i = 0; i < last; i += Long.BYTES) {
            differs |= buffer.getLong(offset + i) ^ (long) LONGS.get(bytes, i);
        }
        // The last eight bytes may overlap those before them.
        return differs == 0 && buffer.getLong(offset + last) == (long) LONGS.get(bytes, last);
    }

    /// Whether each byte is a character of ASCII.
    boolean isAscii() {
        var all = 0;
        for (var each : bytes) {
            all |= each;
        }
        return all >= 0;
    }

    /// The bytes read as UTF-8.
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// The 64-bit number that these bytes spell in decimal digits, written exactly as [#of(long)]
    /// does: no plus sign, no leading zeros, no spaces. Empty if they spell none.
    public OptionalLong integer() {
        if (bytes.length == 0 || bytes.length > LONGEST_INTEGER) {
            return OptionalLong.empty();
        }
        var negative = bytes[0] == '-';
        var digits = negative ? bytes.length - 1 : bytes.length;
        if (digits == 0 || bytes[bytes.length - digits] == '0' && bytes.length > 1) {
            return OptionalLong.empty();
        }
        var value = 0L; // counts down, because there is one negative number more
        for (var i = bytes.length - digits; i < bytes.length; i++) {
            var digit = bytes[i] - '0';
            if (digit < 0
                    || digit > 9
                    || value < Long.MIN_VALUE / 10
                    || value * 10 < Long.MIN_VALUE + digit) {
                return OptionalLong.empty();
            }
            value = value * 10 - digit;
        }
        if (negative) {
            return OptionalLong.of(value);
        }
        return value == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(-value);
    }

    /// The number if there are only digits, and so few that a double represents it exactly;
    /// otherwise -1.
    private long digits() {
        if (bytes.length > EXACT_DIGITS) {
            return -1;
        }
        var value = 0L;
        for (var letter : bytes) {
            if (letter < '0' || letter > '9') {
                return -1;
            }
            value = value * 10 + letter - '0';
        }
        return value;
    }

    /// The double nearest to the number that these bytes spell: `1`, `-2.5`, `1e3`, `inf`,
    /// `Infinity`. Empty if they spell none, and for `nan`.
    public OptionalDouble number() {
        if (bytes.length == 0 || bytes.length > LONGEST_NUMBER) {
            return OptionalDouble.empty();
        }
        var digits = digits();
        if (digits >= 0) {
            return OptionalDouble.of((double) digits);
        }
        var text = text();
        switch (text.toLowerCase(Locale.ROOT)) {
            case "inf", "+inf", "infinity", "+infinity" -> {
                return OptionalDouble.of(Double.POSITIVE_INFINITY);
            }
            case "-inf", "-infinity" -> {
                return OptionalDouble.of(Double.NEGATIVE_INFINITY);
            }
            default -> {
                for (var letter : bytes) {
                    if ("0123456789+-.eE".indexOf(letter) < 0) {
                        return OptionalDouble.empty();
                    }
                }
                try {
                    return OptionalDouble.of(Double.parseDouble(text));
                } catch (NumberFormatException _) {
                    return OptionalDouble.empty();
                }
            }
        }
    }

    @Override
    public long weight() {
        return Weighed.object(8) + Weighed.array(bytes.length);
    }

    /// Compares the bytes from `from` to `to` with others.
    public int compare(int from, int to, Bytes other) {
        return Arrays.compareUnsigned(bytes, from, to, other.bytes, 0, other.bytes.length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        if (this == other) {
            return true;
        }
        if (!(other instanceof Bytes that)) {
            return false;
        }
        var mine = hash; // each read once: other threads may be setting them
        var theirs = that.hash;
        return (mine == theirs || mine == 0 || theirs == 0) && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        if (hash == 0) {
            hash = Arrays.hashCode(bytes);
        }
        return hash;
    }

    /// The [#hashCode()] of the bytes from `from` up to `to`.
    public int hashCode(int from, int to) {
        var sum = 1;
        for (var i = from; i < to; i++) {
            sum = 31 * sum + bytes[i];
        }
        return sum;
    }

    /// A 64-bit hash that is the same on every machine. It is fast, and not cryptographic.
    public long hash(long seed) {
        var sum = fold(bytes.length, seed);
        if (bytes.length < 16) {
            for (var each : bytes) {
                sum = fold(each, sum);
            }
            return sum;
        }
        var last = bytes.length - 16;
        for (var at = 0; at < last; at += 16) {
            sum = foldBlock(at, sum);
        }
        return foldBlock(last, sum);
    }

    private long foldBlock(int at, long sum) {
        return fold(
                (long) LITTLE_LONGS.get(bytes, at), sum ^ (long) LITTLE_LONGS.get(bytes, at + 8));
    }

    /// Both halves of a product. The factors are added, so that a zero does not erase the other
    /// one.
    private static long fold(long one, long other) {
        var left = one ^ 0x9E37_79B9_7F4A_7C15L;
        var right = other ^ 0xB7E1_5162_8AED_2A6BL;
        return ((left * right) ^ Math.multiplyHigh(left, right)) + left + right;
    }

    /// The text, or `0x…` if the bytes are not printable text.
    @Override
    public String toString() {
        var text = text();
        var printable = of(text).equals(this) && text.chars().noneMatch(Character::isISOControl);
        return printable ? text : "0x" + HexFormat.of().formatHex(bytes);
    }
}
