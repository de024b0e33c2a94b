package io.minidote.lua;

import java.util.ArrayList;
import java.util.List;

/// `cmsgpack`
final class MessagePackLibrary {

    static final LuaTable TABLE =
            new LuaLibrary()
                    .value("_NAME", LuaString.of("cmsgpack"))
                    .value("_VERSION", LuaString.of("lua-cmsgpack 0.4.0"))
                    .value("_DESCRIPTION", LuaString.of("MessagePack C implementation for Lua"))
                    .function("pack", MessagePackLibrary::pack)
                    .function("unpack", a -> unpack(a, Integer.MAX_VALUE, 0, true))
                    .function("unpack_one", a -> unpack(a, 1, a.small(2, 0), false))
                    .function("unpack_limit", a -> unpack(a, a.small(2), a.small(3, 0), false))
                    .seal();

    /// Tables within more tables are written as nil.
    private static final int DEEPEST = 16;

    private MessagePackLibrary() {}

    // --- writing

    private static Object pack(Arguments arguments) {
        if (arguments.count() == 0) {
            throw arguments.bad(0, "MessagePack pack needs input.");
        }
        var out = new Buffer();
        for (var value : arguments.all()) {
            write(arguments.run, value, 0, out);
        }
        return out.finish(arguments.run);
    }

    private static void write(LuaRun run, Object value, int depth, Buffer out) {
        run.step();
        run.build(out.size());
        switch (value) {
            case LuaString string -> {
                var length = string.length();
                if (length < 32) {
                    out.write(0xa0 | length);
                } else if (length <= 0xff) {
                    number(out, 0xd9, length, 1);
                } else {
                    sized(out, length, 0xda);
                }
                out.writeBytes(string.array());
            }
            case Boolean truth -> out.write(truth ? 0xc3 : 0xc2);
            case Double number -> number(number, out);
            case LuaTable table when depth < DEEPEST -> table(run, table, depth, out);
            default -> out.write(0xc0);
        }
    }

    private static void number(Buffer out, int kind, long number, int bytes) {
        out.write(kind);
        for (var shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
            out.write((int) (number >> shift));
        }
    }

    /// A length of 16 bits, or of 32 with the next kind.
    private static void sized(Buffer out, int length, int kind) {
        if (length <= 0xffff) {
            number(out, kind, length, 2);
        } else {
            number(out, kind + 1, length, 4);
        }
    }

    private static void number(double number, Buffer out) {
        var whole = (long) number;
        if (whole != number || whole == Long.MAX_VALUE) {
            if ((float) number == number) {
                number(out, 0xca, Float.floatToIntBits((float) number), 4);
            } else {
                number(out, 0xcb, Double.doubleToLongBits(number), 8);
            }
        } else if (whole >= 0) {
            if (whole <= 0x7f) {
                out.write((int) whole);
            } else if (whole <= 0xff) {
                number(out, 0xcc, whole, 1);
            } else if (whole <= 0xffff) {
                number(out, 0xcd, whole, 2);
            } else if (whole <= 0xffff_ffffL) {
                number(out, 0xce, whole, 4);
            } else {
                number(out, 0xcf, whole, 8);
            }
        } else if (whole >= -32) {
            out.write((int) whole);
        } else if (whole >= Byte.MIN_VALUE) {
            number(out, 0xd0, whole, 1);
        } else if (whole >= Short.MIN_VALUE) {
            number(out, 0xd1, whole, 2);
        } else if (whole >= Integer.MIN_VALUE) {
            number(out, 0xd2, whole, 4);
        } else {
            number(out, 0xd3, whole, 8);
        }
    }

