package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Small states that are kept as bytes, and updated there, behave as those that are objects.
class PackedStatesTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);
    private static final ReplicaId OTHER = new ReplicaId("b", 1);

    /// Updates of two replicas.
    private static final int UPDATES = 2_500;

    private final ReplicaNumbers numbers = new ReplicaNumbers();

    private interface Operations<S, O> {
        O next(Random random, S state);
    }

    private <S extends Crdt<S, O, E>, O, E> Bytes write(DataType<S, O, E> type, S state) {
        var out = new CausalWriter(numbers);
        type.writeState(state, out);
        return out.toBytes();
    }

    /// The state as the next update finds it.
    private <S extends Crdt<S, O, E>, O, E> S kept(DataType<S, O, E> type, S state) {
        var in = new CausalReader(write(type, state), numbers);
        return type.isPacked(state) ? type.readEntries(in) : type.readKept(in);
    }

    /// Every fifth update comes from the other replica, which has not seen the latest ones.
    private <S extends Crdt<S, O, E>, O, E> void compare(
            DataType<S, O, E> type, long seed, Operations<S, O> operations) {
        var random = new Random(seed);
        var objects = type.empty();
        var packed = type.empty();
        var before = objects;
        var clock = VectorClock.EMPTY;
        var seen = clock;
        var times = 0;
        for (var i = 1; i < UPDATES; i++) {
            var operation = operations.next(random, objects);
            assertThat(packed.prepare(operation, SELF)).isEqualTo(objects.prepare(operation, SELF));
            var isOther = i % 5 == 0;
            var origin = isOther ? OTHER : SELF;
            var dot = new Dot(origin, clock.get(origin) + 1);
            if ((isOther ? before : objects).prepare(operation, origin)
                    instanceof Prepared.Effect<E>(var effect)) {
                var stamp = new Stamp(dot, dot, isOther ? seen : clock, new HybridTime(i));
                objects = objects.apply(effect, stamp);
                packed = kept(type, packed.apply(effect, stamp));
                clock = clock.with(dot);
            }
            if (isOther || random.nextInt(3) == 0) {
                var stable = isOther ? clock : seen;
                objects = objects.stabilize(stable);
                packed = kept(type, packed.stabilize(stable));
                before = objects;
                seen = clock;
            }
            times += type.longestKept(packed) == PackedEntries.MOST_BYTES ? 1 : 0;

            assertThat(write(type, packed)).isEqualTo(write(type, objects));
            assertThat(packed.exists()).isEqualTo(objects.exists());
            assertThat(packed.awaitsStability()).isEqualTo(objects.awaitsStability());
            assertThat(packed.beaten()).isEqualTo(objects.beaten());
            assertThat(packed).isEqualTo(objects).hasSameHashCodeAs(objects);
            assertThat(objects).isEqualTo(packed);
            assertThat(packed.value()).isEqualTo(objects.value());
        }
        assertThat(times).as("updates of bytes").isGreaterThan(UPDATES / 10);
    }

    // --- each type

    private static Bytes element(Random random) {
        return Bytes.of(List.of("", "x", "é", "ab", "some text", "7").get(random.nextInt(6)));
    }

    private static List<Bytes> elements(Random random) {
        var elements = new ArrayList<Bytes>();
        for (var left = random.nextInt(4) == 0 ? 3 : 1; left > 0; left--) {
            elements.add(element(random));
        }
        return elements;
    }

    private static Sequence.Operation ofList(Random random, Sequence list) {
        return switch (random.nextInt(40)) {
            case 0 -> new Sequence.Operation.Reset();
            case 1 -> Sequence.Operation.Insert.elements(list.size() / 2, elements(random));
            case 2 -> new Sequence.Operation.Move(0, 1, list.size());
            case 3 -> new Sequence.Operation.Set(0, element(random));
            case 4, 5, 6, 7, 8, 9 -> new Sequence.Operation.Delete(0, 1);
            case 10, 11, 12, 13, 14, 15 -> new Sequence.Operation.Delete(-1, 1);
            case 16, 17, 18, 19, 20, 21, 22, 23, 24, 25 ->
                    Sequence.Operation.Insert.elements(0, elements(random));
            default -> Sequence.Operation.Insert.elements(-1, elements(random));
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void updatesHaveTheSameResults(long seed) {
        compare(Sequence.TYPE, seed, PackedStatesTest::ofList);
    }

    /// A replica without others does both in one step.
    private <S extends Crdt<S, O, E>, O, E> void settle(
            DataType<S, O, E> type, long seed, Operations<S, O> operations) {
        var random = new Random(seed);
        var objects = type.empty();
        var packed = type.empty();
        for (var i = 1; i < UPDATES; i++) {
            var dot = new Dot(SELF, i);
            var stamp =
                    new Stamp(dot, dot, VectorClock.EMPTY.with(SELF, i - 1L), new HybridTime(i));
            if (objects.prepare(operations.next(random, objects), SELF)
                    instanceof Prepared.Effect<E>(var effect)) {
                var settled = VectorClock.upTo(dot);
                objects = objects.apply(effect, stamp).stabilize(settled);
                packed = kept(type, packed.applySettled(effect, stamp, settled));
            }
            assertThat(write(type, packed)).isEqualTo(write(type, objects));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void updatesAreStableAtOnce(long seed) {
        settle(Sequence.TYPE, seed, PackedStatesTest::ofList);
    }

    // --- sizes and copies

    private interface Numbered<O> {
        O operation(int number);
    }

    /// The state after some updates, each of another part of it.
    private <S extends Crdt<S, O, E>, O, E> S filled(
            DataType<S, O, E> type, int from, int to, S first, Numbered<O> numbered) {
        var state = first;
        for (var i = from; i <= to; i++) {
            var dot = new Dot(SELF, i);
            var stamp =
                    new Stamp(dot, dot, VectorClock.EMPTY.with(SELF, i - 1L), new HybridTime(i));
            if (state.prepare(numbered.operation(i), SELF)
                    instanceof Prepared.Effect<E>(var effect)) {
                state = state.apply(effect, stamp);
            }
            if (write(type, state).length() <= type.longestKept(state)) {
                state = kept(type, state);
            }
        }
        return state;
    }

    /// Snapshots and other tables have numbers of their own for replicas.
    private <S extends Crdt<S, O, E>, O, E> void copy(
            DataType<S, O, E> type, Numbered<O> numbered) {
        var packed = filled(type, 1, 20, type.empty(), numbered);
        assertThat(type.longestKept(packed)).isEqualTo(PackedEntries.MOST_BYTES);
        var out = new CausalWriter();
        out.writeReplica(OTHER);
        type.writeState(packed, out);
        var in = new CausalReader(out.toBytes());
        in.readReplica();
        assertThat(type.readState(in)).isEqualTo(packed);
    }

    /// About 110 bytes each.
    private <S extends Crdt<S, O, E>, O, E> void grow(
            DataType<S, O, E> type, Numbered<O> numbered) {
        var packed = filled(type, 1, 60, type.empty(), numbered);
        assertThat(type.longestKept(packed)).isEqualTo(PackedEntries.MOST_BYTES);
        var decoded = filled(type, 61, 350, packed, numbered);
        assertThat(type.longestKept(decoded)).isLessThan(write(type, decoded).length());
        assertThat(filled(type, 1, 350, type.empty(), numbered)).isEqualTo(decoded);
    }

    @Test
    void copiesHaveOtherNumbersForReplicas() {
        copy(Sequence.TYPE, i -> Sequence.Operation.Insert.elements(0, List.of(name(i))));
    }

    @Test
    void largeStatesAreObjects() {
        grow(Sequence.TYPE, i -> Sequence.Operation.Insert.elements(0, List.of(name(i))));
    }

    private static Bytes name(int number) {
        return Bytes.of("name ".repeat(20) + number);
    }
}
