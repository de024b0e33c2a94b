package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.crdt.dots.MixedSum;
import java.math.BigDecimal;
import java.util.Optional;

/// A number with at most 17 digits after the decimal point, as INCRBYFLOAT adds and Redis shows it.
///
/// Such numbers are added exactly, so that 0.1 and 0.2 are 0.3, in any order.
public final class Decimal extends Number {

    private static final long serialVersionUID = 1;

    /// Maximum length without an exponent. A long double of Redis has no more digits.
    static final int LONGEST = 5_000;

    public static final Decimal ZERO = new Decimal(BigDecimal.ZERO);

    /// Without trailing zeros.
    private final BigDecimal exact;

    private Decimal(BigDecimal exact) {
        this.exact = exact;
    }

    /// Empty if the number is too long without an exponent.
    public static Optional<Decimal> of(BigDecimal number) {
        return Math.abs((long) number.scale()) + number.precision() > LONGEST
                ? Optional.empty()
                : Optional.of(rounded(number));
    }

    static Decimal rounded(BigDecimal number) {
        return new Decimal(MixedSum.rounded(number));
    }

    /// Parses a number, possibly with an exponent. Empty if the text is no number, an infinite one,
    /// or one that is too long without an exponent.
    public static Optional<Decimal> read(Bytes text) {
        if (text.number().isEmpty()) {
            return Optional.empty();
        }
        try {
            return of(new BigDecimal(text.text()));
        } catch (NumberFormatException _) {
            return Optional.empty(); // the text means infinity
        }
    }

    public Decimal plus(Decimal more) {
        return rounded(exact.add(more.exact));
    }

    public BigDecimal exact() {
        return exact;
    }

    @Override
    public int intValue() {
        return exact.intValue();
    }

    @Override
    public long longValue() {
        return exact.longValue();
    }

    @Override
    public float floatValue() {
        return exact.floatValue();
    }

    @Override
    public double doubleValue() {
        return exact.doubleValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Decimal decimal && exact.equals(decimal.exact);
    }

    @Override
    public int hashCode() {
        return exact.hashCode();
    }

    /// All digits, without an exponent.
    @Override
    public String toString() {
        return exact.toPlainString();
    }
}
