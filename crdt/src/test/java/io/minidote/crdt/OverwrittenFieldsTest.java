package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.dots.Stamp;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An assignment that replaces the bytes of an entry has the result that it has on a string.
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
}
