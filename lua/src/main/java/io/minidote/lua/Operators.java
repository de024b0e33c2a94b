package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import org.jspecify.annotations.Nullable;

/// Operators on values of any type, metatables included.
final class Operators {

    static final LuaString CALL = LuaString.of("__call");
    private static final LuaString INDEX = LuaString.of("__index");
    private static final LuaString NEW_INDEX = LuaString.of("__newindex");
    private static final LuaString EQUAL = LuaString.of("__eq");
    private static final LuaString LESS = LuaString.of("__lt");
    private static final LuaString AT_MOST = LuaString.of("__le");
    private static final LuaString CONCATENATE = LuaString.of("__concat");
    private static final LuaString MINUS = LuaString.of("__unm");

    /// An `__index` that leads to itself ends here.
    private static final int LONGEST_CHAIN = 100;

    enum Operator {
        ADD("__add"),
        SUBTRACT("__sub"),
        MULTIPLY("__mul"),
        DIVIDE("__div"),
        MODULO("__mod"),
        POWER("__pow");

        private final LuaString event;

        Operator(String event) {
            this.event = LuaString.of(event);
        }

        double of(double a, double b) {
            return switch (this) {
                case ADD -> a + b;
                case SUBTRACT -> a - b;
                case MULTIPLY -> a * b;
                case DIVIDE -> a / b;
                case MODULO -> a - Math.floor(a / b) * b;
                case POWER -> Math.pow(a, b);
            };
        }
    }

    private Operators() {}

    static @Nullable LuaTable metatable(Object value) {
        return value instanceof LuaTable table
                ? table.metatable()
                : value instanceof LuaString ? StringLibrary.METATABLE : null;
    }

    static Object metamethod(Object value, LuaString event) {
        var metatable = metatable(value);
        return metatable == null ? NIL : metatable.get(event);
    }

    static boolean canIndex(Object value) {
        return value instanceof LuaTable || metamethod(value, INDEX) != NIL;
    }

    // --- tables

    static Object index(LuaRun run, Object from, Object key) {
        var at = from;
        for (var links = 0; links < LONGEST_CHAIN; links++) {
            Object handler;
            if (at instanceof LuaTable table) {
                var value = table.get(key);
                if (value != NIL) {
                    return value;
                }
                handler = metamethod(table, INDEX);
                if (handler == NIL) {
                    return NIL;
                }
            } else {
                handler = metamethod(at, INDEX);
                if (handler == NIL) {
                    throw run.failure("attempt to index a %s value".formatted(LuaValues.type(at)));
                }
            }
            if (handler instanceof LuaFunction function) {
                return Results.first(function.call(run, new Object[] {at, key}));
            }
            at = handler;
        }
        throw run.failure("loop in gettable");
    }

    static void set(LuaRun run, Object into, Object key, Object value) {
        var at = into;
        for (var links = 0; links < LONGEST_CHAIN; links++) {
            Object handler;
            if (at instanceof LuaTable table) {
                handler = table.metatable() == null ? NIL : metamethod(table, NEW_INDEX);
                if (handler == NIL || table.get(key) != NIL) {
                    setRaw(run, table, key, value);
                    return;
                }
            } else {
                handler = metamethod(at, NEW_INDEX);
                if (handler == NIL) {
                    throw run.failure("attempt to index a %s value".formatted(LuaValues.type(at)));
                }
            }
            if (handler instanceof LuaFunction function) {
                function.call(run, new Object[] {at, key, value});
                return;
            }
            at = handler;
        }
        throw run.failure("loop in settable");
    }

    static void setRaw(LuaRun run, LuaTable table, Object key, Object value) {
        if (table.isReadOnly()) {
            throw run.failure("Attempt to modify a readonly table");
        }
        if (key == NIL) {
            throw run.failure("table index is nil");
        }
        if (key instanceof Double number && number.isNaN()) {
            throw run.failure("table index is NaN");
        }
        run.allocate(32);
        table.set(key, value);
    }

    // --- calls

    static Object call(LuaRun run, Object callee, Object[] arguments) {
        if (callee instanceof LuaFunction function) {
            return function.call(run, arguments);
        }
        if (metamethod(callee, CALL) instanceof LuaFunction handler) {
            return handler.call(run, before(callee, arguments));
        }
        throw run.failure("attempt to call a %s value".formatted(LuaValues.type(callee)));
    }

