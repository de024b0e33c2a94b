package io.minidote.lua;

import java.util.function.LongConsumer;

/// A parsed script. It never changes, and any number of threads may run it.
public final class Chunk {

    private final Closure.Code main;

    private final long weight;

    private Chunk(Closure.Code main, long weight) {
        this.weight = weight;
        this.main = main;
    }

    /// Parses a script.
    ///
    /// @param name what errors call it: `user_script` in `user_script:3: …`
    /// @throws LuaError where it is no Lua
    public static Chunk parse(LuaString source, String name) {
        return parse(source, name, _ -> {});
    }

    /// @param heap gets the memory of a long script so far, and may end the parsing by throwing
    public static Chunk parse(LuaString source, String name, LongConsumer heap) {
        var lexer = new Lexer(source, name, heap);
        return new Chunk(new Parser(lexer, name).parse(), lexer.weight());
    }

    /// Its approximate memory.
    public long weight() {
        return weight;
    }

    Closure.Code main() {
        return main;
    }
}
