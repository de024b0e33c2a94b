package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

/// Rules for all values: their types, and conversions between strings and numbers.
final class LuaValues {

    private LuaValues() {}

    static String type(Object value) {
        return switch (value) {
            case Nil _ -> "nil";
            case Boolean _ -> "boolean";
            case Double _ -> "number";
            case LuaString _ -> "string";
            case LuaTable _ -> "table";
            case LuaFunction _ -> "function";
            case Coroutine _ -> "thread";
            default -> "userdata";
        };
    }

    static boolean isTrue(Object value) {
        return value != NIL && value != Boolean.FALSE;
    }

    static Object truth(boolean value) {
        return value ? Boolean.TRUE : Boolean.FALSE;
    }

    /// A string as it is, a number in its digits.
    static LuaString text(Object value) {
        return value instanceof LuaString string ? string : Numbers.format((Double) value);
    }

    static boolean isText(Object value) {
        return value instanceof LuaString || value instanceof Double;
    }

    /// The number that a value is or spells, else nil.
    static Object number(Object value) {
        return value instanceof LuaString string
                ? Numbers.parse(string)
                : value instanceof Double ? value : NIL;
    }

    static boolean equal(Object a, Object b) {
        if (a == b) {
            return !(a instanceof Double number && number.isNaN());
        }
        if (a instanceof Double x && b instanceof Double y) {
            return x.doubleValue() == y.doubleValue();
        }
        return a instanceof LuaString && a.equals(b);
    }

    /// A value that has no text of its own, as `tostring` shows it.
    static String identity(Object value) {
        return "%s: 0x%014x"
                .formatted(
                        type(value),
                        0x7f0000000000L + ((long) System.identityHashCode(value) << 4));
    }
}
