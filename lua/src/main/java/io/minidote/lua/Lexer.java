package io.minidote.lua;

import java.util.EnumSet;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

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

    private static final Map<String, Kind> KEYWORDS =
            EnumSet.range(Kind.AND, Kind.WHILE).stream()
                    .collect(Collectors.toUnmodifiableMap(kind -> kind.text, kind -> kind));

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
        var near = token.kind() == Kind.END ? Kind.END.text : token.text().toString();
        return error(hasAhead ? token.line() : line, message, near);
    }

    private LuaError error(int inLine, String message, String near) {
        return LuaError.of("%s:%d: %s near '%s'".formatted(chunk, inLine, message, near));
    }

    LuaError plainError(String message) {
        return LuaError.of("%s:%d: %s".formatted(chunk, line, message));
    }

    private LuaError errorAt(String message, int from) {
        return error(line, message, LuaString.copyOf(source, from, at).toString());
    }

    /// An error in a string, with what has been read of it.
    private LuaError errorIn(String message, int quote, Buffer text) {
        return error(
                line, message, Character.toString(quote) + LuaString.owning(text.toByteArray()));
    }

    private LuaError errorAtEnd(String message) {
        return error(line, message, Kind.END.text);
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
        skipBlanks();
        var character = peek();
        return switch (character) {
            case END_OF_TEXT -> new Token(Kind.END, LuaString.EMPTY, Nil.NIL, line);
            case '"', '\'' -> string(character);
            case '[' -> bracket();
            case '.' -> Numbers.isDigit(peek(1)) ? number() : dots();
            case '=' -> peek(1) == '=' ? symbol(Kind.EQUAL, 2) : symbol(Kind.ASSIGN, 1);
            case '<' -> peek(1) == '=' ? symbol(Kind.AT_MOST, 2) : symbol(Kind.LESS, 1);
            case '>' -> peek(1) == '=' ? symbol(Kind.AT_LEAST, 2) : symbol(Kind.GREATER, 1);
            case '~' -> peek(1) == '=' ? symbol(Kind.NOT_EQUAL, 2) : other();
            case '-' -> symbol(Kind.MINUS, 1);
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
            default ->
                    Numbers.isDigit(character) ? number() : isLetter(character) ? name() : other();
        };
    }

    private Token dots() {
        if (peek(1) != '.') {
            return symbol(Kind.DOT, 1);
        }
        return peek(2) == '.' ? symbol(Kind.DOTS, 3) : symbol(Kind.CONCAT, 2);
    }

    private Token bracket() {
        if (opensLongString()) {
            return longString("unfinished long string");
        }
        if (signs() == 0) {
            return symbol(Kind.OPEN_BRACKET, 1);
        }
        var start = at;
        at += 1 + signs();
        throw errorAt("invalid long string delimiter", start);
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
        if (isLineEnd() && peek() != first) {
            at++;
        }
        line++;
    }

    private boolean isLineEnd() {
        return peek() == '\n' || peek() == '\r';
    }

    private void skipLine() {
        while (!isLineEnd() && peek() != END_OF_TEXT) {
            at++;
        }
    }

    /// Skips spaces and comments.
    private void skipBlanks() {
        while (Numbers.isSpace(peek()) || peek() == '-' && peek(1) == '-') {
            if (peek() == '-') {
                skipComment();
            } else if (isLineEnd()) {
                newLine();
            } else {
                at++;
            }
        }
    }

    private void skipComment() {
        at += 2;
        if (opensLongString()) {
            var _ = longString("unfinished long comment");
        } else {
            skipLine();
        }
    }

    /// The number of signs behind the bracket of `[==[` or `]==]`.
    private int signs() {
        var signs = 0;
        while (peek(1 + signs) == '=') {
            signs++;
        }
        return signs;
    }

    private boolean opensLongString() {
        return peek() == '[' && peek(1 + signs()) == '[';
    }

    /// @param unfinished the error if it has no end
    private Token longString(String unfinished) {
        var start = at;
        var level = signs();
        at += 2 + level;
        if (isLineEnd()) {
            newLine();
        }
        var text = new Buffer();
        while (!closes(level)) {
            switch (peek()) {
                case END_OF_TEXT -> throw errorAtEnd(unfinished);
                case '\n', '\r' -> {
                    newLine();
                    text.write('\n');
                }
                default -> text.write(source[at++]);
            }
        }
        at += 2 + level;
        return stringToken(start, text);
    }

    private boolean closes(int level) {
        return peek() == ']' && signs() == level && peek(1 + level) == ']';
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
        return stringToken(start, text);
    }

    private Token stringToken(int start, Buffer text) {
        var written = LuaString.copyOf(source, start, at);
        return new Token(Kind.STRING, written, LuaString.owning(text.toByteArray()), line);
    }

    private void escape(Buffer text, int quote) {
        if (isLineEnd()) {
            newLine();
            text.write('\n');
        } else if (Numbers.isDigit(peek())) {
            var code = 0;
            for (var digits = 0; digits < 3 && Numbers.isDigit(peek()); digits++) {
                code = 10 * code + source[at++] - '0';
            }
            if (code > 255) {
                throw errorIn("escape sequence too large", quote, text);
            }
            text.write(code);
        } else if (peek() != END_OF_TEXT) {
            text.write(escaped(source[at++]));
        }
    }

    private static int escaped(int character) {
        return switch (character) {
            case 'a' -> 7;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0b;
            default -> character;
        };
    }
}
