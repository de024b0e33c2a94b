package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import java.math.BigDecimal;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/// Doubles as Redis reads and spells them.
public final class Doubles {

    /// Whole numbers up to here are spelled out.
    private static final double LONGEST_WHOLE = 1L << 62;

    /// A number with so many zeros at its end, or so many places, is spelled with an exponent.
    private static final int MOST_ZEROS = 7;

    /// But not one whose exponent is less than this.
    private static final int LEAST_EXPONENT = 4;

    /// A number with a digit that counts, before its exponent.
    private static final Pattern NOT_ZERO = Pattern.compile("[^eE]*[1-9].*");

    /// Between these, Java spells a number with a fraction as Redis does.
    private static final double LEAST_ALIKE = 1e-3;

    private static final double MOST_ALIKE = 1e4;

    private Doubles() {}

    /// Whether a double is spelled as an integer.
    static boolean isWhole(double value) {
        return value == (long) value && Math.abs(value) <= LONGEST_WHOLE;
    }

    /// The double that a word spells. Nothing where it spells none, or a finite number that is
    /// beyond them all or too small for any but 0.
    public static OptionalDouble read(Bytes word) {
        var number = word.number();
        return number.isPresent() && lost(number.getAsDouble(), word)
                ? OptionalDouble.empty()
                : number;
    }

    private static boolean lost(double number, Bytes word) {
        return (number == 0 && word.length() > 1 || Double.isInfinite(number))
                && NOT_ZERO.matcher(word.text()).matches();
    }

    /// With as few digits as tell it from every other double, as Redis has spelled them since 7.2:
    /// `3`, `0.1`, `1e+20`, `inf`. There is one zero.
    public static String text(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "inf" : "-inf";
        }
        if (isWhole(value)) {
            return Long.toString((long) value);
        }
        var digits = Double.toString(value);
        if (Math.abs(value) >= LEAST_ALIKE && Math.abs(value) < MOST_ALIKE) {
            return digits;
        }
        var shortest = new BigDecimal(digits).stripTrailingZeros();
        var zeros = -shortest.scale();
        var exponent = shortest.precision() + zeros - 1;
        var plain =
                zeros >= 0
                        ? exponent < shortest.precision() + MOST_ZEROS
                        : zeros > -MOST_ZEROS || Math.abs(exponent) < LEAST_EXPONENT;
        return plain ? shortest.toPlainString() : scientific(shortest, exponent);
    }

    private static String scientific(BigDecimal number, int exponent) {
        var digits = number.unscaledValue().abs().toString();
        return (number.signum() < 0 ? "-" : "")
                + digits.charAt(0)
                + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + (exponent < 0 ? "e-" : "e+")
                + Math.abs(exponent);
    }
}
