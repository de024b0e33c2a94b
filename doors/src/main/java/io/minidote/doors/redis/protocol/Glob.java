package io.minidote.doors.redis.protocol;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import java.util.Locale;
import java.util.function.UnaryOperator;

/// Patterns as Redis has them: `*`, `?`, `[a-z]`, `[^a]`, `\` before a letter that means itself.
///
/// Only the last `*` is ever tried again, so no pattern takes longer than its length times the
/// text's.
public final class Glob {

    /// No pattern that a client gives is longer.
    public static final int LONGEST = 256;

    private final String pattern;
    private final UnaryOperator<String> form;

    /// The length of the pattern's beginning that matches only the same bytes.
    private final int literal;

    private Glob(String pattern, UnaryOperator<String> form, int literal) {
        this.literal = literal;
        this.pattern = form.apply(pattern);
        this.form = form;
    }

    /// A pattern of names, where small and capital letters are the same.
    public Glob(String pattern) {
        this(pattern, text -> text.toLowerCase(Locale.ROOT), 0);
    }

    /// A pattern of bytes, each of which is only itself.
    public static Glob exact(Bytes pattern) {
        var literal = 0;
        while (literal < pattern.length() && "*?[\\".indexOf(pattern.at(literal)) < 0) {
            literal++;
        }
        return new Glob(Latin1.text(pattern), UnaryOperator.identity(), literal);
    }

    public boolean matches(Bytes bytes) {
        for (var i = 0; i < literal; i++) {
            if (i == bytes.length() || (bytes.at(i) & 0xFF) != pattern.charAt(i)) {
                return false;
            }
        }
        return matches(Latin1.text(bytes));
    }

    public boolean matches(String name) {
        var text = form.apply(name);
        if (text.isEmpty()) {
            return pattern.isEmpty() || pattern.equals("*"); // Redis looks no further either
        }
        var at = 0;
        var here = 0;
        var star = -1;
        var starAt = 0;
        while (at < text.length()) {
            if (here < pattern.length() && pattern.charAt(here) == '*') {
                star = ++here;
                starAt = at;
                continue;
            }
            var next = here < pattern.length() ? one(here, text.charAt(at)) : -1;
            if (next >= 0) {
                here = next;
                at++;
            } else if (star >= 0) {
                here = star;
                at = ++starAt;
            } else {
                return false;
            }
        }
        while (here < pattern.length() && pattern.charAt(here) == '*') {
            here++;
        }
        return here == pattern.length();
    }

    /// Where the pattern goes on if its part at `here` matches the letter, or -1.
    private int one(int here, char letter) {
        var first = pattern.charAt(here);
        if (first == '?') {
            return here + 1;
        }
        if (first == '\\' && here + 1 < pattern.length()) {
            return pattern.charAt(here + 1) == letter ? here + 2 : -1;
        }
        if (first != '[') {
            return first == letter ? here + 1 : -1;
        }
        var at = here + 1;
        var not = at < pattern.length() && pattern.charAt(at) == '^';
        if (not) {
            at++;
        }
        var found = false;
        while (at < pattern.length() && pattern.charAt(at) != ']') {
            if (pattern.charAt(at) == '\\' && at + 1 < pattern.length()) {
                found |= pattern.charAt(at + 1) == letter;
                at += 2;
            } else if (at + 2 < pattern.length() && pattern.charAt(at + 1) == '-') {
                var from = pattern.charAt(at);
                var to = pattern.charAt(at + 2);
                found |= Math.min(from, to) <= letter && letter <= Math.max(from, to);
                at += 3;
            } else {
                found |= pattern.charAt(at) == letter;
                at++;
            }
        }
        return found == not ? -1 : Math.min(at + 1, pattern.length());
    }
}
