package io.minidote.crdt.registers;

import io.minidote.base.Bytes;

/// A _claim_ is a register of a HyperLogLog with a rank, as one number: the register, followed by 6
/// bits for the rank.
public final class Ranks {

    public static final int INDEX_BITS = 14;
    private static final int COUNT = 1 << INDEX_BITS;

    /// The rank of an element whose remaining hash is zero.
    public static final int HIGHEST = Long.SIZE - INDEX_BITS + 1;

    public static final String A_CLAIM =
            "a register below %d with a rank from 1 to %d".formatted(COUNT, HIGHEST);

    private static final int RANK_BITS = 6;

    private Ranks() {}

    public static int claim(int register, int rank) {
        return register << RANK_BITS | rank;
    }

    public static int claim(Bytes element) {
        var hash = ElementHash.of(element);
        var rest = hash >>> INDEX_BITS | 1L << Long.SIZE - INDEX_BITS;
        return claim((int) hash & COUNT - 1, Long.numberOfTrailingZeros(rest) + 1);
    }

    public static int register(int claim) {
        return claim >> RANK_BITS;
    }

    public static int rank(int claim) {
        return claim & (1 << RANK_BITS) - 1;
    }

    public static boolean isClaim(int number) {
        return register(number) < COUNT && rank(number) >= 1 && rank(number) <= HIGHEST;
    }
}
