package io.minidote.lua;

import java.nio.charset.StandardCharsets;

/// `string.format`, as C prints.
final class Formats {

    private static final String FLAGS = "-+ #0";
    private static final int LONG_STRING = 100;

    private Formats() {}

    /// @param precision -1 where none was given
    private record Directive(
            boolean left,
            boolean plus,
            boolean space,
            boolean alternate,
            boolean zero,
            int width,
            int precision) {

        /// Fills up to the width; zeros go between a sign and the digits.
        String pad(String text, boolean zeros) {
            var missing = width - text.length();
            if (missing <= 0) {
                return text;
            }
            if (left) {
                return text + " ".repeat(missing);
            }
            if (!zeros || !zero) {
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
            return text.startsWith("-") ? text : plus ? "+" + text : space ? " " + text : text;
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
            var directive =
                    new Directive(
                            flags.indexOf('-') >= 0,
                            flags.indexOf('+') >= 0,
                            flags.indexOf(' ') >= 0,
                            flags.indexOf('#') >= 0,
                            flags.indexOf('0') >= 0,
                            width,
                            precision);
            var conversion = at < format.length() ? format.at(at) : 0;
            if (++argument > arguments.count()) {
                throw arguments.bad(argument, "no value");
            }
            result.writeBytes(convert(arguments, argument, directive, conversion));
            arguments.run.build(result.size());
        }
        arguments.run.allocate(40 + result.size());
        return LuaString.owning(result.toByteArray());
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
            case 'c' -> {
                var character = (char) (Numbers.toInt(arguments.number(argument)) & 0xff);
                var text = directive.pad(String.valueOf(character), false);
                // As C's: the text ends at a byte 0.
                yield latin(character == 0 ? "" : text);
            }
            case 'd', 'i' -> {
                var text = Long.toString(Numbers.toLong(arguments.number(argument)));
                yield latin(integer(directive, text, true));
            }
            case 'o' -> {
                var text = Long.toOctalString(unsigned(arguments, argument));
                yield latin(
                        integer(
                                directive,
                                directive.alternate() && !text.equals("0") ? "0" + text : text,
                                false));
            }
            case 'u' ->
                    latin(
                            integer(
                                    directive,
                                    Long.toUnsignedString(unsigned(arguments, argument)),
                                    false));
            case 'x' -> latin(hexadecimal(arguments, argument, directive));
            case 'X' ->
                    latin(
                            hexadecimal(arguments, argument, directive)
                                    .toUpperCase(java.util.Locale.ROOT));
            case 'e', 'f', 'g' -> latin(real(directive, conversion, arguments.number(argument)));
            case 'E', 'G' ->
                    latin(
                            real(directive, conversion | 0x20, arguments.number(argument))
                                    .toUpperCase(java.util.Locale.ROOT));
            case 'q' -> quoted(arguments.string(argument));
            case 's' -> string(arguments.string(argument), directive);
            default ->
                    throw arguments.error(
                            "invalid option '%%%c' to 'format'".formatted((char) conversion));
        };
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static long unsigned(Arguments arguments, int argument) {
        return Numbers.toUnsigned(arguments.number(argument));
    }

    private static String integer(Directive directive, String text, boolean signed) {
        var negative = text.startsWith("-");
        var digits = negative ? text.substring(1) : text;
        if (directive.precision() == 0 && digits.equals("0")) {
            digits = "";
        }
        digits = "0".repeat(Math.max(0, directive.precision() - digits.length())) + digits;
        var whole = negative ? "-" + digits : digits;
        return directive.pad(signed ? directive.signed(whole) : whole, directive.precision() < 0);
    }

    private static String hexadecimal(Arguments arguments, int argument, Directive directive) {
        var number = unsigned(arguments, argument);
        var text = Long.toHexString(number);
        var digits =
                directive.precision() == 0 && number == 0
                        ? ""
                        : "0".repeat(Math.max(0, directive.precision() - text.length())) + text;
        return directive.pad(
                directive.alternate() && number != 0 ? "0x" + digits : digits,
                directive.precision() < 0);
    }

    private static String real(Directive directive, int conversion, double number) {
        var digits = directive.precision() < 0 ? 6 : directive.precision();
        var text =
                switch (conversion) {
                    case 'e' -> Numbers.scientific(number, digits, directive.alternate());
                    case 'f' -> Numbers.fixed(number, digits, directive.alternate());
                    default -> Numbers.general(number, digits, directive.alternate());
                };
        return directive.pad(
                directive.signed(text), !Double.isNaN(number) && !Double.isInfinite(number));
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
