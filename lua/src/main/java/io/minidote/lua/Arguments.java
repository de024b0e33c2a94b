package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

/// The arguments of a built-in function. Places count from 1; a value of the wrong type ends in the
/// error that Lua has for it.
public final class Arguments {

    final LuaRun run;
    private final Object[] values;

    Arguments(LuaRun run, Object[] values) {
        this.run = run;
        this.values = values;
    }

    public int count() {
        return values.length;
    }

    /// All of them. The array belongs to the function that was called.
    public Object[] all() {
        return values;
    }

    /// The value at a place; nil where there is none.
    public Object get(int place) {
        return place <= values.length ? values[place - 1] : NIL;
    }

    public static Object results(Object... values) {
        return Results.of(values);
    }

    boolean isNone(int place) {
        return get(place) == NIL;
    }

    /// What the host gave the run.
    public Object host() {
        return run.host();
    }

    /// An error with any value, such as a table.
    public LuaError raise(Object value) {
        return run.raise(value);
    }

    /// An error that names the line that called the function.
    public LuaError error(String message) {
        return run.error(message);
    }

    LuaError bad(int place, String why) {
        return run.badArgument(place, why);
    }

    private LuaError wrongType(int place, String expected) {
        return bad(
                place,
                "%s expected, got %s"
                        .formatted(
                                expected,
                                place <= values.length ? LuaValues.type(get(place)) : "no value"));
    }

    Object any(int place) {
        if (place > values.length) {
            throw bad(place, "value expected");
        }
        return get(place);
    }

    public LuaString string(int place) {
        if (LuaValues.isText(get(place))) {
            return LuaValues.text(get(place));
        }
        throw wrongType(place, "string");
    }

    LuaString string(int place, LuaString otherwise) {
        return isNone(place) ? otherwise : string(place);
    }

    public double number(int place) {
        if (LuaValues.number(get(place)) instanceof Double number) {
            return number;
        }
        throw wrongType(place, "number");
    }

    long integer(int place) {
        return Numbers.toLong(number(place));
    }

    long integer(int place, long otherwise) {
        return isNone(place) ? otherwise : integer(place);
    }

    int small(int place) {
        return (int) integer(place);
    }

    int small(int place, int otherwise) {
        return isNone(place) ? otherwise : small(place);
    }

    public LuaTable table(int place) {
        if (get(place) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(place, "table");
    }

    LuaFunction function(int place) {
        if (get(place) instanceof LuaFunction function) {
            return function;
        }
        throw wrongType(place, "function");
    }
}
