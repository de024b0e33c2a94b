package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.redis.command.ScriptHash;
import io.minidote.lua.Chunk;
import io.minidote.lua.LuaString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// The scripts that ran here lately, parsed, by the SHA1 of their text.
///
/// EVAL puts its script here, so that EVALSHA finds it at this replica. What SCRIPT LOAD loads is
/// also replicated data, in a [TextBucket].
public final class ScriptCache {

    private static final int MOST = 1_000;

    /// A script heavier than all of these together is parsed each time.
    private static final long MOST_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /// @param name its hash, as errors show it
    /// @param flags as its first line says, `#!lua flags=no-writes`
    record Script(Bytes text, Bytes hash, String name, Chunk chunk, ScriptFlags flags) {
        long weight() {
            return text.length() + chunk.weight();
        }
    }

    private final Map<Bytes, Script> scripts = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    static Bytes hash(Bytes text) {
        return ScriptHash.of(text);
    }

    synchronized Optional<Script> find(Bytes hash) {
        return Optional.ofNullable(scripts.get(hash));
    }

    /// @throws io.minidote.lua.LuaError where it is no Lua
    /// @throws IllegalArgumentException where its first line says what no script can
    Script add(Bytes text) {
        var hash = hash(text);
        var known = find(hash);
        if (known.isPresent()) {
            return known.get();
        }
        var flags = ScriptFlags.of(text);
        var chunk = parse(text, "user_script");
        var script = new Script(text, hash, hash.text(), chunk, flags);
        put(script);
        return script;
    }

    static Chunk parse(Bytes text, String name) {
        FreeHeap.require(5L * text.length()); // a long literal is copied several times
        return Chunk.parse(LuaString.owning(text.toArray()), name, FreeHeap::require);
    }

    private synchronized void put(Script script) {
        if (scripts.put(script.hash(), script) == null) {
            bytes += script.weight();
        }
        var oldest = scripts.values().iterator();
        while (scripts.size() > MOST || bytes > MOST_BYTES) {
            bytes -= oldest.next().weight();
            oldest.remove();
        }
    }

    synchronized void clear() {
        scripts.clear();
        bytes = 0;
    }

    public synchronized int size() {
        return scripts.size();
    }
}
