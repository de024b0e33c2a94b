package io.minidote.lua;

import java.util.Map;
import java.util.function.LongConsumer;

/// Splits a script into tokens, one ahead of the parser.
final class Lexer {

    /// The kind of a token: a symbol or keyword is its own kind.
    enum Kind {
        END("<eof>"),
        NAME("<name>"),
        STRING("<string>"),
        NUMBER("<number>"),
        AND("and"),
        BREAK("break"),
        DO("do"),
        ELSE("else"),
        ELSEIF("elseif"),
        END_WORD("end"),
        FALSE("false"),
        FOR("for"),
        FUNCTION("function"),
        IF("if"),
        IN("in"),
        LOCAL("local"),
        NIL("nil"),
        NOT("not"),
        OR("or"),
        REPEAT("repeat"),
        RETURN("return"),
        THEN("then"),
        TRUE("true"),
        UNTIL("until"),
        WHILE("while"),
        PLUS("+"),
        MINUS("-"),
        TIMES("*"),
        DIVIDE("/"),
        MODULO("%"),
        POWER("^"),
        LENGTH("#"),
        EQUAL("=="),
        NOT_EQUAL("~="),
        AT_MOST("<="),
        AT_LEAST(">="),
        LESS("<"),
        GREATER(">"),
        ASSIGN("="),
        OPEN("("),
        CLOSE(")"),
        OPEN_BRACE("{"),
        CLOSE_BRACE("}"),
        OPEN_BRACKET("["),
        CLOSE_BRACKET("]"),
        SEMICOLON(";"),
        COLON(":"),
        COMMA(","),
        DOT("."),
        CONCAT(".."),
        DOTS("..."),
        OTHER("");

        final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /// @param value the string or number it stands for, else the text as written
    record Token(Kind kind, LuaString text, Object value, int line) {}

    private static final Map<String, Kind> KEYWORDS = keywords();

    private static final int END_OF_TEXT = -1;

    private static final int CHECK_EVERY = 1 << 14;

    private final byte[] source;
    private final String chunk;
    private int at;
    private int line = 1;

    Token token;
    private Token ahead;
    private boolean hasAhead;

    /// The line of the last token that was taken.
    int lastLine = 1;

    private final LongConsumer heap;
    private int tokens;

    /// @param heap gets the [#weight] now and then
    Lexer(LuaString source, String chunk, LongConsumer heap) {
        this.heap = heap;
        this.source = source.array();
        this.chunk = chunk;
        if (peek() == '#') {
            skipLine();
        }
        token = read();
        ahead = token;
    }

    private static Map<String, Kind> keywords() {
        var keywords = new java.util.HashMap<String, Kind>(); // never iterated
        for (var kind : Kind.values()) {
            if (kind.ordinal() >= Kind.AND.ordinal() && kind.ordinal() <= Kind.WHILE.ordinal()) {
                keywords.put(kind.text, kind);
            }
        }
        return keywords;
    }

    /// The approximate memory of the tree for the tokens so far.
    long weight() {
        return at + 48L * tokens;
    }

    void advance() {
        if (++tokens % CHECK_EVERY == 0) {
            heap.accept(weight());
        }
        lastLine = token.line();
        token = hasAhead ? ahead : read();
        hasAhead = false;
    }

    Kind lookAhead() {
        if (!hasAhead) {
            ahead = read();
            hasAhead = true;
        }
        return ahead.kind();
    }

    // --- errors

    LuaError error(String message) {
        return error(message, token);
    }

    private LuaError error(String message, Token near) {
        return LuaError.of(
                "%s:%d: %s near '%s'"
                        .formatted(
                                chunk,
                                hasAhead && near == token ? near.line() : line,
                                message,
                                near.kind() == Kind.END ? Kind.END.text : near.text()));
    }

    LuaError plainError(String message) {
        return LuaError.of("%s:%d: %s".formatted(chunk, line, message));
    }

    private LuaError errorAt(String message, int from) {
        return LuaError.of(
                "%s:%d: %s near '%s'"
                        .formatted(chunk, line, message, LuaString.copyOf(source, from, at)));
    }

