package io.minidote.base;

/// Conditions that must always hold. They are always checked, and a violation is never caught.
public final class Invariant {

    private Invariant() {}

    /// Throws if `condition` is false. The message names the object, its value and the correct
    /// value, as a [String#format] pattern that is filled only if needed.
    @Contract("false, _, _ -> fail")
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new InvariantBroken(message.formatted(values));
        }
    }

    /// An internal error. The node stops, so that it does not spread.
    public static final class InvariantBroken extends IllegalStateException {
        private static final long serialVersionUID = 1;

        InvariantBroken(String message) {
            super(message);
        }
    }
}
