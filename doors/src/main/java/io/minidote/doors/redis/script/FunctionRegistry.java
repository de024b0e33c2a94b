package io.minidote.doors.redis.script;

import static io.minidote.doors.redis.script.ScriptReplies.refusal;

import io.minidote.doors.redis.protocol.Doubles;
import io.minidote.lua.Arguments;
import io.minidote.lua.LuaFunction;
import io.minidote.lua.LuaString;
import io.minidote.lua.LuaTable;
import io.minidote.lua.Nil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The functions that a library registers while it is loaded.
final class FunctionRegistry {

    static final String WRONG_NAME =
            "Library names can only contain letters, numbers, or underscores(_) and must be at least"
                    + " one character long";

    record Function(String name, LuaFunction callback, List<String> flags, String description) {

        boolean writes() {
            return !flags.contains("no-writes");
        }
    }

    private final Map<String, Function> functions = new LinkedHashMap<>();

    /// Once the library is loaded, nothing registers any more.
    private boolean closed;

    private Optional<String> flaw = Optional.empty();

    /// The first error that only refuses a new library. A stored one must still load.
    Optional<String> flaw() {
        return flaw;
    }

    Map<String, Function> close() {
        closed = true;
        return functions;
    }

    static boolean isName(String name) {
        for (var at = 0; at < name.length(); at++) {
            var letter = name.charAt(at);
            if (letter > 'z' || !(letter == '_' || Character.isLetterOrDigit(letter))) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    static Object register(Arguments arguments) {
        var registry = ScriptHost.of(arguments).registry;
        if (registry.closed) {
            throw arguments.error("attempt to call field 'register_function' (a nil value)");
        }
        registry.add(arguments);
        return Arguments.results();
    }

    private void add(Arguments arguments) {
        var function =
                switch (arguments.count()) {
                    case 1 -> named(arguments);
                    case 2 -> {
                        if (!(arguments.get(1) instanceof LuaString name)) {
                            throw refusal(
                                    arguments,
                                    "first argument to redis.register_function must be a string");
                        }
                        if (!(arguments.get(2) instanceof LuaFunction callback)) {
                            throw refusal(
                                    arguments,
                                    "second argument to redis.register_function must be a function");
                        }
                        yield new Function(name.toString(), callback, List.of(), "");
                    }
                    default ->
                            throw refusal(
                                    arguments,
                                    "wrong number of arguments to redis.register_function");
                };
        if (!isName(function.name())) {
            throw refusal(arguments, WRONG_NAME);
        }
        if (functions.putIfAbsent(function.name(), function) != null) {
            throw refusal(arguments, "Function already exists in the library");
        }
    }

    private Function named(Arguments arguments) {
        if (!(arguments.get(1) instanceof LuaTable table)) {
            throw refusal(
                    arguments,
                    "calling redis.register_function with a single argument is only applicable to Lua"
                            + " table (representing named arguments).");
        }
        table.forEach((key, value) -> check(arguments, key, value));
        if (!(table.get("function_name") instanceof LuaString name)) {
            throw refusal(arguments, "redis.register_function must get a function name argument");
        }
        if (!(table.get("callback") instanceof LuaFunction callback)) {
            throw refusal(arguments, "redis.register_function must get a callback argument");
        }
        var flags = new ArrayList<String>();
        if (table.get("flags") instanceof LuaTable given) {
            given.forEach((key, _) ->
                    expect(key instanceof Number, "flags must be a list, such as {'no-writes'}"));
            for (var at = 1; given.get(at) != Nil.NIL; at++) {
                var flag = given.get(at).toString();
                if (!ScriptFlags.KNOWN.contains(flag)) {
                    throw refusal(arguments, "unknown flag given");
                }
                flags.add(flag);
            }
        }
        var description = table.get("description");
        return new Function(
                name.toString(),
                callback,
                List.copyOf(flags),
                description instanceof Double number
                        ? Doubles.text(number)
                        : description == Nil.NIL ? "" : description.toString());
    }

    private void check(Arguments arguments, Object key, Object value) {
        if (!isText(key)) {
            throw refusal(
                    arguments,
                    "named argument key given to redis.register_function is not a string");
        }
        switch (key.toString()) {
            case "function_name" -> {
                if (!(value instanceof LuaString)) {
                    throw refusal(
                            arguments,
                            "function_name argument given to redis.register_function must be a string");
                }
            }
            case "callback" -> {
                if (!(value instanceof LuaFunction)) {
                    throw refusal(
                            arguments,
                            "callback argument given to redis.register_function must be a function");
                }
            }
            case "description" ->
                    expect(
                            isText(value),
                            "description argument given to redis.register_function must be a string");
            case "flags" ->
                    expect(
                            value instanceof LuaTable,
                            "flags argument to redis.register_function must be a table representing function flags");
            default ->
                    throw refusal(arguments, "unknown argument given to redis.register_function");
        }
    }

    private void expect(boolean isRight, String otherwise) {
        if (!isRight && flaw.isEmpty()) {
            flaw = Optional.of("Error registering functions: ERR " + otherwise);
        }
    }

    /// Lua takes a number for a string.
    private static boolean isText(Object value) {
        return value instanceof LuaString || value instanceof Number;
    }
}
