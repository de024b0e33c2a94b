package io.minidote.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Checks JSON text (RFC 8259) and makes it compact, in one pass. It builds no tree, and begins to
/// copy only at the first byte that has to change.
final class JsonParser {

    /// Every decimal number with this many digits is the shortest form of its double.
    private static final int EXACT_DIGITS = 15;

    /// A number without an exponent that has at most this many digits is finite.
    private static final int FINITE_DIGITS = 300;

    /// The names of a larger object are sorted to find repeated ones.
    private static final int FEW_NAMES = 32;

    private static final Bytes GREATEST_UNSIGNED = Bytes.of(Long.toUnsignedString(-1));
    private static final Bytes TRUE = Bytes.of("true");
    private static final Bytes FALSE = Bytes.of("false");
    private static final Bytes NULL = Bytes.of("null");
    private static final Bytes BYTE_ORDER_MARK = Bytes.of("\uFEFF");

    private static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(String why) {
            super(why, null, false, false);
        }
    }

    private final Bytes text;
    private final boolean rewritesNumbers;
    private int at;
    private int deepest;

    /// The compact form of the text up to [#copied]; null while it equals the text.
    private @Nullable ByteWriter out;

    private int copied;

    /// The hashes of the names in all open objects.
    private int[] names = new int[FEW_NAMES];

    private int nameCount;
    private boolean mayRepeatNames;

    private JsonParser(Bytes text, boolean rewritesNumbers) {
        this.text = text;
        this.rewritesNumbers = rewritesNumbers;
    }

    /// @param rewritesNumbers false to leave finite numbers as they are, which is faster
    static ParsedJson parse(Bytes text, boolean rewritesNumbers) {
        try {
            return new JsonParser(text, rewritesNumbers).document();
        } catch (Failure failure) {
            return new ParsedJson.Invalid(String.valueOf(failure.getMessage()));
        }
    }

    private JsonText document() {
        value(0);
        if (peek() >= 0) {
            throw failure("trailing characters");
        }
        var compact = out == null ? text : replace(at, at).toBytes();
        if (!mayRepeatNames) {
            return new JsonText(compact, deepest);
        }
        return JsonText.of(new TextValue(DistinctMembers.of(compact)));
    }

    /// The next byte that is no space; -1 at the end.
    private int peek() {
        return at < text.length() && text.at(at) > ' ' ? text.at(at) : skipSpaces();
    }

    private int skipSpaces() {
        var from = at;
        while (current() == ' ' || current() == '\n' || current() == '\r' || current() == '\t') {
            at++;
        }
        if (at > from) {
            var _ = replace(from, at);
        }
        return current();
    }

    private int current() {
        return at < text.length() ? text.at(at) & 0xFF : -1;
    }

    /// Leaves a part of the text out. The caller may write other bytes in its place.
    private ByteWriter replace(int from, int to) {
        if (out == null) {
            out = new ByteWriter(text.length());
        }
        out.writeRaw(text, copied, from);
        copied = to;
        return out;
    }

    private void value(int depth) {
        switch (peek()) {
            case '"' -> string();
            case '{' -> object(depth + 1);
            case '[' -> array(depth + 1);
            case 't' -> word(TRUE);
            case 'f' -> word(FALSE);
            case 'n' -> word(NULL);
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
            default ->
                    throw at == 0 && text.startsWith(BYTE_ORDER_MARK)
                            ? failure("expected value, not a byte order mark,")
                            : unexpected("expected value", "a value");
        }
    }

    private void word(Bytes word) {
        for (var i = 0; i < word.length(); i++, at++) {
            if (current() != word.at(i)) {
                throw unexpected("expected ident", "a value");
            }
        }
    }

    /// Passes an opening bracket, and tells whether children follow.
    private boolean opens(int depth, char closing) {
        if (depth > JsonText.DEEPEST) {
            throw failure("recursion limit exceeded");
        }
        deepest = Math.max(deepest, depth);
        at++;
        if (peek() != closing) {
            return true;
        }
        at++;
        return false;
    }

    /// Passes the comma or bracket after a child, and tells whether another child follows.
    private boolean continues(char closing, String container) {
        var next = peek();
        if (next != ',' && next != closing) {
            throw unexpected("expected `,` or `" + closing + "`", container);
        }
        at++;
        if (next == ',' && peek() == closing) {
            throw failure("trailing comma");
        }
        return next == ',';
    }

    private void array(int depth) {
        for (var more = opens(depth, ']'); more; more = continues(']', "a list")) {
            value(depth);
        }
    }

    private void object(int depth) {
        var first = nameCount;
        var bits = 0L;
        for (var more = opens(depth, '}'); more; more = continues('}', "an object")) {
            var hash = name();
            if ((bits >>> (hash >>> 26) & 1) != 0 && nameCount - first < FEW_NAMES) {
                for (var i = first; i < nameCount; i++) {
                    mayRepeatNames |= names[i] == hash;
                }
            }
            bits |= 1L << (hash >>> 26);
            if (nameCount == names.length) {
                names = Arrays.copyOf(names, 2 * nameCount);
            }
            names[nameCount++] = hash;
            if (peek() != ':') {
                throw unexpected("expected `:`", "an object");
            }
            at++;
            value(depth);
        }
        if (nameCount - first > FEW_NAMES) {
            Arrays.sort(names, first, nameCount);
            for (var i = first + 1; i < nameCount; i++) {
                mayRepeatNames |= names[i] == names[i - 1];
            }
        }
        nameCount = first;
    }

    /// Passes a name, and returns its hash.
    private int name() {
        if (peek() != '"') {
            throw unexpected("key must be a string", "an object");
        }
        var from = at;
        string();
        mayRepeatNames |= copied > from; // another spelling of the name has another hash
        var hash = 0;
        for (var i = from + 1; i < at - 1; i++) {
            hash = (hash + text.at(i)) * 0x9E37_79B1;
        }
        return hash;
    }

    private void string() {
        at++;
        while (true) {
            at = Texts.endOfPlain(text, at);
            var each = current();
            if (each == '"') {
                at++;
                return;
            } else if (each == '\\') {
                escape();
            } else if (each >= 0x80) {
                character(each);
            } else {
                throw unexpected(
                        "control character (\\u0000-\\u001F) found while parsing a string",
                        "a string");
            }
        }
    }

    /// Passes a character of several bytes.
    private void character(int first) {
        var more = first >= 0xF0 ? 3 : first >= 0xE0 ? 2 : 1;
        var least = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
        var most = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
        if (first < 0xC2 || first > 0xF4) {
            throw failure("invalid UTF-8");
        }
        for (at++; more > 0; more--, at++) {
            if (current() < least || current() > most) {
                throw unexpected("invalid UTF-8", "a string");
            }
            least = 0x80;
            most = 0xBF;
        }
    }

    private void escape() {
        var from = at++;
        var letter = current();
        if (letter == '/') {
            var _ = replace(from, at);
        } else if (letter != 'u' && (letter < 0 || JsonStrings.LETTERS.indexOf(letter) < 0)) {
            throw unexpected("invalid escape", "a string");
        }
        at++;
        if (letter == 'u') {
            var point = codePoint();
            if (point < 0x80) {
                JsonStrings.writeEscaped(point, replace(from, at));
            } else {
                replace(from, at).writeRaw(Bytes.of(Character.toString(point)));
            }
        }
    }

    private int codePoint() {
        var first = hex();
        if (!Character.isSurrogate(first)) {
            return first;
        }
        if (Character.isHighSurrogate(first) && skip('\\') && skip('u')) {
            var second = hex();
            if (Character.isLowSurrogate(second)) {
                return Character.toCodePoint(first, second);
            }
        }
        throw failure("lone surrogate in hex escape");
    }

    private char hex() {
        var value = 0;
        for (var i = 0; i < 4; i++, at++) {
            if (!HexFormat.isHexDigit(current())) {
                throw unexpected("invalid escape", "a string");
            }
            value = value << 4 | HexFormat.fromHexDigit(current());
        }
        return (char) value;
    }

    private boolean skip(char expected) {
        var isThere = current() == expected;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private void number() {
        var from = at;
        var isNegative = skip('-');
        var isBelowOne = current() == '0';
        var whole = digits();
        if (isBelowOne && whole > 1) {
            at -= whole - 1;
            throw failure("invalid number");
        }
        var fraction = skip('.') ? digits() : 0;
        var hasExponent = skip('e') || skip('E');
        if (hasExponent) {
            var _ = skip('+') || skip('-');
            var _ = digits();
        }
        boolean isKept;
        if (hasExponent) {
            isKept = false;
        } else if (!rewritesNumbers) {
            isKept = whole <= FINITE_DIGITS;
        } else if (fraction > 0) {
            isKept = whole + fraction <= EXACT_DIGITS && isShortest(fraction, isBelowOne);
        } else if (isNegative) {
            isKept = JsonNumbers.read(text, from, at) instanceof Long;
        } else {
            var most = GREATEST_UNSIGNED.length();
            isKept =
                    whole < most || whole == most && text.compare(from, at, GREATEST_UNSIGNED) <= 0;
        }
        if (!isKept) {
            rewriteNumber(from);
        }
    }

    /// Whether the digits after the point, which end here, are printed like this.
    private boolean isShortest(int fraction, boolean isBelowOne) {
        var zeros = 0;
        while (isBelowOne && zeros < fraction && text.at(at - fraction + zeros) == '0') {
            zeros++;
        }
        return fraction == 1 || text.at(at - 1) != '0' && zeros <= JsonNumbers.MOST_LEADING_ZEROS;
    }

    private void rewriteNumber(int from) {
        var number = Double.parseDouble(text.slice(from, at).text());
        if (!Double.isFinite(number)) {
            at--;
            throw failure("number out of range");
        }
        if (rewritesNumbers) {
            var printed = JsonNumbers.print(Double.valueOf(number));
            if (text.compare(from, at, printed) != 0) {
                replace(from, at).writeRaw(printed);
            }
        }
    }

    /// Passes at least one digit, and returns their number.
    private int digits() {
        var from = at;
        var end = at;
        while (end < text.length() && text.at(end) >= '0' && text.at(end) <= '9') {
            end++;
        }
        if (end == from) {
            throw unexpected("invalid number", "a value");
        }
        at = end;
        return end - from;
    }

    private Failure unexpected(String why, String unfinished) {
        return failure(at < text.length() ? why : "EOF while parsing " + unfinished);
    }

    private Failure failure(String why) {
        var line = 1;
        var column = 0;
        for (var i = 0; i <= at && i < text.length(); i++) {
            line += text.at(i) == '\n' ? 1 : 0;
            column = text.at(i) == '\n' ? 0 : column + 1;
        }
        return new Failure(why + " at line " + line + " column " + column);
    }
}
