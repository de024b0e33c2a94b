package io.minidote.lua;

/// The way in which a statement ends, unless it returns values.
enum Signal {
    NEXT,
    BREAK,
    /// The function ends with the call in [LuaRun#next].
    TAIL_CALL
}
