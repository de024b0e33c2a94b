package io.minidote.lua;

import java.util.ArrayList;

/// `struct`: values as bytes in a layout that a format describes.
final class StructLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .function("pack", StructLibrary::pack)
                    .function("unpack", StructLibrary::unpack)
                    .function("size", StructLibrary::size)
                    .seal();

    private static final int LARGEST_INTEGER = 32;
    private static final int LARGEST_ALIGNMENT = 8;

    private StructLibrary() {}

    /// Reads a format, one option at a time.
    private static final class Format {

        private final Arguments arguments;
        private final LuaString text;
        private int at;
        private boolean bigEndian;
        private int alignment = 1;

        char option;
        int size;

        Format(Arguments arguments) {
            this.arguments = arguments;
            text = arguments.string(1);
        }

        /// @return whether there is one more
        boolean next() {
            if (at == text.length() || text.at(at) == 0) {
                return false;
            }
            arguments.run.step();
            option = (char) text.at(at++);
            size =
                    switch (option) {
                        case 'b', 'B', 'x' -> 1;
                        case 'h', 'H' -> 2;
                        case 'f' -> 4;
                        case 'l', 'L', 'T', 'd' -> 8;
                        case 'c' -> number(1);
                        case 'i', 'I' -> {
                            var bytes = number(4);
                            if (bytes > LARGEST_INTEGER) {
                                throw arguments.error(
                                        "integral size %d is larger than limit of %d"
                                                .formatted(bytes, LARGEST_INTEGER));
                            }
                            yield bytes;
                        }
                        default -> 0;
                    };
            return true;
        }

        private int number(int otherwise) {
            if (at == text.length() || !Numbers.isDigit(text.at(at))) {
                return otherwise;
            }
            var number = 0L;
            while (at < text.length() && Numbers.isDigit(text.at(at))) {
                number = 10 * number + text.at(at++) - '0';
                if (number > Integer.MAX_VALUE) {
                    throw arguments.error("integral size overflow");
                }
            }
            return (int) number;
        }

        /// How many bytes to leave before the next value.
        int padding(int position) {
            if (size == 0 || option == 'c') {
                return 0;
            }
            var to = Math.min(size, alignment);
            return to - (position & to - 1) & to - 1;
        }

        /// An option that stands for no value.
        void control() {
            switch (option) {
                case ' ' -> {}
                case '>' -> bigEndian = true;
                case '<' -> bigEndian = false;
                case '!' -> {
                    var given = number(LARGEST_ALIGNMENT);
                    if (given == 0 || (given & given - 1) != 0) {
                        throw arguments.error("alignment %d is not a power of 2".formatted(given));
                    }
                    alignment = given;
                }
                default -> throw arguments.bad(1, "invalid format option '%c'".formatted(option));
            }
        }

        void write(long number, Buffer out) {
            for (var place = 0; place < size; place++) {
                var digit = bigEndian ? size - 1 - place : place;
                out.write(digit < 8 ? (int) (number >>> 8 * digit) : 0);
            }
        }

        long read(LuaString data, int position) {
            var number = 0L;
            for (var place = 0; place < size; place++) {
                var digit = bigEndian ? place : size - 1 - place;
                number = number << 8 | data.at(position + digit);
            }
            return number;
        }
    }

    private static Object pack(Arguments arguments) {
        var format = new Format(arguments);
        var out = new Buffer();
        var argument = 2;
        while (format.next()) {
            for (var padding = format.padding(out.size()); padding > 0; padding--) {
                out.write(0);
            }
            switch (format.option) {
                case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' -> {
                    var number = arguments.number(argument++);
                    format.write(
                            number < 0 ? Numbers.toLong(number) : Numbers.toUnsigned(number), out);
                }
                case 'x' -> out.write(0);
                case 'f' ->
                        format.write(
                                Float.floatToRawIntBits((float) arguments.number(argument++)), out);
                case 'd' ->
                        format.write(Double.doubleToRawLongBits(arguments.number(argument++)), out);
                case 'c', 's' -> {
                    var text = arguments.string(argument++);
                    var size = format.size == 0 ? text.length() : format.size;
                    if (text.length() < size) {
                        throw arguments.bad(argument, "string too short");
                    }
                    arguments.run.build((long) out.size() + size);
                    out.write(text.array(), 0, size);
                    if (format.option == 's') {
                        out.write(0);
                    }
                }
                default -> format.control();
            }
        }
        return out.finish(arguments.run);
    }

    private static Object unpack(Arguments arguments) {
        var format = new Format(arguments);
        var data = arguments.string(2);
        var start = arguments.integer(3, 1) - 1;
        if (start < 0 || start > Integer.MAX_VALUE) {
            throw arguments.bad(3, "offset must be 1 or greater");
        }
        var position = (int) start;
        var values = new ArrayList<Object>();
        while (format.next()) {
            position += format.padding(position);
            check(arguments, data, position, format.size);
            switch (format.option) {
                case 'b', 'h', 'l', 'i' -> {
                    var unused = Math.max(0, 64 - 8 * format.size);
                    values.add((double) (format.read(data, position) << unused >> unused));
                }
                case 'B', 'H', 'L', 'T', 'I' -> {
                    var number = format.read(data, position);
                    values.add(number >= 0 ? (double) number : (number >>> 1 | number & 1) * 2.0);
                }
                case 'x' -> {}
                case 'f' ->
                        values.add(
                                (double) Float.intBitsToFloat((int) format.read(data, position)));
                case 'd' -> values.add(Double.longBitsToDouble(format.read(data, position)));
                case 'c' -> {
                    if (format.size == 0) {
                        if (values.isEmpty() || !(values.removeLast() instanceof Double size)) {
                            throw arguments.error("format 'c0' needs a previous size");
                        }
                        format.size = (int) Numbers.toLong(size);
                        check(arguments, data, position, format.size);
                    }
                    arguments.run.allocate(40L + format.size);
                    values.add(data.slice(position, position + format.size));
                }
                case 's' -> {
                    var end = position;
                    while (end < data.length() && data.at(end) != 0) {
                        end++;
                    }
                    if (end >= data.length()) {
                        throw arguments.error("unfinished string in data");
                    }
                    arguments.run.allocate(40L + end - position);
                    values.add(data.slice(position, end));
                    format.size = end + 1 - position;
                }
                default -> format.control();
            }
            position += format.size;
        }
        values.add(position + 1.0);
        return Results.of(values.toArray());
    }

    private static void check(Arguments arguments, LuaString data, int position, int size) {
        if (size < 0 || size > data.length() || position > data.length() - size) {
            throw arguments.bad(2, "data string too short");
        }
    }

    private static Object size(Arguments arguments) {
        var format = new Format(arguments);
        var size = 0;
        while (format.next()) {
            size += format.padding(size);
            if (format.option == 's') {
                throw arguments.bad(1, "option 's' has no fixed size");
            } else if (format.option == 'c' && format.size == 0) {
                throw arguments.bad(1, "option 'c0' has no fixed size");
            }
            if (!Character.isLetterOrDigit(format.option)) {
                format.control();
            }
            size += format.size;
        }
        return (double) size;
    }
}
