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
}
