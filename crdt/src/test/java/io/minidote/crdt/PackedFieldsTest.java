package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Stamp;
import io.minidote.image.Images;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restart packs the edits of a string. So it may be light, although its map keeps it as a large
/// object.
class PackedFieldsTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);

    private static final Edit SET_BIT = new Edit.SetBit(7, true);

    @ParameterizedTest
    @ValueSource(ints = {1, 12, 30})
    void aResetOfManyCountersLeavesTheSameAfterARestart(int edits) {
        var running = new Replica();
        running.update(A, 7, new StringValue.Operation.Assign(Bytes.of(0)), 1);
        running.update(A, 7, SET_BIT, edits);
        for (var name = 0; name < 2_000; name++) {
            running.update(A, name, new StringValue.Operation.Increment(1), 1);
        }
        var restarted = running.restarted();

        running.apply(A, new Operation.Reset());
        restarted.apply(A, new Operation.Reset());

        assertThat(restarted.map.get(field(7))).isEqualTo(running.map.get(field(7)));
        assertThat(restarted.bytes()).isEqualTo(running.bytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12, 30})
    void mapsAreEqualWhicheverOfTheirStringsAreLarge(int edits) {
        assertThat(restartedBetween(A, B, edits).map).isEqualTo(restartedBetween(B, A, edits).map);
    }

    /// Two origins edit a field each. The node restarts before the last edit of the first.
    private static Replica restartedBetween(ReplicaId first, ReplicaId second, int edits) {
        var before = new Replica();
        before.update(A, 0, SET_BIT, 1); // so that all nodes give the origins the same numbers
        before.update(B, 0, SET_BIT, 1);
        before.update(first, first.equals(A) ? 1 : 2, SET_BIT, edits);
        var after = before.restarted();
        after.update(first, first.equals(A) ? 1 : 2, SET_BIT, 1);
        after.update(second, second.equals(A) ? 1 : 2, SET_BIT, edits + 1);
        return after;
    }

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> field(int name) {
        return new Field<>(Bytes.of(name), StringValue.TYPE);
    }

    private static final class Replica {
        private RecursiveResetMap map = RecursiveResetMap.EMPTY;
        private VectorClock clock = VectorClock.EMPTY;

        void update(ReplicaId origin, int name, StringValue.Operation operation, int times) {
            for (var i = 0; i < times; i++) {
                apply(origin, new Operation.Update(field(name).change(operation)));
            }
        }

        void apply(ReplicaId origin, Operation operation) {
            var dot = new Dot(origin, clock.get(origin) + 1);
            var stamp = new Stamp(dot, dot, clock, new HybridTime(1_000 + dot.counter()));
            if (!(map.prepare(operation, origin, Capability.NEWEST_LEVEL)
                    instanceof Prepared.Effect<Effect>(var effect))) {
                throw new AssertionError(operation);
            }
            map = map.apply(map.underRules(effect, stamp, Capability.NEWEST_LEVEL), stamp);
            clock = clock.with(dot);
        }

        Replica restarted() {
            var next = new Replica();
            next.map = Images.reloaded(RecursiveResetMap.TYPE, map);
            next.clock = clock;
            return next;
        }

        Bytes bytes() {
            var out = new CausalWriter();
            RecursiveResetMap.TYPE.writeState(map, out);
            return out.toBytes();
        }
    }
}
