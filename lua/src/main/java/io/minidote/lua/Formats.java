package io.minidote.lua;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// `string.format`, as C prints.
final class Formats {

    private static final String FLAGS = "-+ #0";
    private static final int LONG_STRING = 100;

    private Formats() {}

    /// @param precision -1 where none was given
    private record Directive(String flags, int width, int precision) {

        boolean has(char flag) {
            return flags.indexOf(flag) >= 0;
        }

        /// Fills digits up to the precision; with a precision of 0, a zero has none.
        String precise(String digits) {
            return precision == 0 && digits.equals("0")
                    ? ""
                    : "0".repeat(Math.max(0, precision - digits.length())) + digits;
        }

        /// Fills up to the width; zeros go between a sign and the digits.
        String pad(String text, boolean zeros) {
            var missing = width - text.length();
            if (missing <= 0) {
                return text;
            }
            if (has('-')) {
                return text + " ".repeat(missing);
            }
            if (!zeros || !has('0')) {
                return " ".repeat(missing) + text;
            }
            var digits = 0;
            if (!text.isEmpty() && "+- ".indexOf(text.charAt(0)) >= 0) {
                digits = 1;
            }
            if (text.startsWith("0x", digits) || text.startsWith("0X", digits)) {
                digits += 2;
            }
            return text.substring(0, digits) + "0".repeat(missing) + text.substring(digits);
        }

        String signed(String text) {
            return text.startsWith("-")
                    ? text
                    : has('+') ? "+" + text : has(' ') ? " " + text : text;
        }
    }

    static Object format(Arguments arguments) {
        var format = arguments.string(1);
        var result = new Buffer();
        var argument = 1;
        for (var at = 0; at < format.length(); at++) {
            var character = format.at(at);
            if (character != '%') {
                result.write(character);
                continue;
            }
            if (++at < format.length() && format.at(at) == '%') {
                result.write('%');
                continue;
            }
            var start = at;
            while (at < format.length() && FLAGS.indexOf(format.at(at)) >= 0) {
                at++;
            }
            if (at - start > FLAGS.length()) {
                throw arguments.error("invalid format (repeated flags)");
            }
            var flags = format.slice(start, at).toString();
            var digits = digits(format, at);
            var width = number(format, at, digits);
            at += digits;
            var precision = -1;
            if (at < format.length() && format.at(at) == '.') {
                at++;
                digits = digits(format, at);
                precision = number(format, at, digits);
                at += digits;
            }
            if (at < format.length() && Numbers.isDigit(format.at(at))) {
                throw arguments.error("invalid format (width or precision too long)");
            }
            var directive = new Directive(flags, width, precision);
            var conversion = at < format.length() ? format.at(at) : 0;
            if (++argument > arguments.count()) {
                throw arguments.bad(argument, "no value");
            }
            result.writeBytes(convert(arguments, argument, directive, conversion));
            arguments.run.build(result.size());
        }
        return result.finish(arguments.run);
    }

    private static int digits(LuaString format, int at) {
        var digits = 0;
        while (digits < 2
                && at + digits < format.length()
                && Numbers.isDigit(format.at(at + digits))) {
            digits++;
        }
        return digits;
    }

    private static int number(LuaString format, int at, int digits) {
        return digits == 0 ? 0 : Integer.parseInt(format.slice(at, at + digits).toString());
    }

    private static byte[] convert(
            Arguments arguments, int argument, Directive directive, int conversion) {
        return switch (conversion) {
            case 'q' -> quoted(arguments.string(argument));
            case 's' -> string(arguments.string(argument), directive);
            case 'c', 'd', 'i', 'o', 'u', 'x', 'e', 'f', 'g' ->
                    latin(numeric(directive, conversion, arguments.number(argument)));
            case 'X', 'E', 'G' ->
                    latin(
                            numeric(directive, conversion | 0x20, arguments.number(argument))
                                    .toUpperCase(Locale.ROOT));
            default ->
                    throw arguments.error(
                            "invalid option '%%%c' to 'format'".formatted((char) conversion));
        };
    }

    private static String numeric(Directive directive, int conversion, double number) {
        return switch (conversion) {
            case 'c' -> {
                var character = (char) (Numbers.toInt(number) & 0xff);
                // As C's: the text ends at a byte 0.
                yield character == 0 ? "" : directive.pad(String.valueOf(character), false);
            }
            case 'd', 'i' -> integer(directive, Long.toString(Numbers.toLong(number)), true);
            case 'o' -> {
                var text = Long.toOctalString(Numbers.toUnsigned(number));
                yield integer(
                        directive,
                        directive.has('#') && !text.equals("0") ? "0" + text : text,
                        false);
            }
            case 'u' ->
                    integer(directive, Long.toUnsignedString(Numbers.toUnsigned(number)), false);
            case 'x' -> hexadecimal(directive, Numbers.toUnsigned(number));
            default -> real(directive, conversion, number);
        };
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String integer(Directive directive, String text, boolean signed) {
        var whole =
                text.startsWith("-")
                        ? "-" + directive.precise(text.substring(1))
                        : directive.precise(text);
        return directive.pad(signed ? directive.signed(whole) : whole, directive.precision() < 0);
    }

    private static String hexadecimal(Directive directive, long number) {
        var digits = directive.precise(Long.toHexString(number));
        return directive.pad(
                directive.has('#') && number != 0 ? "0x" + digits : digits,
                directive.precision() < 0);
    }

    private static String real(Directive directive, int conversion, double number) {
        var digits = directive.precision() < 0 ? 6 : directive.precision();
        var text =
                switch (conversion) {
                    case 'e' -> Numbers.scientific(number, digits, directive.has('#'));
                    case 'f' -> Numbers.fixed(number, digits, directive.has('#'));
                    default -> Numbers.general(number, digits, directive.has('#'));
                };
        return directive.pad(directive.signed(text), Double.isFinite(number));
    }

    private static byte[] string(LuaString text, Directive directive) {
        if (directive.precision() < 0 && text.length() >= LONG_STRING) {
            return text.array();
        }
        var end = 0;
        while (end < text.length() && text.at(end) != 0) {
            end++;
        }
        var shown = text.slice(0, end).toString();
        if (directive.precision() >= 0 && directive.precision() < shown.length()) {
            shown = shown.substring(0, directive.precision());
        }
        return latin(directive.pad(shown, false));
    }

    /// As a script could have written it.
    private static byte[] quoted(LuaString text) {
        var quoted = new Buffer();
        quoted.write('"');
        for (var at = 0; at < text.length(); at++) {
            var character = text.at(at);
            switch (character) {
                case '"', '\\', '\n' -> {
                    quoted.write('\\');
                    quoted.write(character);
                }
                case '\r' -> quoted.writeBytes(latin("\\r"));
                case 0 -> quoted.writeBytes(latin("\\000"));
                default -> quoted.write(character);
            }
        }
        quoted.write('"');
        return quoted.toByteArray();
    }
}
