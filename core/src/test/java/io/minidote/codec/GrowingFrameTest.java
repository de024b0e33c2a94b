package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.OriginTotals;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GrowingFrameTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock AFTER =
            VectorClock.EMPTY.with(A, 4).with(new ReplicaId("b", 2), 9);
    private static final Head BEFORE = new Head(4, VectorClock.EMPTY.with(A, 3), HybridTime.ZERO);
    private static final HybridTime TIME = new HybridTime(1_000_500);

    private final CausalWriter out = new CausalWriter(16);

    private GrowingFrame begin() {
        return new GrowingFrame(
                new Stamp(new Dot(A, 5), new Dot(A, 5), AFTER, TIME), AFTER, BEFORE, out);
    }

    private static boolean add(GrowingFrame frame, Effect<?, ?, ?> effect, int most) {
        var length = frame.add(List.of(effect), Optional.empty(), List.of(), most);
        return length <= most && length == frame.end().bytes().length();
    }

    /// An assignment that names a replica which other effects don't name.
    private static Effect<?, ?, ?> assign(int offset, int length) {
        var key = new Key<>(Bytes.of("bucket"), Bytes.of("key " + offset), StringValue.TYPE);
        var seen = List.of(new OriginTotals.Seen(new ReplicaId("r" + offset, offset), 7L));
        var value = Bytes.of("x".repeat(length));
        return new Effect<>(offset, key, new StringValue.Effect.Assign(value, seen));
    }

    private static Bytes whole(List<Effect<?, ?, ?>> effects) {
        var changes = (Transaction) new Transaction.Changes(effects);
        var tagged = new Tagged<>(new Dot(A, 5), effects.size(), AFTER, AFTER, TIME, changes);
        return FrameCodec.write(tagged, BEFORE).bytes();
    }

    @Test
    void hasTheBytesOfTheWholeTransaction() {
        for (var count : List.of(1, 2, 200)) {
            var frame = begin();
            var effects = new ArrayList<Effect<?, ?, ?>>();
            for (var i = 0; i < count; i++) {
                effects.add(assign(i, i));
                assertThat(add(frame, effects.getLast(), 1 << 20)).isTrue();
            }
            assertThat(frame.end().bytes()).isEqualTo(whole(effects));
        }
    }

    @Test
    void isAsBeforeWhereAChangeDidNotFit() {
        var frame = begin();
        var effects = new ArrayList<Effect<?, ?, ?>>();
        for (var i = 0; i < 20; i++) {
            assertThat(add(frame, assign(i, 2_000), 2_000)).isFalse();
            effects.add(assign(i, 3));
            assertThat(add(frame, effects.getLast(), 2_000)).isTrue();
        }
        assertThat(frame.end().bytes()).isEqualTo(whole(effects));
    }
}
