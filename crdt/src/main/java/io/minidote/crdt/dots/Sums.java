package io.minidote.crdt.dots;

import io.minidote.base.Weighed;
import java.math.BigDecimal;
import java.math.BigInteger;

/// Exact sums without a limit: a [Long] if the number fits, a [BigInteger] for other integers, and
/// a [BigDecimal] for other numbers. So equal sums are equal objects, and nearly all of them are
/// small.
///
/// The sum of doubles depends on their order, because each addition rounds. But every double is a
/// decimal number of at most some hundred digits. The exact sum of these numbers is the same in any
/// order, and is rounded once, when it is shown.
///
/// Sums in strings may contain decimals beside integers: see [MixedSum].
public final class Sums {

    public static final Number ZERO = 0L;

    /// Integral doubles below this fit into a [Long].
    private static final double SMALL = 1L << 62;

    private Sums() {}

    public static Number of(BigInteger number) {
        return number.bitLength() < Long.SIZE ? (Number) number.longValue() : number;
    }

    /// The exact value of a finite double.
    public static Number of(double number) {
        return number == Math.rint(number) && Math.abs(number) < SMALL
                ? (Number) (long) number
                : of(new BigDecimal(number));
    }

    public static Number of(BigDecimal number) {
        var shortest = number.stripTrailingZeros();
        return shortest.scale() > 0 ? shortest : of(shortest.toBigIntegerExact());
    }

    /// The nearest double; infinite if the sum is beyond the greatest one.
    public static double toDouble(Number sum) {
        return sum.doubleValue();
    }

    /// Compares sums, or infinite doubles.
    public static int compare(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) {
            return Long.compare(x, y);
        }
        return a instanceof Double || b instanceof Double
                ? Double.compare(infinity(a), infinity(b))
                : decimal(a).compareTo(decimal(b));
    }

    private static double infinity(Number number) {
        return number instanceof Double infinite ? infinite : 0;
    }

    private static BigDecimal decimal(Number sum) {
        return sum instanceof BigDecimal decimal ? decimal : new BigDecimal(wide(sum));
    }

    /// The value of an integer sum.
    public static BigInteger wide(Number sum) {
        return sum instanceof BigInteger wide ? wide : BigInteger.valueOf(sum.longValue());
    }

    public static long weight(Number sum) {
        if (sum instanceof Long) {
            return Weighed.object(8); // nearly always
        }
        return switch (sum) {
            case BigInteger wide -> weight(wide);
            case MixedSum mixed -> mixed.weight();
            case BigDecimal decimal -> Weighed.object(28) + weight(decimal.unscaledValue());
            default -> Weighed.object(8);
        };
    }

    private static long weight(BigInteger wide) {
        return Weighed.object(24) + Weighed.array(wide.bitLength() / 8 + 1);
    }

    public static Number plus(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) {
            var sum = x + y;
            if (((x ^ sum) & (y ^ sum)) >= 0) {
                return sum;
            }
        }
        if (a instanceof MixedSum || b instanceof MixedSum) {
            return MixedSum.plus(a, b);
        }
        return a instanceof BigDecimal || b instanceof BigDecimal
                ? of(decimal(a).add(decimal(b)))
                : of(wide(a).add(wide(b)));
    }

    public static Number minus(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) {
            var difference = x - y;
            if (((x ^ y) & (x ^ difference)) >= 0) {
                return difference;
            }
        }
        if (a instanceof MixedSum || b instanceof MixedSum) {
            return MixedSum.minus(a, b);
        }
        return a instanceof BigDecimal || b instanceof BigDecimal
                ? of(decimal(a).subtract(decimal(b)))
                : of(wide(a).subtract(wide(b)));
    }
}