    private static void table(LuaRun run, LuaTable table, int depth, Buffer out) {
        var length = arrayLength(table);
        if (length >= 0) {
            if (length <= 15) {
                out.write(0x90 | length);
            } else {
                sized(out, length, 0xdc);
            }
            for (var at = 1; at <= length; at++) {
                write(run, table.get(at), depth + 1, out);
            }
            return;
        }
        var entries = 0;
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            entries++;
        }
        if (entries <= 15) {
            out.write(0x80 | entries);
        } else {
            sized(out, entries, 0xde);
        }
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            write(run, table.keyAt(place), depth + 1, out);
            write(run, table.valueAt(place), depth + 1, out);
        }
    }

    /// -1 unless the keys are just those from 1 to the length.
    private static int arrayLength(LuaTable table) {
        var count = 0;
        var largest = 0;
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            if (!(table.keyAt(place) instanceof Double key)
                    || key <= 0
                    || (int) (double) key != key) {
                return -1;
            }
            largest = Math.max(largest, (int) (double) key);
            count++;
        }
        return largest == count ? count : -1;
    }

    // --- reading

    private static Object unpack(Arguments arguments, int limit, int offset, boolean all) {
        var text = arguments.string(1);
        if (offset < 0 || limit < 0) {
            throw arguments.error(
                    "Invalid request to unpack with offset of %d and limit of %d."
                            .formatted(offset, text.length()));
        } else if (offset > text.length()) {
            throw arguments.error(
                    "Start offset %d greater than input length %d."
                            .formatted(offset, text.length()));
        }
        var reader = new Reader(arguments.run, text, offset);
        List<Object> values = new ArrayList<>();
        while (reader.at < text.length() && values.size() < limit) {
            values.add(reader.value(0));
            if (values.size() > BaseLibrary.MOST_VALUES) {
                throw arguments.error("too many results to unpack");
            }
        }
        if (!all) {
            values.addFirst(reader.at == text.length() ? -1.0 : (double) reader.at);
        }
        return Results.of(values.toArray());
    }

    private static final class Reader {

        private static final int DEEPEST_INPUT = 1_000;

        private final LuaRun run;
        private final LuaString text;
        private int at;

        Reader(LuaRun run, LuaString text, int at) {
            this.run = run;
            this.text = text;
            this.at = at;
        }

        private void need(long bytes) {
            if (text.length() - at < bytes) {
                throw run.error("Missing bytes in input.");
            }
        }

        private long signed(int bytes) {
            need(bytes);
            long number = text.array()[at++];
            for (var more = 1; more < bytes; more++) {
                number = number << 8 | text.at(at++);
            }
            return number;
        }

        private long unsigned(int bytes) {
            return signed(bytes) & (1L << 8 * bytes) - 1;
        }

        private LuaString string(long length) {
            need(length);
            run.allocate(40 + length);
            at += (int) length;
            return LuaString.copyOf(text.array(), at - (int) length, at);
        }

        private LuaTable array(long length, int depth) {
            run.allocate(64);
            var table = new LuaTable();
            for (var index = 1; index <= length; index++) {
                run.allocate(24);
                table.set(index, value(depth + 1));
            }
            return table;
        }

        private LuaTable map(long entries, int depth) {
            run.allocate(64);
            var table = new LuaTable();
            for (var entry = 0L; entry < entries; entry++) {
                var key = value(depth + 1);
                Operators.setRaw(run, table, key, value(depth + 1));
            }
            return table;
        }

        private Object value(int depth) {
            if (depth > DEEPEST_INPUT) {
                throw run.error("Bad data format in input.");
            }
            run.step();
            need(1);
            var kind = text.at(at++);
            return switch (kind) {
                case 0xc0 -> Nil.NIL;
                case 0xc2 -> Boolean.FALSE;
                case 0xc3 -> Boolean.TRUE;
                case 0xca -> (double) Float.intBitsToFloat((int) signed(4));
                case 0xcb -> Double.longBitsToDouble(signed(8));
                case 0xcc -> (double) unsigned(1);
                case 0xcd -> (double) unsigned(2);
                case 0xce -> (double) unsigned(4);
                case 0xcf -> {
                    var number = signed(8);
                    yield number >= 0 ? (double) number : (number >>> 1 | number & 1) * 2.0;
                }
                case 0xd0 -> (double) signed(1);
                case 0xd1 -> (double) signed(2);
                case 0xd2 -> (double) signed(4);
                case 0xd3 -> (double) signed(8);
                case 0xd9 -> string(unsigned(1));
                case 0xda -> string(unsigned(2));
                case 0xdb -> string(unsigned(4));
                case 0xdc -> array(unsigned(2), depth);
                case 0xdd -> array(unsigned(4), depth);
                case 0xde -> map(unsigned(2), depth);
                case 0xdf -> map(unsigned(4), depth);
                default -> {
                    if (kind < 0x80) {
                        yield (double) kind;
                    } else if (kind >= 0xe0) {
                        yield (double) (byte) kind;
                    } else if (kind < 0x90) {
                        yield map(kind & 0xf, depth);
                    } else if (kind < 0xa0) {
                        yield array(kind & 0xf, depth);
                    } else if (kind < 0xc0) {
                        yield string(kind & 0x1f);
                    }
                    throw run.error("Bad data format in input.");
                }
            };
        }
    }
}
