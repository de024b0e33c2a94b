package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.minidote.base.ArrayOf;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.SharedBytes;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ChunkResult;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Extent;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.image.ImageWriter;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.membership.Folds;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.SavedState;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The memory that the merge or reset of one large key needs.
class KeyMergeTest {

    private static final Location KEY = new Location(Bytes.of("0"), Bytes.of("key"));

    private record Side<S extends Crdt<S, O, E>, O, E>(
            DataType<S, O, E> type, S state, VectorClock clock) {

        @SuppressWarnings("unchecked") // no operation is refused
        Side<S, O, E> with(String name, O operation) {
            var replica = new ReplicaId(name, 1);
            var dot = new Dot(replica, clock.get(replica) + 1);
            var effect = ((Prepared.Effect<E>) state.prepare(operation, replica)).effect();
            return new Side<>(
                    type,
                    state.apply(
                            effect, new Stamp(dot, dot, clock, new HybridTime(clock.total() + 1))),
                    clock.with(dot));
        }

        Side<S, O, E> add(String name, int count) {
            var side = this;
            for (var i = 0; i < count; i++) {
                var number = Bytes.of(side.clock.total() + 1);
                var value = Bytes.of("v".repeat(1_000) + name + number.text());
                var reader = type.pieces().reader();
                var operations =
                        switch (type.name()) {
                            case "map_rr" ->
                                    reader.read(
                                            Verb.FIELDS, List.of(value, number), Pieces.Target.ANY);
                            case "stream" ->
                                    reader.read(
                                            Verb.ENTRY,
                                            List.of(number, number, value),
                                            Pieces.Target.ANY);
                            default -> reader.read(Verb.ADD, List.of(value), Pieces.Target.ANY);
                        };
                side = side.with(name, operations.getFirst());
            }
            return side;
        }

        Queue<Bytes> chunks() {
            var objects = Objects.NONE.builder();
            objects.put(KEY.object(type), state);
            var view =
                    new View(
                            clock,
                            VectorClock.EMPTY,
                            HybridTime.ZERO,
                            objects.build(),
                            Membership.NONE,
                            RememberedReplies.NONE,
                            Upgrade.LEVEL,
                            View.NEVER);
            var chunks =
                    SavedCodec.chunks(
                            new SavedState(
                                    0, view, new TreeMap<>(), HybridTime.ZERO, new TreeMap<>()));
            assertThat(chunks)
                    .as("a chunk of an image is short")
                    .allMatch(chunk -> chunk.length() < 300 << 10);
            return new ArrayDeque<>(chunks);
        }

        Side<S, O, E> reloaded(SharedBytes shared) {
            var chunks = chunks();
            var keys =
                    new SavedKeys(
                            reader ->
                                    !chunks.isEmpty()
                                            && reader.accept(chunks.remove())
                                                    instanceof Decoded.Value<Integer>,
                            shared);
            return new Side<>(type, keys.take(keys.next()).get(KEY.key()).get(type), clock);
        }

        S merge(Side<S, O, E> other, LongPredicate fits) {
            return new KeyMerge(Optional.empty(), other.clock, fits)
                    .merge(
                            KEY,
                            Slot.EMPTY.with(type, state),
                            clock,
                            Slot.EMPTY.with(type, other.state),
                            Folds.OfMerge.NONE)
                    .get(type);
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> Side<S, O, E> large(DataType<S, O, E> type) {
        return new Side<>(type, type.empty(), VectorClock.EMPTY).add("a", 2_000);
    }

    static Stream<DataType<?, ?, ?>> collections() {
        return Stream.of(
                AddWinsSet.TYPE,
                ScoredSet.TYPE,
                RecursiveResetMap.TYPE,
                Sequence.TYPE,
                EntryStream.TYPE,
                RemoveWinsSet.TYPE,
                TwoPhaseSet.TYPE,
                GrowOnlySet.TYPE);
    }

    @ParameterizedTest
    @MethodSource("collections")
    <S extends Crdt<S, O, E>, O, E> void aMergeAsksOnlyForTheRoomOfItsResult(
            DataType<S, O, E> type) {
        var common = large(type);
        var here = common.add("a", 5);
        var there = common.add("b", 5);
        var room = new long[] {common.state.weight() * 5 / 4};
        var merged = here.merge(there, bytes -> (room[0] -= bytes) >= 0);
        assertThat(merged.equals(here.state.merge(here.clock, there.state, there.clock))).isTrue();
        assertThatThrownBy(() ->
                        here.add("a", type.name().matches("set_(rw|2p|go)") ? 15_000 : 1_500)
                                .merge(there, _ -> false))
                .isInstanceOf(MergeRefused.class);
    }

    /// Otherwise a node that one key fills could not merge after a long cut.
    @ParameterizedTest
    @MethodSource("collections")
    <S extends Crdt<S, O, E>, O, E> void bothSavedVersionsAndTheirMergeShareMostMemory(
            DataType<S, O, E> type) {
        var common = large(type);
        var shared = new SharedBytes();
        var here = common.add("a", 5).reloaded(shared);
        var there = common.add("b", 5).reloaded(shared);
        var merged = here.merge(there, _ -> true);

        assertThat(leafBytes(type, List.of(here.state, there.state, merged)))
                .isBetween(2_000_000L, leafBytes(type, List.of(merged)) * 11 / 10);
    }

    /// The length of all arrays in the images, each counted once.
    private static <S extends Crdt<S, O, E>, O, E> long leafBytes(
            DataType<S, O, E> type, List<S> states) {
        var lengths = new IdentityHashMap<Object, Integer>();
        var image =
                new ImageWriter(
                        new ImageWriter.Sink() {
                            @Override
                            public void array(Bytes array) {
                                lengths.put(ArrayOf.bytes(array), array.length());
                            }

                            @Override
                            public void page(ByteWriter page) {}
                        });
        states.forEach(state -> type.writeImage(state, image));
        return lengths.values().stream().mapToLong(length -> length).sum();
    }

    @Test
    void theResetOfATwoPhaseSetCopiesNoPathForEachElement() {
        var set = large(TwoPhaseSet.TYPE);
        var reset = new TwoPhaseSet.Operation.Reset();
        var _ = set.with("a", reset); // loads the classes
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();
        var after = set.with("a", reset).state;
        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isLessThan(250L * set.state.size());
        assertThat(after.removed().size()).isEqualTo(set.state.size());
    }

    static Stream<DataType<?, ?, ?>> setsOfObjects() {
        return Stream.of(RemoveWinsSet.TYPE, TwoPhaseSet.TYPE, GrowOnlySet.TYPE);
    }

    private static <S extends Crdt<S, O, E>, O, E> Side<S, O, E> ofShortElements(
            DataType<S, O, E> type) {
        var elements =
                IntStream.range(0, 6_000)
                        .mapToObj(i -> Bytes.of(i + "v".repeat(i % 4 == 0 ? i % 180 : 40)))
                        .toList();
        var add = type.pieces().reader().read(Verb.ADD, elements, Pieces.Target.ANY).getFirst();
        return new Side<>(type, type.empty(), VectorClock.EMPTY).with("a", add);
    }

    @ParameterizedTest
    @MethodSource("setsOfObjects")
    <S extends Crdt<S, O, E>, O, E> void bothSavedVersionsShareTheirShortElements(
            DataType<S, O, E> type) {
        var common = ofShortElements(type);
        var shared = new SharedBytes();
        var here = common.add("a", 5).reloaded(shared);
        var there = common.add("b", 5).reloaded(shared);

        var objects = Collections.newSetFromMap(new IdentityHashMap<Object, Boolean>());
        objects.addAll((Set<?>) here.state.value());
        objects.addAll((Set<?>) there.state.value());
        assertThat(objects.size()).isEqualTo(6_010);
    }

    /// As objects, short elements take several times the memory of their chunks.
    @ParameterizedTest
    @MethodSource("setsOfObjects")
    <S extends Crdt<S, O, E>, O, E> void decodingEndsWhenTheRoomIsGone(DataType<S, O, E> type) {
        var reader = new SavedCodec.Reader();

        assertThat(
                        ofShortElements(type).chunks().stream()
                                .map(chunk -> reader.acceptWithin(chunk, _ -> false))
                                .anyMatch(ChunkResult.NoRoom.class::isInstance))
                .isTrue();
    }

    static Stream<DataType<?, ?, ?>> mapsOfEntries() {
        return Stream.of(AddWinsSet.TYPE, ScoredSet.TYPE, RecursiveResetMap.TYPE);
    }

    @ParameterizedTest
    @MethodSource("mapsOfEntries")
    @SuppressWarnings("unchecked") // the reset is not refused
    <S extends Crdt<S, O, E>, O, E> void aResetSharesTheElementsThatItHasNotSeen(
            DataType<S, O, E> type) {
        var common = new Side<>(type, type.empty(), VectorClock.EMPTY).add("a", 150);
        var here = common.add("a", 4_500);
        var reset = type.reset().orElseThrow();
        var dot = new Dot(new ReplicaId("b", 1), 1);
        var effect =
                ((Prepared.Effect<E>) common.state.prepare(reset, dot.replica(), Upgrade.LEVEL))
                        .effect();

        var rest = here.state.apply(effect, new Stamp(dot, dot, common.clock, new HybridTime(151)));

        assertThat(Extent.elements(rest)).isEqualTo(4_500);
        assertThat(rest.equals(here.merge(common.with("b", reset), _ -> true))).isTrue();
        assertThat(leafBytes(type, List.of(here.state, rest)))
                .isLessThan(leafBytes(type, List.of(here.state)) * 5 / 4);
    }

    @Test
    void theMergeOfADocumentKeepsItsElementsPacked() {
        var array = JsonText.of("[" + "1,".repeat(200_000) + "1]");
        var common =
                new Side<>(JsonDocument.TYPE, JsonDocument.EMPTY, VectorClock.EMPTY)
                        .with("a", new JsonOperation.Assign(JsonPlace.ROOT, array));
        var here = common.with("a", new JsonOperation.Remove(JsonPlace.ROOT.element(7)));
        var there = common.with("b", new JsonOperation.Remove(JsonPlace.ROOT.element(150_000)));
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();

        var merged = here.state.merge(here.clock, there.state, there.clock);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(40 << 20);
        assertThat(
                        merged.equals(
                                there.with("a", new JsonOperation.Remove(JsonPlace.ROOT.element(7)))
                                        .state))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2_000, 5_000, 1 << 20})
    void theMergeOfADocumentAsksForRoomInSmallSteps(int length) {
        var element = "\"" + "v".repeat(length) + "\",";
        var array = JsonText.of("[" + element.repeat((4 << 20) / length) + "1]");
        var empty = new Side<>(JsonDocument.TYPE, JsonDocument.EMPTY, VectorClock.EMPTY);
        var common = empty.with("a", new JsonOperation.Assign(JsonPlace.ROOT, array));
        var first = new JsonOperation.Remove(JsonPlace.ROOT.element(0));
        var here = common.with("a", first);
        var there = common.with("b", new JsonOperation.Remove(JsonPlace.ROOT.element(2)));
        LongPredicate fits = bytes -> bytes < 2 << 20;

        assertThat(here.merge(there, fits).equals(there.with("a", first).state)).isTrue();
        assertThat(here.merge(empty, fits).equals(here.state)).isTrue();
    }

    @Test
    void equalPendingEntriesNeedNoRoom() {
        var group = Bytes.of("group");
        var common =
                large(EntryStream.TYPE)
                        .with("a", new StreamOperation.CreateGroup(group, StreamId.ZERO))
                        .with("a", new StreamOperation.Deliver(group, group, 2_000, true));
        var here = common.add("a", 1);
        var there = common.add("b", 1);
        var claimed = new long[1];

        var _ =
                here.state.merge(
                        here.clock, there.state, there.clock, bytes -> claimed[0] += bytes);

        assertThat(claimed[0]).isLessThan(10_000);
    }

    private static JsonOperation replacement(int element) {
        return new JsonOperation.Assign(
                JsonPlace.ROOT, JsonText.of("{\"all\":[" + (element + ",").repeat(50_000) + "1]}"));
    }

    @Test
    void aDocumentThatBothSidesHaveReplacedMergesAsText() {
        var common =
                new Side<>(JsonDocument.TYPE, JsonDocument.EMPTY, VectorClock.EMPTY)
                        .with("a", replacement(1));
        var here = common.with("a", replacement(2));
        var there = common.with("b", replacement(3));
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

        var both =
                new Side<>(
                        common.type, here.merge(there, _ -> false), here.clock.join(there.clock));

        assertThat(both.state.value()).isEqualTo(there.state.value());
        assertThat(both.state.weight()).isLessThan(3 * common.state.weight());
        var saved = both.reloaded(new SharedBytes());
        for (var side : List.of(here, there, both)) {
            var later =
                    new Side<>(side.type, side.state, side.clock.with(new ReplicaId("c", 1), 1));
            var before = threads.getCurrentThreadAllocatedBytes();
            assertThat(later.merge(saved, _ -> false).equals(both.state)).isTrue();
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5 << 20);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void documentsAreComparedAndHashedWithoutACopyOfTheirText(boolean isStable) {
        var element = "\"" + "v".repeat(5_000) + "\",";
        var array = JsonText.of("[" + element.repeat(2_000) + "1]");
        var common =
                new Side<>(JsonDocument.TYPE, JsonDocument.EMPTY, VectorClock.EMPTY)
                        .with("a", new JsonOperation.Assign(JsonPlace.ROOT, array));
        var versions =
                Stream.of("2", "3")
                        .map(text ->
                                new JsonOperation.Assign(
                                        JsonPlace.ROOT.element(2_000), JsonText.of(text)))
                        .map(edit -> common.with("a", edit))
                        .map(side -> isStable ? side.state.stabilize(side.clock) : side.state)
                        .toList();
        var out = new CausalWriter();
        out.drainInto(_ -> {});
        assertThat(versions.getFirst().equals(versions.getLast())).isFalse(); // loads the classes
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();

        var areEqual = versions.getFirst().equals(versions.getLast());
        JsonDocument.TYPE.writeState(versions.getFirst(), out);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(out.total());
        assertThat(areEqual).isFalse();
    }

    /// A replaced document that was also edited loses element by element.
    @Test
    void theMergeOfADocumentIsRefusedWithoutRoomForItsHiddenElements() {
        var empty = new Side<>(JsonDocument.TYPE, JsonDocument.EMPTY, VectorClock.EMPTY);
        var array =
                new JsonOperation.Assign(
                        JsonPlace.ROOT, JsonText.of("[" + "1,".repeat(5_000) + "1]"));
        var edit = new JsonOperation.Assign(JsonPlace.ROOT.element(0), JsonText.of("2"));
        var here = empty.with("a", array).with("a", edit);
        var there = empty.with("b", array).with("b", edit);

        assertThatThrownBy(() -> here.merge(there, _ -> false))
                .isInstanceOfSatisfying(
                        MergeRefused.class,
                        it -> assertThat(it.kind()).isEqualTo(MergeRefused.Kind.ROOM));
        assertThat(here.merge(there, _ -> true).value()).isEqualTo(there.state.value());
    }
}
