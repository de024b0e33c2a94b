package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.access.RequestScope;
import io.minidote.doors.redis.access.RequestSlots;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Action;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.lua.Arguments;
import io.minidote.lua.LuaRun;
import io.minidote.lua.LuaString;
import io.minidote.lua.ScriptStopped;
import io.minidote.replica.Writing;
import io.minidote.shard.Slots;
import java.util.Optional;

/// The context of a script's commands: one transaction in the making, and the database that the
/// script has selected.
final class ScriptRun {

    private static final Answer UNKNOWN = Answer.error("Unknown Redis command called from script");

    private static final Answer NOT_ALLOWED =
            Answer.error("This Redis command is not allowed from script");

    private final Attempt attempt;
    private final ReadContext context;
    private final Request request;
    private final boolean writes;
    private final RespWriter writer;

    private Bytes bucket;

    /// The protocol whose types the script works with.
    private int protocol = RespWriter.RESP2;

    /// A coroutine runs on a thread of its own, but for the same request.
    private final Charges memory = Charges.current();

    private int calls;

    /// The slot of its declared keys and of those that it has used, in a database with shards.
    private int slot;

    /// @param request the EVAL that runs it
    /// @param writes whether its commands may write
    ScriptRun(Writing writing, Request request, boolean writes) {
        attempt = new Attempt(writing);
        context = ReadContext.of(attempt);
        this.request = request;
        this.writes = writes;
        bucket = request.bucket();
        slot = request.door().shards() == null ? Slots.NONE : Scripts.slot(request.from(0));
        writer = new RespWriter(ScriptContext.of(request).options().limits().clientOutput());
    }

    LuaRun.Limits limits() {
        return ScriptContext.of(request).options().scripts().limits();
    }

    int protocol() {
        return protocol;
    }

    void protocol(int chosen) {
        protocol = chosen;
    }

    /// Runs the command that a script calls.
    Object call(Arguments arguments) {
        try (var _ = memory.enter()) {
            var words = words(arguments);
            var command = request.door().commands().asked(words);
            var answer = command.isPresent() ? answer(command.get(), words) : UNKNOWN;
            return ScriptReplies.toScript(answer, protocol, writer);
        }
    }

    private Bytes[] words(Arguments arguments) {
        if (arguments.count() == 0) {
            throw ScriptReplies.refusal(
                    arguments, "Please specify at least one argument for this redis lib call");
        }
        memory.measure();
        var words = new Bytes[arguments.count()];
        for (var at = 0; at < words.length; at++) {
            var value = arguments.get(at + 1);
            if (value instanceof LuaString string) {
                words[at] = ScriptReplies.bytes(string);
            } else if (value instanceof Double number) {
                words[at] = Bytes.of(Doubles.text(number));
            } else {
                throw ScriptReplies.refusal(
                        arguments, "Lua redis lib command arguments must be strings or integers");
            }
        }
        return words;
    }

    private Answer answer(Command command, Bytes[] words) {
        if (command.action() instanceof Action.Refuse(var why)) {
            return rejected(command, why);
        }
        if (command.action() instanceof Action.Contain && words.length > 1) {
            return UNKNOWN; // no subcommand of it
        }
        if (!command.takes(words.length)) {
            return rejected(
                    command,
                    Answer.error("Wrong number of args calling Redis command from script"));
        }
        if (command.manner().flags().contains("noscript")) {
            return rejected(command, NOT_ALLOWED);
        }
        // Each call leaves other things to chance, and the same ones when it is done again.
        var asked =
                new Request(
                        bucket,
                        words,
                        request.seed() + ++calls,
                        request.door(),
                        request.login(),
                        request.reader());
        var refused = refusal(command, asked);
        if (refused.isPresent()) {
            return rejected(command, refused.get());
        }
        if (!writes && command.reading().isEmpty() && command.changing().isPresent()) {
            return rejected(
                    command,
                    Answer.error("Write commands are not allowed from read-only scripts."));
        }
        var door = ScriptContext.of(request);
        door.monitors().showCall(command, asked);
        var began = System.nanoTime();
        var answer = run(command, asked);
        if (Charges.counts()) {
            door.commandStats()
                    .of(command)
                    .countInScript(asked, System.nanoTime() - began, answer, context);
        }
        return answer;
    }

    private Answer rejected(Command command, Answer why) {
        if (Charges.counts()) {
            ScriptContext.of(request).commandStats().rejected(command);
        }
        return why;
    }

    private Answer run(Command command, Request asked) {
        var reading = command.reading();
        if (reading.isPresent()) {
            ScriptContext.of(request).invalidations().reads(command, asked);
            return reading.get().answer(context, asked);
        }
        var changing = command.changing();
        if (changing.isPresent()) {
            return change(command, changing.get(), asked);
        }
        if (command.has(Trait.CHOOSES_DATABASE)) {
            return select(asked);
        }
        var inScript = command.fact(Fact.InScript.class);
        return inScript == null ? NOT_ALLOWED : inScript.reading().answer(context, asked);
    }

    private Optional<Answer> refusal(Command command, Request asked) {
        if (command.has(Trait.ONLY_AT_HUBS)
                && (request.door().isEdge() || attempt.conditions().isForEdge())) {
            return Optional.of(Errors.ONLY_AT_HUBS);
        }
        var foreign = RequestScope.refusal(attempt.conditions().scope(), command, asked);
        if (foreign.isPresent()) {
            return foreign;
        }
        var shards = request.door().shards();
        if (shards != null) {
            var common = RequestSlots.add(slot, command, asked);
            if (!shards.serves(common)) {
                var alone = RequestSlots.add(Slots.NONE, command, asked);
                return Optional.of(
                        Answer.error(
                                alone == Slots.SEVERAL || shards.serves(alone)
                                        ? "Script attempted to access keys that do not hash to the same slot"
                                        : "Script attempted to access a non local key in a cluster node"));
            }
            slot = common;
        }
        // Minidote's own commands can name the bucket of the users, which no right opens.
        if (request.mayEverything() && !command.has(Trait.NAMES_BUCKETS)) {
            return Optional.empty();
        }
        return request.login()
                .flatMap(login -> login.refuses(command, asked, context, Login.Context.LUA));
    }

    /// Whether the user that runs the script may run a command.
    boolean mayCall(Arguments arguments) {
        var words = words(arguments);
        var asked = new Request(bucket, words, 0, request.door(), request.login());
        var command = request.door().commands().asked(words);
        if (command.isEmpty()) {
            throw ScriptReplies.refusal(
                    arguments, "Invalid command passed to redis.acl_check_cmd()");
        }
        return request.login().isEmpty()
                || request.login().get().allows(command.get(), asked, context);
    }

    private Answer change(Command command, Command.Changing changing, Request asked) {
        ScriptContext.of(request).keyEvents().note(attempt, command, asked);
        var answer = attempt.answer(changing, asked);
        if (attempt.hasFailed()) {
            // Half a command can't be undone by itself, so nothing of the script may happen.
            throw new ScriptStopped(
                    answer instanceof Answer.Failure(var error) ? error : "ERR a command failed");
        }
        return answer;
    }

    private Answer select(Request asked) {
        var wrong = Databases.wrongIndex(asked, asked.word(1));
        if (wrong.isPresent()) {
            return wrong.get();
        }
        bucket = Databases.bucket(asked.word(1).integer().getAsLong());
        return Answer.OK;
    }
}
