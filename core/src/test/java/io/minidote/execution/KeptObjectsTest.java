package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedChunks;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.DedupWindow;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Objects that are changed, saved and read as bytes equal those that are decoded for it.
@Tag("slow")
class KeptObjectsTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private final Random random = new Random(1);

    /// Keeps small objects as bytes.
    private final WorkingState own = state(Layout.OUTSIDE.strict());

    /// Applies the effects to objects.
    private final WorkingState model = state(Layout.VALUES);

    private VectorClock clock = VectorClock.EMPTY;

    private static View view(Objects objects) {
        return new View(
                VectorClock.EMPTY,
                VectorClock.EMPTY,
                HybridTime.ZERO,
                objects,
                Membership.NONE,
                RememberedReplies.NONE);
    }

    private static WorkingState state(Layout layout) {
        return new WorkingState(
                view(Objects.in(layout).build()), DedupWindow.USUAL, Release.ASSUMED);
    }

    private static List<Object> content(Objects objects) {
        var content = new ArrayList<Object>();
        objects.entries(BUCKET).forEach(content::add);
        content.add(objects.count(BUCKET));
        return content;
    }

    private static SavedState saved(WorkingState state) {
        return new SavedState(0, view(state.objects()), new TreeMap<>(), HybridTime.ZERO);
    }

    private static List<Bytes> chunks(WorkingState state) {
        return SavedCodec.chunks(saved(state));
    }

    /// The objects as their types write them. Unlike a snapshot, that is equal for all layouts.
    private static List<Bytes> states(WorkingState state) {
        return SavedChunks.ofVersionFour(saved(state), 10_000);
    }

    /// Updates keys, nearly always each with its own type. Some updates are concurrent with all
    /// before.
    private void run(int replicas, int keys, int updates) {
        for (var i = 1; i <= updates; i++) {
            var origin = new ReplicaId("r" + random.nextInt(replicas), 1);
            var dot = new Dot(origin, clock.get(origin) + 1);
            var number = random.nextInt(keys);
            var key = Bytes.of("k" + number);
            var name =
                    random.nextInt(8) == 0
                            ? Bytes.EMPTY
                            : Bytes.of("m".repeat(random.nextInt(3)) + random.nextInt(4));
            var value = Bytes.of("v".repeat(random.nextInt(random.nextInt(99) == 0 ? 40_000 : 4)));
            var n = random.nextInt(20);
            Change<?, ?, ?> change =
                    switch (random.nextInt(300) == 0 ? random.nextInt(6) : number % 6) {
                        case 0 ->
                                new Change<>(
                                        new Key<>(BUCKET, key, StringValue.TYPE),
                                        new StringValue.Operation.Assign(value));
                        case 1 ->
                                new Change<>(
                                        new Key<>(BUCKET, key, StringValue.TYPE),
                                        new StringValue.Operation.Increment(n - 5));
                        case 2 ->
                                new Change<>(
                                        new Key<>(BUCKET, key, AddWinsSet.TYPE),
                                        new AddWinsSet.Operation.Add(List.of(name)));
                        case 3 ->
                                new Change<>(
                                        new Key<>(BUCKET, key, RecursiveResetMap.TYPE),
                                        new RecursiveResetMap.Operation.Update(
                                                new Field<>(name, StringValue.TYPE)
                                                        .change(
                                                                new StringValue.Operation.Assign(
                                                                        value))));
                        case 4 ->
                                new Change<>(
                                        new Key<>(BUCKET, key, ScoredSet.TYPE),
                                        new ScoredSet.Operation.Add(
                                                Collections.singletonMap(
                                                        name, new ScoredSet.Score(n))));
                        default ->
                                new Change<>(
                                        new Key<>(BUCKET, key, Sequence.TYPE),
                                        Sequence.Operation.Insert.elements(
                                                n % 2 == 0 ? 0 : -1, List.of(name)));
                    };
            var isConcurrent = change.key().type() != Sequence.TYPE && random.nextInt(40) == 0;
            var seen = isConcurrent ? VectorClock.EMPTY.with(origin, clock.get(origin)) : clock;
            commit(change, new Stamp(dot, dot, seen, new HybridTime(i)));
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void commit(Change<S, O, E> change, Stamp stamp) {
        var key = change.key();
        var before = model.get(key);
        if (!(before.prepare(change.operation(), stamp.dot().replica())
                instanceof Prepared.Effect<E>(var effect))) {

            return;
        }
        Transaction changes = new Transaction.Changes(List.of(new Effect<>(0, key, effect)));
        var tagged = new Tagged<>(stamp.dot(), 1, clock, stamp.seen(), stamp.time(), changes);
        own.apply(tagged);
        model.apply(tagged);
        clock = clock.with(stamp.dot());
        for (var state : List.of(model, own)) {
            state.newNames().begin(clock);
            state.stabilize(
                    clock.total() % 2 == 0 || key.type() == Sequence.TYPE
                            ? clock
                            : VectorClock.EMPTY);
            assertThat(state.objects().get(key)).as("after %s", stamp).isEqualTo(model.get(key));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void updatesHaveTheSameResult(int replicas) {
        run(replicas, 120, 3_000);

        assertThat(content(own.objects())).isEqualTo(content(model.objects()));
        assertThat(states(own)).isEqualTo(states(model));
        var read = SavedChunks.read(chunks(own), new SavedCodec.Reader());
        assertThat(content(read)).isEqualTo(content(model.objects()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSnapshotIsReadIntoATable(int replicas) {
        run(replicas, 6_000, 12_000);
        for (var chunks : List.of(chunks(own), SavedChunks.chunks(own.objects(), 10_000))) {
            assertThat(chunks).hasSizeGreaterThan(3);
            var read = SavedChunks.read(chunks, new SavedCodec.Reader(Layout.OUTSIDE));
            assertThat(content(read)).isEqualTo(content(model.objects()));
            assertThat(read.weight()).isLessThan(model.objects().weight());
        }
    }
}
