package io.minidote.json;

import io.minidote.base.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Numbers as text, in the forms of Redis.
public final class JsonNumbers {

    /// A double with more digits before the point gets an exponent.
    static final int MOST_WHOLE_DIGITS = 16;

    /// So does one with more zeros after the point.
    static final int MOST_LEADING_ZEROS = 4;

    private JsonNumbers() {}

    public static boolean isInteger(Number number) {
        return number instanceof Long || number instanceof BigInteger;
    }

    /// A [Long] if it fits, else the number itself below 2⁶⁴, else null.
    static @Nullable Number integer(BigInteger number) {
        if (number.bitLength() < Long.SIZE) {
            return number.longValue();
        }
        return number.signum() > 0 && number.bitLength() == Long.SIZE ? number : null;
    }

    /// The integer from 2⁶³ up to 2⁶⁴ that a text has in digits; else its value as a double.
    public static Number exact(double rounded, Supplier<Bytes> text) {
        if (rounded < 0x1p63 || rounded > 0x1p64) {
            return rounded;
        }
        var digits = text.get().text();
        var exact =
                digits.chars().allMatch(Character::isDigit)
                        ? integer(new BigInteger(digits))
                        : null;
        return exact != null ? exact : (Number) rounded;
    }

    /// An integer in digits. A finite [Double] in the shortest exact form: `1.0`, `0.25`, `1e308`.
    public static Bytes print(Number number) {
        return number instanceof Long whole
                ? Bytes.of(whole)
                : Bytes.of(
                        number instanceof BigInteger
                                ? number.toString()
                                : print(number.doubleValue()));
    }

    private static String print(double number) {
        var plain = Double.toString(number);
        if (plain.indexOf('E') < 0) {
            return plain;
        }
        var decimal = new BigDecimal(plain).abs().stripTrailingZeros();
        if (decimal.precision() == 2) { // Java prints two digits also if one is enough
            var shorter = decimal.round(new MathContext(1));
            decimal = shorter.doubleValue() == Math.abs(number) ? shorter : decimal;
        }
        var sign = number < 0 ? "-" : "";
        var point = decimal.precision() - decimal.scale();
        if (point >= -MOST_LEADING_ZEROS && point <= MOST_WHOLE_DIGITS) {
            return sign + decimal.toPlainString() + (decimal.scale() <= 0 ? ".0" : "");
        }
        var digits = decimal.unscaledValue().toString();
        var fraction = digits.length() > 1 ? "." + digits.substring(1) : "";
        return sign + digits.charAt(0) + fraction + "e" + (point - 1);
    }

    /// The value of a valid JSON number: a [Long] if it is one, else a [Double].
    static Number read(Bytes text, int from, int to) {
        var isNegative = text.at(from) == '-';
        var negated = 0L;
        for (var i = isNegative ? from + 1 : from; i < to; i++) {
            var digit = text.at(i) - '0';
            if (digit < 0
                    || digit > 9
                    || negated < Long.MIN_VALUE / 10
                    || negated * 10 < Long.MIN_VALUE + digit) {
                return readDouble(text, from, to);
            }
            negated = negated * 10 - digit;
        }
        if (isNegative ? negated == 0 : negated == Long.MIN_VALUE) {
            return readDouble(text, from, to);
        }
        return Long.valueOf(isNegative ? negated : -negated);
    }

    private static Double readDouble(Bytes text, int from, int to) {
        return Double.valueOf(text.slice(from, to).text());
    }
}
