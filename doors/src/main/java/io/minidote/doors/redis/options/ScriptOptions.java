package io.minidote.doors.redis.options;

import io.minidote.budget.Price;
import io.minidote.doors.heap.Charges;
import io.minidote.lua.LuaRun;
import java.time.Duration;

/// The limits of scripts.
///
/// @param timeout `script.timeout`: how long one may run before other clients get BUSY and can stop
///   it
/// @param memoryBytes `limit.script-memory`: maximum memory of one that runs
public record ScriptOptions(Duration timeout, long memoryBytes) {

    public static final ScriptOptions USUAL =
            new ScriptOptions(Duration.ofSeconds(5), LuaRun.Limits.USUAL.bytes());

    /// The limits for the request that runs on this thread.
    public LuaRun.Limits limits() {
        var memory = Charges.current();
        return new LuaRun.Limits(
                memoryBytes,
                LuaRun.Limits.USUAL.coroutines(),
                bytes -> memory.charge(Price.COPY, 0, bytes));
    }
}
