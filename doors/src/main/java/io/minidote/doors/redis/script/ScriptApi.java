package io.minidote.doors.redis.script;

import static io.minidote.doors.redis.script.ScriptReplies.refusal;

import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.lua.Arguments;
import io.minidote.lua.Globals;
import io.minidote.lua.LuaLibrary;
import io.minidote.lua.LuaString;
import io.minidote.lua.LuaTable;
import io.minidote.lua.Nil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The global variables of a script: Lua's own, `redis`, `KEYS` and `ARGV`.
final class ScriptApi {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptApi.class);

    /// A longer message of `redis.log` is cut.
    private static final int LONGEST_LOG = 1 << 16;

    /// The position of the keys in EVAL and FCALL.
    private static final int FIRST_KEY = 3;

    /// The origin of `os.clock`, by [System#nanoTime].
    private static final long LOADED = System.nanoTime();

    /// The Valkey whose commands scripts can use.
    private static final String VALKEY_VERSION = "9.1.0";

    private static final double DEBUG = 0;
    private static final double VERBOSE = 1;
    private static final double NOTICE = 2;
    private static final double WARNING = 3;

    private static final LuaString KEYS = LuaString.of("KEYS");
    private static final LuaString ARGV = LuaString.of("ARGV");
    private static final LuaString SELF = LuaString.of("_G");

    private static final LuaTable REDIS = library().seal();

    /// What the functions of a library have; they register themselves by it.
    private static final LuaTable FUNCTION_REDIS =
            library().function("register_function", FunctionRegistry::register).seal();

    private static final LuaTable GUARD =
            new LuaLibrary().function("__index", ScriptApi::missing).seal();

    /// As they are before a run adds its own.
    private static final LuaTable SHARED = shared(REDIS);

    private static final LuaTable OF_FUNCTIONS = shared(FUNCTION_REDIS).seal();

    private ScriptApi() {}

    private static LuaLibrary library() {
        return new LuaLibrary()
                .function("call", ScriptApi::call)
                .function("pcall", arguments -> ScriptHost.work(arguments).call(arguments))
                .function("error_reply", ScriptApi::errorReply)
                .function("status_reply", ScriptApi::statusReply)
                .function("sha1hex", ScriptApi::sha1)
                .function("log", ScriptApi::log)
                .function("setresp", ScriptApi::chooseProtocol)
                .function("replicate_commands", _ -> true)
                .function("set_repl", ScriptApi::chooseReplication)
                .function("breakpoint", _ -> false)
                .function("debug", _ -> Arguments.results())
                .function(
                        "acl_check_cmd", arguments -> ScriptHost.work(arguments).mayCall(arguments))
                .value("LOG_DEBUG", DEBUG)
                .value("LOG_VERBOSE", VERBOSE)
                .value("LOG_NOTICE", NOTICE)
                .value("LOG_WARNING", WARNING)
                .value("REPL_NONE", 0.0)
                .value("REPL_AOF", 1.0)
                .value("REPL_SLAVE", 2.0)
                .value("REPL_REPLICA", 2.0)
                .value("REPL_ALL", 3.0)
                .value("REDIS_VERSION", LuaString.of(CommandTable.REDIS_VERSION))
                .value("REDIS_VERSION_NUM", versionNumber(CommandTable.REDIS_VERSION))
                .value("SERVER_NAME", LuaString.of("minidote"))
                .value("VALKEY_VERSION", LuaString.of(VALKEY_VERSION))
                .value("VALKEY_VERSION_NUM", versionNumber(VALKEY_VERSION));
    }

    private static LuaTable shared(LuaTable redis) {
        var globals = Globals.create();
        globals.set("redis", redis);
        globals.set("server", redis);
        globals.set(
                "os",
                new LuaLibrary().function("clock", _ -> (System.nanoTime() - LOADED) / 1e9).seal());
        globals.metatable(GUARD);
        globals.set(KEYS, Nil.NIL);
        globals.set(ARGV, Nil.NIL);
        return globals;
    }

    private static double versionNumber(String version) {
        var number = 0;
        for (var digits : version.split("\\.")) {
            number = number << 8 | Integer.parseInt(digits);
        }
        return number;
    }

    /// The globals of one run. Scripts can't change them.
    static LuaTable globals(Request request, int keys) {
        var globals = SHARED.copy();
        globals.set(SELF, globals);
        globals.set(KEYS, keys(request, keys));
        globals.set(ARGV, arguments(request, keys));
        return globals.seal();
    }

    /// The globals of functions, which get keys and arguments when they are called.
    static LuaTable globalsOfFunctions() {
        return OF_FUNCTIONS;
    }

    static LuaTable keys(Request request, int keys) {
        return table(request, FIRST_KEY, FIRST_KEY + keys);
    }

    static LuaTable arguments(Request request, int keys) {
        return table(request, FIRST_KEY + keys, request.size());
    }

    private static LuaTable table(Request request, int from, int to) {
        var table = new LuaTable(to - from, 0);
        for (var at = from; at < to; at++) {
            table.set(at - from + 1, ScriptReplies.string(request.word(at)));
        }
        return table;
    }

    private static Object missing(Arguments arguments) {
        throw arguments.error(
                "Script attempted to access nonexistent global variable '%s'"
                        .formatted(arguments.get(2)));
    }

    private static Object call(Arguments arguments) {
        var result = ScriptHost.work(arguments).call(arguments);
        if (result instanceof LuaTable table && table.get(ScriptReplies.ERROR) != Nil.NIL) {
            throw arguments.raise(table);
        }
        return result;
    }

    private static LuaString text(Arguments arguments) {
        if (arguments.count() != 1 || !(arguments.get(1) instanceof LuaString text)) {
            throw refusal(arguments, "wrong number or type of arguments");
        }
        return text;
    }

    /// One word alone is no error code.
    private static Object errorReply(Arguments arguments) {
        var text = text(arguments).toString();
        var error = text.startsWith("-") ? text.substring(1) : text;
        var table = new LuaTable();
        table.set(
                ScriptReplies.ERROR,
                LuaString.ofLatin(error.indexOf(' ') < 0 ? "ERR " + error : error));
        return table;
    }

    private static Object statusReply(Arguments arguments) {
        return ScriptReplies.status(text(arguments));
    }

    private static Object sha1(Arguments arguments) {
        if (arguments.count() != 1) {
            throw refusal(arguments, "wrong number of arguments");
        }
        return ScriptReplies.string(ScriptCache.hash(ScriptReplies.bytes(arguments.string(1))));
    }

    private static Object log(Arguments arguments) {
        if (arguments.count() < 2) {
            throw refusal(arguments, "redis.log() requires two arguments or more.");
        }
        if (!(arguments.get(1) instanceof Double level)) {
            throw refusal(arguments, "First argument must be a number (log level).");
        }
        if (level < DEBUG || level > WARNING) {
            throw refusal(arguments, "Invalid debug level.");
        }
        var message = new StringBuilder();
        for (var place = 2; place <= arguments.count() && message.length() < LONGEST_LOG; place++) {
            var text = ScriptReplies.bytes(arguments.string(place));
            message.append(place == 2 ? "" : " ")
                    .append(text.slice(0, Math.min(text.length(), LONGEST_LOG)));
        }
        if (level >= WARNING) {
            LOG.warn("a script says: {}", message);
        } else if (level >= NOTICE) {
            LOG.info("a script says: {}", message);
        } else {
            LOG.debug("a script says: {}", message);
        }
        return Arguments.results();
    }

    private static Object chooseProtocol(Arguments arguments) {
        if (arguments.count() != 1) {
            throw refusal(arguments, "redis.setresp() requires one argument.");
        }
        var version = arguments.number(1);
        if (version != RespWriter.RESP2 && version != RespWriter.RESP3) {
            throw refusal(arguments, "RESP version must be 2 or 3.");
        }
        ScriptHost.work(arguments).protocol((int) version);
        return Arguments.results();
    }

    /// All changes of a script are replicated, whatever mode it chooses.
    private static Object chooseReplication(Arguments arguments) {
        if (arguments.count() != 1) {
            throw refusal(arguments, "redis.set_repl() requires one argument.");
        }
        var flags = arguments.number(1);
        if (flags < 0 || flags > 3) {
            throw refusal(
                    arguments,
                    "Invalid replication flags. Please use REPL_AOF, REPL_REPLICA,"
                            + " REPL_ALL or REPL_NONE.");
        }
        return Arguments.results();
    }
}
