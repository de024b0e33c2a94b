package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.QuotedWords;
import java.util.List;
import java.util.Optional;

/// The first line of a script or library, such as `#!lua name=mylib`.
final class Shebang {

    private static final int LONGEST = 1 << 16;

    private Shebang() {}

    static boolean begins(Bytes text) {
        return text.length() >= 2 && text.at(0) == '#' && text.at(1) == '!';
    }

    /// Its words without their quotes; empty if the line is malformed.
    static Optional<List<String>> words(Bytes text) {
        var end = 0;
        while (end < text.length() && text.at(end) != '\n' && text.at(end) != '\r') {
            end++;
        }
        return end > LONGEST
                ? Optional.empty()
                : QuotedWords.split(text.slice(0, end).toArray())
                        .map(words -> words.stream().map(Bytes::text).toList());
    }
}