    /// An error in a string, with what has been read of it.
    private LuaError errorIn(String message, int quote, Buffer text) {
        return LuaError.of(
                "%s:%d: %s near '%c%s'"
                        .formatted(
                                chunk,
                                line,
                                message,
                                (char) quote,
                                LuaString.owning(text.toByteArray())));
    }

    private LuaError errorAtEnd(String message) {
        return LuaError.of("%s:%d: %s near '<eof>'".formatted(chunk, line, message));
    }

    // --- reading

    private int peek() {
        return at < source.length ? source[at] & 0xff : END_OF_TEXT;
    }

    private int peek(int more) {
        return at + more < source.length ? source[at + more] & 0xff : END_OF_TEXT;
    }

    private Token symbol(Kind kind, int length) {
        at += length;
        return new Token(kind, LuaString.ofLatin(kind.text), Nil.NIL, line);
    }

    private Token read() {
        while (true) {
            var character = peek();
            switch (character) {
                case END_OF_TEXT:
                    return new Token(Kind.END, LuaString.EMPTY, Nil.NIL, line);
                case '\n', '\r':
                    newLine();
                    continue;
                case ' ', '\t', '\f', 0x0b:
                    at++;
                    continue;
                case '-':
                    if (peek(1) != '-') {
                        return symbol(Kind.MINUS, 1);
                    }
                    skipComment();
                    continue;
                case '[':
                    var level = bracketLevel();
                    if (level >= 0) {
                        return longString(level, false);
                    } else if (level == -1) {
                        return symbol(Kind.OPEN_BRACKET, 1);
                    }
                    var start = at;
                    at += -level - 1;
                    throw errorAt("invalid long string delimiter", start);
                case '=':
                    return peek(1) == '=' ? symbol(Kind.EQUAL, 2) : symbol(Kind.ASSIGN, 1);
                case '<':
                    return peek(1) == '=' ? symbol(Kind.AT_MOST, 2) : symbol(Kind.LESS, 1);
                case '>':
                    return peek(1) == '=' ? symbol(Kind.AT_LEAST, 2) : symbol(Kind.GREATER, 1);
                case '~':
                    if (peek(1) == '=') {
                        return symbol(Kind.NOT_EQUAL, 2);
                    }
                    return other();
                case '"', '\'':
                    return string(character);
                case '.':
                    if (Numbers.isDigit(peek(1))) {
                        return number();
                    } else if (peek(1) != '.') {
                        return symbol(Kind.DOT, 1);
                    }
                    return peek(2) == '.' ? symbol(Kind.DOTS, 3) : symbol(Kind.CONCAT, 2);
                default:
                    if (Numbers.isDigit(character)) {
                        return number();
                    }
                    return isLetter(character) ? name() : single(character);
            }
        }
    }

    private Token single(int character) {
        return switch (character) {
            case '+' -> symbol(Kind.PLUS, 1);
            case '*' -> symbol(Kind.TIMES, 1);
            case '/' -> symbol(Kind.DIVIDE, 1);
            case '%' -> symbol(Kind.MODULO, 1);
            case '^' -> symbol(Kind.POWER, 1);
            case '#' -> symbol(Kind.LENGTH, 1);
            case '(' -> symbol(Kind.OPEN, 1);
            case ')' -> symbol(Kind.CLOSE, 1);
            case '{' -> symbol(Kind.OPEN_BRACE, 1);
            case '}' -> symbol(Kind.CLOSE_BRACE, 1);
            case ']' -> symbol(Kind.CLOSE_BRACKET, 1);
            case ';' -> symbol(Kind.SEMICOLON, 1);
            case ':' -> symbol(Kind.COLON, 1);
            case ',' -> symbol(Kind.COMMA, 1);
            default -> other();
        };
    }

    private Token other() {
        var character = source[at++];
        var text =
                character >= 0 && character < ' '
                        ? LuaString.of("char(%d)".formatted(character))
                        : LuaString.owning(new byte[] {character});
        return new Token(Kind.OTHER, text, Nil.NIL, line);
    }

    private static boolean isLetter(int character) {
        return character >= 'a' && character <= 'z'
                || character >= 'A' && character <= 'Z'
                || character == '_';
    }

    private Token name() {
        var start = at;
        while (isLetter(peek()) || Numbers.isDigit(peek())) {
            at++;
        }
        var text = LuaString.copyOf(source, start, at);
        return new Token(KEYWORDS.getOrDefault(text.toString(), Kind.NAME), text, text, line);
    }

