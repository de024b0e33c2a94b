package io.minidote.crdt.json.path;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.crdt.json.path.Selector.Condition;
import io.minidote.crdt.json.path.Selector.Literal;
import io.minidote.crdt.json.path.Selector.Relation;
import io.minidote.crdt.json.path.Selector.Term;
import io.minidote.json.JsonNumbers;
import java.util.ArrayList;
import java.util.List;

/// Parses a path that begins with `$`. Spaces may stand between its tokens.
final class PathParser {

    /// The deepest value needs half of them.
    static final int MOST_SELECTORS = 256;

    /// Of filters and parentheses.
    static final int DEEPEST = 32;

    private static final String IN_NAMES = "-_`~+#%$^/:";

    private final Bytes text;
    private int at = 1;
    private int depth;
    private int selectors;

    private PathParser(Bytes text) {
        this.text = text;
    }

    /// @throws DocumentError if the path is invalid
    static List<Selector> parse(Bytes text) {
        var parser = new PathParser(text);
        var selectors = parser.selectors(new ArrayList<>(4));
        if (parser.peek() >= 0) {
            throw parser.expected("'.', '..' or '['; other names need quotes, as in [\"a b\"]");
        }
        return selectors;
    }

    private List<Selector> selectors(List<Selector> found) {
        while (true) {
            if (take("..")) {
                add(found, new Selector.Descent());
                add(found, afterDot());
            } else if (take(".") || peek() == '[') {
                add(found, afterDot());
            } else {
                return found;
            }
        }
    }

    private void add(List<Selector> found, Selector selector) {
        if (++selectors > MOST_SELECTORS) {
            throw new DocumentError(
                    "the path has more than %d selectors".formatted(MOST_SELECTORS));
        }
        found.add(selector);
    }

    private Selector afterDot() {
        if (take("*")) {
            return new Selector.Children();
        }
        if (take("[")) {
            var selector = inBrackets();
            demand("]");
            return selector;
        }
        if (!isInName(peek())) {
            throw expected("a name, '*' or '['");
        }
        var from = at;
        while (isInName(next())) {
            at++;
        }
        return new Selector.Names(List.of(text.slice(from, at)));
    }

    /// Redis takes only ASCII without quotes.
    private static boolean isInName(int next) {
        var lower = next | 0x20;
        return lower >= 'a' && lower <= 'z'
                || isDigit(next)
                || next >= 0x80
                || next > 0 && IN_NAMES.indexOf(next) >= 0;
    }

    private Selector inBrackets() {
        if (take("*")) {
            return new Selector.Children();
        }
        if (take("?")) {
            return new Selector.Filter(any());
        }
        if (isQuote(peek())) {
            var names = new ArrayList<Bytes>(1);
            do {
                names.add(string());
            } while (take(","));
            return new Selector.Names(names);
        }
        if (take(":")) {
            return slice(0);
        }
        if (!isNumber()) {
            throw expected("an index, a slice, a name in quotes, '*' or '?'");
        }
        var first = index();
        if (take(":")) {
            return slice(first);
        }
        var indexes = new ArrayList<>(List.of(first));
        while (take(",")) {
            indexes.add(index());
        }
        return new Selector.Indexes(indexes);
    }

    private Selector slice(long start) {
        var end = isNumber() ? index() : Integer.MAX_VALUE;
        if (!take(":") || peek() == ']') {
            return new Selector.Slice(start, end, 1);
        }
        if (!isDigit(peek()) || peek() == '0') {
            throw expected("a step of 1 or more");
        }
        return new Selector.Slice(start, end, index());
    }

    /// An index beyond 32 bits is as good as the nearest one within.
    private long index() {
        var sign = take("-") ? -1 : 1;
        var from = at;
        integer();
        var value = 0L;
        for (var i = from; i < at; i++) {
            value = Math.min(10 * value + text.at(i) - '0', Integer.MAX_VALUE);
        }
        return sign * value;
    }

    private void integer() {
        if (next() == '0') {
            at++;
        } else {
            digits();
        }
    }

