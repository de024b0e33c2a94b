package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.script.ScriptCache.Script;
import io.minidote.lua.LuaError;
import io.minidote.lua.LuaString;
import io.minidote.lua.LuaTable;
import io.minidote.lua.ScriptStopped;
import io.minidote.replica.Writing;
import io.minidote.state.ReservedBuckets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// EVAL and its like. A script is one transaction: it runs on the newest state of this replica, and
/// its effects travel to the others, not its text.
///
/// As in Redis, what a script has done before an error stays. Of one that is stopped, by SCRIPT
/// KILL or a limit, nothing happens.
public final class Scripts {

    private static final CommandGroup SCRIPTING =
            new CommandGroup("scripting", Fact.categories("scripting"));

    /// The commands that run scripts and functions, and those that manage them.
    static final CommandGroup RUNNING =
            new CommandGroup(SCRIPTING, Trait.DECLARES_KEYS, new Fact.Slot(Scripts::slot));

    static final CommandGroup MANAGING = new CommandGroup(SCRIPTING, Trait.FOR_EVERY_SHARD);

    /// The scripts of SCRIPT LOAD, by their hashes.
    private static final TextBucket LOADED = new TextBucket(ReservedBuckets.SCRIPTS);

    static final String CONCURRENT =
            "its effects merge with concurrent ones, command by command; its "
                    + "decisions rest on this replica's state";

    private static final Answer NO_SCRIPT =
            new Answer.Failure("NOSCRIPT No matching script. Please use EVAL.");
    private static final Answer NOT_BUSY =
            new Answer.Failure("NOTBUSY No scripts in execution right now.");

    public static final Answer BUSY =
            new Answer.Failure(
                    "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN"
                            + " NOSAVE.");

