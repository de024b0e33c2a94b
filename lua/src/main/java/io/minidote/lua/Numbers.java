package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Numbers as C reads and prints them, to the last digit.
final class Numbers {

    private static final double EXACT_DIGITS = 1e14;
    private static final int SMALL = 256;

    /// A double keeps every decimal number with this many digits.
    private static final int SAFE_DIGITS = 15;

    private static final LuaString[] SMALL_NUMBERS = new LuaString[SMALL];

    static {
        for (var number = 0; number < SMALL; number++) {
            SMALL_NUMBERS[number] = LuaString.ofLatin(Integer.toString(number));
        }
    }

    /// C shows the sign of a NaN, and processors give one to the result of 0/0. So the one without
    /// a sign has bits of its own here.
    private static final long POSITIVE_NAN_BITS = 0x7ff8_0000_0000_0001L;

    private static final double POSITIVE_NAN = Double.longBitsToDouble(POSITIVE_NAN_BITS);

    private Numbers() {}

    /// As `%.14g`: every number that a script turns into a string.
    static LuaString format(double number) {
        var whole = (long) number;
        if (whole == number && Math.abs(number) < EXACT_DIGITS) {
            if (whole > 0 && whole < SMALL) {
                return SMALL_NUMBERS[(int) whole];
            }
            return LuaString.ofLatin(whole == 0 && 1 / number < 0 ? "-0" : Long.toString(whole));
        }
        return LuaString.ofLatin(general(number, 14, false));
    }