    private void digits() {
        if (!isDigit(next())) {
            throw expected("a digit");
        }
        while (isDigit(next())) {
            at++;
        }
    }

    private Bytes string() {
        var quote = peek();
        if (!isQuote(quote)) {
            throw expected("a name in quotes");
        }
        var string = new ByteWriter();
        for (at++; next() != quote; at++) {
            if (next() < 0) {
                throw expected("the closing quote");
            }
            if (next() == '\\') {
                at++;
                if (next() != quote && next() != '\\') {
                    throw expected("a quote or a second backslash after the backslash");
                }
            }
            string.writeByte(next());
        }
        at++;
        return string.toBytes();
    }

    private Condition any() {
        if (++depth > DEEPEST) {
            throw new DocumentError(
                    "the path nests more than %d filters and parentheses".formatted(DEEPEST));
        }
        var conditions = new ArrayList<Condition>(1);
        do {
            conditions.add(every());
        } while (take("||"));
        depth--;
        return conditions.size() == 1 ? conditions.getFirst() : new Selector.Any(conditions);
    }

    private Condition every() {
        var conditions = new ArrayList<Condition>(1);
        do {
            conditions.add(condition());
        } while (take("&&"));
        return conditions.size() == 1 ? conditions.getFirst() : new Selector.Every(conditions);
    }

    private Condition condition() {
        if (take("(")) {
            var inner = any();
            demand(")");
            return inner;
        }
        var left = term();
        for (var relation : Relation.values()) {
            if (take(relation.symbol)) {
                return new Selector.Comparison(left, relation, term());
            }
        }
        return new Selector.Exists(left);
    }

    private Term term() {
        var fromRoot = take("$");
        if (fromRoot || take("@")) {
            var found = new ArrayList<Selector>(2);
            if (peek() == '*' || isInName(peek())) {
                add(found, afterDot()); // the first dot is optional
            }
            return new Selector.Query(fromRoot, selectors(found));
        }
        if (isQuote(peek())) {
            return new Literal(string());
        }
        if (isNumber()) {
            return new Literal(number());
        }
        if (take("null")) {
            return new Literal(Literal.NULL);
        }
        var truth = take("true");
        if (truth || take("false")) {
            return new Literal(truth);
        }
        throw expected("'@', '$', '(', a number, a string in quotes, true, false or null");
    }

    private Object number() {
        var from = at;
        take("-");
        integer();
        if (next() == '.') {
            at++;
            digits();
        }
        if (next() == 'e' || next() == 'E') {
            at++;
            at += next() == '+' || next() == '-' ? 1 : 0;
            digits();
        }
        var number = text.slice(from, at);
        var integer = number.integer();
        return integer.isPresent()
                ? (Object) integer.getAsLong()
                : JsonNumbers.exact(Double.parseDouble(number.text()), () -> number);
    }

    private boolean isNumber() {
        return peek() == '-' || isDigit(peek());
    }

    private static boolean isDigit(int next) {
        return next >= '0' && next <= '9';
    }

    private static boolean isQuote(int next) {
        return next == '"' || next == '\'';
    }

    /// The next byte, or -1 at the end.
    private int next() {
        return at < text.length() ? text.at(at) & 0xFF : -1;
    }

    /// The same behind any spaces.
    private int peek() {
        while (next() == ' ') {
            at++;
        }
        return next();
    }

    private boolean take(String token) {
        if (peek() < 0 || at + token.length() > text.length()) {
            return false;
        }
        for (var i = 0; i < token.length(); i++) {
            if (text.at(at + i) != token.charAt(i)) {
                return false;
            }
        }
        at += token.length();
        return true;
    }

    private void demand(String token) {
        if (!take(token)) {
            throw expected("'" + token + "'");
        }
    }

    /// The form is that of Redis.
    private DocumentError expected(String what) {
        var before = Excerpt.of(text.slice(0, at).text());
        var marked =
                at == text.length()
                        ? before + " <<<<----"
                        : before + " ---->>>> " + Excerpt.of(text.slice(at, text.length()).text());
        return new DocumentError(
                "Error occurred on position %d, \"%s\", expected %s.".formatted(at, marked, what));
    }
}
