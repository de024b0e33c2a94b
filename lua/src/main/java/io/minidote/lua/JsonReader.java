package io.minidote.lua;

import java.nio.charset.StandardCharsets;

/// Reads JSON, as `cjson.decode` does.
final class JsonReader {

    /// The names are part of error messages.
    private enum Kind {
        T_OBJ_BEGIN,
        T_OBJ_END,
        T_ARR_BEGIN,
        T_ARR_END,
        T_STRING,
        T_NUMBER,
        T_BOOLEAN,
        T_NULL,
        T_COLON,
        T_COMMA,
        T_END,
        T_ERROR
    }

    private final LuaRun run;
    private final JsonOptions options;
    private final LuaString text;
    private int at;
    private int depth;

    private Kind kind = Kind.T_END;
    private Object value = Nil.NIL;
    private int start;
    private String problem = "";

    JsonReader(LuaRun run, JsonOptions options, LuaString text) {
        this.run = run;
        this.options = options;
        this.text = text;
    }

    Object read() {
        if (text.length() >= 2 && (text.at(0) == 0 || text.at(1) == 0)) {
            throw run.error("JSON parser does not support UTF-16 or UTF-32");
        }
        run.allocate(2L * text.length());
        next();
        var read = value();
        next();
        if (kind != Kind.T_END) {
            throw unexpected("the end");
        }
        return read;
    }

    private LuaError unexpected(String expected) {
        return run.error(
                "Expected %s but found %s at character %d"
                        .formatted(expected, kind == Kind.T_ERROR ? problem : kind, start + 1));
    }

    // --- structure

    private Object value() {
        run.step();
        return switch (kind) {
            case T_STRING, T_NUMBER, T_BOOLEAN -> value;
            case T_NULL -> JsonLibrary.Null.NULL;
            case T_OBJ_BEGIN -> object();
            case T_ARR_BEGIN -> array();
            default -> throw unexpected("value");
        };
    }

    private void enter() {
        if (++depth > options.decodeDepth) {
            throw run.error(
                    "Found too many nested data structures (%d) at character %d"
                            .formatted(depth, at));
        }
        run.allocate(64);
    }

    private LuaTable object() {
        enter();
        var table = new LuaTable();
        next();
        var hasMore = kind != Kind.T_OBJ_END;
        while (hasMore) {
            if (kind != Kind.T_STRING) {
                throw unexpected("object key string");
            }
            var key = value;
            next();
            if (kind != Kind.T_COLON) {
                throw unexpected("colon");
            }
            next();
            run.allocate(32);
            table.set(key, value());
            hasMore = continues(Kind.T_OBJ_END, "comma or object end");
        }
        depth--;
        return table;
    }

    private LuaTable array() {
        enter();
        var table = new LuaTable();
        if (options.marksArrays) {
            table.metatable(JsonLibrary.ARRAY_MARK);
        }
        next();
        var hasMore = kind != Kind.T_ARR_END;
        for (var index = 1; hasMore; index++) {
            run.allocate(24);
            table.set(index, value());
            hasMore = continues(Kind.T_ARR_END, "comma or array end");
        }
        depth--;
        return table;
    }

    /// Reads the comma or the end behind an element.
    private boolean continues(Kind end, String expected) {
        next();
        if (kind == end) {
            return false;
        }
        if (kind != Kind.T_COMMA) {
            throw unexpected(expected);
        }
        next();
        return true;
    }

    // --- tokens

    private int peek(int more) {
        return at + more < text.length() ? text.at(at + more) : -1;
    }

    private void next() {
        while (peek(0) == ' ' || peek(0) == '\t' || peek(0) == '\n' || peek(0) == '\r') {
            at++;
        }
        start = at;
        switch (peek(0)) {
            case -1 -> kind = Kind.T_END;
            case '{' -> symbol(Kind.T_OBJ_BEGIN);
            case '}' -> symbol(Kind.T_OBJ_END);
            case '[' -> symbol(Kind.T_ARR_BEGIN);
            case ']' -> symbol(Kind.T_ARR_END);
            case ':' -> symbol(Kind.T_COLON);
            case ',' -> symbol(Kind.T_COMMA);
            case '"' -> string();
            default -> word();
        }
    }

    private void symbol(Kind symbol) {
        kind = symbol;
        at++;
    }

