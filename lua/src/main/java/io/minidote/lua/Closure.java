package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.util.List;

/// A function of a script, with the variables of outer functions that it uses.
final class Closure extends LuaFunction {

    /// The source of a variable when the function is made.
    ///
    /// @param local whether from a local variable of the function around it, else from one that
    ///   that function has from further out
    record Capture(boolean local, int index) {}

    /// A function as it was parsed.
    static final class Code {

        final String chunk;
        int parameters;
        boolean variadic;

        /// Whether the old variable `arg` holds the arguments behind the named ones.
        int argSlot = -1;

        int slots;
        boolean[] captured = new boolean[0];
        List<Capture> captures = List.of();
        Statement body = Statement.NOTHING;

        Code(String chunk) {
            this.chunk = chunk;
        }
    }

    final Code code;
    final Cell[] cells;

    Closure(Code code, Cell[] cells) {
        this.code = code;
        this.cells = cells;
    }

    /// A call at the end of a function takes its place, so that such calls never overflow the
    /// stack.
    @Override
    Object call(LuaRun run, Object[] arguments) {
        var caller = run.top;
        run.enter();
        try {
            var closure = this;
            var given = arguments;
            while (true) {
                var frame = closure.frame(run, given, caller);
                run.top = frame;
                var outcome = closure.code.body.execute(frame);
                if (outcome != Signal.TAIL_CALL) {
                    return outcome == Signal.NEXT ? Results.NONE : outcome;
                }
                closure = java.util.Objects.requireNonNull(run.next);
                given = run.nextArguments;
                run.next = null;
                run.step();
            }
        } finally {
            run.top = caller;
            run.leave();
        }
    }

    private CallFrame frame(
            LuaRun run, Object[] arguments, @org.jspecify.annotations.Nullable CallFrame caller) {
        var named = code.parameters;
        var slots = new Object[Math.max(code.slots, named)];
        var given = Math.min(arguments.length, named);
        for (var at = 0; at < slots.length; at++) {
            slots[at] = at < given ? arguments[at] : NIL;
        }
        for (var parameter = 0; parameter < named; parameter++) {
            if (code.captured[parameter]) {
                slots[parameter] = new Cell(slots[parameter]);
            }
        }
        var more = code.variadic ? Results.after(arguments, named) : Results.NONE.values();
        if (more.length > 0) {
            run.allocate(8L * more.length);
        }
        if (code.argSlot >= 0) {
            var table = new LuaTable(more.length, 1);
            for (var at = 0; at < more.length; at++) {
                table.set(at + 1, more[at]);
            }
            table.set("n", (double) more.length);
            slots[code.argSlot] = code.captured[code.argSlot] ? new Cell(table) : table;
        }
        return new CallFrame(run, this, slots, more, caller);
    }
}
