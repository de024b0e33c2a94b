package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.lua.Chunk;
import io.minidote.lua.LuaError;
import io.minidote.lua.LuaString;
import io.minidote.lua.LuaTable;
import io.minidote.lua.RedisRandom;
import io.minidote.lua.ScriptStopped;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// A library of functions after its top level has run.
///
/// @param flaw an error that only keeps a client from loading it anew: see [FunctionRegistry#flaw]
record Library(
        String name, Map<String, FunctionRegistry.Function> functions, Optional<String> flaw) {

    static final String ENGINE = "LUA";

    private static final String NAME = "name=";

    /// Why a library can't be loaded, in Redis's words.
    static final class Unloadable extends Exception {
        private static final long serialVersionUID = 1;

        Unloadable(String why) {
            super(why, null, false, false);
        }

        Answer answer() {
            return Answer.error(String.valueOf(getMessage()));
        }
    }

    /// Loads a library only to learn its functions, within a time limit. From any thread.
    static Library examine(Bytes code, ScriptContext door) throws Unloadable {
        var host = new ScriptHost();
        var run = host.newRun(ScriptApi.globalsOfFunctions(), door, new RedisRandom());
        return load(
                code,
                door.scripts(),
                host,
                chunk -> door.runningScript().loading(run, () -> run.execute(chunk)));
    }

    /// @param execute runs the top level, which registers the functions at `host`
    static Library load(Bytes code, ScriptCache cache, ScriptHost host, Consumer<Chunk> execute)
            throws Unloadable {
        var name = name(code);
        try {
            execute.accept(cache.library(code));
        } catch (LuaError error) {
            throw new Unloadable(
                    error.line() == 0
                            ? "Error compiling function: " + ScriptReplies.text(error)
                            : "Error registering functions: " + message(error));
        } catch (ScriptStopped stopped) {
            throw new Unloadable(
                    "Error registering functions: " + Scripts.failure(stopped).error());
        }
        var functions = host.registry.close();
        if (functions.isEmpty()) {
            throw new Unloadable("No functions registered");
        }
        var hasSeveralNames = Shebang.words(code).orElseThrow().size() > 2;
        return new Library(
                name,
                functions,
                hasSeveralNames
                        ? Optional.of(
                                "Invalid metadata value, name argument was given multiple times")
                        : host.registry.flaw());
    }

    /// The function with a name, in any case of its letters.
    Optional<FunctionRegistry.Function> function(String wanted) {
        return Optional.ofNullable(functions.get(wanted))
                .or(() ->
                        functions.values().stream()
                                .filter(each -> each.name().equalsIgnoreCase(wanted))
                                .findFirst());
    }

    /// The name in the first line, `#!lua name=mylib`.
    private static String name(Bytes code) throws Unloadable {
        if (!Shebang.begins(code)) {
            throw new Unloadable("Missing library metadata");
        }
        var words =
                Shebang.words(code).orElseThrow(() -> new Unloadable("Invalid library metadata"));
        var engine = words.getFirst().substring("#!".length());
        if (!engine.equalsIgnoreCase(ENGINE)) {
            throw new Unloadable("Engine '%s' not found".formatted(engine));
        }
        for (var word : words.subList(1, words.size())) {
            if (!word.toLowerCase(Locale.ROOT).startsWith(NAME)) {
                throw new Unloadable("Invalid metadata value given: " + word);
            }
        }
        if (words.size() == 1) {
            throw new Unloadable("Library name was not given");
        }
        var name = words.getLast().substring(NAME.length());
        if (!FunctionRegistry.isName(name)) {
            throw new Unloadable(FunctionRegistry.WRONG_NAME);
        }
        return name;
    }

    private static String message(LuaError error) {
        return error.value() instanceof LuaTable table
                        && table.get(ScriptReplies.ERROR) instanceof LuaString text
                ? text.toString()
                : "ERR " + ScriptReplies.text(error);
    }
}
