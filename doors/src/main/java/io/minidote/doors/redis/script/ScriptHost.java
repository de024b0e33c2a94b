package io.minidote.doors.redis.script;

import io.minidote.lua.Arguments;
import io.minidote.lua.LuaRun;
import io.minidote.lua.LuaTable;
import io.minidote.lua.RedisRandom;
import java.util.Optional;

/// The host of a script's `redis` functions.
final class ScriptHost {

    /// Where a library registers its functions.
    final FunctionRegistry registry = new FunctionRegistry();

    private Optional<ScriptRun> work = Optional.empty();

    /// From now on commands can be called.
    void work(ScriptRun begun) {
        work = Optional.of(begun);
    }

    /// A run at this host, within the limits of a door.
    LuaRun newRun(LuaTable globals, ScriptContext door, RedisRandom random) {
        return new LuaRun(globals, door.options().scripts().limits(), random, this);
    }

    static ScriptHost of(Arguments arguments) {
        return (ScriptHost) arguments.host();
    }

    static ScriptRun work(Arguments arguments) {
        return of(arguments)
                .work
                .orElseThrow(() ->
                        arguments.error("commands can't be called while a library is loaded"));
    }
}
