package io.minidote.doors.redis.script;

import static io.minidote.doors.redis.script.Scripts.MANAGING;
import static io.minidote.doors.redis.script.Scripts.RUNNING;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.data.Dumps;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.rdb.RedisPayload;
import io.minidote.doors.redis.script.Library.Unloadable;
import io.minidote.lua.LuaRun;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// FUNCTION and FCALL: scripts with names, kept in libraries at all replicas.
///
/// A library is loaded anew for each call, so its functions share no variables from one call to the
/// next: such a variable would have another value at each replica.
public final class Functions {

    private static final Answer NOT_FOUND = Answer.error("Library not found");

    public static final List<Command> COMMANDS =
            List.of(
                    RUNNING.write(
                            "fcall function numkeys [key …] [argument …]",
                            Manner.RUNS_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.CHANGED),
                            "Calls a function.",
                            Scripts.CONCURRENT,
                            (writing, request) -> call(writing, request, true),
                            Trait.CALLS_FUNCTION,
                            Trait.ONLY_READS.when(Functions::onlyReads)),
                    RUNNING.write(
                            "fcall_ro function numkeys [key …] [argument …]",
                            Manner.RUNS_READING_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.READ),
                            "Calls a function that only reads.",
                            Scripts.CONCURRENT,
                            (writing, request) -> call(writing, request, false),
                            Trait.CALLS_FUNCTION,
                            Trait.ONLY_READS),
                    MANAGING.container("function", "Manages libraries of functions."),
                    MANAGING.help("function"),
                    Scripts.managing(
                            "function|load [REPLACE] code",
                            "Loads a library at all replicas, and returns its name.",
                            "of two libraries with one name the newer wins",
                            Functions::load,
                            Trait.MANAGES_FUNCTIONS,
                            Fact.categories("write")),
                    Scripts.showing(
                            "function|list [LIBRARYNAME pattern] [WITHCODE]",
                            "Lists libraries and their functions.",
                            Functions::list,
                            Trait.MANAGES_FUNCTIONS),
                    Scripts.managing(
                            "function|delete library",
                            "Deletes a library at all replicas.",
                            "a library that is loaded at the same time stays",
                            Functions::delete,
                            Trait.MANAGES_FUNCTIONS,
                            Fact.categories("write")),
                    Scripts.managing(
                            "function|flush [ASYNC|SYNC]",
                            "Deletes all libraries at all replicas.",
                            "a library that is loaded at the same time stays",
                            Functions::flush,
                            Trait.MANAGES_FUNCTIONS,
                            Fact.categories("write")),
                    Scripts.showing(
                            "function|dump",
                            "Returns all libraries as bytes that Redis reads, too.",
                            (context, _) ->
                                    new Answer.Bulk(
                                            RedisPayload.writeLibraries(
                                                    List.copyOf(
                                                            FunctionLibraries.all(context)
                                                                    .values()))),
                            Trait.MANAGES_FUNCTIONS),
                    Scripts.managing(
                            "function|restore payload [FLUSH|APPEND|REPLACE]",
                            "Loads the libraries of FUNCTION DUMP, also of Redis's.",
                            "of two libraries with one name the newer wins",
                            Functions::restore,
                            Trait.MANAGES_FUNCTIONS,
                            Fact.categories("write")),
                    Scripts.showing(
                            "function|stats",
                            "Tells how many libraries and functions there are.",
                            (context, _) -> stats(context),
                            Trait.MANAGES_FUNCTIONS),
                    Scripts.kill(
                            "function|kill",
                            "Stops the function that runs; nothing of it happens."));

    private Functions() {}

    // --- libraries

    private static Answer load(Writing writing, Request request) {
        var replace = request.size() == 4 && request.keyword(2).equals("REPLACE");
        if (request.size() > 3 && !replace) {
            return Answer.error("Unknown option given: " + request.word(2).text());
        }
        var isNew = !writing.conditions().isLoad();
        return load(writing, request, request.word(request.size() - 1), replace, isNew);
    }

    private static Answer restore(Writing writing, Request request) {
        var policy = request.size() == 3 ? "APPEND" : request.keyword(3);
        if (request.size() > 4) {
            return Errors.wrongSubcommand(request);
        }
        if (!List.of("FLUSH", "APPEND", "REPLACE").contains(policy)) {
            return Answer.error(
                    "Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        }
        if (!RedisPayload.isWhole(request.word(2))) {
            return Dumps.NOT_WHOLE;
        }
        var libraries = RedisPayload.readLibraries(request.word(2));
        if (libraries.isEmpty()) {
            return Answer.error("given type is not a function");
        }
        if (policy.equals("FLUSH")) {
            removeAll(writing);
        }
        for (var code : libraries.get()) {
            if (load(writing, request, code, policy.equals("REPLACE"), false)
                    instanceof Answer.Failure failure) {
                return failure;
            }
        }
        return Answer.OK;
    }

    /// @param isNew false for the library of a dump or an import, which may have been stored with a
    ///   flaw
    private static Answer load(
            Writing writing, Request request, Bytes code, boolean replace, boolean isNew) {
        Library library;
        try {
            library = Library.examine(code, ScriptContext.of(request));
        } catch (Unloadable why) {
            return why.answer();
        }
        if (isNew && library.flaw().isPresent()) {
            return Answer.error(library.flaw().get());
        }
        var context = ReadContext.of(writing);
        if (!replace && FunctionLibraries.code(context, library.name()).isPresent()) {
            return Answer.error("Library '%s' already exists".formatted(library.name()));
        }
        var owners = FunctionLibraries.owners(context);
        for (var function : library.functions().keySet()) {
            if (!owners.getOrDefault(function, library.name()).equals(library.name())) {
                return Answer.error("Function %s already exists".formatted(function));
            }
        }
        FunctionLibraries.remove(writing, library.name());
        FunctionLibraries.add(writing, library.name(), code, library.functions().keySet());
        return Answer.bulk(library.name());
    }

    private static Answer delete(Writing writing, Request request) {
        var name = request.word(2).text();
        if (FunctionLibraries.code(ReadContext.of(writing), name).isEmpty()) {
            return NOT_FOUND;
        }
        FunctionLibraries.remove(writing, name);
        return Answer.OK;
    }

    private static Answer flush(Writing writing, Request request) {
        if (request.size() > 3
                || request.size() == 3 && !List.of("ASYNC", "SYNC").contains(request.keyword(2))) {
            return Answer.error("FUNCTION FLUSH only supports SYNC|ASYNC option");
        }
        removeAll(writing);
        return Answer.OK;
    }

    private static void removeAll(Writing writing) {
        FunctionLibraries.all(ReadContext.of(writing))
                .keySet()
                .forEach(name -> FunctionLibraries.remove(writing, name));
    }

    // --- looking

    private static Answer list(ReadContext context, Request request) {
        var withCode = false;
        var pattern = Bytes.of("*");
        for (var at = 2; at < request.size(); at++) {
            switch (request.keyword(at)) {
                case "WITHCODE" -> withCode = true;
                case "LIBRARYNAME" -> {
                    if (++at == request.size()) {
                        return Answer.error("library name argument was not given");
                    }
                    pattern = request.word(at);
                }
                default -> {
                    return Answer.error("Unknown argument " + request.word(at).text());
                }
            }
        }
        var glob = Glob.exact(pattern);
        var libraries = FunctionLibraries.all(context);
        libraries.keySet().removeIf(name -> !glob.matches(Bytes.of(name)));
        return describe(libraries, request, withCode);
    }

    /// Runs the libraries on another thread, because each may take up to its time limit.
    private static Answer describe(
            Map<String, Bytes> libraries, Request request, boolean withCode) {
        return new Answer.Apart(() ->
                Answer.list(
                        libraries.entrySet(),
                        each -> describe(each.getKey(), each.getValue(), request, withCode)));
    }

    private static Optional<Library> examine(Bytes code, Request request) {
        try {
            return Optional.of(Library.examine(code, ScriptContext.of(request)));
        } catch (Unloadable unusable) {
            return Optional.empty(); // it was loaded by a replica that allows more
        }
    }

    private static Answer describe(String name, Bytes code, Request request, boolean withCode) {
        var functions = new ArrayList<Answer>();
        for (var function :
                examine(code, request).map(Library::functions).orElse(Map.of()).values()) {
            var about = new LinkedHashMap<String, Answer>();
            about.put("name", Answer.bulk(function.name()));
            about.put(
                    "description",
                    function.description().isEmpty()
                            ? Answer.NIL
                            : Answer.bulk(function.description()));
            about.put("flags", Answer.statuses(function.flags()));
            functions.add(Answer.pairs(about));
        }
        var about = new LinkedHashMap<String, Answer>();
        about.put("library_name", Answer.bulk(name));
        about.put("engine", Answer.bulk(Library.ENGINE));
        about.put("functions", new Answer.Many(functions));
        if (withCode) {
            about.put("library_code", new Answer.Bulk(code));
        }
        return Answer.pairs(about);
    }

    private static Answer stats(ReadContext context) {
        var libraries = FunctionLibraries.all(context);
        var functions = FunctionLibraries.owners(context).size();
        var lua = new LinkedHashMap<String, Answer>();
        lua.put("libraries_count", Answer.number(libraries.size()));
        lua.put("functions_count", Answer.number(functions));
        var engines = new LinkedHashMap<String, Answer>();
        engines.put(Library.ENGINE, Answer.pairs(lua));
        var stats = new LinkedHashMap<String, Answer>();
        stats.put("running_script", Answer.NIL);
        stats.put("engines", Answer.pairs(engines));
        return Answer.pairs(stats);
    }

    // --- calling

    /// Whether the function of an FCALL has the flag `no-writes`.
    static boolean onlyReads(ReadContext context, Request request) {
        var name = request.word(1).text();
        return FunctionLibraries.codeWith(context, name)
                .flatMap(code -> examine(code, request))
                .flatMap(library -> library.function(name))
                .filter(function -> !function.writes())
                .isPresent();
    }

    private static Answer call(Writing writing, Request request, boolean writes) {
        var name = request.word(1).text();
        var context = ReadContext.of(writing);
        var code = FunctionLibraries.codeWith(context, name);
        if (code.isEmpty()) {
            return Answer.error("Function not found");
        }
        var count = request.word(2).integer();
        if (count.isEmpty()) {
            return Answer.error("Bad number of keys provided");
        }
        var wrong = Scripts.wrongCount(count.getAsLong(), request);
        if (wrong.isPresent()) {
            return wrong.get();
        }
        var host = new ScriptHost();
        var door = ScriptContext.of(request);
        var run = host.newRun(ScriptApi.globalsOfFunctions(), door, door.runningScript().random);
        return door.runningScript()
                .during(writing, run, () -> call(code.get(), run, host, writing, request, writes));
    }

    private static Answer call(
            Bytes code,
            LuaRun run,
            ScriptHost host,
            Writing writing,
            Request request,
            boolean writes) {
        var name = request.word(1).text();
        FunctionRegistry.Function function;
        try {
            function =
                    Library.load(code, ScriptContext.of(request).scripts(), host, run::execute)
                            .function(name)
                            .orElse(null);
        } catch (Unloadable why) {
            return why.answer();
        }
        if (function == null) {
            return Answer.error("Function not found");
        }
        if (function.writes() && !writes) {
            return Answer.error("Can not execute a script with write flag using *_ro command.");
        }
        var work = new ScriptRun(writing, request, function.writes());
        host.work(work);

        var keys = Math.toIntExact(request.word(2).integer().orElseThrow());
        return Scripts.execute(
                () ->
                        run.execute(
                                function.callback(),
                                ScriptApi.keys(request, keys),
                                ScriptApi.arguments(request, keys)),
                work,
                function.name(),
                "user_function");
    }
}
