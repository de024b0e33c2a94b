package io.minidote.search.schema;

import io.minidote.base.Bytes;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Splits text into the words that are indexed and searched.
public final class Words {

    /// The default stop words of Redis.
    static final Set<String> STOP =
            Set.of(
                    ("a an and are as at be but by for if in into is it no not of on or such"
                                    + " that the their then there these they this to was will with")
                            .split(" "));

    /// Malformed bytes become characters for private use, so that different values stay different.
    private static final int MALFORMED = 0xF700;

    /// The time to normalize a word can grow with the square of its length.
    private static final int LONGEST_NORMALIZED = 1_024;

    /// The part that a character plays in a text.
    private enum Role {
        LETTER,
        /// Belongs to the letter before it.
        MARK,
        /// A word of its own, such as an emoji.
        SYMBOL,
        /// Ignored, such as a soft hyphen.
        INVISIBLE,
        SEPARATOR
    }

    private Words() {}

    public static String text(Bytes bytes) {
        var text = bytes.text();
        if (text.indexOf(0xFFFD) < 0) {
            return text;
        }
        var in = bytes.asBuffer();
        var out = CharBuffer.allocate(bytes.length());
        var decoder = StandardCharsets.UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (MALFORMED | in.get() & 0xFF));
        }
        return out.flip().toString();
    }

    /// Maps each character alone, so that the prefix of a word stays its prefix.
    public static String lower(String text) {
        var same = 0;
        while (same < text.length()
                && text.charAt(same) < 128
                && !Character.isUpperCase(text.charAt(same))) {
            same++;
        }
        if (same == text.length()) {
            return text;
        }
        var lower = new StringBuilder(text.length());
        for (var i = 0; i < text.length(); ) {
            var letter = text.codePointAt(i);
            i += Character.charCount(letter);
            lower.appendCodePoint(letter == 'ς' ? 'σ' : Character.toLowerCase(letter));
        }
        return lower.toString();
    }

    /// The indexed spelling of a word: in NFKC and lower case, without invisible characters.
    public static String fold(String word) {
        if (isAscii(word) || word.length() > LONGEST_NORMALIZED) {
            return lower(word);
        }
        var visible = new StringBuilder(word.length());
        word.codePoints().filter(c -> role(c) != Role.INVISIBLE).forEach(visible::appendCodePoint);
        return lower(
                Normalizer.normalize(visible.isEmpty() ? word : visible, Normalizer.Form.NFKC));
    }

    public static boolean isAscii(String text) {
        for (var i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 127) {
                return false;
            }
        }
        return true;
    }

    private static Role role(int c) {
        if (c < 128) {
            return isLetter((char) c) ? Role.LETTER : Role.SEPARATOR;
        }
        if (c == 0x200B || c == 0x02BC || c == 0x2212) { // zero-width space, apostrophe, minus
            return Role.SEPARATOR;
        }
        if (c >= 0xFE00 && c <= 0xFE0F || c >= 0xE0100 && c <= 0xE01EF) { // variation selectors
            return Role.INVISIBLE;
        }
        if (c >= 0xFF01 && c <= 0xFF5E) { // ASCII in full width
            return role(c - 0xFF01 + '!');
        }
        return switch (Character.getType(c)) {
            case Character.FORMAT -> Role.INVISIBLE;
            case Character.NON_SPACING_MARK,
                    Character.COMBINING_SPACING_MARK,
                    Character.ENCLOSING_MARK ->
                    Role.MARK;
            case Character.OTHER_SYMBOL, Character.CURRENCY_SYMBOL, Character.MATH_SYMBOL ->
                    Role.SYMBOL;
            case Character.LETTER_NUMBER,
                    Character.OTHER_NUMBER,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED ->
                    Role.LETTER;
            default -> Character.isLetterOrDigit(c) ? Role.LETTER : Role.SEPARATOR;
        };
    }

    /// Whether the syntax of queries allows it in a name, tag or word without an escape.
    public static boolean isLetter(char c) {
        return c > 127 || c == '_' || Character.isLetterOrDigit(c);
    }

    /// Whether a backslash at this index makes the next character a part of its word.
    public static boolean escapes(String text, int at) {
        return text.charAt(at) == '\\'
                && at + 1 < text.length()
                && (!isLetter(text.charAt(at + 1)) || text.charAt(at + 1) == '_');
    }

    /// The end of the word that begins at `from`; `from` if there is none.
    public static int end(String text, int from) {
        var at = from;
        while (at < text.length() && (isLetter(text.charAt(at)) || escapes(text, at))) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return at;
    }

    public static String unescape(String text) {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        var plain = new StringBuilder();
        for (var at = 0; at < text.length(); at++) {
            plain.append(text.charAt(escapes(text, at) ? ++at : at));
        }
        return plain.toString();
    }

    /// The [folded][#fold] words of a text, one at a time.
    public static final class Splitter {

        private final String text;
        private final Set<String> stopWords;
        private int at;

        public Splitter(String text, Set<String> stopWords) {
            this.text = text;
            this.stopWords = stopWords;
        }

        /// Null at the end.
        public @Nullable String next() {
            while (at < text.length()) {
                var from = at;
                var first = advance();
                if (first == Role.LETTER) {
                    skipRestOfWord();
                }
                if (first == Role.LETTER || first == Role.SYMBOL) {
                    var word = fold(unescape(text.substring(from, at)));
                    if (!stopWords.contains(word)) {
                        return word;
                    }
                }
            }
            return null;
        }

        private void skipRestOfWord() {
            while (at < text.length()) {
                var end = at;
                var role = advance();
                if (role == Role.SEPARATOR || role == Role.SYMBOL) {
                    at = end;
                    return;
                }
            }
        }

        private Role advance() {
            if (escapes(text, at)) {
                at += 2;
                return Role.LETTER;
            }
            var c = text.codePointAt(at);
            at += Character.charCount(c);
            return role(c);
        }
    }
}
