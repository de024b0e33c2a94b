package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.doors.redis.protocol.Glob;

/// A pattern of keys or channels.
record RulePattern(String text, Glob glob) {

    private static final String ANY = "*";

    RulePattern(String text) {
        this(text, Glob.exact(Latin1.bytes(text)));
    }

    boolean isAny() {
        return text.equals(ANY);
    }

    boolean matches(Bytes name) {
        return isAny() || glob.matches(name);
    }

    /// Whether it matches every name that begins like this: surely, as far as it can be told.
    boolean matchesAllFrom(String beginning) {
        var fixed = text.length() - 1;
        return text.endsWith(ANY)
                && text.chars().limit(fixed).noneMatch(letter -> "*?[\\".indexOf(letter) >= 0)
                && beginning.startsWith(text.substring(0, fixed));
    }
}
