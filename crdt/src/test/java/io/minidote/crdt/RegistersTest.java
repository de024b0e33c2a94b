package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.registers.Ranks;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegistersTest {

    private static Registers of(int from, int to) {
        return Registers.of(IntStream.range(from, to).mapToObj(Bytes::of).toList());
    }

    @Test
    void fewElementsAreCountedExactly() {
        for (var n : new int[] {0, 1, 2, 10, 50}) {
            assertThat(of(0, n).estimate()).isEqualTo(n);
        }
    }

    /// The error is at most four times the standard error, for all sizes.
    @Test
    void manyElementsAreCountedApproximately() {
        var registers = Registers.NONE;
        var from = 0;
        for (var to = 100; to <= 2_000_000; to += to / 3) {
            registers = registers.with(of(from, to));
            from = to;
            assertThat((double) registers.estimate()).isCloseTo(to, within(0.0324 * to));
        }
    }

    @Test
    void fullRegistersHaveAnEstimate() {
        var full =
                Registers.of(
                        IntStream.range(0, Registers.COUNT)
                                .map(register -> Ranks.claim(register, Ranks.HIGHEST)));
        assertThat(full.estimate()).isPositive();
    }

    @Test
    void loweredRegistersHaveTheHighestClaimsThatStay() {
        var random = new Random(1);
        var claims = new TreeSet<Integer>();
        random.ints(4_000, 0, 3_000)
                .forEach(it -> claims.add(Ranks.claim(it, random.nextInt(1, 5))));
        var registers = Registers.of(claims.stream().mapToInt(it -> it));
        while (!claims.isEmpty()) {
            var named = claims.stream().filter(_ -> random.nextInt(claims.size()) < 150).toList();
            named.stream().filter(_ -> random.nextInt(4) > 0).forEach(claims::remove);
            registers =
                    registers.lowered(
                            named.stream().mapToInt(it -> it).toArray(), claims::contains);
            var expected = Registers.of(claims.stream().mapToInt(it -> it));
            assertThat(registers).isEqualTo(expected);
            assertThat(registers.estimate()).isEqualTo(expected.estimate());
        }
    }

    /// The ranks in both forms: a few claims, or all ranks.
    @Test
    void bothFormsAreEquivalent() {
        var random = new Random(1);
        for (var round = 0; round < Integer.getInteger("minidote.histories", 200) / 5; round++) {
            var one = any(random);
            var other = any(random);
            var higher = new TreeMap<>(one);
            other.forEach((register, rank) -> higher.merge(register, rank, Math::max));
            assertThat(registers(one).with(registers(other))).isEqualTo(registers(higher));
            assertThat(registers(one).covers(registers(other))).isEqualTo(higher.equals(one));
            assertThat(registers(higher).covers(registers(other))).isTrue();
            if (!other.isEmpty()) {
                var lowered = new TreeMap<>(higher);
                var last = other.lastEntry();
                lowered.compute(
                        last.getKey(), (_, _) -> last.getValue() > 1 ? last.getValue() - 1 : null);
                assertThat(registers(lowered).covers(registers(other))).isFalse();
            }
            var above = new TreeMap<>(one);
            other.forEach((register, rank) ->
                    above.computeIfPresent(register, (_, own) -> own > rank ? own : null));
            assertThat(registers(one).above(registers(other))).isEqualTo(registers(above));
            for (var register = 0; register < Registers.COUNT; register += 97) {
                assertThat(registers(one).rankOf(register))
                        .isEqualTo(one.getOrDefault(register, 0));
            }
            var out = new CausalWriter();
            registers(one).write(out);
            assertThat(Decoded.of(new CausalReader(out.toBytes()), Registers::read))
                    .isEqualTo(new Decoded.Value<>(registers(one)));
        }
    }

    private static TreeMap<Integer, Integer> any(Random random) {
        var ranks = new TreeMap<Integer, Integer>();
        var most = List.of(0, 3, 900, 4_000, 20_000).get(random.nextInt(5));
        for (var i = 0; i < most; i++) {
            ranks.put(random.nextInt(Registers.COUNT), 1 + random.nextInt(Ranks.HIGHEST));
        }
        return ranks;
    }

    private static Registers registers(TreeMap<Integer, Integer> ranks) {
        return Registers.of(
                ranks.entrySet().stream()
                        .mapToInt(entry -> Ranks.claim(entry.getKey(), entry.getValue())));
    }

    @Test
    void fullRegistersTakeOneByteEach() {
        var out = new CausalWriter();
        of(0, 200_000).write(out);
        assertThat(out.length()).isLessThan(Registers.COUNT + 10);
    }
}
