package io.minidote.search.schema;

import io.minidote.base.Bytes;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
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

    /// The words of a text in lower case, one at a time.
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
                var to = end(text, from);
                at = to + 1;
                if (to > from) {
                    var word = lower(unescape(text.substring(from, to)));
                    if (!stopWords.contains(word)) {
                        return word;
                    }
                }
            }
            return null;
        }
    }
}
