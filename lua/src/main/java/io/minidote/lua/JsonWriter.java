package io.minidote.lua;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Writes a value as JSON, as `cjson.encode` does.
final class JsonWriter {

    private final LuaRun run;
    private final JsonOptions options;
    private final Buffer out = new Buffer();
    private int depth;

    JsonWriter(LuaRun run, JsonOptions options) {
        this.run = run;
        this.options = options;
    }

    LuaString write(Object value) {
        add(value);
        return out.finish(run);
    }

    private void text(String text) {
        out.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private LuaError failure(Object value, String why) {
        return run.error("Cannot serialise %s: %s".formatted(LuaValues.type(value), why));
    }

    private void add(Object value) {
        run.step();
        run.build(out.size());
        switch (value) {
            case LuaString string -> string(string);
            case Double number -> number(number);
            case Boolean truth -> text(truth.toString());
            case Nil _, JsonLibrary.Null _ -> text("null");
            case LuaTable table -> table(table);
            default -> throw failure(value, "type not supported");
        }
    }

    private void number(double number) {
        if (Double.isFinite(number) || options.encodeInvalid == JsonOptions.Invalid.ON) {
            text(Double.isNaN(number) ? "nan" : Numbers.general(number, options.precision, false));
        } else if (options.encodeInvalid == JsonOptions.Invalid.NULL) {
            text("null");
        } else {
            throw failure(number, "must not be NaN or Inf");
        }
    }

    private void string(LuaString string) {
        out.write('"');
        for (var at = 0; at < string.length(); at++) {
            var character = string.at(at);
            switch (character) {
                case '"' -> text("\\\"");
                case '\\' -> text("\\\\");
                case '/' -> text("\\/");
                case '\b' -> text("\\b");
                case '\t' -> text("\\t");
                case '\n' -> text("\\n");
                case '\f' -> text("\\f");
                case '\r' -> text("\\r");
                default -> {
                    if (character < ' ' || character == 127) {
                        run.build(out.size());
                        text("\\u00" + HexFormat.of().toHexDigits((byte) character));
                    } else {
                        out.write(character);
                    }
                }
            }
        }
        out.write('"');
    }

    private void table(LuaTable table) {
        if (++depth > options.encodeDepth) {
            throw run.error("Cannot serialise, excessive nesting (%d)".formatted(depth));
        }
        var isMarked =
                table.metatable() instanceof LuaTable mark
                        && Boolean.TRUE.equals(mark.get(JsonLibrary.IS_ARRAY));
        var length = isMarked ? table.length() : arrayLength(table);
        if (isMarked || length > 0) {
            out.write('[');
            for (var at = 1; at <= length; at++) {
                if (at > 1) {
                    out.write(',');
                }
                add(table.get(at));
            }
            out.write(']');
        } else {
            object(table);
        }
        depth--;
    }

    private void object(LuaTable table) {
        out.write('{');
        var first = true;
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            if (!first) {
                out.write(',');
            }
            first = false;
            switch (table.keyAt(place)) {
                case LuaString string -> string(string);
                case Double number -> {
                    out.write('"');
                    number(number);
                    out.write('"');
                }
                case Object other -> throw failure(other, "table key must be a number or string");
            }
            out.write(':');
            add(table.valueAt(place));
        }
        out.write('}');
    }

    /// The length of the array that a table is; -1 if it is none.
    private int arrayLength(LuaTable table) {
        var largest = 0.0;
        var items = 0;
        for (var place = table.nextFrom(0); place >= 0; place = table.nextFrom(place + 1)) {
            if (!(table.keyAt(place) instanceof Double key) || key < 1 || Math.floor(key) != key) {
                return -1;
            }
            largest = Math.max(largest, key);
            items++;
        }
        if (options.sparseRatio > 0
                && largest > (double) items * options.sparseRatio
                && largest > options.sparseSafe) {
            if (!options.convertSparse) {
                throw failure(table, "excessively sparse array");
            }
            return -1;
        }
        return (int) largest;
    }
}
