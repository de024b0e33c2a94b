package io.minidote.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Edit;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.dots.Stamp;
import io.minidote.store.Layout;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Strings with one assignment need no index.
class PlainStringTest {

    private static final Bytes BUCKET = Bytes.of("0");

    private final ObjectsBuilder objects = Objects.in(Layout.TINY);
    private int events;

    private <S extends Crdt<S, O, E>, O, E> void apply(
            Bytes name, DataType<S, O, E> type, E effect) {
        var dot = new Dot(new ReplicaId("abc".substring(events % 3, events % 3 + 1), 1), ++events);
        var seen = events % 2 == 0 ? VectorClock.EMPTY : VectorClock.EMPTY.with(dot);
        var key = new Key<>(BUCKET, name, type);
        var stamp = new Stamp(dot, dot, seen, new HybridTime(events * 1_000_000L));
        objects.put(key, objects.get(key).apply(effect, stamp));
    }

    @Test
    void onlyObjectsThatAwaitNoStabilityAreLeftOut() {
        var random = new Random(1);
        for (var i = 0; i < 4_000; i++) {
            var name = Bytes.of(random.nextInt(1_500));
            switch (random.nextInt(12)) {
                case 0 -> apply(name, StringValue.TYPE, new Effect.Increment(i, true));
                case 1 -> apply(name, StringValue.TYPE, new Effect.Reset(List.of()));
                case 2 ->
                        apply(
                                name,
                                StringValue.TYPE,
                                new Effect.Edited(new Edit.Append(Bytes.of("x")), i, List.of()));
                case 3 ->
                        apply(
                                name,
                                AddWinsSet.TYPE,
                                new AddWinsSet.Operation.Add(List.of(Bytes.of(i))));
                default -> {
                    var value = Bytes.of("v".repeat(random.nextInt(300)));
                    apply(name, StringValue.TYPE, new Effect.Assign(value, List.of()));
                }
            }
        }
        var all = objects.build();

        var others = new HashSet<Key<?, ?, ?>>();
        all.forEachIndexed(
                BUCKET,
                (key, slot) -> slot.forEach(BUCKET, key, entry -> others.add(entry.key())),
                (_, _) -> fail("no key expires"));
        var leftOut = 0;
        for (var entry : all.entries(BUCKET)) {
            if (!others.contains(entry.key())) {
                assertThat(entry.state().awaitsStability().isEmpty()).isTrue();
                if (entry.state() instanceof StringValue) {
                    leftOut++;
                } else {
                    assertThat(entry.key().type()).isEqualTo(AddWinsSet.TYPE);
                }
            }
        }
        assertThat(leftOut).as("as most strings are").isGreaterThan(200);
    }
}
