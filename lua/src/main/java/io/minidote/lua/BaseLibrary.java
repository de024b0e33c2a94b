package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import io.minidote.lua.Builtin.Body;

/// The functions that have no table of their own, as far as Redis lets scripts have them.
final class BaseLibrary {

    /// So many values fit on Lua's stack.
    static final int MOST_VALUES = 8000;

    private static final LuaString TO_STRING = LuaString.of("__tostring");
    private static final LuaString METATABLE = LuaString.of("__metatable");
    private static final LuaString ERROR = LuaString.of("err");

    private static final Builtin NEXT = new Builtin(BaseLibrary::next);
    private static final Builtin NEXT_ITEM = new Builtin(BaseLibrary::nextItem);

    private BaseLibrary() {}

    static void addTo(LuaTable globals) {
        add(globals, "assert", BaseLibrary::check);
        add(globals, "collectgarbage", BaseLibrary::collectGarbage);
        add(globals, "error", BaseLibrary::error);
        add(globals, "gcinfo", _ -> 0.0);
        add(globals, "getmetatable", BaseLibrary::metatable);
        add(globals, "ipairs", a -> Results.of(NEXT_ITEM, a.table(1), 0.0));
        add(globals, "load", BaseLibrary::load);
        add(globals, "loadstring", BaseLibrary::loadString);
        globals.set("next", NEXT);
        add(globals, "pairs", a -> Results.of(NEXT, a.table(1), NIL));
        add(globals, "pcall", BaseLibrary::protectedCall);
        add(globals, "rawequal", a -> LuaValues.truth(LuaValues.equal(a.any(1), a.any(2))));
        add(globals, "rawget", BaseLibrary::rawGet);
        add(globals, "rawset", BaseLibrary::rawSet);
        add(globals, "select", BaseLibrary::select);
        add(globals, "setmetatable", BaseLibrary::setMetatable);
        add(globals, "tonumber", BaseLibrary::toNumber);
        add(globals, "tostring", a -> text(a.run, a.any(1)));
        add(globals, "type", a -> LuaString.of(LuaValues.type(a.any(1))));
        add(globals, "unpack", BaseLibrary::unpack);
        add(globals, "xpcall", BaseLibrary::callWithHandler);
        globals.set("_VERSION", LuaString.of("Lua 5.1"));
    }

    private static void add(LuaTable globals, String name, Body body) {
        globals.set(name, new Builtin(body));
    }

    static Object text(LuaRun run, Object value) {
        var handler = Operators.metamethod(value, TO_STRING);
        if (handler != NIL) {
            return Results.first(run.call(handler, value));
        }
        return switch (value) {
            case LuaString string -> string;
            case Double number -> Numbers.format(number);
            case Boolean _, Nil _ -> LuaString.of(value.toString());
            default -> LuaString.of(LuaValues.identity(value));
        };
    }

    // --- errors

    private static Object check(Arguments arguments) {
        if (LuaValues.isTrue(arguments.any(1))) {
            return Results.of(arguments.all());
        }
        throw arguments.error(arguments.string(2, LuaString.of("assertion failed!")).toString());
    }

    private static Object error(Arguments arguments) {
        var level = arguments.small(2, 1);
        var value = arguments.get(1);
        if (level > 0 && LuaValues.isText(value)) {
            var position = LuaString.of(arguments.run.position(level));
            value = Operators.join(arguments.run, new Object[] {position, value}, 0, 2);
        }
        throw arguments.run.raise(value);
    }

    private static Object protectedCall(Arguments arguments) {
        var function = arguments.any(1);
        try {
            return succeeded(arguments.run, function, Results.after(arguments.all(), 1));
        } catch (LuaError failure) {
            // Redis gives the text of an error that one of its commands has answered.
            if (!(failure.value() instanceof LuaTable table)) {
                return Results.of(Boolean.FALSE, failure.value());
            }
            var text = table.get(ERROR);
            return LuaValues.isText(text)
                    ? Results.of(Boolean.FALSE, text)
                    : Results.of(Boolean.FALSE, table, text);
        }
    }

    private static Object callWithHandler(Arguments arguments) {
        var handler = arguments.any(2);
        try {
            return succeeded(arguments.run, arguments.get(1), Results.NONE.values());
        } catch (LuaError failure) {
            return Results.of(
                    Boolean.FALSE, Results.first(arguments.run.call(handler, failure.value())));
        }
    }

    private static Object succeeded(LuaRun run, Object function, Object[] arguments) {
        var before = run.mark();
        try {
            var result = run.call(function, arguments);
            return Results.of(Operators.before(Boolean.TRUE, Results.all(result)));
        } catch (StackOverflowError _) {
            throw run.error("stack overflow");
        } finally {
            run.reset(before);
        }
    }

    // --- tables

    private static Object next(Arguments arguments) {
        var table = arguments.table(1);
        var from = table.placeAfter(arguments.get(2));
        if (from < 0) {
            throw arguments.run.failure("invalid key to 'next'");
        }
        var place = table.nextFrom(from);
        return place < 0 ? NIL : Results.of(table.keyAt(place), table.valueAt(place));
    }

    private static Object nextItem(Arguments arguments) {
        var index = arguments.small(2) + 1;
        var value = arguments.table(1).get(index);
        return value == NIL ? Results.NONE : Results.of((double) index, value);
    }

    private static Object rawGet(Arguments arguments) {
        var table = arguments.table(1);
        return table.get(arguments.any(2));
    }

    private static Object rawSet(Arguments arguments) {
        var table = arguments.table(1);
        arguments.any(2);
        Operators.setRaw(arguments.run, table, arguments.get(2), arguments.any(3));
        return table;
    }

