package io.minidote.lua;

import org.jspecify.annotations.Nullable;

/// One call in progress: its local variables, and its position.
final class CallFrame {

    final LuaRun run;

    /// Nothing where a built-in function calls another function.
    final @Nullable Closure function;

    final Object[] slots;

    /// The arguments behind those that have names.
    final Object[] more;

    final @Nullable CallFrame caller;

    /// The line of the last call or error.
    int line;

    /// The call that runs now, if it calls a built-in function.
    @Nullable LuaCall call;

    CallFrame(
            LuaRun run,
            @Nullable Closure function,
            Object[] slots,
            Object[] more,
            @Nullable CallFrame caller) {
        this.run = run;
        this.function = function;
        this.slots = slots;
        this.more = more;
        this.caller = caller;
    }

    /// A run-time error in the script itself, which names the line.
    LuaError error(int line, String message) {
        this.line = line;
        call = null;
        return run.failure(message);
    }

    String position() {
        return function == null ? "" : "%s:%d: ".formatted(function.code.chunk, line);
    }
}
