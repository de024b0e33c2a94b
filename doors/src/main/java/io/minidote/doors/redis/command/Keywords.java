package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Words in capital letters, for comparisons with keywords. Requests repeat the same few keywords,
/// so their strings are remembered. From any thread.
final class Keywords {

    /// No keyword is longer.
    private static final int LONGEST = 64;

    /// By hash. Strings are immutable, so a race loses only an entry.
    private static final @Nullable String[] KNOWN = new String[1 << 12];

    private Keywords() {}

    /// Empty for a word that is too long.
    static String upper(Bytes word) {
        if (word.length() > LONGEST) {
            return "";
        }
        var hash = 0;
        for (var i = 0; i < word.length(); i++) {
            var letter = capital(word, i);
            if (letter < 'A' || letter > 'Z') {
                return word.text().toUpperCase(Locale.ROOT);
            }
            hash = hash * 31 + letter;
        }
        var place = hash & KNOWN.length - 1;
        var known = KNOWN[place];
        if (known == null || !spells(word, known)) {
            known = word.text().toUpperCase(Locale.ROOT);
            KNOWN[place] = known;
        }
        return known;
    }

    static boolean spells(Bytes word, String known) {
        var same = word.length() == known.length();
        for (var i = 0; same && i < word.length(); i++) {
            same = capital(word, i) == known.charAt(i);
        }
        return same;
    }

    private static int capital(Bytes word, int index) {
        var letter = word.at(index);
        return letter >= 'a' && letter <= 'z' ? letter - ('a' - 'A') : letter;
    }
}
