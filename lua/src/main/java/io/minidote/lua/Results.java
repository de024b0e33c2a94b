package io.minidote.lua;

import java.util.Arrays;

/// None or several values where an expression has not just one.
record Results(Object[] values) {

    static final Results NONE = new Results(new Object[0]);

    /// One value as it is, any other number of them as a [Results].
    static Object of(Object... values) {
        return values.length == 1 ? values[0] : values.length == 0 ? NONE : new Results(values);
    }

    /// The first of the values, nil if there is none.
    static Object first(Object result) {
        if (result instanceof Results(var values)) {
            return values.length == 0 ? Nil.NIL : values[0];
        }
        return result;
    }

    static Object[] all(Object result) {
        return result instanceof Results(var values) ? values : new Object[] {result};
    }

    /// The first `count` of `some` with all of `result` behind them. It may reuse `some`.
    static Object[] append(Object[] some, int count, Object result) {
        if (result instanceof Results(var values)) {
            var all = Arrays.copyOf(some, count + values.length);
            System.arraycopy(values, 0, all, count, values.length);
            return all;
        }
        var all = some.length == count + 1 ? some : Arrays.copyOf(some, count + 1);
        all[count] = result;
        return all;
    }

    static Object[] after(Object[] values, int skipped) {
        return values.length <= skipped
                ? NONE.values
                : Arrays.copyOfRange(values, skipped, values.length);
    }
}
