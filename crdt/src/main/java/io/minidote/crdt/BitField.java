package io.minidote.crdt;

import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;

/// A number in adjacent bits of a string, the highest bit first.
///
/// @param signed whether it is in two's complement
/// @param width number of bits: at most 64 with a sign, and 63 without
/// @param offset of the first bit; 0 is the highest bit of the first byte
public record BitField(boolean signed, int width, long offset) implements Weighed {

    /// The rule for a number that does not fit into its bits.
    public enum Overflow {

        /// Its lowest bits are kept.
        WRAP,

        /// The nearest number that fits replaces it.
        SATURATE,

        /// The string is not changed.
        FAIL;

        static Optional<Overflow> named(String name) {
            for (var overflow : values()) {
                if (overflow.name().toLowerCase(Locale.ROOT).equals(name)) {
                    return Optional.of(overflow);
                }
            }
            return Optional.empty();
        }
    }

    private static final int SIGN = 0x80;

    private static final Pattern TYPE = Pattern.compile("[iu][1-9][0-9]?");

    public BitField {
        if (width < 1 || width > widest(signed) || offset < 0) {
            throw new IllegalArgumentException(
                    "a number has 1 to %d bits from 0 on, not %d from %d on"
                            .formatted(widest(signed), width, offset));
        }
    }

    private static int widest(boolean signed) {
        return signed ? Long.SIZE : Long.SIZE - 1;
    }

    /// The field at `offset` with a type such as `i16`, which has a sign, or `u16`, which has none.
    ///
    /// @param offset from 0
    public static Optional<BitField> of(String bits, long offset) {
        if (!TYPE.matcher(bits).matches()) {
            return Optional.empty();
        }
        var signed = bits.startsWith("i");
        var width = Integer.parseInt(bits, 1, bits.length(), 10);
        return width > widest(signed)
                ? Optional.empty()
                : Optional.of(new BitField(signed, width, offset));
    }

    /// The minimum length, in bytes, of a string that contains the field.
    public long reaches() {
        return offset / Byte.SIZE + (offset % Byte.SIZE + width - 1) / Byte.SIZE + 1;
    }

    private long least() {
        return signed ? -1L << width - 1 : 0;
    }

    private long most() {
        return signed ? ~least() : (1L << width) - 1;
    }

    boolean fits(long n) {
        return n >= least() && n <= most();
    }

    /// The number that the lowest `width` bits of `n` represent.
    long wrapped(long n) {
        var highest = n << Long.SIZE - width;
        return signed ? highest >> Long.SIZE - width : highest >>> Long.SIZE - width;
    }

    /// Reads the number from a string.
    ///
    /// @param bytes returns the byte at an index
    public long read(IntUnaryOperator bytes) {
        var n = 0L;
        for (var at = offset; at < offset + width; at++) {
            n = n << 1 | bytes.applyAsInt((int) (at / Byte.SIZE)) >> lower(at) & 1;
        }
        return wrapped(n);
    }

    /// @param bytes at least as many as [#reaches]
    /// @param n a number that fits
    public void write(byte[] bytes, long n) {
        for (var i = 0; i < width; i++) {
            var at = offset + width - 1 - i;
            var bit = 1 << lower(at);
            var index = (int) (at / Byte.SIZE);
            bytes[index] = (byte) ((n >> i & 1) == 1 ? bytes[index] | bit : bytes[index] & ~bit);
        }
    }

    /// Number of lower bits in the same byte.
    private static int lower(long at) {
        return Byte.SIZE - 1 - (int) (at % Byte.SIZE);
    }

    /// The number after an assignment of `n`; empty if that fails. For a field without a sign, a
    /// negative number counts as much too large, as in Redis.
    public OptionalLong assigned(long n, Overflow overflow) {
        return fits(n) ? OptionalLong.of(n) : without(n, signed && n < 0, overflow);
    }

    /// The number after adding `n`; empty if that fails.
    ///
    /// @param before the number in the field so far
    public OptionalLong plus(long before, long n, Overflow overflow) {
        var sum = before + n;
        var has64Bits = ((before ^ sum) & (n ^ sum)) >= 0;
        return has64Bits && fits(sum) ? OptionalLong.of(sum) : without(sum, n < 0, overflow);
    }

    private OptionalLong without(long n, boolean tooSmall, Overflow overflow) {
        return switch (overflow) {
            case WRAP -> OptionalLong.of(wrapped(n));
            case SATURATE -> OptionalLong.of(tooSmall ? least() : most());
            case FAIL -> OptionalLong.empty();
        };
    }

    @Override
    public long weight() {
        return Weighed.object(13);
    }

    void write(CausalWriter out) {
        out.writeByte(signed ? SIGN | width : width);
        out.writeVarint(offset);
    }

    static BitField read(CausalReader in) {
        var start = in.position();
        var form = in.readByte();
        var signed = (form & SIGN) != 0;
        var width = form & ~SIGN;
        if (width < 1 || width > widest(signed)) {
            throw in.malformed(
                    start, "a width from 1 to " + widest(signed), Integer.toString(width));
        }
        return new BitField(signed, width, in.readVarint(Long.MAX_VALUE, "an offset"));
    }

    /// The type as [#of] reads it, without the offset.
    String bits() {
        return (signed ? "i" : "u") + width;
    }
}
