package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.PlainEditor;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Stamp;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Membership;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.DedupWindow;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedObjects;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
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
            var number = random.nextInt(keys);
            var key = Bytes.of("k" + number);
            var name =
                    random.nextInt(8) == 0
                            ? Bytes.EMPTY
                            : Bytes.of("m".repeat(random.nextInt(3)) + random.nextInt(4));
            var value = Bytes.of("v".repeat(random.nextInt(random.nextInt(99) == 0 ? 40_000 : 4)));
            var score = new ScoredSet.Score(random.nextInt(5) - 2.5);
            var update =
                    switch (random.nextInt(300) == 0 ? random.nextInt(6) : number % 6) {
                        case 0 -> PlainUpdate.member(BUCKET, key, name);
                        case 1 -> PlainUpdate.field(BUCKET, key, name, value);
                        case 2 -> PlainUpdate.score(BUCKET, key, name, score);
                        case 3 -> PlainUpdate.push(BUCKET, key, value, random.nextBoolean());
                        case 4 -> PlainUpdate.assign(BUCKET, key, value);
                        default -> PlainUpdate.increment(BUCKET, key, random.nextInt(i) - i / 3);
                    };
            var isConcurrent = !update.kind().isPush() && random.nextInt(40) == 0;
            var seen = isConcurrent ? VectorClock.EMPTY.with(origin, clock.get(origin)) : clock;
            commit(update, Change.of(update), new Stamp(dot, dot, seen, new HybridTime(i)));
        }
    }

    private static long result(PlainUpdate update, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        return switch (update.kind()) {
            case ASSIGN -> 0;
            case INCREMENT -> ((StringValue) after).integer().orElseThrow();
            case MEMBER, FIELD, SCORE -> size(after) - size(before);
            case PUSH_FIRST, PUSH_LAST -> size(after);
        };
    }

    private static long size(Crdt<?, ?, ?> state) {
        return switch (state) {
            case AddWinsSet set -> set.size();
            case ScoredSet set -> set.size();
            case Sequence list -> list.size();
            default -> ((RecursiveResetMap) state).strings();
        };
    }

    private <S extends Crdt<S, O, E>, O, E> void commit(
            PlainUpdate update, Change<S, O, E> change, Stamp stamp) {
        var key = change.key();
        own.settle(clock.with(stamp.dot()));
        var plain = new PlainUpdates(own, PlainEditor.ofNewest(stamp.dot(), stamp.time()));
        var isShort = stamp.seen() == clock && plain.prepare(update, 0);
        var before = model.get(key);
        if (!(before.prepare(change.operation(), stamp.dot().replica())
                instanceof Prepared.Effect<E>(var effect))) {
            assertThat(isShort).isFalse();
            return;
        }
        Transaction changes = new Transaction.Changes(List.of(new Effect<>(0, key, effect)));
        var tagged = new Tagged<>(stamp.dot(), 1, clock, stamp.seen(), stamp.time(), changes);
        remote.apply(tagged);
        model.apply(tagged);
        if (isShort) {
            var written = new CausalWriter();
            var expected = new CausalWriter();
            plain.writeEffect(update, written);
            key.type().writeEffect(effect, expected);
            assertThat(written.toBytes()).isEqualTo(expected.toBytes());
            assertThat(changes.isEarlier()).isTrue();
            assertThat(plain.leavesAsItIs(update))
                    .isEqualTo(key.type().leavesAsItIs(() -> before, effect));
            var most = own.weight() + plain.growthAtMost(update);
            assertThat(plain.install(update)).isEqualTo(result(update, before, model.get(key)));
            assertThat(own.weight()).isLessThanOrEqualTo(most);
            own.remember(tagged);
            shorts++;
        } else {
            own.apply(tagged);
        }
        for (var name :
                List.of(
                        NewNames.name(Location.of(key)),
                        NewNames.field(Location.of(key), update.name()))) {
            assertThat(List.of(own.newNames().has(name), remote.newNames().has(name)))
                    .containsOnly(model.newNames().has(name));
        }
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
                            instanceof Decoded.Value<List<SavedObjects>>(var objects)) {
                encoded +=
                        objects.stream().mapToInt(some -> some.size() - some.others().size()).sum();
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
        var read = reader.finish().view().objects();
        assertThat(content(read)).isEqualTo(content(model.objects()));
        if (replicas == 1) { // otherwise long values become objects in another way
            var oneByOne = new SavedCodec.Reader(Layout.OUTSIDE.strict());
            chunks(own).forEach(oneByOne::accept);
            assertThat(read.weight()).isEqualTo(oneByOne.finish().view().objects().weight());
        }
    }
}
