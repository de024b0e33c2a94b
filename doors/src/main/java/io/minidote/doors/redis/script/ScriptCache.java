package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.base.ScriptHash;
import io.minidote.budget.Account;
import io.minidote.budget.Claim;
import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.doors.heap.Charges;
import io.minidote.lua.Chunk;
import io.minidote.lua.LuaString;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The scripts and libraries that ran here lately, parsed.
///
/// EVAL puts its script here, so that EVALSHA finds it at this replica. What SCRIPT LOAD loads is
/// also replicated data, in a [TextBucket].
public final class ScriptCache {

    private static final int MOST = 1_000;

    /// @param name its hash, as errors show it
    /// @param flags as its first line says, `#!lua flags=no-writes`
    record Script(Bytes text, Bytes hash, String name, Chunk chunk, ScriptFlags flags) {
        long weight() {
            return text.length() + chunk.weight();
        }
    }

    private final Shelf scripts;
    private final Shelf libraries;

    public ScriptCache(MemoryBudget budget) {
        scripts = new Shelf(budget);
        libraries = new Shelf(budget);
    }

    static Bytes hash(Bytes text) {
        return ScriptHash.of(text);
    }

    Optional<Script> find(Bytes hash) {
        return Optional.ofNullable(scripts.withHash(hash));
    }

    /// @throws io.minidote.lua.LuaError where it is no Lua
    /// @throws IllegalArgumentException where its first line says what no script can
    Script add(Bytes text) {
        var known = scripts.withText(text);
        return known != null
                ? known
                : scripts.add(parse(text, ScriptFlags.of(text), "user_script"));
    }

    /// @throws io.minidote.lua.LuaError if the code is no Lua
    Chunk library(Bytes code) {
        var known = libraries.withText(code);
        return (known != null
                        ? known
                        : libraries.add(parse(code, ScriptFlags.USUAL, "user_function")))
                .chunk();
    }

    private static Script parse(Bytes text, ScriptFlags flags, String name) {
        Charges.bytes(5L * text.length()); // a long literal is copied several times
        var chunk = Chunk.parse(LuaString.owning(text.toArray()), name, Charges::bytes);
        var hash = hash(text);
        return new Script(text, hash, hash.text(), chunk, flags);
    }

    /// The texts of the scripts, the least recently used first.
    public List<Bytes> texts() {
        return scripts.texts();
    }

    /// Adds the scripts of another node, as far as there is memory.
    public void adopt(List<Bytes> texts) {
        try (var _ = Charges.open()) {
            texts.forEach(this::add);
        } catch (HeapFull _) {
            // The clients get NOSCRIPT, and send the texts again.
        }
    }

    void clear() {
        scripts.clear();
    }

    /// Drops scripts if the process lacks memory.
    public void trim() {
        scripts.trim();
        libraries.trim();
    }

    /// Gives all memory back.
    public void close() {
        scripts.clear();
        libraries.clear();
    }

    public int size() {
        return scripts.size();
    }

    /// Scripts by hash and by text. The least recently used ones leave.
    private static final class Shelf {
        private final Map<Bytes, Script> byHash = new LinkedHashMap<>(16, 0.75f, true);
        private final Map<Bytes, Bytes> hashes = new HashMap<>();

        /// A script that exceeds its limit is parsed each time.
        private final Account memory;

        Shelf(MemoryBudget budget) {
            memory = budget.open(MemoryBudget.Holder.SCRIPTS, budget.size() / 16);
        }

        synchronized @Nullable Script withHash(Bytes hash) {
            return byHash.get(hash);
        }

        synchronized @Nullable Script withText(Bytes text) {
            var hash = hashes.get(text);
            return hash == null ? null : byHash.get(hash);
        }

        synchronized Script add(Script script) {
            if (byHash.putIfAbsent(script.hash(), script) == null) {
                hashes.put(script.text(), script.hash());
                memory.add(script.weight());
            }
            trim();
            return script;
        }

        synchronized void trim() {
            var oldest = byHash.values().iterator();
            while (byHash.size() > MOST || !memory.fits(Claim.BACKGROUND, 0)) {
                var leaving = oldest.next();
                oldest.remove();
                hashes.remove(leaving.text());
                memory.add(-leaving.weight());
            }
        }

        synchronized void clear() {
            byHash.clear();
            hashes.clear();
            memory.clear();
        }

        synchronized List<Bytes> texts() {
            return byHash.values().stream().map(Script::text).toList();
        }

        synchronized int size() {
            return byHash.size();
        }
    }
}
