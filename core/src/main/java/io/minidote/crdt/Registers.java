package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The registers of a HyperLogLog, which estimate the number of different elements (Flajolet, Fusy,
/// Gandouet and Meunier 2007).
///
/// The hash of an element selects one of 16,384 registers and gives it a _rank_: the number of
/// zeros at the end of the remaining hash, plus one. A register has the highest rank of its
/// elements. So a merge takes the higher rank of each register, and repeated elements change
/// nothing.
///
/// A _claim_ is a register with a rank, as one number: the register, followed by 6 bits for the
/// rank.
public final class Registers implements Weighed {

    static final int INDEX_BITS = 14;
    public static final int COUNT = 1 << INDEX_BITS;

    /// The rank of an element whose remaining hash is zero.
    static final int HIGHEST = Long.SIZE - INDEX_BITS + 1;

    public static final Registers NONE = new Registers(new int[0], new byte[0]);

    static final String A_CLAIM =
            "a register below %d with a rank from 1 to %d".formatted(COUNT, HIGHEST);

    private static final int RANK_BITS = 6;

    /// This many claims take as much memory as the ranks of all registers.
    private static final int MOST_CLAIMS = COUNT / Integer.BYTES;

    /// The claims in ascending order, one for each register that has a rank; empty if there are
    /// more than [#MOST_CLAIMS].
    private final int[] claims;

    /// The rank of each register, or 0, if there are more claims than that; otherwise empty.
    private final byte[] ranks;

    private Registers(int[] claims, byte[] ranks) {
        this.claims = claims;
        this.ranks = ranks;
    }

    /// The registers after adding these elements.
    public static Registers of(Collection<Bytes> elements) {
        return of(elements.stream().mapToInt(Registers::claim));
    }

    /// @param claims in any order, possibly several for one register
    public static Registers of(IntStream claims) {
        var sorted = claims.sorted().toArray();
        var size = 0;
        for (var i = 0; i < sorted.length; i++) {
            if (i + 1 == sorted.length || register(sorted[i]) != register(sorted[i + 1])) {
                sorted[size++] = sorted[i];
            }
        }
        return ofSorted(Arrays.copyOf(sorted, size));
    }

    private static Registers ofSorted(int[] claims) {
        if (claims.length == 0) {
            return NONE;
        }
        if (claims.length <= MOST_CLAIMS) {
            return new Registers(claims, NONE.ranks);
        }
        var ranks = new byte[COUNT];
        for (var claim : claims) {
            ranks[register(claim)] = (byte) rank(claim);
        }
        return new Registers(NONE.claims, ranks);
    }

    public static int claim(int register, int rank) {
        return register << RANK_BITS | rank;
    }

    private static int claim(Bytes element) {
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

    private boolean hasRanks() {
        return ranks.length > 0;
    }

    public boolean isEmpty() {
        return this == NONE;
    }

    /// In ascending order of registers.
    public IntStream claims() {
        return hasRanks()
                ? IntStream.range(0, COUNT)
                        .filter(register -> ranks[register] > 0)
                        .map(register -> claim(register, ranks[register]))
                : Arrays.stream(claims);
    }

    /// The rank of a register; 0 if it has none.
    int rankOf(int register) {
        if (hasRanks()) {
            return ranks[register];
        }
        var index = -Arrays.binarySearch(claims, claim(register + 1, 0)) - 2;
        return index >= 0 && register(claims[index]) == register ? rank(claims[index]) : 0;
    }

    /// The registers after adding the elements of both.
    public Registers with(Registers others) {
        if (others.claims().allMatch(claim -> rankOf(register(claim)) >= rank(claim))) {
            return this;
        }
        if (!hasRanks()) {
            return others.hasRanks()
                    ? others.with(this)
                    : of(IntStream.concat(claims(), others.claims()));
        }
        var higher = ranks.clone();
        others.claims()
                .forEach(claim ->
                        higher[register(claim)] =
                                (byte) Math.max(higher[register(claim)], rank(claim)));
        return new Registers(NONE.claims, higher);
    }

    /// Only the registers with a higher rank than in `others`.
    Registers above(Registers others) {
        IntPredicate hides =
                claim -> {
                    var rank = rankOf(register(claim));
                    return rank > 0 && rank <= rank(claim);
                };
        return others.claims().noneMatch(hides)
                ? this
                : ofSorted(
                        claims().filter(claim -> others.rankOf(register(claim)) < rank(claim))
                                .toArray());
    }

    /// The estimated number of different elements: see [Estimate].
    public long estimate() {
        var counts = new int[HIGHEST + 1];
        claims().forEach(claim -> counts[rank(claim)]++);
        counts[0] = COUNT - Arrays.stream(counts).sum();
        return Estimate.of(counts);
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : Weighed.object(8)
                        + Weighed.array(hasRanks() ? COUNT : (long) Integer.BYTES * claims.length);
    }

    /// Each claim is written as the distance from the previous register, and the rank. That is one
    /// byte each if all registers have a rank.
    void write(CausalWriter out) {
        out.writeVarint(claims().count());
        var next = 0;
        for (var claim : claims().toArray()) {
            out.writeVarint(claim - claim(next, 0));
            next = register(claim) + 1;
        }
    }

    static Registers read(CausalReader in) {
        var claims = new int[(int) in.readVarint(Math.min(COUNT, in.remaining()), "registers")];
        var next = 0;
        for (var i = 0; i < claims.length; i++) {
            var start = in.position();
            var claim = claim(next, 0) + (int) in.readVarint(claim(COUNT, 0), "a register's step");
            if (!isClaim(claim)) {
                throw in.malformed(start, A_CLAIM, Integer.toString(claim));
            }
            claims[i] = claim;
            next = register(claim) + 1;
        }
        return ofSorted(claims);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Registers that
                        && Arrays.equals(claims, that.claims)
                        && Arrays.equals(ranks, that.ranks);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(claims) + Arrays.hashCode(ranks);
    }

    /// Shows only the number of claims, because there may be thousands.
    @Override
    public String toString() {
        return claims().count() + " of " + COUNT + " registers";
    }
}
