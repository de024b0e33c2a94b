package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.PlainEntry;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.state.DedupWindow;
import io.minidote.state.EncodedObject;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedObject;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Objects that are changed, saved and read as bytes equal those that are decoded for it.
class PlainUpdatesTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private final Random random = new Random(1);

    /// Makes each update on the short path, if that takes it.
    private final WorkingState own = state(Layout.OUTSIDE.strict());

    /// Applies the effects to bytes.
    private final WorkingState remote = state(Layout.OUTSIDE.strict());

    /// Applies the effects to objects.
    private final WorkingState model = state(Layout.VALUES);

    private VectorClock clock = VectorClock.EMPTY;
    private int shorts;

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

    private static List<Bytes> chunks(WorkingState state) {
        var chunks = new ArrayList<Bytes>();
        var saved = new SavedState(0, view(state.objects()), new TreeMap<>(), HybridTime.ZERO);
        SavedCodec.write(saved).forEachRemaining(chunks::add);
        return chunks;
    }

    /// Updates keys, nearly always each with its own type. Some updates are concurrent with all
    /// before.
    private void run(int replicas, int keys, int updates) {
        for (var i = 1; i <= updates; i++) {
            var origin = new ReplicaId("r" + random.nextInt(replicas), 1);
            var dot = new Dot(origin, clock.get(origin) + 1);
            var stamp = new Stamp(dot, dot, clock, new HybridTime(i));
            var number = random.nextInt(keys);
            var key = Bytes.of("k" + number);
            var name = Bytes.of("m".repeat(random.nextInt(3)) + random.nextInt(4));
            var value = Bytes.of("v".repeat(random.nextInt(random.nextInt(99) == 0 ? 40_000 : 4)));
            var string = new Key<>(BUCKET, key, StringValue.TYPE);
            switch (random.nextInt(300) == 0 ? random.nextInt(6) : number % 6) {
                case 0 -> put(key, new PlainEntry.OfSet(name), stamp);
                case 1 -> put(key, new PlainEntry.OfMap(name, value), stamp);
                case 2 ->
                        put(
                                key,
                                new PlainEntry.OfScoredSet(
                                        name, new ScoredSet.Score(random.nextInt(5) - 2.5)),
                                stamp);
                case 3 -> push(new Key<>(BUCKET, key, Sequence.TYPE), value, stamp);
                case 4 ->
                        commit(
                                string,
                                new StringValue.Operation.Assign(value),
                                stamp,
                                Optional.empty());
                default ->
                        commit(
                                string,
                                new StringValue.Operation.Increment(i),
                                stamp,
                                Optional.empty());
            }
        }
    }

    private OneChange change(Stamp stamp) {
        return new OneChange(
                own,
                stamp,
                stamp.time(),
                () -> {
                    throw new AssertionError("the short path needs no builder");
                });
    }

    private <S extends Crdt<S, O, E>, O, E> void put(
            Bytes name, PlainEntry<S, O, E> entry, Stamp stamp) {
        var key = new Key<>(BUCKET, name, entry.type());
        if (random.nextInt(40) == 0) {
            var seen = VectorClock.EMPTY.with(stamp.dot().replica(), stamp.dot().counter() - 1);
            commit(
                    key,
                    entry.operation(),
                    new Stamp(stamp.dot(), stamp.dot(), seen, stamp.time()),
                    Optional.empty());
            return;
        }
        var before = size(model.get(key));
        var change = change(stamp);
        var added = change.put(key, entry);
        commit(key, entry.operation(), stamp, Optional.of(change).filter(_ -> added.isPresent()));
        added.ifPresent(count -> assertThat(count).isEqualTo(size(model.get(key)) - before));
        var field = NewNames.field(Location.of(key), entry.name());
        assertThat(List.of(own.newNames().has(field), remote.newNames().has(field)))
                .containsOnly(model.newNames().has(field));
    }

    private static int size(Crdt<?, ?, ?> state) {
        return switch (state) {
            case AddWinsSet set -> set.size();
            case ScoredSet set -> set.size();
            default -> ((RecursiveResetMap) state).strings();
        };
    }

    private void push(
            Key<Sequence, Sequence.Operation, Sequence.Effect> key, Bytes value, Stamp stamp) {
        var insert = Sequence.Operation.Insert.elements(-random.nextInt(2), List.of(value));
        var change = change(stamp);
        own.settle(clock.with(stamp.dot()));
        var length = change.push(key, insert);
        commit(key, insert, stamp, Optional.of(change).filter(_ -> length.isPresent()));
        length.ifPresent(size -> assertThat(size).isEqualTo(model.get(key).size()));
    }

    private <S extends Crdt<S, O, E>, O, E> void commit(
            Key<S, O, E> key, O operation, Stamp stamp, Optional<OneChange> change) {
        if (!(model.get(key).prepare(operation, stamp.dot().replica())
                instanceof Prepared.Effect<E>(var effect))) {
            assertThat(change).isEmpty();
            return;
        }
        Transaction changes = new Transaction.Changes(List.of(new Effect<>(0, key, effect)));
        var tagged = new Tagged<>(stamp.dot(), 1, clock, stamp.seen(), stamp.time(), changes);
        if (change.isPresent()) {
            assertThat(change.get().end()).isEqualTo(changes.effects());
            change.get().install(own, tagged);
            shorts++;
        } else {
            own.apply(tagged);
        }
        remote.apply(tagged);
        model.apply(tagged);
        clock = clock.with(stamp.dot());
        for (var state : List.of(model, own, remote)) {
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
        assertThat(shorts).isGreaterThan(1_000);
        assertThat(content(own.objects())).isEqualTo(content(model.objects()));
        assertThat(chunks(own)).isEqualTo(chunks(model)).isEqualTo(chunks(remote));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSnapshotIsReadIntoATable(int replicas) {
        run(replicas, 6_000, 12_000);
        var reader = new SavedCodec.Reader(Layout.OUTSIDE.strict());
        var encoded = 0L;
        for (var chunk : chunks(own)) {
            if (reader.isAtObjects()
                    && SavedCodec.readObjects(chunk)
                            instanceof Decoded.Value<List<SavedObject>>(var objects)) {
                encoded += objects.stream().filter(EncodedObject.class::isInstance).count();
                assertThat(reader.accept(objects)).isInstanceOf(Decoded.Value.class);
                assertThat(reader.accept(List.of(objects.getLast())))
                        .asString()
                        .contains("each object once");
            } else {
                assertThat(reader.accept(chunk)).isInstanceOf(Decoded.Value.class);
            }
        }
        assertThat(chunks(own)).hasSizeGreaterThan(3);
        assertThat(encoded).isGreaterThan(4_000);
        assertThat(content(reader.finish().view().objects())).isEqualTo(content(model.objects()));
    }
}
