package io.minidote.doors.redis.options;

import io.minidote.doors.heap.FreeHeap;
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

    public LuaRun.Limits limits() {
        return new LuaRun.Limits(memoryBytes, LuaRun.Limits.USUAL.coroutines(), FreeHeap::require);
    }
}
