package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Release;
import io.minidote.state.DedupWindow;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExpiryIndexTest {

    private static final ReplicaId SELF = new ReplicaId("a", 1);
    private static final int LATEST = 100;

    private static final List<Location> KEYS =
            IntStream.range(0, 12)
                    .mapToObj(i -> new Location(Bytes.of(i % 2), Bytes.of(i)))
                    .toList();

    private final WorkingState state =
            new WorkingState(View.EMPTY, DedupWindow.USUAL, Release.ASSUMED);
    private final ExpiryIndex index = state.expiryIndex();
    private long events;
    private long hidden;

    @Test
    void mapsAreFoundByTheirFieldsWhileTheyChangeAreDeferredAndTheClockJumps() {
        var random = new Random(1);
        for (var step = 0; step < 3_000; step++) {
            var key = KEYS.get(random.nextInt(KEYS.size()));
            var string = new Field<>(Bytes.of(random.nextInt(3)), StringValue.TYPE);
            var time = 1 + random.nextInt(LATEST);
            switch (random.nextInt(5)) {
                case 0, 1 -> {
                    update(
                            key,
                            new Operation.Update(
                                    string.change(new StringValue.Operation.Assign(Bytes.EMPTY))));
                    var life = new Field<>(string.key(), Expiry.TYPE);
                    update(
                            key,
                            new Operation.Update(life.change(new Expiry.Operation.ExpireAt(time))));
                }
                case 2 -> update(key, new Operation.Remove(List.of(string)));
                case 3 -> hide(time);
                default -> {
                    if (state.get(key.map()).expires()) {
                        index.maps().defer(key, time);
                        hide(random.nextInt(LATEST));
                        index.maps().resumeUpTo(time - 1);
                        assertThat(index.maps().upTo(LATEST, KEYS.size())).doesNotContain(key);
                        index.maps().resumeUpTo(time);
                    }
                }
            }
            assertThat(index.maps().upTo(time, KEYS.size()))
                    .containsExactlyInAnyOrderElementsOf(due(-1, time));
            assertThat(index.hiddenBy(ExpiryFront.at(time)))
                    .containsExactlyInAnyOrderElementsOf(due(hidden, time));
        }
        KEYS.forEach(key -> update(key, new Operation.Reset()));
        assertThat(index.isEmpty()).isTrue();
        assertThat(index.nextHidden()).isEmpty();
    }

    @Test
    void aRefusedLeftoverWaitsForAnotherSpanAndDoesNotHoldUpTheOthers() {
        KEYS.forEach(key -> update(key.expiry(), new Expiry.Operation.ExpireAt(LATEST)));
        var first = VectorClock.EMPTY.with(SELF, events);
        var second = first.with(SELF, events + 1);
        index.leftovers().begin(first);

        assertThat(refuse(VectorClock.EMPTY, 5)).isEmpty();
        assertThat(refuse(first, 5)).isEqualTo(KEYS.subList(0, 5));
        index.leftovers().begin(second);
        assertThat(refuse(first, 50)).isEqualTo(KEYS.subList(5, 12));
        assertThat(refuse(first, 50)).isEmpty();
        assertThat(refuse(second, 50)).isEqualTo(KEYS.subList(0, 5));
    }

    @Test
    void countsAreRightAfterViewsThatTakeFewKeysWhileTheyChangeAndTheClockJumps() {
        var random = new Random(1);
        var buckets = bucketsWithOnePlace();
        var now = 1;
        var exact = 0;
        for (var step = 0; step < 10_000; step++) {
            var key = new Location(buckets.get(random.nextInt(2)), Bytes.of(random.nextInt(20)));
            var string = new Field<>(Bytes.of(random.nextInt(2)), StringValue.TYPE);
            var life = new Expiry.Operation.ExpireAt((now / 10 + random.nextInt(3)) * 10 + 1);
            switch (random.nextInt(6)) {
                case 0 -> update(key.expiry(), life);
                case 1 -> update(key.expiry(), new Expiry.Operation.Reset());
                case 2, 3 -> {
                    var assign = new StringValue.Operation.Assign(Bytes.EMPTY);
                    update(key, new Operation.Update(string.change(assign)));
                    var field = new Field<>(string.key(), Expiry.TYPE);
                    update(key, new Operation.Update(field.change(life)));
                }
                default -> {
                    now = Math.max(1, now + (random.nextInt(50) == 0 ? -15 : random.nextInt(3)));
                    var time = HybridTime.ofMillis(now);
                    var view = state.view(VectorClock.EMPTY, VectorClock.EMPTY, time, 2);
                    index.hide(state.counted(), state);
                    for (var bucket : buckets) {
                        var listed = new ArrayList<Bytes>();
                        view.forEachKey(bucket, listed::add);
                        var extra = view.bucket(bucket).count() - listed.size();
                        assertThat(extra).isBetween(0, state.counted().isPaused() ? 20 : 0);
                    }
                    exact += state.counted().isPaused() ? 0 : 1;
                }
            }
        }
        assertThat(exact).isBetween(300, 3_000);
    }

    private static List<Bytes> bucketsWithOnePlace() {
        var names = new HashMap<Long, Bytes>();
        for (var random = new Random(1); ; ) {
            var name = Bytes.of(random.nextLong());
            var other = names.put(PersistentMap.place(name), name);
            if (other != null) {
                return List.of(name, other);
            }
        }
    }

    @Test
    void deferredKeysAreResumedInParts() {
        KEYS.forEach(key -> update(key.expiry(), new Expiry.Operation.ExpireAt(LATEST)));
        KEYS.forEach(index.keys()::defer);

        assertThat(index.keys().resume(8)).isTrue();
        assertThat(index.keys().upTo(LATEST, 50)).hasSize(8);
        assertThat(index.keys().resume(8)).isFalse();
        assertThat(index.keys().upTo(LATEST, 50)).containsExactlyInAnyOrderElementsOf(KEYS);
    }

    private List<Location> refuse(VectorClock stable, int most) {
        var offered = new ArrayList<Location>();
        index.leftovers().offerStable(stable, most, (location, _) -> !offered.add(location));
        return offered;
    }

    private void hide(long millis) {
        hidden = millis;
        index.hide(ExpiryFront.at(millis), state);
    }

    private List<Location> due(long after, long upTo) {
        return KEYS.stream()
                .filter(key -> state.get(key.map()).dueAfter(after).orElse(Long.MAX_VALUE) <= upTo)
                .toList();
    }

    private void update(Location key, Operation operation) {
        update(key.map(), operation);
    }

    private <S extends Crdt<S, O, E>, O, E> void update(Key<S, O, E> key, O operation) {
        var before = state.get(key);
        if (before.prepare(operation, SELF) instanceof Prepared.Effect<E>(var effect)) {
            var dot = new Dot(SELF, ++events);
            var stamp =
                    new Stamp(
                            dot,
                            dot,
                            VectorClock.EMPTY.with(SELF, events - 1),
                            new HybridTime(events));
            state.put(key, before.apply(effect, stamp));
        }
    }
}
