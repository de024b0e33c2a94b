package io.minidote.lua;

/// A value that can be called.
///
/// Most functions have one result, so that is returned as it is; none or several come as a
/// [Results].
public abstract class LuaFunction {

    abstract Object call(LuaRun run, Object[] arguments);
}
