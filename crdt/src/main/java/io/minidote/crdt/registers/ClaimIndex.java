package io.minidote.crdt.registers;

import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Waits;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// [Claims] by their registers, and by their dots.
///
/// A claim replaces those claims of its register that it has seen and that are not higher: a reset
/// that undoes it has seen them, too. So a register has few claims, however many adds there were: a
/// sequence with ever lower ranks, and the claims of concurrent adds.
///
/// @param live the dots of each claim
/// @param waits the same dots in their order
record ClaimIndex(DotMap<ClaimIndex.Claim> live, Waits<ClaimIndex.Claim> waits) implements Weighed {

    static final ClaimIndex NONE = new ClaimIndex(DotMap.empty(), Waits.none());

    /// @param number the register and the rank: see [Ranks]
    record Claim(int number) implements Comparable<Claim>, Weighed {

        @Override
        public int compareTo(Claim other) {
            return Integer.compare(number, other.number);
        }

        /// Equal in every run of the JVM.
        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public long weight() {
            return Weighed.object(4);
        }
    }

    private static ClaimIndex of(DotMap<Claim> live) {
        var all = new TreeMap<Claim, DotSet>();
        live.forEach(all::put);
        return NONE.with(all);
    }

    /// @param changed the dots that speak for claims from now on
    private ClaimIndex with(Map<Claim, DotSet> changed) {
        var dots = live;
        var order = waits;
        for (var change : changed.entrySet()) {
            order = order.with(change.getKey(), live.get(change.getKey()), change.getValue());
            dots = dots.put(change.getKey(), change.getValue());
        }
        return dots.isEmpty() ? NONE : new ClaimIndex(dots, order);
    }

    ClaimIndex with(int[] claims, Stamp stamp) {
        var changed = new TreeMap<Claim, DotSet>();
        for (var number : claims) {
            for (var lower = number - Ranks.rank(number) + 1; lower < number; lower++) {
                var claim = new Claim(lower);
                if (live.contains(claim)) {
                    changed.put(claim, live.get(claim).without(stamp::saw));
                }
            }
            var claim = new Claim(number);
            changed.put(claim, live.get(claim).without(stamp::saw).with(stamp.dot()));
        }
        return with(changed);
    }

    /// The claims of which an effect may have seen a dot.
    Set<Claim> seenBy(Stamp stamp) {
        return waits.due(stamp.seen().with(stamp.dot()), Quota.unlimited());
    }

    /// Silences the dots that an effect has seen.
    ClaimIndex without(Stamp stamp) {
        var changed = new TreeMap<Claim, DotSet>();
        seenBy(stamp).forEach(claim -> changed.put(claim, live.get(claim).without(stamp::saw)));
        return with(changed);
    }

    ClaimIndex merge(VectorClock mine, ClaimIndex other, VectorClock theirs) {
        return of(live.merge(mine, other.live, theirs));
    }

    /// Drops the stable dots.
    ClaimIndex stabilize(VectorClock stable) {
        if (this == NONE) {
            return this;
        }
        var changed = new TreeMap<Claim, DotSet>();
        waits.due(stable, Quota.unlimited())
                .forEach(claim -> changed.put(claim, live.get(claim).without(stable::contains)));
        return changed.isEmpty() ? this : with(changed);
    }

    IntStream numbers() {
        var numbers = IntStream.builder();
        live.forEach((claim, _) -> numbers.add(claim.number));
        return numbers.build();
    }

    @Override
    public long weight() {
        return this == NONE ? 0 : Weighed.object(8) + live.weight() + waits.weight();
    }

    void write(CausalWriter out) {
        live.write(out, (writer, claim) -> writer.writeVarint(claim.number));
    }

    static ClaimIndex read(CausalReader in) {
        return of(DotMap.read(in, ClaimIndex::readClaim));
    }

    private static Claim readClaim(CausalReader in) {
        var start = in.position();
        var number = (int) in.readVarint(Integer.MAX_VALUE, "a claim");
        if (!Ranks.isClaim(number)) {
            throw in.malformed(start, Ranks.A_CLAIM, Integer.toString(number));
        }
        return new Claim(number);
    }
}
