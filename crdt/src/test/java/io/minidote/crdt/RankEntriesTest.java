package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.RankEntries;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankEntriesTest {
    private static final ReplicaId A = new ReplicaId("a", 1);

    private ScoredSet set = ScoredSet.EMPTY;
    private VectorClock clock = VectorClock.EMPTY;

    private void update(Operation operation) {
        if (set.prepare(operation, A, Capability.NEWEST_LEVEL)
                instanceof Prepared.Effect<ScoredSet.Effect> prepared) {
            var dot = new Dot(A, clock.get(A) + 1);
            set = set.apply(prepared.effect(), new Stamp(dot, dot, clock, HybridTime.ZERO));
            clock = clock.with(dot);
        }
    }

    /// @param valkey the `used_memory` of Valkey 9.1 for each member
    @ParameterizedTest
    @CsvSource({"100, 192", "600, 688", "5000, 5150"})
    void aLongMemberTakesAtMostAQuarterMoreThanInValkey(int length, int valkey) {
        for (var hasCommonPrefix : List.of(false, true)) {
            for (var scores : List.of(1, 500)) {
                set = ScoredSet.EMPTY;
                var padding = "x".repeat(length - 3);
                for (var i = 100; i < 600; i++) {
                    update(
                            new Operation.Add(
                                    Map.of(
                                            Bytes.of(hasCommonPrefix ? padding + i : i + padding),
                                            new Score(i % scores))));
                }
                assertThat(set.weight() / 500).isBetween((long) length, valkey * 5L / 4);
                assertThat(set.ranking().memberBytes()).isBetween((long) length, length + 30L);
            }
        }
    }

    /// Lengths around that of the prefix. "Aa" and "BB" have the same hash, so many share a place.
    private static Bytes member(Random random) {
        var name = new StringBuilder("x".repeat(RankEntries.PREFIX - 2 - random.nextInt(2)));
        for (var left = random.nextInt(5); left > 0; left--) {
            name.append(List.of("Aa", "BB", "c").get(random.nextInt(3)));
        }
        return Bytes.of(name.toString());
    }

    @Test
    void membersWithEqualScoresPrefixesAndPlacesKeepTheirOrder() {
        var random = new Random(1);
        var model = new TreeMap<Bytes, Double>();
        for (var step = 0; step < 600; step++) {
            var some = new TreeMap<Bytes, Score>();
            for (var left = random.nextBoolean() ? 1 : 40; left > 0; left--) {
                some.put(member(random), new Score(random.nextInt(2)));
            }
            switch (step % 100 == 99 ? -1 : random.nextInt(8)) {
                case -1 -> {
                    update(new Operation.Retain(List.copyOf(some.keySet())));
                    model.keySet().retainAll(some.keySet());
                }
                case 0, 1 -> {
                    update(new Operation.Remove(List.copyOf(some.keySet())));
                    model.keySet().removeAll(some.keySet());
                }
                case 2 ->
                        some.keySet()
                                .forEach(member -> {
                                    update(new Operation.Increase(member, 1));
                                    model.merge(member, 1.0, Double::sum);
                                });
                case 3 -> set = set.stabilize(clock);
                case 4 -> {
                    var out = new CausalWriter();
                    ScoredSet.TYPE.writeState(set, out);
                    set = ScoredSet.TYPE.readState(new CausalReader(out.toBytes()));
                }
                default -> {
                    update(new Operation.Add(some));
                    some.forEach((member, score) -> model.put(member, score.number()));
                }
            }
            var expected =
                    model.entrySet().stream()
                            .map(each -> new Scored(each.getValue(), each.getKey()))
                            .sorted()
                            .toList();
            assertThat(set.ranking().slice(0, set.size())).isEqualTo(expected);
            for (var rank = step % 7; rank < expected.size(); rank += 7) {
                assertThat(set.rank(expected.get(rank).member())).hasValue(rank);
            }
        }
    }
}
