package io.minidote.lua;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.LongConsumer;

/// Keeps a run within its memory.
///
/// What a script allocates is counted; what it drops is not seen. So when half of what was free is
/// used up, the values that the script can still reach are added up.
///
/// The last part of the memory is not given out: a script that comes near the limit would have its
/// values added up for every few that it makes.
final class RunMemory {

    private static final int PARTS = 32;

    private static final int CHECK_EVERY = 1 << 20;

    /// A growing buffer doubles, and is copied at its end.
    private static final int COPIES = 3;

    private final LongConsumer process;

    /// The bytes allocated since the last check of the process, and the size of the buffer that it
    /// was last checked for.
    private long unchecked;

    private long built;

    private final long limit;
    private long untilLook;

    /// @param process see [LuaRun.Limits#heap]
    RunMemory(long limit, LongConsumer process) {
        this.process = process;
        this.limit = limit;
        untilLook = limit / 2;
    }

    void build(long bytes) {
        checkLimit(bytes);
        built = Math.min(built, bytes);
        if (bytes - built >= CHECK_EVERY) {
            built = bytes;
            process.accept(COPIES * bytes);
        }
    }

    private void checkLimit(long bytes) {
        if (bytes > limit) {
            throw new ScriptStopped("not enough memory");
        }
    }

    void allocate(long bytes, LuaRun run) {
        checkLimit(bytes);
        unchecked += bytes;
        if (unchecked >= CHECK_EVERY) {
            process.accept(COPIES * unchecked);
            unchecked = 0;
        }
        untilLook -= bytes;
        if (untilLook < 0) {
            var free = limit - new Reachable().from(run) - bytes;
            if (free < limit / PARTS) {
                throw new ScriptStopped("not enough memory");
            }
            untilLook = free / 2;
        }
    }

    /// Adds up values, each once.
    private static final class Reachable {

        private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        private final ArrayDeque<Object> open = new ArrayDeque<>();
        private long bytes;

        long from(LuaRun run) {
            add(run.globals());
            frames(run.top);
            for (var coroutine : run.coroutines()) {
                frames(coroutine.top());
            }
            while (!open.isEmpty()) {
                switch (open.remove()) {
                    case LuaTable table -> addContent(table);
                    case Closure closure -> {
                        bytes += 40 + 24L * closure.cells.length;
                        for (var cell : closure.cells) {
                            add(cell.value);
                        }
                    }
                    default -> bytes += 40;
                }
            }
            return bytes;
        }

        private void frames(@org.jspecify.annotations.Nullable CallFrame top) {
            for (var frame = top; frame != null; frame = frame.caller) {
                bytes += 64 + 8L * frame.slots.length;
                addAll(frame.slots);
                addAll(frame.more);
            }
        }

        private void addContent(LuaTable table) {
            bytes += table.weight();
            for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
                add(table.keyAt(place));
                add(table.valueAt(place));
            }
            var metatable = table.metatable();
            if (metatable != null) {
                add(metatable);
            }
        }

        private void addAll(Object[] values) {
            for (var value : values) {
                add(value);
            }
        }

        private void add(Object value) {
            switch (value) {
                case Double _ -> bytes += 16;
                case Boolean _, Nil _ -> {}
                case LuaString string -> {
                    if (string.length() < 64) {
                        bytes += 40 + string.length();
                    } else if (seen.add(string)) {
                        bytes += 40L + string.length();
                    }
                }
                case Cell cell -> add(cell.value);
                default -> {
                    if (seen.add(value)) {
                        open.add(value);
                    }
                }
            }
        }
    }
}
