package io.minidote.lua;

import static io.minidote.lua.Nil.NIL;

import java.util.Locale;
import java.util.function.Function;

/// `cjson`
final class JsonLibrary {

    /// JSON's `null`, which a table can hold.
    enum Null {
        NULL
    }

    static final LuaTable TABLE = with(run -> run.json);

    /// The field of a metatable that makes a table an array.
    static final LuaString IS_ARRAY = LuaString.of("__is_cjson_array");

    static final LuaTable ARRAY_MARK = new LuaLibrary().value(IS_ARRAY.toString(), true).seal();

    private static final int MOST = Integer.MAX_VALUE;

    private JsonLibrary() {}

    private static LuaTable with(Function<LuaRun, JsonOptions> options) {
        return new LuaLibrary()
                .value("_NAME", LuaString.of("cjson"))
                .value("_VERSION", LuaString.of("2.1.0"))
                .value("null", Null.NULL)
                .function(
                        "encode",
                        a -> {
                            one(a);
                            return new JsonWriter(a.run, options.apply(a.run)).write(a.get(1));
                        })
                .function(
                        "decode",
                        a -> {
                            one(a);
                            return new JsonReader(a.run, options.apply(a.run), a.string(1)).read();
                        })
                .function(
                        "new",
                        _ -> {
                            var own = new JsonOptions();
                            return with(_ -> own);
                        })
                .function("encode_sparse_array", a -> sparse(a, options.apply(a.run)))
                .function(
                        "encode_max_depth",
                        a -> {
                            var set = options.apply(a.run);
                            set.encodeDepth = integer(a, 1, set.encodeDepth, 1, MOST);
                            return (double) set.encodeDepth;
                        })
                .function(
                        "decode_max_depth",
                        a -> {
                            var set = options.apply(a.run);
                            set.decodeDepth = integer(a, 1, set.decodeDepth, 1, MOST);
                            return (double) set.decodeDepth;
                        })
                .function(
                        "encode_number_precision",
                        a -> {
                            var set = options.apply(a.run);
                            set.precision = integer(a, 1, set.precision, 1, 14);
                            return (double) set.precision;
                        })
                .function(
                        "encode_keep_buffer",
                        a -> {
                            var set = options.apply(a.run);
                            set.keepBuffer = truth(a, 1, set.keepBuffer);
                            return LuaValues.truth(set.keepBuffer);
                        })
                .function(
                        "decode_array_with_array_mt",
                        a -> {
                            var set = options.apply(a.run);
                            set.marksArrays = truth(a, 1, set.marksArrays);
                            return LuaValues.truth(set.marksArrays);
                        })
                .function("encode_invalid_numbers", a -> encodeInvalid(a, options.apply(a.run)))
                .function(
                        "decode_invalid_numbers",
                        a -> {
                            var set = options.apply(a.run);
                            set.decodeInvalid = truth(a, 1, set.decodeInvalid);
                            return LuaValues.truth(set.decodeInvalid);
                        })
                .seal();
    }

    private static void one(Arguments arguments) {
        if (arguments.count() != 1) {
            throw arguments.bad(1, "expected 1 argument");
        }
    }

    private static int integer(Arguments arguments, int place, int now, int least, int most) {
        if (arguments.isNone(place)) {
            return now;
        }
        var number = arguments.small(place);
        if (number < least || number > most) {
            throw arguments.bad(place, "expected integer between %d and %d".formatted(least, most));
        }
        return number;
    }

    /// `on`, `off` or a boolean.
    private static boolean truth(Arguments arguments, int place, boolean now) {
        return switch (arguments.get(place)) {
            case Nil _ -> now;
            case Boolean truth -> truth;
            default ->
                    switch (arguments.string(place).toString()) {
                        case "on" -> true;
                        case "off" -> false;
                        case String other ->
                                throw arguments.bad(place, "invalid option '%s'".formatted(other));
                    };
        };
    }

    private static Object encodeInvalid(Arguments arguments, JsonOptions options) {
        if (arguments.get(1) instanceof LuaString text && text.toString().equals("null")) {
            options.encodeInvalid = JsonOptions.Invalid.NULL;
        } else if (arguments.get(1) != NIL) {
            options.encodeInvalid =
                    truth(arguments, 1, false) ? JsonOptions.Invalid.ON : JsonOptions.Invalid.OFF;
        }
        return switch (options.encodeInvalid) {
            case OFF -> Boolean.FALSE;
            case ON -> Boolean.TRUE;
            case NULL -> LuaString.of(JsonOptions.Invalid.NULL.name().toLowerCase(Locale.ROOT));
        };
    }

    private static Object sparse(Arguments arguments, JsonOptions options) {
        options.convertSparse = truth(arguments, 1, options.convertSparse);
        options.sparseRatio = integer(arguments, 2, options.sparseRatio, 0, MOST);
        options.sparseSafe = integer(arguments, 3, options.sparseSafe, 0, MOST);
        return Results.of(
                LuaValues.truth(options.convertSparse),
                (double) options.sparseRatio,
                (double) options.sparseSafe);
    }
}
