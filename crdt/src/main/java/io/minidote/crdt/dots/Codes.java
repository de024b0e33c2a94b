package io.minidote.crdt.dots;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/// Codecs shared by the data types: the kind of an effect, elements, sums.
public final class Codes {

    /// Maximum length in bytes. A sum has numbers of 64 bits, one for each of at most 2⁶³ dots.
    private static final int LONGEST_SUM = 16;

    /// The least double has this many digits after the decimal point.
    private static final int MOST_DIGITS = 1_074;

    /// Maximum length in bytes. A sum of 2⁶³ doubles has at most 328 digits before the decimal
    /// point.
    private static final int LONGEST_EXACT_SUM = 600;

    /// Maximum length in bytes. A sum of decimals has at most 5,000 digits, and a few more for the
    /// number of decimals.
    private static final int LONGEST_DECIMAL = 2_100;

    private Codes() {}

    /// The number of an effect's kind, from 1 to `last`.
    public static int readKind(CausalReader in, int last) {
        var start = in.position();
        var kind = in.readByte();
        if (kind < 1 || kind > last) {
            throw in.malformed(start, "a kind of effect from 1 to " + last, Integer.toString(kind));
        }
        return kind;
    }

    public static void writeElements(CausalWriter out, List<Bytes> elements) {
        out.writeVarint(elements.size());
        elements.forEach(out::writeBytes);
    }

    public static List<Bytes> readElements(CausalReader in) {
        var start = in.position();
        var count = in.readCount("elements");
        if (count == 0) {
            throw in.malformed(start, "at least one element", "none");
        }
        var elements = new ArrayList<Bytes>(Math.min(count, 64));
        for (var i = 0; i < count; i++) {
            elements.add(in.readBytes());
        }
        return elements;
    }

    /// The codec of a sum.
    public enum Sum {

        /// An integer in two's complement, in as few bytes as possible.
        WHOLE {
            @Override
            public void write(CausalWriter out, Number sum) {
                if (sum instanceof Long small) {
                    writeSmall(out, small);
                } else {
                    out.writeBytes(Bytes.owning(Sums.wide(sum).toByteArray()));
                }
            }

            @Override
            public Number read(CausalReader in) {
                return readWhole(in, LONGEST_SUM);
            }
        },

        /// Like [#WHOLE] if there are no decimals. Otherwise an empty byte string, the number of
        /// decimals, their sum, and the sum of the integers.
        MIXED {
            @Override
            public void write(CausalWriter out, Number sum) {
                if (sum instanceof MixedSum) {
                    out.writeBytes(Bytes.EMPTY);
                    out.writeVarint(MixedSum.count(sum));
                    writeDecimal(out, MixedSum.decimals(sum));
                }
                WHOLE.write(out, MixedSum.whole(sum));
            }

            @Override
            public Number read(CausalReader in) {
                if (!in.skip(0)) {
                    return WHOLE.read(in);
                }
                var count = in.readCounter();
                var decimals = readDecimal(in);
                return MixedSum.of(WHOLE.read(in), decimals, count);
            }
        },

        /// Any number: the number of digits after the decimal point, and the integer of all digits.
        EXACT {
            @Override
            public void write(CausalWriter out, Number sum) {
                if (sum instanceof Long small) {
                    out.writeVarint(0);
                    writeSmall(out, small);
                    return;
                }
                var exact = sum instanceof BigDecimal decimal ? decimal : BigDecimal.ZERO;
                out.writeVarint(exact.scale());
                out.writeBytes(
                        Bytes.owning(
                                (exact.scale() > 0 ? exact.unscaledValue() : Sums.wide(sum))
                                        .toByteArray()));
            }

            @Override
            public Number read(CausalReader in) {
                var start = in.position();
                var scale = (int) in.readVarint(MOST_DIGITS, "digits behind the point");
                if (scale == 0) {
                    return readWhole(in, LONGEST_EXACT_SUM);
                }
                var unscaled = readInteger(in, LONGEST_EXACT_SUM);
                var sum = Sums.of(new BigDecimal(unscaled, scale));
                if (!(sum instanceof BigDecimal exact && exact.scale() == scale)) {
                    throw in.malformed(start, "no zero as the last digit", sum.toString());
                }
                return sum;
            }
        };

        public abstract void write(CausalWriter out, Number sum);

        public abstract Number read(CausalReader in);
    }

    /// Writes an integer as [Sum#WHOLE] does.
    static void writeSmall(CausalWriter out, long n) {
        var length = length(n);
        out.writeVarint(length);
        for (var left = length - 1; left >= 0; left--) {
            out.writeByte((int) (n >>> left * Byte.SIZE));
        }
    }

    private static int length(long n) {
        return (Long.SIZE - Long.numberOfLeadingZeros(n ^ n >> 63)) / Byte.SIZE + 1;
    }

    /// Reads an integer. One that fits into a [Long] needs no other object.
    private static Number readWhole(CausalReader in, int longest) {
        var start = in.position();
        var length = in.readByte();
        if (length >= 1 && length <= Math.min(Long.BYTES, in.remaining())) {
            long n = (byte) in.readByte();
            for (var left = length - 1; left > 0; left--) {
                n = n << Byte.SIZE | in.readByte();
            }
            if (length(n) == length) {
                return n;
            }
        }
        in.returnTo(start);
        return Sums.of(readInteger(in, longest));
    }

    public static void writeDecimal(CausalWriter out, BigDecimal decimal) {
        out.writeVarint(decimal.scale());
        out.writeBytes(Bytes.owning(decimal.unscaledValue().toByteArray()));
    }

    public static BigDecimal readDecimal(CausalReader in) {
        var start = in.position();
        var scale = (int) in.readVarint(MixedSum.DIGITS, "digits behind the point");
        var exact = new BigDecimal(readInteger(in, LONGEST_DECIMAL), scale);
        var decimal = MixedSum.rounded(exact);
        if (!decimal.equals(exact)) {
            throw in.malformed(start, "no zero as the last digit", exact.toString());
        }
        return decimal;
    }

    private static BigInteger readInteger(CausalReader in, int longest) {
        var start = in.position();
        var bytes = in.readBytes();
        if (bytes.length() < 1 || bytes.length() > longest) {
            throw in.malformed(
                    start, "a sum of 1 to " + longest + " bytes", Integer.toString(bytes.length()));
        }
        var sum = new BigInteger(bytes.toArray());
        if (sum.toByteArray().length < bytes.length()) {
            throw in.malformed(start, "the shortest form of a sum", bytes.toString());
        }
        return sum;
    }
}