    /// As `%.*g`.
    ///
    /// @param alternate whether trailing zeros stay, as with the flag `#`
    static String general(double number, int digits, boolean alternate) {
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            return special(number);
        }
        var precision = Math.max(digits, 1);
        var sign = sign(number);
        if (number == 0) {
            return sign + (alternate && precision > 1 ? "0." + "0".repeat(precision - 1) : "0");
        }
        if (!alternate && precision <= SAFE_DIGITS) {
            // Digits that identify the number, and need no rounding, are also its rounded digits.
            var size = Math.abs(number);
            var isWhole = size == (long) size;
            var shortest = isWhole ? Long.toString((long) size) : Double.toString(size);
            if (shortest.length() <= precision && shortest.indexOf('E') < 0) {
                return sign + shortest;
            }
        }
        var rounded =
                new BigDecimal(Math.abs(number))
                        .round(new MathContext(precision, RoundingMode.HALF_EVEN));
        var exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent < -4 || exponent >= precision) {
            var text = exponential(rounded, precision - 1, alternate);
            if (alternate) {
                return sign + text;
            }
            var e = text.indexOf('e');
            return sign + withoutZeros(text.substring(0, e)) + text.substring(e);
        }
        var text =
                rounded.setScale(precision - 1 - exponent, RoundingMode.HALF_EVEN).toPlainString();
        return sign + (alternate ? withPoint(text, true) : withoutZeros(text));
    }

    /// As `%.*f`.
    static String fixed(double number, int digits, boolean alternate) {
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            return special(number);
        }
        var text =
                new BigDecimal(Math.abs(number))
                        .setScale(digits, RoundingMode.HALF_EVEN)
                        .toPlainString();
        return sign(number) + withPoint(text, alternate);
    }

    /// As `%.*e`.
    static String scientific(double number, int digits, boolean alternate) {
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            return special(number);
        }
        return sign(number) + exponential(new BigDecimal(Math.abs(number)), digits, alternate);
    }

    private static String exponential(BigDecimal number, int digits, boolean alternate) {
        if (number.signum() == 0) {
            return withPoint(digits == 0 ? "0" : "0." + "0".repeat(digits), alternate) + "e+00";
        }
        var rounded = number.round(new MathContext(digits + 1, RoundingMode.HALF_EVEN));
        var exponent = rounded.precision() - rounded.scale() - 1;
        var unscaled = new StringBuilder(rounded.unscaledValue().toString());
        while (unscaled.length() <= digits) {
            unscaled.append('0');
        }
        unscaled.setLength(digits + 1);
        if (digits > 0) {
            unscaled.insert(1, '.');
        }
        return "%se%s%02d"
                .formatted(
                        withPoint(unscaled.toString(), alternate),
                        exponent < 0 ? "-" : "+",
                        Math.abs(exponent));
    }

    private static String withPoint(String text, boolean always) {
        return always && text.indexOf('.') < 0 ? text + "." : text;
    }

    private static String withoutZeros(String text) {
        if (text.indexOf('.') < 0) {
            return text;
        }
        var end = text.length();
        while (text.charAt(end - 1) == '0') {
            end--;
        }
        return text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end);
    }

    private static String sign(double number) {
        return Double.doubleToRawLongBits(number) < 0 ? "-" : "";
    }

    private static String special(double number) {
        if (Double.isNaN(number)) {
            return Double.doubleToRawLongBits(number) == POSITIVE_NAN_BITS ? "nan" : "-nan";
        }
        return number < 0 ? "-inf" : "inf";
    }

    static double negate(double number) {
        if (Double.isNaN(number)) {
            return Double.doubleToRawLongBits(number) == POSITIVE_NAN_BITS
                    ? Double.NaN
                    : POSITIVE_NAN;
        }
        return -number;
    }

    // --- reading

    /// The number that a string spells with nothing but spaces around it, else nil: what C's
    /// `strtod` takes, hexadecimal numbers, `inf` and `nan` included.
    static Object parse(LuaString string) {
        var bytes = string.array();
        var from = 0;
        var to = bytes.length;
        while (from < to && isSpace(bytes[from])) {
            from++;
        }
        while (to > from && isSpace(bytes[to - 1])) {
            to--;
        }
        var whole = 0L;
        var at = from;
        for (; at < to && at - from < SAFE_DIGITS && isDigit(bytes[at]); at++) {
            whole = 10 * whole + bytes[at] - '0';
        }
        if (at == to && from < to) {
            return (Double) (double) whole;
        }
        return from == to ? NIL : parse(string.slice(from, to).toString());
    }

    static boolean isSpace(int character) {
        return character == ' ' || character >= '\t' && character <= '\r';
    }

    private static Object parse(String text) {
        var negative = text.charAt(0) == '-';
        var start = negative || text.charAt(0) == '+' ? 1 : 0;
        var digits = text.substring(start);
        double number;
        if (digits.length() > 1 && digits.charAt(0) == '0' && (digits.charAt(1) | 32) == 'x') {
            number = hexadecimal(digits);
            if (Double.isNaN(number)) {
                return NIL;
            }
        } else if (isDecimal(digits)) {
            number = Double.parseDouble(digits);
        } else if (digits.equalsIgnoreCase("inf") || digits.equalsIgnoreCase("infinity")) {
            number = Double.POSITIVE_INFINITY;
        } else if (digits.equalsIgnoreCase("nan")) {
            number = POSITIVE_NAN;
        } else {
            return NIL;
        }
        return negative ? negate(number) : number;
    }

    private static boolean isDecimal(String text) {
        var at = 0;
        var digits = 0;
        for (; at < text.length() && isDigit(text.charAt(at)); at++) {
            digits++;
        }
        if (at < text.length() && text.charAt(at) == '.') {
            for (at++; at < text.length() && isDigit(text.charAt(at)); at++) {
                digits++;
            }
        }
        if (digits == 0) {
            return false;
        }
        if (at < text.length() && (text.charAt(at) | 32) == 'e') {
            at++;
            if (at < text.length() && (text.charAt(at) == '+' || text.charAt(at) == '-')) {
                at++;
            }
            if (at == text.length()) {
                return false;
            }
            while (at < text.length() && isDigit(text.charAt(at))) {
                at++;
            }
        }
        return at == text.length();
    }

    static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    /// NaN where it is no number.
    private static double hexadecimal(String text) {
        var lower = text.toLowerCase(java.util.Locale.ROOT);
        if (!lower.matches("0x([0-9a-f]+\\.?[0-9a-f]*|\\.[0-9a-f]+)(p[-+]?[0-9]+)?")) {
            return Double.NaN;
        }
        return Double.parseDouble(lower.indexOf('p') < 0 ? lower + "p0" : lower);
    }

    /// As C turns a number into one of 64 bits: what does not fit becomes the smallest.
    static long toLong(double number) {
        return number >= 0x1p63 || number < -0x1p63 || Double.isNaN(number)
                ? Long.MIN_VALUE
                : (long) number;
    }

    /// The same for one of 64 bits without a sign.
    static long toUnsigned(double number) {
        return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
    }

    /// The same for one of 32 bits.
    static int toInt(double number) {
        return number >= 0x1p31 || number <= -0x1p31 - 1 || Double.isNaN(number)
                ? Integer.MIN_VALUE
                : (int) number;
    }
}
