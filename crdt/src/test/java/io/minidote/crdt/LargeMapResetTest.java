package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.ResetIndex;
import io.minidote.image.Images;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The reset of a large map by its stamp has the result of one that names each field.
@Tag("slow")
class LargeMapResetTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private RecursiveResetMap map = RecursiveResetMap.EMPTY;
    private VectorClock clock = VectorClock.EMPTY;

    private Stamp next(ReplicaId at) {
        var dot = new Dot(at, clock.get(at) + 1);
        return new Stamp(dot, dot, clock, new HybridTime(clock.total()));
    }

    private void update(ReplicaId at, Operation operation) {
        var stamp = next(at);
        if (map.prepare(operation, at) instanceof Prepared.Effect<Effect>(var effect)) {
            map = map.apply(effect, stamp);
            clock = clock.with(stamp.dot());
        }
    }

    private static Operation string(int field, StringValue.Operation operation) {
        return new Operation.Update(
                new Field<>(Bytes.of(field), StringValue.TYPE).change(operation));
    }

    private void fill() {
        for (var i = 0; i < 200; i++) {
            update(A, string(i, new StringValue.Operation.Assign(Bytes.of(i))));
        }
    }

    private void disturb(Random random) {
        for (var left = random.nextInt(20); left > 0; left--) {
            var field = 195 + random.nextInt(10);
            var name = Bytes.of(field);
            update(
                    B,
                    switch (random.nextInt(6)) {
                        case 0 -> string(field, new StringValue.Operation.Assign(name));
                        case 1 -> string(field, new StringValue.Operation.Increment(1));
                        case 2 -> string(field, new Edit.Append(name));
                        case 3 -> new Operation.Delete(List.of(name));
                        case 4 ->
                                new Operation.Update(
                                        new Field<>(name, Expiry.TYPE)
                                                .change(
                                                        new Expiry.Operation.ExpireAt(field)
                                                                .timed()));
                        default ->
                                new Operation.Update(
                                        new Field<>(name, AddWinsSet.TYPE)
                                                .change(
                                                        new AddWinsSet.Operation.Add(
                                                                List.of(name))));
                    });
        }
    }

    private Bytes encode(Operation reset, int level) {
        var out = new CausalWriter();
        var effect = ((Prepared.Effect<Effect>) map.prepare(reset, A, level)).effect();
        assertThat(effect instanceof Effect.Remove).isEqualTo(Capability.isPlain(level));
        RecursiveResetMap.TYPE.writeEffect(effect, out);
        return out.toBytes();
    }

    private RecursiveResetMap apply(Bytes effect, Stamp stamp) {
        return map.apply(RecursiveResetMap.TYPE.readEffect(new CausalReader(effect)), stamp);
    }

    @Test
    void assignedStringsAreNotNamed() {
        fill();
        assertThat(encode(new Operation.Reset(), Capability.NEWEST_LEVEL).toArray())
                .containsExactly(3, 0);
        map.fields()
                .objects()
                .resets()
                .forEachLeftBy(next(A), (field, _) -> fail("reads " + field));
    }

    @Test
    void concurrentUpdatesSurviveAlike() {
        var random = new Random(1);
        for (var round = 0; round < 100; round++) {
            fill();
            disturb(random);
            var reset =
                    random.nextBoolean()
                            ? new Operation.Reset()
                            : new Operation.Leave(new Operation.Reset(), HybridTime.ZERO);
            var stamp = next(A);
            var named = encode(reset, Capability.PLAIN_LEVEL);
            var unnamed = encode(reset, Capability.NEWEST_LEVEL);
            disturb(random);
            assertThat(apply(unnamed, stamp)).as("round %d", round).isEqualTo(apply(named, stamp));
            clock = clock.with(stamp.dot());
            map = apply(unnamed, stamp).stabilize(clock);
        }
    }

    @Test
    void unnamedLivesAreDroppedAsNamedOnesAre() {
        var random = new Random(3);
        for (var round = 0; round < 50; round++) {
            fill();
            disturb(random);
            var stamp = next(A);
            var named = encode(new Operation.Reset(), Capability.PLAIN_LEVEL);
            var unnamed = encode(new Operation.ResetWithLives(), Capability.NEWEST_LEVEL);
            disturb(random);
            assertThat(apply(unnamed, stamp)).as("round %d", round).isEqualTo(apply(named, stamp));
            clock = clock.with(stamp.dot());
            map = apply(unnamed, stamp);
        }
    }

    @Test
    void theTracesOfAStableResetLeaveTogether() {
        var random = new Random(2);
        for (var round = 0; round < 30; round++) {
            for (var i = 0; i < 300; i++) {
                update(A, string(i, new StringValue.Operation.Increment(1)));
            }
            disturb(random);
            var stamp = next(A);
            var reset = encode(new Operation.Reset(), Capability.NEWEST_LEVEL);
            disturb(random);
            map = apply(reset, stamp);
            clock = clock.with(stamp.dot());
            var stable = clock;
            disturb(random);
            var fields = map.fields();
            assertThat(fields.objects().isMostlyDue(stable)).isTrue();
            map = map.stabilize(stable);
            assertThat(map.fields())
                    .isEqualTo(fields.change(fields.fields(), (_, each) -> each.stabilize(stable)));
        }
    }

    /// The last rounds have more concurrent updates than the index remembers.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 50, 64, 100, 128, 400})
    void anIndexedMapReadsOnlyFieldsThatMayBeLeft(int concurrent) {
        var random = new Random(concurrent);
        var assign = new StringValue.Operation.Assign(Bytes.of("v"));
        disturb(random);
        for (var i = 0; i < ResetIndex.FROM + 100; i++) {
            update(A, string(i, assign));
        }
        disturb(random);
        var stamp = next(A);
        var named = encode(new Operation.Reset(), Capability.PLAIN_LEVEL);
        var unnamed = encode(new Operation.Reset(), Capability.NEWEST_LEVEL);
        assertThat(saved().prepare(new Operation.Reset(), A, Capability.NEWEST_LEVEL))
                .isEqualTo(map.prepare(new Operation.Reset(), A, Capability.NEWEST_LEVEL));
        disturb(random);
        for (var i = 0; i < concurrent; i++) {
            update(B, string(random.nextInt(2 * ResetIndex.FROM), assign));
        }
        var read = new int[1];
        map.fields().objects().resets().forEachLeftBy(stamp, (_, _) -> read[0]++);

        assertThat(apply(unnamed, stamp)).isEqualTo(apply(named, stamp));
        if (concurrent <= 50) {
            assertThat(read[0]).isLessThan(200);
        }
    }

    /// Plain strings are copied from a saved state, and all other entries are decoded.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aSavedMapHasTheSameEntriesAndResets(int seed) {
        var random = new Random(seed);
        fill();
        var early = next(B);
        for (var length : List.of(600, 1_024, 1_025, 3_000, 16_400, 70_000)) {
            var text = Bytes.of("x".repeat(length));
            update(A, string(length, new StringValue.Operation.Assign(text)));
            update(
                    A,
                    new Operation.Update(
                            new Field<>(text, StringValue.TYPE)
                                    .change(new StringValue.Operation.Assign(Bytes.of(1)))));
        }
        var reset = Bytes.copyOf(new byte[] {3, 0});
        assertThat(saved().apply(RecursiveResetMap.TYPE.readEffect(new CausalReader(reset)), early))
                .isEqualTo(apply(reset, early));
        for (var round = 0; round < 5; round++) {
            disturb(random);
            assertThat(saved()).isEqualTo(map);
            assertThat(saved().weight()).isEqualTo(map.weight());
            assertThat(saved().awaitsStability()).isEqualTo(map.awaitsStability());
            assertThat(saved().prepare(new Operation.Reset(), A, Capability.NEWEST_LEVEL))
                    .isEqualTo(map.prepare(new Operation.Reset(), A, Capability.NEWEST_LEVEL));
        }
    }

    /// The map from bytes with other numbers for its replicas.
    private RecursiveResetMap saved() {
        var out = new CausalWriter();
        out.writeReplica(B);
        RecursiveResetMap.TYPE.writeState(map, out);
        var in = new CausalReader(out.toBytes());
        in.readReplica();
        return Images.reloaded(RecursiveResetMap.TYPE, RecursiveResetMap.TYPE.readState(in));
    }
}
