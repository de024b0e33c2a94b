package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

/// `string`, also reached by the methods of a string.
final class StringLibrary {

    private static final Builtin EACH_MATCH = new Builtin(StringLibrary::eachMatch);

    static final LuaTable TABLE =
            new LuaLibrary()
                    .function("byte", StringLibrary::bytes)
                    .function("char", StringLibrary::ofBytes)
                    .function("dump", StringLibrary::dump)
                    .function("find", arguments -> find(arguments, true))
                    .function("format", Formats::format)
                    .value("gfind", EACH_MATCH)
                    .value("gmatch", EACH_MATCH)
                    .function("gsub", StringLibrary::replace)
                    .function("len", a -> (double) a.string(1).length())
                    .function("lower", a -> inCase(a, 'A', 'Z', 32))
                    .function("match", arguments -> find(arguments, false))
                    .function("rep", StringLibrary::repeat)
                    .function("reverse", StringLibrary::reverse)
                    .function("sub", StringLibrary::part)
                    .function("upper", a -> inCase(a, 'a', 'z', -32))
                    .seal();

    static final LuaTable METATABLE = new LuaLibrary().value("__index", TABLE).seal();

    private static final String SPECIAL = "^$*+?.([%-";

    private StringLibrary() {}

    /// Places count from 1, and negative ones from the end.
    private static long place(long given, int length) {
        return given < 0 ? Math.max(0, given + length + 1) : given;
    }

    private static Object part(Arguments arguments) {
        var text = arguments.string(1);
        var from = Math.max(1, place(arguments.integer(2), text.length()));
        var to = Math.min(text.length(), place(arguments.integer(3, -1), text.length()));
        if (from > to) {
            return LuaString.EMPTY;
        }
        arguments.run.allocate(40 + to - from);
        return text.slice((int) from - 1, (int) to);
    }

    private static Object bytes(Arguments arguments) {
        var text = arguments.string(1);
        var from = place(arguments.integer(2, 1), text.length());
        var to = Math.min(text.length(), place(arguments.integer(3, from), text.length()));
        from = Math.max(1, from);
        if (from > to) {
            return Results.NONE;
        }
        if (to - from >= BaseLibrary.MOST_VALUES) {
            throw arguments.error("stack overflow (string slice too long)");
        }
        var values = new Object[(int) (to - from + 1)];
        for (var at = 0; at < values.length; at++) {
            values[at] = (double) text.at((int) from - 1 + at);
        }
        return Results.of(values);
    }

    private static Object ofBytes(Arguments arguments) {
        arguments.run.allocate(40L + arguments.count());
        var bytes = new byte[arguments.count()];
        for (var at = 0; at < bytes.length; at++) {
            var code = arguments.small(at + 1);
            if (code < 0 || code > 255) {
                throw arguments.bad(at + 1, "invalid value");
            }
            bytes[at] = (byte) code;
        }
        return LuaString.owning(bytes);
    }

    private static Object dump(Arguments arguments) {
        arguments.function(1);
        throw arguments.error("unable to dump given function");
    }

    private static Object inCase(Arguments arguments, int first, int last, int shift) {
        var bytes = arguments.string(1).toArray();
        arguments.run.allocate(40 + bytes.length);
        for (var at = 0; at < bytes.length; at++) {
            if (bytes[at] >= first && bytes[at] <= last) {
                bytes[at] += (byte) shift;
            }
        }
        return LuaString.owning(bytes);
    }

    private static Object reverse(Arguments arguments) {
        var text = arguments.string(1);
        arguments.run.allocate(40 + text.length());
        var bytes = new byte[text.length()];
        for (var at = 0; at < bytes.length; at++) {
            bytes[at] = (byte) text.at(bytes.length - 1 - at);
        }
        return LuaString.owning(bytes);
    }

    private static Object repeat(Arguments arguments) {
        var text = arguments.string(1);
        var times = arguments.small(2);
        if (times <= 0 || text.length() == 0) {
            return LuaString.EMPTY;
        }
        var length = (long) text.length() * times;
        arguments.run.allocate(40 + length);
        var bytes = new byte[Math.toIntExact(length)];
        for (var at = 0; at < bytes.length; at += text.length()) {
            System.arraycopy(text.array(), 0, bytes, at, text.length());
        }
        return LuaString.owning(bytes);
    }

    // --- patterns

    private static Object find(Arguments arguments, boolean wantsPlace) {
        var text = arguments.string(1);
        var pattern = arguments.string(2);
        var start = place(arguments.integer(3, 1), text.length()) - 1;
        var from = (int) Math.clamp(start, 0, text.length());
        if (wantsPlace && (LuaValues.isTrue(arguments.get(4)) || isPlain(pattern))) {
            var found = text.indexOf(pattern, from, arguments.run);
            return found < 0 ? NIL : Results.of(found + 1.0, (double) (found + pattern.length()));
        }
        var anchored = pattern.length() > 0 && pattern.at(0) == '^';
        var matcher = new Pattern(arguments.run, text, pattern);
        for (var at = from; at <= text.length(); at++) {
            var end = matcher.match(at, anchored ? 1 : 0);
            if (end >= 0) {
                if (!wantsPlace) {
                    return Results.of(matcher.allCaptures(at, end));
                }
                var captures =
                        matcher.captures() == 0
                                ? Results.NONE.values()
                                : matcher.allCaptures(at, end);
                return Results.of(
                        Operators.before(at + 1.0, Operators.before((double) end, captures)));
            }
            if (anchored) {
                break;
            }
        }
        return NIL;
    }

    /// Whether a pattern is no more than text; Lua looks only as far as the first byte 0.
    private static boolean isPlain(LuaString pattern) {
        for (var at = 0; at < pattern.length() && pattern.at(at) != 0; at++) {
            if (SPECIAL.indexOf(pattern.at(at)) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static Object eachMatch(Arguments arguments) {
        var text = arguments.string(1);
        var pattern = arguments.string(2);
        var next = new int[1];
        return new Builtin(call -> {
            var matcher = new Pattern(call.run, text, pattern);
            for (var at = next[0]; at <= text.length(); at++) {
                var end = matcher.match(at, 0);
                if (end >= 0) {
                    next[0] = end == at ? end + 1 : end;
                    return Results.of(matcher.allCaptures(at, end));
                }
            }
            next[0] = text.length() + 1;
            return Results.NONE;
        });
    }

    private static Object replace(Arguments arguments) {
        var text = arguments.string(1);
        var pattern = arguments.string(2);
        var replacement = arguments.get(3);
        if (!(LuaValues.isText(replacement)
                || replacement instanceof LuaTable
                || replacement instanceof LuaFunction)) {
            throw arguments.bad(3, "string/function/table expected");
        }
        var most = arguments.small(4, text.length() + 1);
        var anchored = pattern.length() > 0 && pattern.at(0) == '^';
        var matcher = new Pattern(arguments.run, text, pattern);
        var result = new Buffer();
        var at = 0;
        var count = 0;
        while (count < most) {
            var end = matcher.match(at, anchored ? 1 : 0);
            if (end >= 0) {
                count++;
                arguments.run.build(result.size());
                matcher.addReplacement(replacement, at, end, result);
                arguments.run.build(result.size());
            }
            if (end > at) {
                at = end;
            } else if (at < text.length()) {
                result.write(text.at(at++));
            } else {
                break;
            }
            if (anchored) {
                break;
            }
        }
        if (at < text.length()) {
            result.write(text.array(), at, text.length() - at);
        }
        return Results.of(result.finish(arguments.run), (double) count);
    }
}
