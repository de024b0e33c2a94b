package io.minidote.json;

import org.jspecify.annotations.Nullable;

/// The calculations with numbers in a document. Two integers give an integer, others a double.
public enum Arithmetic {
    ADD,
    MULTIPLY,
    RAISE;

    /// Null if the result does not fit into 64 bits, or is no finite number.
    public @Nullable Number apply(Number value, Number operand) {
        if (value instanceof Long left && operand instanceof Long right) {
            return ofIntegers(left, right);
        }
        var result =
                switch (this) {
                    case ADD -> value.doubleValue() + operand.doubleValue();
                    case MULTIPLY -> value.doubleValue() * operand.doubleValue();
                    case RAISE -> StrictMath.pow(value.doubleValue(), operand.doubleValue());
                };
        return Double.isFinite(result) ? Double.valueOf(result) : null;
    }

    private @Nullable Long ofIntegers(long left, long right) {
        try {
            return switch (this) {
                case ADD -> Math.addExact(left, right);
                case MULTIPLY -> Math.multiplyExact(left, right);
                case RAISE -> Math.powExact(left, Math.toIntExact(right));
            };
        } catch (ArithmeticException _) {
            return null;
        }
    }
}
