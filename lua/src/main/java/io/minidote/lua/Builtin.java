package io.minidote.lua;

/// A function written in Java.
public final class Builtin extends LuaFunction {

    /// The code of a built-in function.
    @FunctionalInterface
    public interface Body {
        /// @return one value, or several by [Arguments#results]
        Object call(Arguments arguments);
    }

    private final Body body;

    public Builtin(Body body) {
        this.body = body;
    }

    @Override
    Object call(LuaRun run, Object[] arguments) {
        run.step();
        return body.call(new Arguments(run, arguments));
    }

    /// A library as scripts see it: nothing in it can be changed.
    public static LuaTable library(Object... namesAndValues) {
        var table = new LuaTable();
        for (var at = 0; at < namesAndValues.length; at += 2) {
            var value = namesAndValues[at + 1];
            table.set(
                    (String) namesAndValues[at],
                    value instanceof Body body ? new Builtin(body) : value);
        }
        return table.seal();
    }
}