    private Token number() {
        var start = at;
        while (Numbers.isDigit(peek()) || peek() == '.') {
            at++;
        }
        if ((peek() | 32) == 'e') {
            at++;
            if (peek() == '+' || peek() == '-') {
                at++;
            }
        }
        while (isLetter(peek()) || Numbers.isDigit(peek())) {
            at++;
        }
        var text = LuaString.copyOf(source, start, at);
        if (!(Numbers.parse(text) instanceof Double number)) {
            throw errorAt("malformed number", start);
        }
        return new Token(Kind.NUMBER, text, number, line);
    }

    private void newLine() {
        var first = source[at++];
        if (at < source.length
                && (source[at] == '\n' || source[at] == '\r')
                && source[at] != first) {
            at++;
        }
        line++;
    }

    private void skipLine() {
        while (peek() != '\n' && peek() != '\r' && peek() != END_OF_TEXT) {
            at++;
        }
    }

    private void skipComment() {
        at += 2;
        if (peek() == '[') {
            var level = bracketLevel();
            if (level >= 0) {
                var _ = longString(level, true);
                return;
            }
        }
        skipLine();
    }

    /// Of `[==[` the number of signs; -1 for a lone bracket; below that where no second one follows
    /// the signs, which are then -2 - n.
    private int bracketLevel() {
        var signs = 0;
        while (peek(1 + signs) == '=') {
            signs++;
        }
        return peek(1 + signs) == '[' ? signs : signs == 0 ? -1 : -2 - signs;
    }

    private Token longString(int level, boolean comment) {
        var began = at;
        var firstLine = line;
        at += 2 + level;
        if (peek() == '\n' || peek() == '\r') {
            newLine();
        }
        var text = new Buffer();
        while (true) {
            switch (peek()) {
                case END_OF_TEXT ->
                        throw errorAtEnd(
                                comment ? "unfinished long comment" : "unfinished long string");
                case '\n', '\r' -> {
                    newLine();
                    text.write('\n');
                }
                case ']' -> {
                    if (closes(level)) {
                        at += 2 + level;
                        return new Token(
                                Kind.STRING,
                                LuaString.copyOf(source, began, at),
                                LuaString.owning(text.toByteArray()),
                                comment ? firstLine : line);
                    }
                    text.write(source[at++]);
                }
                default -> text.write(source[at++]);
            }
        }
    }

    private boolean closes(int level) {
        for (var sign = 1; sign <= level; sign++) {
            if (peek(sign) != '=') {
                return false;
            }
        }
        return peek(level + 1) == ']';
    }

    private Token string(int quote) {
        var start = at++;
        var text = new Buffer();
        while (peek() != quote) {
            switch (peek()) {
                case END_OF_TEXT -> throw errorAtEnd("unfinished string");
                case '\n', '\r' -> throw errorIn("unfinished string", quote, text);
                case '\\' -> {
                    at++;
                    escape(text, quote);
                }
                default -> text.write(source[at++]);
            }
        }
        at++;
        return new Token(
                Kind.STRING,
                LuaString.copyOf(source, start, at),
                LuaString.owning(text.toByteArray()),
                line);
    }

    private void escape(Buffer text, int quote) {
        var character = peek();
        switch (character) {
            case 'a' -> text.write(7);
            case 'b' -> text.write('\b');
            case 'f' -> text.write('\f');
            case 'n' -> text.write('\n');
            case 'r' -> text.write('\r');
            case 't' -> text.write('\t');
            case 'v' -> text.write(0x0b);
            case '\n', '\r' -> {
                newLine();
                text.write('\n');
                return;
            }
            case END_OF_TEXT -> {
                return;
            }
            default -> {
                if (!Numbers.isDigit(character)) {
                    text.write(character);
                    break;
                }
                var code = 0;
                for (var digits = 0; digits < 3 && Numbers.isDigit(peek()); digits++) {
                    code = 10 * code + source[at++] - '0';
                }
                if (code > 255) {
                    throw errorIn("escape sequence too large", quote, text);
                }
                text.write(code);
                return;
            }
        }
        at++;
    }
}