    public static final List<Command> COMMANDS =
            List.of(
                    RUNNING.write(
                            "eval script numkeys [key …] [argument …]",
                            Manner.RUNS_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.CHANGED),
                            "Runs a Lua script.",
                            CONCURRENT,
                            (writing, request) -> eval(writing, request, true),
                            Trait.SENDS_SCRIPT,
                            Trait.ONLY_READS.when((_, request) -> onlyReads(request.word(1))),
                            Fact.Differs.RANDOM_NUMBERS),
                    RUNNING.write(
                            "eval_ro script numkeys [key …] [argument …]",
                            Manner.RUNS_READING_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.READ),
                            "Runs a Lua script that only reads.",
                            CONCURRENT,
                            (writing, request) -> eval(writing, request, false),
                            Trait.SENDS_SCRIPT,
                            Trait.ONLY_READS),
                    RUNNING.write(
                            "evalsha sha1 numkeys [key …] [argument …]",
                            Manner.RUNS_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.CHANGED),
                            "Runs a script that was loaded, or run at this replica lately.",
                            CONCURRENT,
                            (writing, request) -> evalKnown(writing, request, true),
                            Trait.NAMES_SCRIPT,
                            Trait.ONLY_READS.when(Scripts::onlyReads),
                            Fact.Differs.RANDOM_NUMBERS),
                    RUNNING.write(
                            "evalsha_ro sha1 numkeys [key …] [argument …]",
                            Manner.RUNS_READING_SCRIPTS,
                            Keys.counted(2).as(KeyAccess.READ),
                            "Runs a script that was loaded, or run at this replica lately, and only"
                                    + " reads.",
                            CONCURRENT,
                            (writing, request) -> evalKnown(writing, request, false),
                            Trait.NAMES_SCRIPT,
                            Trait.ONLY_READS),
                    MANAGING.container("script", "Manages scripts."),
                    MANAGING.help("script"),
                    managing(
                            "script|load script",
                            "Loads a script at all replicas, and returns its SHA1.",
                            "a replica that has not received the script yet answers NOSCRIPT",
                            Scripts::load,
                            Trait.STORES_SCRIPTS),
                    showing(
                            "script|exists sha1 [sha1 …]",
                            "Tells which scripts can be run by their SHA1.",
                            Scripts::exist,
                            Trait.SHOWS_SCRIPTS),
                    showing(
                            "script|show sha1",
                            "Returns the text of a script.",
                            (context, request) ->
                                    text(context, request, request.word(2))
                                            .<Answer>map(Answer.Bulk::new)
                                            .orElse(NO_SCRIPT),
                            Trait.SHOWS_SCRIPTS),
                    managing(
                            "script|flush [ASYNC|SYNC]",
                            "Forgets all scripts at this replica; others keep those that they ran lately.",
                            "a script that is loaded at the same time stays",
                            Scripts::flush,
                            Trait.ONLY_AT_HUBS,
                            Trait.STORES_SCRIPTS),
                    kill("script|kill", "Stops the script that runs; nothing of it happens."));

    private Scripts() {}

    /// A command that stops the script that runs.
    static Command kill(String name, String summary) {
        return MANAGING.row(
                name,
                Manner.STOPS_SCRIPTS,
                Keys.NONE,
                summary,
                "",
                new Command.Action.Talk((_, request) ->
                        ScriptContext.of(request).runningScript().kill() ? Answer.OK : NOT_BUSY),
                Trait.OF_CLIENTS);
    }

    /// Why there can't be so many keys, if so.
    static Optional<Answer> wrongCount(long count, Request request) {
        if (count > request.size() - 3) {
            return Optional.of(Answer.error("Number of keys can't be greater than number of args"));
        }
        return count < 0
                ? Optional.of(Answer.error("Number of keys can't be negative"))
                : Optional.empty();
    }

    /// The [common slot][Slots#common] of the keys that a script declares.
    static int slot(List<Bytes> words) {
        var count = Math.clamp(words.get(2).integer().orElse(0), 0, words.size() - 3);
        return Keys.at(3, 2 + count, 1).slot(words);
    }

    private static boolean onlyReads(ReadContext context, Request request) {
        return text(context, request, request.word(1)).filter(Scripts::onlyReads).isPresent();
    }

    private static boolean onlyReads(Bytes text) {
        try {
            return !ScriptFlags.of(text).writes();
        } catch (IllegalArgumentException wrong) {
            return true; // it will be refused
        }
    }

    // --- known scripts

    static Optional<Bytes> text(ReadContext context, Request request, Bytes given) {
        var hash = lower(given);
        return ScriptContext.of(request)
                .scripts()
                .find(hash)
                .map(Script::text)
                .or(() -> LOADED.find(context, hash));
    }

    private static Answer load(Writing writing, Request request) {
        return parse(
                request,
                request.word(2),
                script -> {
                    if (LOADED.find(ReadContext.of(writing), script.hash()).isEmpty()) {
                        LOADED.put(writing, script.hash(), script.text());
                    }
                    return new Answer.Bulk(script.hash());
                });
    }

    /// Caches the script of an EVAL that another replica will run, so that EVALSHA finds it here.
    ///
    /// @return false for an EVALSHA whose script has to be [shared][#share] first
    public static boolean prepareForLeader(Request request, ReadContext context) {
        var command = request.command();
        if (command.has(Trait.SENDS_SCRIPT)) {
            try {
                var _ = parse(request, request.word(1), _ -> Answer.OK);
            } catch (HeapFull _) {
                // The leader has the text, and a later EVALSHA gets NOSCRIPT.
            }
        }
        return !command.has(Trait.NAMES_SCRIPT)
                || LOADED.find(context, lower(request.word(1))).isPresent();
    }

    /// Loads the cached script of an EVALSHA at all replicas. Its text then travels once, and not
    /// with each call.
    public static void share(Writing writing, Request request) {
        var context = ReadContext.of(writing);
        if (!prepareForLeader(request, context)) {
            text(context, request, request.word(1))
                    .ifPresent(text -> LOADED.put(writing, lower(request.word(1)), text));
        }
    }

    static Bytes lower(Bytes hash) {
        return Bytes.of(hash.text().toLowerCase(Locale.ROOT));
    }

    private static Answer exist(ReadContext context, Request request) {
        return Answer.list(
                request.from(2), hash -> Answer.flag(text(context, request, hash).isPresent()));
    }

    private static Answer flush(Writing writing, Request request) {
        if (request.size() > 3
                || request.size() == 3 && !List.of("ASYNC", "SYNC").contains(request.keyword(2))) {
            return Answer.error("SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        ScriptContext.of(request).scripts().clear();
        LOADED.all(ReadContext.of(writing)).keySet().forEach(hash -> LOADED.remove(writing, hash));
        return Answer.OK;
    }

    private static Answer parse(
            Request request, Bytes text, java.util.function.Function<Script, Answer> then) {
        Script script;
        try {
            script = ScriptContext.of(request).scripts().add(text);
        } catch (LuaError error) {
            return Answer.error(
                    "Error compiling script (new function): " + ScriptReplies.text(error));
        } catch (IllegalArgumentException wrong) {
            return Answer.error(String.valueOf(wrong.getMessage()));
        }
        return then.apply(script);
    }

    // --- running

    private static Answer eval(Writing writing, Request request, boolean writes) {
        return parse(request, request.word(1), script -> run(writing, request, script, writes));
    }

    private static Answer evalKnown(Writing writing, Request request, boolean writes) {
        var known = ScriptContext.of(request).scripts().find(request.word(1));
        if (known.isPresent()) {
            return run(writing, request, known.get(), writes); // nearly always
        }
        return text(ReadContext.of(writing), request, request.word(1))
                .map(text -> parse(request, text, script -> run(writing, request, script, writes)))
                .orElse(NO_SCRIPT);
    }

    private static Answer run(Writing writing, Request request, Script script, boolean writes) {
        var count = request.word(2).integer();
        if (count.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var wrong = wrongCount(count.getAsLong(), request);
        if (wrong.isPresent()) {
            return wrong.get();
        }

        var keys = (int) count.getAsLong();
        var work = new ScriptRun(writing, request, writes && script.flags().writes());
        var host = new ScriptHost();
        host.work(work);
        var door = ScriptContext.of(request);
        var run = host.newRun(ScriptApi.globals(request, keys), door, door.runningScript().random);
        return door.runningScript()
                .during(
                        writing,
                        run,
                        () ->
                                execute(
                                        () -> run.execute(script.chunk()),
                                        work,
                                        script.name(),
                                        "user_script"));
    }

    /// Turns the outcome of a script into its answer.
    ///
    /// @param name what errors call it
    /// @param source where errors say that it stands
    static Answer execute(Supplier<Object> script, ScriptRun work, String name, String source) {
        try {
            var answer =
                    ScriptReplies.toClient(script.get(), work.protocol(), work.limits().bytes());
            return answer instanceof Answer.Failure failure
                    ? new Answer.ScriptFailure(failure)
                    : answer;
        } catch (LuaError error) {
            return new Answer.ScriptFailure(failure(error, name, source));
        } catch (ScriptStopped stopped) {
            return failure(stopped);
        }
    }

    static Answer.Failure failure(ScriptStopped stopped) {
        return new Answer.Failure(
                stopped.why().startsWith("ERR ") ? stopped.why() : "ERR " + stopped.why());
    }

    private static Answer.Failure failure(LuaError error, String name, String source) {
        var message =
                error.value() instanceof LuaTable table
                                && table.get(ScriptReplies.ERROR) instanceof LuaString text
                        ? ScriptReplies.bytes(text).text()
                        : "ERR " + ScriptReplies.text(error);
        return new Answer.Failure(
                "%s script: %s, on @%s:%d.".formatted(message, name, source, error.line()));
    }

    static Command showing(String usage, String summary, Command.Reading reading, Fact... facts) {
        return MANAGING.read(usage, Manner.LOADS_SCRIPTS, Keys.NONE, summary, reading, facts);
    }

    static Command managing(
            String usage,
            String summary,
            String concurrent,
            Command.Changing change,
            Fact... facts) {
        return MANAGING.write(
                usage, Manner.LOADS_SCRIPTS, Keys.NONE, summary, concurrent, change, facts);
    }
}
