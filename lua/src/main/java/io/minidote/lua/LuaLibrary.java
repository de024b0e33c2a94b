package io.minidote.lua;

/// Collects the functions and constants of a library.
public final class LuaLibrary {

    private final LuaTable table = new LuaTable();

    public LuaLibrary function(String name, Builtin.Body body) {
        return value(name, new Builtin(body));
    }

    public LuaLibrary value(String name, Object value) {
        table.set(name, value);
        return this;
    }

    /// The library as scripts see it: nothing in it can be changed.
    public LuaTable seal() {
        return table.seal();
    }
}