    private void error(String why) {
        kind = Kind.T_ERROR;
        problem = why;
    }

    private boolean accept(String word, Kind meaning, Object result) {
        for (var place = 0; place < word.length(); place++) {
            if (peek(place) != word.charAt(place)) {
                return false;
            }
        }
        at += word.length();
        kind = meaning;
        value = result;
        return true;
    }

    private void word() {
        var first = peek(0);
        if (first == '-' || Numbers.isDigit(first)) {
            if (!options.decodeInvalid && isInvalidNumber()) {
                error("invalid number");
            } else {
                number();
            }
        } else if (!accept("true", Kind.T_BOOLEAN, Boolean.TRUE)
                && !accept("false", Kind.T_BOOLEAN, Boolean.FALSE)
                && !accept("null", Kind.T_NULL, JsonLibrary.Null.NULL)) {
            if (options.decodeInvalid && isInvalidNumber()) {
                number();
            } else {
                error("invalid token");
            }
        }
    }

    /// Infinity, not a number, hexadecimal numbers and leading zeros are none in JSON.
    private boolean isInvalidNumber() {
        var place = peek(0) == '-' || peek(0) == '+' ? 1 : 0;
        if (peek(0) == '+') {
            return true;
        }
        if (peek(place) == '0') {
            var next = peek(place + 1);
            return (next | 0x20) == 'x' || Numbers.isDigit(next);
        }
        if (Numbers.isDigit(peek(place))) {
            return false;
        }
        var word =
                text.slice(
                                Math.min(at + place, text.length()),
                                Math.min(at + place + 3, text.length()))
                        .toString();
        return word.equalsIgnoreCase("inf") || word.equalsIgnoreCase("nan");
    }

    /// The longest beginning that is a number.
    private void number() {
        var end = at;
        while (end < text.length() && isOfNumber(text.at(end))) {
            end++;
        }
        for (; end > at; end--) {
            if (Numbers.parse(text.slice(at, end)) instanceof Double number) {
                kind = Kind.T_NUMBER;
                value = number;
                at = end;
                return;
            }
        }
        error("invalid number");
    }

    private static boolean isOfNumber(int character) {
        return Numbers.isDigit(character)
                || (character | 0x20) >= 'a' && (character | 0x20) <= 'z'
                || character == '.'
                || character == '+'
                || character == '-';
    }

    private void string() {
        var bytes = new Buffer();
        at++;
        while (peek(0) != '"') {
            if (peek(0) < 0) {
                start = at;
                error("unexpected end of string");
                return;
            }
            if (peek(0) != '\\') {
                bytes.write(text.at(at++));
                continue;
            }
            switch (peek(1)) {
                case '"', '\\', '/' -> bytes.write(peek(1));
                case 'b' -> bytes.write('\b');
                case 'f' -> bytes.write('\f');
                case 'n' -> bytes.write('\n');
                case 'r' -> bytes.write('\r');
                case 't' -> bytes.write('\t');
                case 'u' -> {
                    if (!unicode(bytes)) {
                        start = at;
                        error("invalid unicode escape code");
                        return;
                    }
                    continue;
                }
                default -> {
                    start = at;
                    error("invalid escape code");
                    return;
                }
            }
            at += 2;
        }
        at++;
        kind = Kind.T_STRING;
        value = LuaString.owning(bytes.toByteArray());
    }

    private int hexadecimal(int from) {
        var code = 0;
        for (var place = from; place < from + 4; place++) {
            if (!Pattern.isHexadecimal(peek(place))) {
                return -1;
            }
            code = code << 4 | Character.digit(peek(place), 16);
        }
        return code;
    }

    private boolean unicode(Buffer bytes) {
        var code = hexadecimal(2);
        if (code < 0) {
            return false;
        }
        at += 6;
        if ((code & 0xF800) == 0xD800) {
            var low = peek(0) == '\\' && peek(1) == 'u' ? hexadecimal(2) : -1;
            if ((code & 0x400) != 0 || (low & 0xFC00) != 0xDC00 || low < 0) {
                at -= 6;
                return false;
            }
            code = Character.toCodePoint((char) code, (char) low);
            at += 6;
        }
        bytes.writeBytes(Character.toString(code).getBytes(StandardCharsets.UTF_8));
        return true;
    }
}
