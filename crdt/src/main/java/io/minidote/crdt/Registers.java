package io.minidote.crdt;

import static io.minidote.crdt.registers.Ranks.A_CLAIM;
import static io.minidote.crdt.registers.Ranks.HIGHEST;
import static io.minidote.crdt.registers.Ranks.INDEX_BITS;
import static io.minidote.crdt.registers.Ranks.claim;
import static io.minidote.crdt.registers.Ranks.isClaim;
import static io.minidote.crdt.registers.Ranks.rank;
import static io.minidote.crdt.registers.Ranks.register;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.registers.AddedClaims;
import io.minidote.crdt.registers.Estimate;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The registers of a HyperLogLog, which estimate the number of different elements (Flajolet, Fusy,
/// Gandouet and Meunier 2007).
///
/// The hash of an element selects one of 16,384 registers and gives it a _rank_: the number of
/// zeros at the end of the remaining hash, plus one. A register has the highest rank of its
/// elements. So a merge takes the higher rank of each register, and repeated elements change
/// nothing.
public final class Registers implements Weighed {

    public static final int COUNT = 1 << INDEX_BITS;

    public static final Registers NONE = new Registers(new int[0], new byte[0][], new int[0]);

    /// A change copies all claims, so more than these are kept as pages of ranks.
    private static final int MOST_CLAIMS = 2_048;

    /// Number of registers in a page. A change copies one page.
    private static final int PAGE = 256;

    /// A binary search for a claim takes about as long as passing this many.
    private static final int SEARCH_STEPS = 16;

    /// The claims in ascending order, one for each register that has a rank; empty if there are
    /// more than [#MOST_CLAIMS].
    private final int[] claims;

    /// The rank of each register, or 0, if there are more claims than that; otherwise empty.
    private final byte[][] pages;

    /// Number of registers with each rank, if there are pages.
    private final int[] counts;

    /// The estimate once it was needed, if it fits; otherwise 0.
    private int estimate;

    private Registers(int[] claims, byte[][] pages, int[] counts) {
        this.claims = claims;
        this.pages = pages;
        this.counts = counts;
    }

    /// The registers after adding these elements.
    public static Registers of(Collection<Bytes> elements) {
        var claims = new int[elements.size()];
        var size = 0;
        for (var element : elements) {
            claims[size++] = claim(element);
        }
        Arrays.sort(claims);
        return ofHighest(claims);
    }

    /// @param claims in any order, possibly several for one register
    public static Registers of(IntStream claims) {
        return ofHighest(claims.sorted().toArray());
    }

    private static Registers ofHighest(int[] sorted) {
        var size = 0;
        for (var i = 0; i < sorted.length; i++) {
            if (i + 1 == sorted.length || register(sorted[i]) != register(sorted[i + 1])) {
                sorted[size++] = sorted[i];
            }
        }
        return ofSorted(size == sorted.length ? sorted : Arrays.copyOf(sorted, size));
    }

    private static Registers ofSorted(int[] claims) {
        if (claims.length == 0) {
            return NONE;
        }
        if (claims.length <= MOST_CLAIMS) {
            return new Registers(claims, NONE.pages, NONE.counts);
        }
        var pages = new byte[COUNT / PAGE][PAGE];
        for (var claim : claims) {
            pages[register(claim) / PAGE][register(claim) % PAGE] = (byte) rank(claim);
        }
        return new Registers(NONE.claims, pages, counts(claims));
    }

    private static int[] counts(int[] claims) {
        var counts = new int[HIGHEST + 1];
        for (var claim : claims) {
            counts[rank(claim)]++;
        }
        counts[0] = COUNT - claims.length;
        return counts;
    }

    private boolean hasRanks() {
        return pages.length > 0;
    }

    public boolean isEmpty() {
        return this == NONE;
    }

    /// In ascending order of registers.
    public IntStream claims() {
        return Arrays.stream(allClaims());
    }

    /// The array must not be changed.
    private int[] allClaims() {
        if (!hasRanks()) {
            return claims;
        }
        var all = new int[size()];
        var size = 0;
        for (var register = 0; size < all.length; register++) {
            var rank = pages[register / PAGE][register % PAGE];
            all[size] = claim(register, rank);
            size += Integer.signum(rank);
        }
        return all;
    }

    /// The same claims for the log of adds.
    AddedClaims asAdded() {
        return new Added(this);
    }

    private record Added(Registers registers) implements AddedClaims {
        @Override
        public int size() {
            return registers.size();
        }

        @Override
        public int[] toArray() {
            return registers.allClaims();
        }

        @Override
        public AddedClaims above(AddedClaims others) {
            return others instanceof Added(var lower) ? new Added(registers.above(lower)) : this;
        }

        @Override
        public long weight() {
            return Weighed.object(4) + registers.weight();
        }
    }

    private int size() {
        return hasRanks() ? COUNT - counts[0] : claims.length;
    }

    /// The rank of a register; 0 if it has none.
    int rankOf(int register) {
        if (hasRanks()) {
            return pages[register / PAGE][register % PAGE];
        }
        var index = -Arrays.binarySearch(claims, claim(register + 1, 0)) - 2;
        return index >= 0 && register(claims[index]) == register ? rank(claims[index]) : 0;
    }

    /// Whether no register of `others` is higher.
    boolean covers(Registers others) {
        if (size() < others.size()) {
            return false;
        }
        if (others.hasRanks()) {
            for (var number = 0; number < pages.length; number++) {
                if (!covers(pages[number], others.pages[number])) {
                    return false;
                }
            }
            return true;
        }
        if (!hasRanks() && others.claims.length > claims.length / SEARCH_STEPS) {
            return covers(claims, others.claims);
        }
        for (var claim : others.claims) {
            if (rankOf(register(claim)) < rank(claim)) {
                return false;
            }
        }
        return true;
    }

    private static boolean covers(byte[] page, byte[] other) {
        var differs = Arrays.mismatch(page, other);
        for (var i = differs; i >= 0 && i < PAGE; i++) {
            if (page[i] < other[i]) {
                return false;
            }
        }
        return true;
    }

    private static boolean covers(int[] claims, int[] others) {
        var at = 0;
        for (var claim : others) {
            while (at < claims.length && claims[at] < claim) {
                at++;
            }
            if (at == claims.length || register(claims[at]) != register(claim)) {
                return false;
            }
        }
        return true;
    }

    /// The registers after adding the elements of both.
    public Registers with(Registers others) {
        if (size() < others.size()) {
            return others.with(this);
        }
        if (covers(others)) {
            return this;
        }
        if (others.hasRanks()) {
            return withPages(others.pages);
        }
        return hasRanks() ? raised(others.claims) : merged(others.claims);
    }

    private Registers withPages(byte[][] others) {
        var higher = new byte[pages.length][];
        var counted = new int[counts.length];
        for (var number = 0; number < higher.length; number++) {
            var page = pages[number].clone();
            var other = others[number];
            for (var i = 0; i < PAGE; i++) {
                page[i] = (byte) Math.max(page[i], other[i]);
                counted[page[i]]++;
            }
            higher[number] = page;
        }
        return new Registers(NONE.claims, higher, counted);
    }

    private Registers raised(int[] others) {
        var higher = pages.clone();
        var counted = counts.clone();
        for (var claim : others) {
            var before = rankOf(register(claim));
            if (before < rank(claim)) {
                var page = register(claim) / PAGE;
                if (higher[page] == pages[page]) {
                    higher[page] = pages[page].clone();
                }
                higher[page][register(claim) % PAGE] = (byte) rank(claim);
                counted[before]--;
                counted[rank(claim)]++;
            }
        }
        return new Registers(NONE.claims, higher, counted);
    }

    private Registers merged(int[] others) {
        var all = new int[claims.length + others.length];
        var size = 0;
        var from = 0;
        for (var claim : others) {
            var to =
                    -Arrays.binarySearch(claims, from, claims.length, claim(register(claim), 0))
                            - 1;
            System.arraycopy(claims, from, all, size, to - from);
            size += to - from;
            var isKnown = to < claims.length && register(claims[to]) == register(claim);
            all[size++] = isKnown ? Math.max(claim, claims[to]) : claim;
            from = isKnown ? to + 1 : to;
        }
        System.arraycopy(claims, from, all, size, claims.length - from);
        size += claims.length - from;
        return ofSorted(size == all.length ? all : Arrays.copyOf(all, size));
    }

    /// The registers after some claims may have gone.
    ///
    /// @param stays whether a claim is still there
    Registers lowered(int[] gone, IntPredicate stays) {
        var highest = Arrays.stream(gone).filter(it -> rankOf(register(it)) == rank(it));
        var lost = highest.filter(stays.negate()).sorted().toArray();
        if (lost.length == 0) {
            return this;
        }
        var lower = IntStream.builder();
        for (var claim : lost) {
            IntStream.range(claim - rank(claim) + 1, claim).filter(stays).forEach(lower);
        }
        return without(lost).with(of(lower.build()));
    }

    /// @param lost claims of these registers, in ascending order
    private Registers without(int[] lost) {
        if (size() - lost.length <= MOST_CLAIMS) {
            var all = allClaims();
            var left = new int[all.length - lost.length];
            var from = 0;
            for (var i = 0; i <= lost.length; i++) {
                var to = i < lost.length ? Arrays.binarySearch(all, lost[i]) : all.length;
                System.arraycopy(all, from, left, from - i, to - from);
                from = to + 1;
            }
            return ofSorted(left);
        }
        var lower = pages.clone();
        var counted = counts.clone();
        for (var claim : lost) {
            var page = register(claim) / PAGE;
            if (lower[page] == pages[page]) {
                lower[page] = pages[page].clone();
            }
            lower[page][register(claim) % PAGE] = 0;
            counted[rank(claim)]--;
            counted[0]++;
        }
        return new Registers(NONE.claims, lower, counted);
    }

    /// Only the registers with a higher rank than in `others`.
    Registers above(Registers others) {
        if (others.isEmpty()) {
            return this;
        }
        var higher = IntStream.builder();
        if (hasRanks() && others.hasRanks()) {
            for (var number = 0; number < pages.length; number++) {
                addHigher(number, others.pages[number], higher);
            }
        } else {
            claims().filter(claim -> others.rankOf(register(claim)) < rank(claim)).forEach(higher);
        }
        return ofSorted(higher.build().toArray());
    }

    /// Passes the claims of a page that are higher than the ranks in `other` to `higher`.
    private void addHigher(int number, byte[] other, IntConsumer higher) {
        var page = pages[number];
        for (var i = Arrays.mismatch(page, other); i >= 0 && i < PAGE; i++) {
            if (page[i] > other[i]) {
                higher.accept(claim(number * PAGE + i, page[i]));
            }
        }
    }

    /// The estimated number of different elements: see [Estimate].
    public long estimate() {
        long known = estimate;
        if (known == 0) {
            known = Estimate.of(hasRanks() ? counts : counts(claims));
            estimate = known == (int) known ? (int) known : 0;
        }
        return known;
    }

    @Override
    public long weight() {
        var arrays =
                hasRanks()
                        ? Weighed.array(4L * pages.length)
                                + pages.length * Weighed.array(PAGE)
                                + Weighed.array(4L * counts.length)
                        : Weighed.array(4L * claims.length);
        return isEmpty() ? 0 : Weighed.object(16) + arrays;
    }

    /// Each claim is written as the distance from the previous register, and the rank. That is one
    /// byte each if all registers have a rank.
    void write(CausalWriter out) {
        out.writeVarint(size());
        var next = 0;
        for (var claim : allClaims()) {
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
                        && Arrays.deepEquals(pages, that.pages);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(claims) + Arrays.deepHashCode(pages);
    }

    /// Shows only the number of claims, because there may be thousands.
    @Override
    public String toString() {
        return size() + " of " + COUNT + " registers";
    }
}