    private static Object metatable(Arguments arguments) {
        var metatable = Operators.metatable(arguments.any(1));
        if (metatable == null) {
            return NIL;
        }
        var hidden = metatable.get(METATABLE);
        return hidden == NIL ? metatable : hidden;
    }

    private static Object setMetatable(Arguments arguments) {
        var table = arguments.table(1);
        var metatable = arguments.get(2);
        if (arguments.count() < 2 || !(metatable instanceof LuaTable || metatable == NIL)) {
            throw arguments.bad(2, "nil or table expected");
        }
        if (Operators.metamethod(table, METATABLE) != NIL) {
            throw arguments.error("cannot change a protected metatable");
        }
        if (table.isReadOnly()) {
            throw arguments.run.failure("Attempt to modify a readonly table");
        }
        table.metatable(metatable instanceof LuaTable given ? given : null);
        return table;
    }

    private static Object unpack(Arguments arguments) {
        var table = arguments.table(1);
        var from = arguments.small(2, 1);
        var to = arguments.isNone(3) ? table.length() : arguments.small(3);
        if (from > to) {
            return Results.NONE;
        }
        if ((long) to - from >= MOST_VALUES - arguments.count()) {
            throw arguments.error("too many results to unpack");
        }
        var values = new Object[to - from + 1];
        for (var at = 0; at < values.length; at++) {
            values[at] = table.get(from + at);
        }
        return Results.of(values);
    }

    private static Object select(Arguments arguments) {
        var count = arguments.count();
        if (arguments.get(1) instanceof LuaString sign && sign.length() > 0 && sign.at(0) == '#') {
            return (double) (count - 1);
        }
        var from = arguments.small(1);
        if (from < 0) {
            from += count;
        } else if (from > count) {
            from = count;
        }
        if (from < 1) {
            throw arguments.bad(1, "index out of range");
        }
        return Results.of(Results.after(arguments.all(), from));
    }

    // --- numbers

    private static Object toNumber(Arguments arguments) {
        var base = arguments.small(2, 10);
        if (base == 10) {
            return LuaValues.number(arguments.any(1));
        }
        var text = arguments.string(1);
        if (base < 2 || base > 36) {
            throw arguments.bad(2, "base out of range");
        }
        return inBase(text.toString(), base);
    }

    /// As C's `strtoul`: what does not fit becomes the largest number.
    private static Object inBase(String text, int base) {
        var digits = text.strip();
        var negative = digits.startsWith("-");
        if (negative || digits.startsWith("+")) {
            digits = digits.substring(1);
        }
        if (base == 16 && (digits.startsWith("0x") || digits.startsWith("0X"))) {
            digits = digits.substring(2);
        }
        if (digits.isEmpty()) {
            return NIL;
        }
        var number = 0L;
        var overflow = false;
        for (var at = 0; at < digits.length(); at++) {
            var digit = Character.digit(digits.charAt(at), base);
            if (digit < 0) {
                return NIL;
            }
            overflow |= Long.compareUnsigned(number, Long.divideUnsigned(-1 - digit, base)) > 0;
            number = number * base + digit;
        }
        var whole = overflow ? -1 : negative ? -number : number;
        return whole >= 0 ? (double) whole : (whole >>> 1 | whole & 1) * 2.0;
    }

    // --- scripts in scripts

    private static Object loadString(Arguments arguments) {
        var source = arguments.string(1);
        return compile(arguments.run, source, arguments.string(2, source));
    }

    private static Object load(Arguments arguments) {
        var function = arguments.function(1);
        var name = arguments.string(2, LuaString.of("=(load)"));
        var source = new Buffer();
        while (true) {
            var piece = Results.first(arguments.run.call(function));
            if (piece == NIL || piece instanceof LuaString text && text.length() == 0) {
                return compile(arguments.run, LuaString.owning(source.toByteArray()), name);
            }
            if (!LuaValues.isText(piece)) {
                return Results.of(NIL, LuaString.of("reader function must return a string"));
            }
            arguments.run.build((long) source.size() + LuaValues.text(piece).length());
            source.writeBytes(LuaValues.text(piece).array());
        }
    }

    private static Object compile(LuaRun run, LuaString source, LuaString name) {
        if (source.length() > 0 && source.at(0) == 0x1b) {
            return Results.of(NIL, LuaString.of("bytecode is not accepted"));
        }
        run.allocate(64 + 40L * source.length());
        try {
            return new Closure(Chunk.parse(source, chunkName(name)).main(), new Cell[0]);
        } catch (LuaError error) {
            return Results.of(NIL, error.value());
        }
    }

    /// What errors call a piece of source: its name, or the first line of its text.
    private static String chunkName(LuaString name) {
        var text = name.toString();
        if (text.startsWith("=") || text.startsWith("@")) {
            return text.substring(1, Math.min(text.length(), 60));
        }
        var line = text.lines().findFirst().orElse("");
        var most = 60 - "[string \"...\"]".length() - 1;
        return line.length() < text.length() || line.length() > most
                ? "[string \"%s...\"]".formatted(line.substring(0, Math.min(line.length(), most)))
                : "[string \"%s\"]".formatted(line);
    }

    private static Object collectGarbage(Arguments arguments) {
        var option = arguments.string(1, LuaString.of("collect")).toString();
        return switch (option) {
            case "collect", "count", "stop", "restart", "setpause", "setstepmul" -> 0.0;
            case "step" -> Boolean.TRUE;
            default -> throw arguments.bad(1, "invalid option '%s'".formatted(option));
        };
    }
}