    static Object[] before(Object first, Object[] others) {
        var all = new Object[others.length + 1];
        all[0] = first;
        System.arraycopy(others, 0, all, 1, others.length);
        return all;
    }

    // --- numbers

    /// [Signal#NEXT] where the values allow no arithmetic.
    static Object arithmetic(LuaRun run, Operator operator, Object a, Object b) {
        if (LuaValues.number(a) instanceof Double x && LuaValues.number(b) instanceof Double y) {
            return operator.of(x, y);
        }
        return binary(run, operator.event, a, b);
    }

    static Object minus(LuaRun run, Object value) {
        return LuaValues.number(value) instanceof Double number
                ? (Object) Numbers.negate(number)
                : binary(run, MINUS, value, value);
    }

    private static Object binary(LuaRun run, LuaString event, Object a, Object b) {
        var handler = metamethod(a, event);
        if (handler == NIL) {
            handler = metamethod(b, event);
        }
        return handler == NIL
                ? Signal.NEXT
                : Results.first(call(run, handler, new Object[] {a, b}));
    }

    // --- comparisons

    static boolean equal(LuaRun run, Object a, Object b) {
        if (LuaValues.equal(a, b)) {
            return true;
        }
        if (!(a instanceof LuaTable && b instanceof LuaTable)) {
            return false;
        }
        var handler = common(a, b, EQUAL);
        return handler != NIL
                && LuaValues.isTrue(Results.first(call(run, handler, new Object[] {a, b})));
    }

    /// A comparison asks a metatable only where both values have the same answer to it.
    private static Object common(Object a, Object b, LuaString event) {
        var handler = metamethod(a, event);
        return handler != NIL && LuaValues.equal(handler, metamethod(b, event)) ? handler : NIL;
    }

    static boolean less(LuaRun run, Object a, Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            return x < y;
        }
        if (a instanceof LuaString x && b instanceof LuaString y) {
            return x.compareTo(y) < 0;
        }
        if (sameType(a, b)) {
            var handler = common(a, b, LESS);
            if (handler != NIL) {
                return LuaValues.isTrue(Results.first(call(run, handler, new Object[] {a, b})));
            }
        }
        throw notComparable(run, a, b);
    }

    static boolean atMost(LuaRun run, Object a, Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            return x <= y;
        }
        if (a instanceof LuaString x && b instanceof LuaString y) {
            return x.compareTo(y) <= 0;
        }
        if (sameType(a, b)) {
            var handler = common(a, b, AT_MOST);
            if (handler != NIL) {
                return LuaValues.isTrue(Results.first(call(run, handler, new Object[] {a, b})));
            }
            handler = common(a, b, LESS);
            if (handler != NIL) {
                return !LuaValues.isTrue(Results.first(call(run, handler, new Object[] {b, a})));
            }
        }
        throw notComparable(run, a, b);
    }

    private static boolean sameType(Object a, Object b) {
        return LuaValues.type(a).equals(LuaValues.type(b));
    }

    private static LuaError notComparable(LuaRun run, Object a, Object b) {
        var first = LuaValues.type(a);
        var second = LuaValues.type(b);
        return run.failure(
                first.charAt(2) == second.charAt(2)
                        ? "attempt to compare two %s values".formatted(first)
                        : "attempt to compare %s with %s".formatted(first, second));
    }

    // --- strings

    /// Joins values that are not both strings or numbers; [Signal#NEXT] where no metatable does.
    static Object concatenate(LuaRun run, Object a, Object b) {
        return binary(run, CONCATENATE, a, b);
    }

    /// Joins strings and numbers.
    static LuaString join(LuaRun run, Object[] values, int from, int to) {
        var texts = new LuaString[to - from];
        var length = 0L;
        for (var at = from; at < to; at++) {
            texts[at - from] = LuaValues.text(values[at]);
            length += texts[at - from].length();
        }
        run.allocate(40 + length);
        var bytes = new byte[(int) length];
        var place = 0;
        for (var text : texts) {
            System.arraycopy(text.array(), 0, bytes, place, text.length());
            place += text.length();
        }
        return LuaString.owning(bytes);
    }
}
