package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Words;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The tokens of a query. As in Redis, punctuation without a meaning separates words.
final class Tokens {

    private static final Pattern NUMBER =
            Pattern.compile(
                    "[+-]?+(?:\\d++(?:\\.\\d++)?(?:[eE][+-]?\\d++)?|(?i:inf)(?![\\w\\P{ASCII}]))");

    /// Where no text is expected, a number may also begin or end with its point.
    private static final Pattern LOOSE_NUMBER =
            Pattern.compile(
                    "[+-]?+(?:\\d++\\.\\d*+|(?<![.\\w])\\.\\d++)(?:[eE][+-]?\\d++)?|" + NUMBER);

    private static final List<String> COMPARISONS = List.of("==", "!=", ">=", "<=", ">", "<");

    enum Kind {
        WORD,
        NUMBER,
        QUOTED,
        PARAMETER,
        FIELD,
        COMPARISON,
        SIGN,
        END
    }

    /// @param text without quotes, stars, `@` and `$`; with its escapes
    /// @param shape [Clause.Shape#STEMMED] unless it is a pattern
    record Token(Kind kind, String text, Clause.Shape shape, int offset) {

        boolean is(String sign) {
            return kind == Kind.SIGN && text.equals(sign);
        }

        boolean isKeyword(String keyword) {
            return kind == Kind.WORD && !isPattern() && text.equalsIgnoreCase(keyword);
        }

        boolean isTerm() {
            return kind == Kind.WORD
                    || kind == Kind.NUMBER
                    || kind == Kind.QUOTED
                    || kind == Kind.PARAMETER;
        }

        boolean isPattern() {
            return shape != Clause.Shape.STEMMED;
        }

        Bytes name() {
            return Bytes.of(Words.unescape(text));
        }
    }

    private final String text;
    private final boolean isFirstDialect;
    private final Matcher numbers;
    private int at;

    /// Whether the scan is between brackets or in a list of attributes.
    private boolean isInValues;

    private Token current;
    private Token following;

    /// The latest token with a word, which errors name.
    private String near = "";

    private int previousOffset;

    Tokens(String text, boolean isFirstDialect) {
        this.text = text;
        this.isFirstDialect = isFirstDialect;
        numbers = NUMBER.matcher(text).useTransparentBounds(true);
        current = scan(false);
        following = scanAfter(current);
    }

    Token peek() {
        return current;
    }

    Token second() {
        return following;
    }

    Token next() {
        var taken = current;
        near = taken.kind == Kind.SIGN ? near : taken.text;
        previousOffset = taken.offset;
        current = following;
        following = scanAfter(current);
        return taken;
    }

    boolean take(String sign) {
        return current.is(sign) && next().is(sign);
    }

    void expect(String sign) {
        if (!take(sign)) {
            throw error("");
        }
    }

    Token expect(Kind kind) {
        if (current.kind != kind || current.isPattern()) {
            throw error("");
        }
        return next();
    }

    /// An error at the current token.
    SearchException error(String reason) {
        var isEnd = current.kind == Kind.END;
        return error(
                isEnd ? previousOffset : current.offset,
                isEnd || current.kind == Kind.SIGN ? near : current.text,
                reason);
    }

    private SearchException error(int offset, String word, String reason) {
        return SearchException.invalid(
                "Syntax error at offset %s near %s%s",
                Bytes.of(text.substring(0, offset)).length(),
                word,
                reason.isEmpty() ? "" : ": " + reason);
    }

    private Token scanAfter(Token last) {
        isInValues = last.is("[") || last.is("=>") || isInValues && !last.is("]") && !last.is("}");
        var pattern = isInValues || last.kind == Kind.COMPARISON ? LOOSE_NUMBER : NUMBER;
        if (!numbers.pattern().equals(pattern)) {
            numbers.usePattern(pattern);
        }
        return scan(last.kind == Kind.FIELD);
    }

    private Token scan(boolean followsField) {
        for (; at < text.length(); at++) {
            var from = at;
            for (var comparison : followsField ? COMPARISONS : List.<String>of()) {
                if (text.startsWith(comparison, at)) {
                    return token(Kind.COMPARISON, from, from, from + comparison.length());
                }
            }
            if (has(at, '@') && Words.end(text, at + 1) > at + 1) {
                return token(Kind.FIELD, from, from + 1, Words.end(text, at + 1));
            }
            if (!isFirstDialect && text.startsWith("w'", at) && closing(at + 1) > 0) {
                at = closing(at + 1) + 1;
                var isParameter = has(from + 2, '$');
                return new Token(
                        isParameter ? Kind.PARAMETER : Kind.QUOTED,
                        text.substring(from + (isParameter ? 3 : 2), at - 1),
                        Clause.Shape.WILDCARD,
                        from);
            }
            var isSuffix = has(at, '*');
            var term = term(isSuffix ? at + 1 : at);
            if (term != null) {
                var isPrefix = has(at, '*');
                at += isPrefix ? 1 : 0;
                var shape =
                        isSuffix
                                ? (isPrefix ? Clause.Shape.INFIX : Clause.Shape.SUFFIX)
                                : isPrefix ? Clause.Shape.PREFIX : Clause.Shape.STEMMED;
                return new Token(term.kind, term.text, shape, from);
            }
            if (text.startsWith("=>", at)) {
                return token(Kind.SIGN, from, from, from + 2);
            }
            if (has(at, '"')) {
                throw error(at, text.substring(at + 1), "the quote does not end");
            }
            if ("|(){}[]:;-~*%".indexOf(text.charAt(at)) >= 0) {
                return token(Kind.SIGN, from, from, from + 1);
            }
        }
        return token(Kind.END, at, at, at);
    }

    private @Nullable Token term(int from) {
        var opens =
                has(from, '"')
                        || !isFirstDialect
                                && has(from, '\'')
                                && (from == 0 || !Words.isLetter(text.charAt(from - 1)));
        if (opens && closing(from) > 0) {
            var quoted = token(Kind.QUOTED, from, from + 1, closing(from));
            at++;
            return quoted;
        }
        if (has(from, '$') && Words.end(text, from + 1) > from + 1) {
            return token(Kind.PARAMETER, from, from + 1, Words.end(text, from + 1));
        }
        var end = Words.end(text, from);
        if (numbers.region(from, text.length()).lookingAt() && numbers.end() >= end) {
            return token(Kind.NUMBER, from, from, numbers.end());
        }
        return end > from ? token(Kind.WORD, from, from, end) : null;
    }

    /// The index of the quote that ends the one at `open`; -1 if there is none.
    private int closing(int open) {
        for (var i = open + 1; i < text.length(); i += has(i, '\\') ? 2 : 1) {
            if (has(i, text.charAt(open))) {
                return i;
            }
        }
        return -1;
    }

    private boolean has(int index, char c) {
        return index < text.length() && text.charAt(index) == c;
    }

    private Token token(Kind kind, int offset, int from, int to) {
        at = to;
        return new Token(kind, text.substring(from, to), Clause.Shape.STEMMED, offset);
    }
}
