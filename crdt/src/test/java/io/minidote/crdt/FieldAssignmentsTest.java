package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The assignment of several strings has the result of single assignments.
@Tag("slow")
class FieldAssignmentsTest {

    private static final List<ReplicaId> IDS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 1));
    private static final int DOTS = 1_000;

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> string(
            Bytes name) {
        return new Field<>(name, StringValue.TYPE);
    }

    private static List<Operation> any(Random random, int level) {
        var name = Bytes.of(random.nextInt(6));
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3 ->
                    List.of(
                            new Operation.Update(
                                    string(name).change(new StringValue.Operation.Increment(3))));
            case 4 -> List.of(new Operation.Update(string(name).change(new Edit.Append(name))));
            case 5, 6 -> List.of(new Operation.Remove(List.of(string(name))));
            case 7 ->
                    List.of(
                            random.nextInt(4) == 0
                                    ? new Operation.Reset()
                                    : new Operation.Delete(List.of(name)));
            default ->
                    FieldAssignments.of(
                            random.ints(1 + random.nextInt(4), 0, 600)
                                    .mapToObj(n -> Map.entry(Bytes.of(n % 6), Bytes.of(n)))
                                    .toList(),
                            level);
        };
    }

    private static Bytes encode(Effect effect) {
        var out = new CausalWriter();
        RecursiveResetMap.TYPE.writeEffect(effect, out);
        return out.toBytes();
    }

    /// A random transaction on a map, as a function that applies its decoded effects.
    private static UnaryOperator<RecursiveResetMap> transaction(
            RecursiveResetMap map, VectorClock seen, ReplicaId at, Random random, int level) {
        var first = new Dot(at, seen.get(at) + 1);
        var time = new HybridTime(1 + seen.total() + random.nextInt(3));
        IntFunction<Stamp> stamps = offset -> new Stamp(first.plus(offset), first, seen, time);
        var draft = new Draft<>(map, map, at, stamps);
        var offset = 0;
        for (var left = random.nextInt(random.nextBoolean() ? 4 : 40); left > 0; left--) {
            for (var operation : any(random, level)) {
                var _ = draft.update(operation, offset++);
            }
        }
        UnaryOperator<RecursiveResetMap> apply =
                before -> {
                    var after = before;
                    for (var placed : draft.effects()) {
                        var effect =
                                RecursiveResetMap.TYPE.readEffect(
                                        new CausalReader(encode(placed.effect())));
                        after = after.apply(effect, stamps.apply(placed.offset()));
                    }
                    return after;
                };
        assertThat(apply.apply(map)).isEqualTo(draft.state());
        return apply;
    }

    /// The values after each pair of concurrent transactions.
    private static List<Object> history(int seed, int level) {
        var random = new Random(seed);
        var map = RecursiveResetMap.EMPTY;
        var clock = VectorClock.EMPTY;
        var values = new ArrayList<Object>();
        for (var round = 1L; round <= 10; round++) {
            var atA = transaction(map, clock, IDS.getFirst(), random, level);
            var atB = transaction(map, clock, IDS.getLast(), random, level);
            var ofA = clock.with(IDS.getFirst(), round * DOTS);
            var ofB = clock.with(IDS.getLast(), round * DOTS);
            var both = atB.apply(atA.apply(map));
            assertThat(atA.apply(atB.apply(map))).isEqualTo(both);
            assertThat(atA.apply(map).merge(ofA, atB.apply(map), ofB)).isEqualTo(both);
            clock = ofA.join(ofB);
            map = random.nextBoolean() ? both.stabilize(clock) : both;
            values.add(map.value());
        }
        return values;
    }

    @Test
    void concurrentTransactionsEndAlike() {
        for (var seed = 0; seed < 60; seed++) {
            assertThat(history(seed, Capability.NEWEST_LEVEL))
                    .as("seed %d", seed)
                    .isEqualTo(history(seed, Capability.PLAIN_LEVEL));
        }
    }

    private static final Operation TWO =
            new Operation.Assign(
                    List.of(
                            Map.entry(Bytes.of("y"), Bytes.of("2")),
                            Map.entry(Bytes.of("x"), Bytes.of("1"))));

    private static Effect effect() {
        return ((Prepared.Effect<Effect>) RecursiveResetMap.EMPTY.prepare(TWO, IDS.getFirst()))
                .effect();
    }

    private static Stamp stamp(int replica) {
        var dot = new Dot(IDS.get(replica), 1);
        return new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(5 + replica));
    }

    @Test
    void eachLostStringIsListed() {
        var other =
                new Operation.Assign(
                        List.of(
                                Map.entry(Bytes.of("x"), Bytes.EMPTY),
                                Map.entry(Bytes.of("y"), Bytes.EMPTY)));
        var map =
                RecursiveResetMap.EMPTY
                        .apply(FieldAssignments.prepare(other, Fields.NONE, 0), stamp(0))
                        .apply(effect(), stamp(1));
        assertThat(map.beaten(effect())).hasSize(2).isEqualTo(map.beaten());
    }

    @Test
    void itIsReissuedUnlessANewerValueStands() {
        var map = RecursiveResetMap.EMPTY.apply(effect(), stamp(1));
        assertThat(map.again(effect(), Originals.of(_ -> false, new HybridTime(9))))
                .isEqualTo(Prepared.as(effect()));
        assertThat(map.again(effect(), Originals.of(_ -> false, new HybridTime(1))))
                .isEqualTo(Prepared.nothing());
    }

    @Test
    void itsBytesMayHaveOnlyAssignments() {
        var increment =
                new Field.Effect<>(string(Bytes.EMPTY), new StringValue.Effect.Increment(1, true));
        var in = new CausalReader(encode(new Effect.Assign(List.of(increment))));
        assertThat(Decoded.of(in, RecursiveResetMap.TYPE::readEffect))
                .isInstanceOf(Decoded.Malformed.class);
    }
}
