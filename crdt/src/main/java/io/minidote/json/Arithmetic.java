package io.minidote.json;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// The calculations with numbers in a document. Two integers give an integer, others a double.
public enum Arithmetic {
    ADD,
    MULTIPLY,
    RAISE;

    /// Null if the result does not fit into 64 bits, or is no finite number. An integer above 2⁶³ −
    /// 1 is a [BigInteger], and results only from another one.
    public @Nullable Number apply(Number value, Number operand) {
        if (value instanceof Long left && operand instanceof Long right) {
            return ofIntegers(left, right);
        }
        if (JsonNumbers.isInteger(value) && JsonNumbers.isInteger(operand)) {
            return ofUnsigned(new BigInteger(value.toString()), new BigInteger(operand.toString()));
        }
        var result =
                switch (this) {
                    case ADD -> value.doubleValue() + operand.doubleValue();
                    case MULTIPLY -> value.doubleValue() * operand.doubleValue();
                    case RAISE -> StrictMath.pow(value.doubleValue(), operand.doubleValue());
                };
        return Double.isFinite(result) ? Double.valueOf(result) : null;
    }

    private @Nullable Number ofUnsigned(BigInteger left, BigInteger right) {
        return switch (this) {
            case ADD -> JsonNumbers.integer(left.add(right));
            case MULTIPLY -> JsonNumbers.integer(left.multiply(right));
            case RAISE ->
                    right.signum() < 0 || right.bitLength() > 1
                            ? null
                            : JsonNumbers.integer(left.pow(right.intValue()));
        };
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
