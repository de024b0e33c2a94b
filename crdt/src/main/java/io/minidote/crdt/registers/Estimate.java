package io.minidote.crdt.registers;

/// The estimated number of different elements of a HyperLogLog, from the number of registers of
/// each rank: the improved raw estimator of Ertl ("New cardinality estimation algorithms for
/// HyperLogLog sketches", 2017), which is accurate for any number of elements without tables of
/// corrections.
///
/// Redis uses this estimator since version 5. The steps are in the same order as there, because the
/// order of additions changes the rounding.
public final class Estimate {

    /// 1 / (2 ln 2).
    private static final double SCALE = 0.721347520444481703680;

    private Estimate() {}

    /// @param counts number of registers with each rank, from 0 to the highest
    public static long of(int[] counts) {
        double registers = 0;
        for (var count : counts) {
            registers += count;
        }
        var highest = counts.length - 1;
        var sum = registers * full((registers - counts[highest]) / registers);
        for (var rank = highest - 1; rank >= 1; rank--) {
            sum = (sum + counts[rank]) / 2;
        }
        sum += registers * empty(counts[0] / registers);
        return Math.round(SCALE * registers * registers / sum);
    }

    /// The contribution of the registers without a rank.
    ///
    /// @param share of these among all registers
    private static double empty(double share) {
        if (share == 1) {
            return Double.POSITIVE_INFINITY;
        }
        var power = share;
        var factor = 1.0;
        var sum = share;
        double before;
        do {
            power *= power;
            before = sum;
            sum += power * factor;
            factor += factor;
        } while (sum != before);
        return sum;
    }

    /// The contribution of the registers with the highest rank, which hide further elements.
    ///
    /// @param share of the other registers among all
    private static double full(double share) {
        if (share == 0 || share == 1) {
            return 0;
        }
        var root = share;
        var factor = 1.0;
        var sum = 1 - share;
        double before;
        do {
            root = Math.sqrt(root);
            before = sum;
            factor /= 2;
            sum -= (1 - root) * (1 - root) * factor;
        } while (sum != before);
        return sum / 3;
    }
}
