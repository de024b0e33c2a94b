package io.minidote.cli.demo;

import java.util.Objects;

/// An observation that contradicts a claim of the demo.
final class DoesNotHold extends RuntimeException {

    DoesNotHold(String why) {
        super(why);
    }

    static void unless(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new DoesNotHold(message.formatted(values));
        }
    }

    /// @param what the object, and the place where it was read
    static void unlessEqual(String what, Object expected, Object found) {
        unless(
                Objects.equals(expected, found),
                "%s is %s, not %s",
                what,
                shown(found),
                shown(expected));
    }

    private static String shown(Object value) {
        var text = String.valueOf(value);
        return text.length() > 200 ? text.substring(0, 200) + "…" : text;
    }
}
