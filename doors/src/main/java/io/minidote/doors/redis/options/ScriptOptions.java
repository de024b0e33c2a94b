package io.minidote.doors.redis.options;

import io.minidote.doors.heap.FreeHeap;
import io.minidote.lua.Run;
import java.time.Duration;

/// The limits of scripts.
///
/// @param timeout `script.timeout`: how long one may run before other clients get BUSY and can stop
///   it
/// @param memoryBytes `limit.script-memory`: maximum memory of one that runs
public record ScriptOptions(Duration timeout, long memoryBytes) {

    public static final ScriptOptions USUAL =
            new ScriptOptions(Duration.ofSeconds(5), Run.Limits.USUAL.bytes());

    public Run.Limits limits() {
        return new Run.Limits(memoryBytes, Run.Limits.USUAL.coroutines(), FreeHeap::require);
    }
}
