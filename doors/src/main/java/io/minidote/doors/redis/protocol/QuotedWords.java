package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The words of a line with quotes: an inline request, or the first line of a script.
public final class QuotedWords {

    private QuotedWords() {}

    /// Splits a line at blanks; `"…"` may hold any of `\n \r \t \b \a \xHH`, `'…'` only `\'`.
    ///
    /// @return empty if the quotes are unbalanced
    public static Optional<List<Bytes>> split(byte[] line) {
        var length = line.length;
        var found = new ArrayList<Bytes>();
        var at = 0;
        while (true) {
            while (at < length && blank(line[at])) {
                at++;
            }
            if (at == length) {
                return Optional.of(found);
            }
            var word = new ByteArrayOutputStream();
            while (at < length && !blank(line[at])) {
                var next = line[at];
                if (next != '"' && next != '\'') {
                    word.write(next);
                    at++;
                    continue;
                }
                at = quoted(line, at + 1, next, word);
                if (at < 0 || at < length && !blank(line[at])) {
                    return Optional.empty();
                }
            }
            found.add(Bytes.owning(word.toByteArray()));
        }
    }

    /// Where the quoted part ends, behind its closing quote; -1 if it does not.
    private static int quoted(byte[] line, int from, byte quote, ByteArrayOutputStream to) {
        var length = line.length;
        for (var at = from; at < length; at++) {
            var next = line[at];
            if (next == quote) {
                return at + 1;
            }
            if (next != '\\' || at + 1 == length) {
                to.write(next);
            } else if (quote == '\'') {
                if (line[at + 1] == '\'') {
                    at++;
                }
                to.write(line[at]);
            } else {
                at++;
                if (line[at] == 'x'
                        && at + 2 < length
                        && digit(line[at + 1]) >= 0
                        && digit(line[at + 2]) >= 0) {
                    to.write(digit(line[at + 1]) << 4 | digit(line[at + 2]));
                    at += 2;
                } else {
                    to.write(escaped(line[at]));
                }
            }
        }
        return -1;
    }

    private static int escaped(byte letter) {
        return switch (letter) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> letter;
        };
    }

    private static int digit(byte letter) {
        return Character.digit(letter, 16);
    }

    private static boolean blank(byte letter) {
        return letter == ' ' || letter >= '\t' && letter <= '\r' || letter == 0;
    }
}
