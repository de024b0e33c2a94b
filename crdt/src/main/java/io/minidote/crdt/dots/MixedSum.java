package io.minidote.crdt.dots;

import io.minidote.base.Weighed;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// A sum of integers and a sum of decimals, kept apart: on a number with a fraction only the
/// decimals apply, because a single server would have refused the integers there.
///
/// Decimals are counted, because adding one changes the spelling of a number, even if their sum is
/// 0: 1.50 becomes 1.5. A sum without decimals is the plain sum of the integers, and not an object
/// of this class.
public final class MixedSum extends Number {

    private static final long serialVersionUID = 1;

    /// Digits of a decimal after the decimal point.
    static final int DIGITS = 17;

    /// The sum of the integers, as [Sums] represents it.
    private final Number whole;

    private final BigDecimal decimals;

    /// Number of decimals, never 0.
    private final long count;

    private MixedSum(Number whole, BigDecimal decimals, long count) {
        this.whole = whole;
        this.decimals = decimals;
        this.count = count;
    }

    /// @param count number of decimals
    public static Number of(Number whole, BigDecimal decimals, long count) {
        return count == 0 ? whole : new MixedSum(whole, decimals, count);
    }

    public static Number of(BigDecimal decimal) {
        return new MixedSum(Sums.ZERO, decimal, 1);
    }

    /// The nearest decimal, without trailing zeros.
    public static BigDecimal rounded(BigDecimal number) {
        var digits = Math.clamp(number.scale(), 0, DIGITS);
        var rounded = number.setScale(digits, RoundingMode.HALF_EVEN).stripTrailingZeros();
        return rounded.scale() < 0 ? rounded.setScale(0) : rounded;
    }

    public static Number plus(Number a, Number b) {
        return of(
                Sums.plus(whole(a), whole(b)),
                rounded(decimals(a).add(decimals(b))),
                count(a) + count(b));
    }

    static Number minus(Number a, Number b) {
        return of(
                Sums.minus(whole(a), whole(b)),
                rounded(decimals(a).subtract(decimals(b))),
                count(a) - count(b));
    }

    public static Number whole(Number sum) {
        return sum instanceof MixedSum mixed ? mixed.whole : sum;
    }

    public static BigDecimal decimals(Number sum) {
        return sum instanceof MixedSum mixed ? mixed.decimals : BigDecimal.ZERO;
    }

    static long count(Number sum) {
        return sum instanceof MixedSum mixed ? mixed.count : 0;
    }

    /// The sum of both parts.
    public BigDecimal together() {
        return rounded(new BigDecimal(Sums.wide(whole)).add(decimals));
    }

    public long weight() {
        return Weighed.object(16) + Sums.weight(whole) + Sums.weight(decimals);
    }

    @Override
    public int intValue() {
        return together().intValue();
    }

    @Override
    public long longValue() {
        return together().longValue();
    }

    @Override
    public float floatValue() {
        return together().floatValue();
    }

    @Override
    public double doubleValue() {
        return together().doubleValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MixedSum sum
                && whole.equals(sum.whole)
                && decimals.equals(sum.decimals)
                && count == sum.count;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * whole.hashCode() + decimals.hashCode()) + Long.hashCode(count);
    }

    @Override
    public String toString() {
        return "%s and %s of %d decimals".formatted(whole, decimals.toPlainString(), count);
    }
}
