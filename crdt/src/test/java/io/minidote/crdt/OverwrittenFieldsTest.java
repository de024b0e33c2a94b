package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An effect that changes only the bytes of an entry has the result that it has on a string.
class OverwrittenFieldsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(int name) {
        return new Field<>(Bytes.of(name), StringValue.TYPE);
    }

    private static Stamp stamp(ReplicaId replica, long counter, VectorClock seen) {
        var dot = new Dot(replica, counter);
        return new Stamp(dot, dot, seen, new HybridTime(1_000 + counter));
    }

    private static RecursiveResetMap assign(
            RecursiveResetMap map, int name, StringValue.Effect effect, Stamp stamp) {
        return map.apply(new Effect.Update(new Field.Effect<>(field(name), effect)), stamp);
    }

    @ParameterizedTest
    @CsvSource({
        "3, 0, true",
        "3, 9, false",
        "3, 1024, true",
        "3, 3000, true",
        "500, 9, true",
        "500, 9, false"
    })
    void theFieldEqualsAStringAndSurvivesAnUnawareReset(int fields, int length, boolean hasSeen) {
        var map = RecursiveResetMap.EMPTY;
        var clock = VectorClock.EMPTY;
        for (var i = 1; i <= fields; i++) {
            map = assign(map, i, StringValue.EMPTY.assigning(Bytes.of(i)), stamp(A, i, clock));
            clock = clock.with(A, i);
        }
        var effect = StringValue.EMPTY.assigning(Bytes.of("x".repeat(length)));
        var stamp = stamp(B, 1, hasSeen ? clock : VectorClock.EMPTY);
        var expected = map.get(field(2)).apply(effect, stamp);

        var changed = assign(map, 2, effect, stamp);
        var reset = changed.apply(new Effect.Clear(List.of()), stamp(A, fields + 1L, clock));

        assertThat(changed.get(field(2))).isEqualTo(expected);
        assertThat(changed.size()).isEqualTo(fields);
        assertThat(reset.names()).containsExactly(field(2));
    }

    /// Three replicas assign, increment and remove fields, and hear of each other late.
    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "3, 20", "4, 400"})
    void everyFieldEqualsAStringWithTheSameEffects(int seed, int fields) {
        var random = new Random(seed);
        var replicas = List.of(new Replica(A), new Replica(B), new Replica(new ReplicaId("c", 1)));
        var sent = new ArrayList<Sent>();
        for (var step = 0; step < 1_500; step++) {
            var replica = replicas.get(random.nextInt(3));
            if (random.nextInt(4) == 0) {
                var known = replicas.get(random.nextInt(3)).clock;
                sent.stream().filter(it -> known.contains(it.stamp.dot())).forEach(replica::apply);
            } else if (replica.map.prepare(
                            operation(random, fields), replica.id, Capability.NEWEST_LEVEL)
                    instanceof Prepared.Effect<Effect>(var effect)) {
                var stamp = stamp(replica.id, replica.clock.get(replica.id) + 1, replica.clock);
                sent.add(
                        new Sent(
                                replica.map.underRules(effect, stamp, Capability.NEWEST_LEVEL),
                                stamp));
                replica.apply(sent.getLast());
            }
        }
        replicas.forEach(replica -> sent.forEach(replica::apply));
        assertThat(replicas).allMatch(it -> it.map.equals(replicas.getFirst().map));
    }

    private static Operation operation(Random random, int fields) {
        var one = field(random.nextInt(fields));
        var other = field(random.nextInt(fields));
        var value =
                Bytes.of(random.nextInt(50) == 0 ? "x".repeat(1_500) : "1" + random.nextInt(99));
        return switch (random.nextInt(7)) {
            case 0, 1 -> new Operation.Remove(List.of(one, other));
            case 2 -> new Operation.Update(one.change(new StringValue.Operation.Increment(1)));
            case 3 -> new Operation.Update(one.change(new StringValue.Operation.Assign(value)));
            default ->
                    new Operation.Assign(
                            List.of(Map.entry(one.key(), value), Map.entry(other.key(), value)));
        };
    }

    private record Sent(Effect effect, Stamp stamp) {}

    /// A map, and beside it each field as a string of its own.
    private static final class Replica {
        private final ReplicaId id;
        private final Map<Bytes, StringValue> strings = new TreeMap<>();
        private RecursiveResetMap map = RecursiveResetMap.EMPTY;
        private VectorClock clock = VectorClock.EMPTY;

        Replica(ReplicaId id) {
            this.id = id;
        }

        void apply(Sent sent) {
            if (clock.contains(sent.stamp.dot())) {
                return;
            }
            map = map.apply(sent.effect, sent.stamp);
            clock = clock.with(sent.stamp.dot());
            for (var each : effects(sent.effect)) {
                var name = each.field().key();
                var string = strings.getOrDefault(name, StringValue.EMPTY);
                strings.put(name, string.apply((StringValue.Effect) each.effect(), sent.stamp));
                assertThat(map.get(each.field())).isEqualTo(strings.get(name));
            }
            var shown = strings.values().stream().filter(StringValue::exists).count();
            assertThat(List.of(map.size(), map.strings())).containsOnly((int) shown);
        }

        private static List<Field.Effect<?, ?, ?>> effects(Effect effect) {
            return switch (effect) {
                case Effect.Update(var update) -> List.of(update);
                case Effect.Assign(var assignments) -> assignments;
                case Effect.Remove(var resets) -> resets;
                case Effect.Clear _, Effect.ClearWithLives _ -> throw new AssertionError(effect);
            };
        }
    }
}
