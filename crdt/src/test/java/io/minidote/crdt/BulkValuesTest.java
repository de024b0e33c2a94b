package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.MalformedBytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.draft.Draft;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.pieces.Description;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Effects that carry whole values in bulk give the states and digests of ordinary effects, and of
/// a merge.
@Tag("slow")
class BulkValuesTest {

    private static final int BULK = Capability.OLDEST_LEVEL;
    private static final int SEEDS = Boolean.getBoolean("minidote.long") ? 600 : 25;
    private static final int DOTS = 10_000;
    private static final List<ReplicaId> IDS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 1), new ReplicaId("c", 1));

    /// Names whose hashes collide, that a rank refers to, and that fill a leaf. Odd seeds have only
    /// short ones.
    private record Dice(Random random, boolean hasLong) {
        int below(int bound) {
            return random.nextInt(bound);
        }

        Bytes name() {
            var twins = List.of("AaAa", "AaBB", "BBAa", "BBBB").get(below(4)) + below(6);
            return Bytes.of(
                    switch (below(hasLong ? 24 : 20)) {
                        case 0 -> "";
                        case 1, 2, 3, 4 -> twins;
                        case 20, 21, 22 -> "p".repeat(50) + twins;
                        case 23 -> "q".repeat(600 + below(40));
                        default -> "n" + below(120);
                    });
        }

        List<Bytes> names(int count) {
            return Stream.generate(this::name).limit(count).toList();
        }

        Bytes value() {
            return below(25) > 0
                    ? Bytes.of(below(100))
                    : Bytes.of(
                            "v"
                                    .repeat(
                                            below(3) == 0
                                                    ? 3_000
                                                    : BulkForm.LONGEST_STRING - 3 + below(6)));
        }

        double score() {
            return below(20) == 0 ? Double.NEGATIVE_INFINITY : (below(12) - 6) / -2.0;
        }
    }

    /// @param update a small change
    /// @param piece the words of a piece, as an import sends them, for some names
    /// @param check of what equality does not compare
    private record Kind<S extends Crdt<S, O, E>, O, E>(
            DataType<S, O, E> type,
            BiFunction<Dice, S, O> update,
            Pieces.Verb verb,
            BiFunction<Dice, Bytes, Stream<Bytes>> piece,
            BiConsumer<S, S> check) {}

    private static final Kind<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SETS =
            new Kind<>(
                    AddWinsSet.TYPE,
                    (dice, _) ->
                            dice.below(3) == 0
                                    ? new AddWinsSet.Operation.Remove(dice.names(3))
                                    : new AddWinsSet.Operation.Add(dice.names(2)),
                    Pieces.Verb.ADD,
                    (_, name) -> Stream.of(name),
                    (set, _) -> assertThat(set.value()).allMatch(set::contains));

    private static final Kind<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SORTED_SETS =
            new Kind<>(
                    ScoredSet.TYPE,
                    (dice, _) -> {
                        var one = Map.of(dice.name(), new ScoredSet.Score(dice.score()));
                        return switch (dice.below(5)) {
                            case 0 -> new ScoredSet.Operation.Remove(dice.names(3));
                            case 1 -> new ScoredSet.Operation.Increase(dice.name(), 1.5);
                            case 2 ->
                                    new ScoredSet.Operation.AddIf(
                                            List.of(ScoredSet.Condition.values())
                                                    .get(dice.below(3)),
                                            one);
                            default -> new ScoredSet.Operation.Add(one);
                        };
                    },
                    Pieces.Verb.SCORES,
                    (dice, name) ->
                            Stream.of(
                                    name,
                                    Bytes.owning(
                                            ByteBuffer.allocate(8)
                                                    .putDouble(dice.score())
                                                    .array())),
                    (set, other) -> {
                        var ranked = set.ranking().slice(0, set.size());
                        assertThat(ranked)
                                .isSorted()
                                .isEqualTo(other.ranking().slice(0, other.size()));
                        for (var i = 0; i < ranked.size(); i++) {
                            assertThat(set.rank(ranked.get(i).member())).hasValue(i);
                        }
                    });

    private static final Kind<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            HASHES =
                    new Kind<>(
                            RecursiveResetMap.TYPE,
                            (dice, _) -> updateOfHash(dice, dice.name()),
                            Pieces.Verb.FIELDS,
                            (dice, name) -> Stream.of(name, dice.value()),
                            (hash, other) -> {
                                assertThat(hash.size()).isEqualTo(other.size());
                                assertThat(hash.strings()).isEqualTo(other.strings());
                                assertThat(hash.fields().dues().dues())
                                        .isEqualTo(other.fields().dues().dues());
                                hash.names()
                                        .forEach(field ->
                                                assertThat((Object) hash.get(field))
                                                        .isEqualTo(other.get(field)));
                            });

    private static final Kind<Sequence, Sequence.Operation, Sequence.Effect> LISTS =
            new Kind<>(
                    Sequence.TYPE,
                    (dice, list) ->
                            list.exists() && dice.below(2) == 0
                                    ? new Sequence.Operation.Delete(
                                            dice.below((int) list.size()), 3)
                                    : Sequence.Operation.Insert.elements(
                                            dice.below((int) list.size() + 1), dice.names(2)),
                    Pieces.Verb.ADD,
                    (dice, name) -> Stream.concat(Stream.of(name), dice.names(4).stream()),
                    (list, other) -> assertThat(list.value()).isEqualTo(other.value()));

    private static RecursiveResetMap.Operation updateOfHash(Dice dice, Bytes name) {
        var string = new Field<>(name, StringValue.TYPE);
        return switch (dice.below(24)) {
            case 0 -> new RecursiveResetMap.Operation.Delete(List.of(name));
            case 1, 2, 3 -> new RecursiveResetMap.Operation.Remove(List.of(string));
            case 4, 5, 6, 7 -> update(string.change(new StringValue.Operation.Increment(2)));
            case 8, 9 -> update(string.change(new Edit.Append(Bytes.of("1"))));
            case 10, 11, 12 ->
                    update(
                            new Field<>(name, Expiry.TYPE)
                                    .change(new Expiry.Operation.ExpireAt(1 + dice.below(200))));
            case 13 ->
                    update(
                            new Field<>(name, AddWinsSet.TYPE)
                                    .change(
                                            new AddWinsSet.Operation.Add(
                                                    BulkList.ofMembers(dice.names(20)))));
            default -> update(string.change(new StringValue.Operation.Assign(dice.value())));
        };
    }

    private static RecursiveResetMap.Operation update(Field.Change<?, ?, ?> change) {
        return new RecursiveResetMap.Operation.Update(change);
    }

    private static Bytes bytes(Consumer<CausalWriter> write) {
        var out = new CausalWriter();
        write.accept(out);
        return out.toBytes();
    }

    /// The effects of one transaction on one object, as a peer decodes them.
    private record Change<S extends Crdt<S, O, E>, O, E>(
            S result, List<E> effects, List<Stamp> stamps) {
        S on(S state, List<Beaten> lost) {
            var after = state;
            for (var i = 0; i < effects.size(); i++) {
                after = after.apply(effects.get(i), stamps.get(i));
                lost.addAll(after.beaten(effects.get(i)));
            }
            return after;
        }
    }

    /// Three replicas change two keys concurrently, and copy each to the other, round after round.
    private static final class Rounds<S extends Crdt<S, O, E>, O, E> {
        private final Kind<S, O, E> kind;
        private final DataType<S, O, E> type;
        private final Dice dice;

        /// The keys as bulk effects leave them, and as ordinary effects do.
        private final List<S> inBulk;

        private final List<S> listed;
        private VectorClock clock = VectorClock.EMPTY;
        private int bulkEffects;

        Rounds(Kind<S, O, E> kind, int seed) {
            this.kind = kind;
            type = kind.type();
            dice = new Dice(new Random(seed), seed % 2 == 0);
            inBulk = new ArrayList<>(List.of(type.empty(), type.empty()));
            listed = new ArrayList<>(inBulk);
        }

        private List<O> operations(int key) {
            var operations = new ArrayList<O>();
            var choice = dice.below(10);
            if (choice < 3) {
                operations.add(type.reset().orElseThrow());
            }
            if (choice < 2 || choice == 3) {
                var source = inBulk.get(1 - key).at(HybridTime.ofMillis(dice.below(100)));
                var copy = Description.copy(type, source, BULK).orElseThrow();
                var made = change(type.empty(), copy, stamps(IDS.getFirst(), 0), BULK).result();
                assertThat(made.value()).isEqualTo(source.value());
                operations.addAll(copy);
            } else if (choice == 4) {
                var words =
                        dice.names(10 + dice.below(200)).stream()
                                .flatMap(name -> kind.piece().apply(dice, name));
                operations.addAll(
                        type.pieces()
                                .reader()
                                .read(kind.verb(), words.toList(), new Pieces.Target(BULK, -1)));
            } else {
                for (var left = dice.below(dice.below(3) == 0 ? 60 : 6); left > 0; left--) {
                    operations.add(kind.update().apply(dice, inBulk.get(key)));
                }
            }
            return operations;
        }

        private IntFunction<Stamp> stamps(ReplicaId at, int key) {
            var first = new Dot(at, clock.get(at) + 1);
            var time = new HybridTime(1 + clock.total() + dice.below(3));
            var seen = clock;
            return offset ->
                    new Stamp(first.plus((long) key * DOTS / 2 + offset), first, seen, time);
        }

        private Change<S, O, E> change(
                S state, List<O> operations, IntFunction<Stamp> stamps, int level) {
            var draft =
                    new Draft<>(
                            state,
                            state,
                            stamps.apply(0).dot().replica(),
                            stamps,
                            VectorClock.EMPTY,
                            level);
            for (var i = 0; i < operations.size(); i++) {
                var _ = draft.update(operations.get(i), i);
            }
            var effects = new ArrayList<E>();
            var all = new ArrayList<Stamp>();
            for (var placed : draft.effects()) {
                var bytes = bytes(out -> type.writeEffect(placed.effect(), out));
                var effect = type.readEffect(new CausalReader(bytes));
                assertThat(isBulk(effect)).isEqualTo(isBulk(placed.effect()));
                assertThat(isBulk(effect) && Capability.isPlain(level)).isFalse();
                assertThat(bytes(out -> type.writeEffect(effect, out))).isEqualTo(bytes);
                bulkEffects += isBulk(effect) ? 1 : 0;
                effects.add(effect);
                all.add(stamps.apply(placed.offset()));
            }
            return new Change<>(draft.state(), effects, all);
        }

        private void assertSame(S one, S other, VectorClock stable) {
            assertThat(one).isEqualTo(other);
            assertThat(bytes(out -> type.writeState(one, out)))
                    .isEqualTo(bytes(out -> type.writeState(other, out)));
            assertThat(digest(one, stable)).isEqualTo(digest(other, stable));
            assertThat(one.awaitsStability()).isEqualTo(other.awaitsStability());
            kind.check().accept(one, other);
        }

        private void assertSameReissues(Change<S, O, E> bulk, Change<S, O, E> ordinary, S state) {
            for (var i = 0; i < bulk.effects().size(); i++) {
                if (isBulk(bulk.effects().get(i))) {
                    assertThat(reissued(bulk.effects().get(i), state))
                            .isEqualTo(reissued(ordinary.effects().get(i), state));
                }
            }
        }

        /// The state after the reissue of an effect, as a peer decodes it; null without one.
        private @Nullable S reissued(E effect, S state) {
            var original = Originals.of(clock::contains, new HybridTime(2 + clock.total()));
            if (!(state.again(effect, original) instanceof Prepared.Effect<E>(var again))) {
                return null;
            }
            var bytes = bytes(out -> type.writeEffect(again, out));
            return state.apply(type.readEffect(new CausalReader(bytes)), original.stamp());
        }

        private Bytes digest(S state, VectorClock stable) {
            return bytes(out ->
                    type.writeStable(state, stable, Set.copyOf(IDS), stable, TotalsFold.NONE, out));
        }

        void play() {
            var next = clock;
            for (var id : IDS) {
                next = next.with(id, clock.get(id) + DOTS);
            }
            var operations =
                    IntStream.range(0, 2 * IDS.size()).mapToObj(i -> operations(i % 2)).toList();
            for (var key = 0; key < 2; key++) {
                var order = new ArrayList<>(List.of(0, 1, 2));
                Collections.shuffle(order, dice.random());
                var ofBulk = inBulk.get(key);
                var ofListed = listed.get(key);
                var merged = ofBulk;
                var known = clock;
                for (int replica : order) {
                    var at = IDS.get(replica);
                    var stamps = stamps(at, key);
                    var own = operations.get(2 * replica + key);
                    var bulk = change(inBulk.get(key), own, stamps, BULK);
                    // A list has no bulk effect, and its plain removal leaves other traces.
                    var plain = type.equals(Sequence.TYPE) ? BULK : Capability.PLAIN_LEVEL;
                    var ordinary = change(listed.get(key), own, stamps, plain);
                    assertSame(bulk.result(), ordinary.result(), clock);
                    assertSameReissues(bulk, ordinary, ofBulk);
                    var lost = new ArrayList<Beaten>();
                    var lostInOrdinary = new ArrayList<Beaten>();
                    ofBulk = bulk.on(ofBulk, lost);
                    ofListed = ordinary.on(ofListed, lostInOrdinary);
                    assertThat(lost).containsExactlyInAnyOrderElementsOf(lostInOrdinary);
                    assertSame(ofBulk, ofListed, clock);
                    merged = merged.merge(known, bulk.result(), clock.with(at, next.get(at)));
                    known = known.with(at, next.get(at));
                }
                assertSame(ofBulk, merged, next);
                var stable = dice.below(2) == 0 ? next : VectorClock.EMPTY;
                inBulk.set(key, ofBulk.stabilize(stable));
                listed.set(key, ofListed.stabilize(stable));
            }
            clock = next;
        }
    }

    /// Returns the number of bulk effects.
    private static int play(Kind<?, ?, ?> kind) {
        var bulkEffects = 0;
        for (var seed = 0; seed < SEEDS; seed++) {
            var rounds = new Rounds<>(kind, seed);
            try {
                for (var round = 0; round < 8; round++) {
                    rounds.play();
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed, failure);
            }
            bulkEffects += rounds.bulkEffects;
        }
        return bulkEffects;
    }

    @Test
    void setsEndAlike() {
        assertThat(play(SETS)).isGreaterThan(10 * SEEDS);
    }

    @Test
    void sortedSetsEndAlike() {
        assertThat(play(SORTED_SETS)).isGreaterThan(10 * SEEDS);
    }

    @Test
    void hashesEndAlike() {
        assertThat(play(HASHES)).isGreaterThan(10 * SEEDS);
    }

    @Test
    void listsEndAlikeWithoutANewEffect() {
        assertThat(play(LISTS)).isZero();
    }

    // --- sharing

    private static <S extends Crdt<S, O, E>, O, E> S made(
            DataType<S, O, E> type, List<O> operations, long counter) {
        var dot = new Dot(IDS.getFirst(), counter);
        assertThat(operations).hasSize(1);
        var effect =
                (Prepared.Effect<E>)
                        type.empty().prepare(operations.getFirst(), dot.replica(), BULK);
        return type.empty()
                .apply(
                        effect.effect(),
                        new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(counter)));
    }

    @Test
    void copyOfACopySharesItsTrees() {
        var members =
                IntStream.range(0, 5_000)
                        .mapToObj(i -> new ScoredSet.Scored(i % 7, Bytes.of(i)))
                        .toList();
        var first = made(ScoredSet.TYPE, List.of(ScoredSet.Operation.Add.of(members)), 1);
        var second =
                made(
                        ScoredSet.TYPE,
                        Description.copy(ScoredSet.TYPE, first, BULK).orElseThrow(),
                        1_000);

        assertThat(second.members().tree()).isSameAs(first.members().tree());
        assertThat(second.ranks()).isSameAs(first.ranks());
        assertThat(second).isNotEqualTo(first);
        assertThat(second.ranking().slice(0, 5_000)).isEqualTo(members.stream().sorted().toList());
    }

    @Test
    void longestStringInBulkLiesInALeaf() {
        var value = Bytes.of("v".repeat(BulkForm.LONGEST_STRING));
        var dot = new Dot(IDS.getFirst(), 1);
        var string =
                StringValue.EMPTY.apply(
                        new StringValue.Effect.Assign(value, List.of()),
                        new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(1)));

        assertThat(string.weight()).isLessThanOrEqualTo(ByteTree.SMALL_BYTES);
    }

    // --- foreign bytes

    private static void assertRefused(
            DataType<?, ?, ?> type,
            int kind,
            int count,
            Consumer<CausalWriter> entries,
            String why) {
        var bytes =
                bytes(out -> {
                    out.writeByte(kind);
                    out.writeVarint(count);
                    entries.accept(out);
                });
        assertThatThrownBy(() -> type.readEffect(new CausalReader(bytes)))
                .isInstanceOf(MalformedBytes.class)
                .hasMessageContaining(why);
    }

    @Test
    void refusesEntriesThatNoTreeHas() {
        var names =
                Stream.of("x", "y")
                        .map(Bytes::of)
                        .sorted(Comparator.comparingLong(PersistentMap::place))
                        .toList();
        var twins = List.of(Bytes.of("BB"), Bytes.of("Aa"));
        for (var wrong :
                List.of(names.reversed(), twins, List.of(names.getFirst(), names.getFirst()))) {
            assertRefused(AddWinsSet.TYPE, 4, 2, out -> wrong.forEach(out::writeBytes), "order");
        }
        assertRefused(AddWinsSet.TYPE, 4, 0, _ -> {}, "at least one");
        assertRefused(AddWinsSet.TYPE, 4, 3, out -> names.forEach(out::writeBytes), "a byte");
        for (var score : List.of(Double.NaN, -0.0)) {
            Consumer<CausalWriter> entry =
                    out -> {
                        out.writeBytes(names.getFirst());
                        out.writeLong(Double.doubleToRawLongBits(score));
                    };
            assertRefused(ScoredSet.TYPE, 7, 1, entry, "a score");
        }
        var field = List.of(names.getFirst(), Bytes.of("v".repeat(BulkForm.LONGEST_STRING + 1)));
        assertRefused(
                RecursiveResetMap.TYPE,
                6,
                1,
                out -> field.forEach(out::writeBytes),
                "a short string");
    }

    @Test
    void damagedEffectsAreRefusedOrGiveSoundObjects() {
        for (var kind : List.of(SETS, SORTED_SETS, HASHES)) {
            assertThat(acceptedAfterDamage(kind)).isBetween(1, 1_999);
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> int acceptedAfterDamage(Kind<S, O, E> kind) {
        var type = kind.type();
        var dice = new Dice(new Random(1), false);
        var words =
                dice.names(20).stream().flatMap(name -> kind.piece().apply(dice, name)).toList();
        var operation =
                type.pieces()
                        .reader()
                        .read(kind.verb(), words, new Pieces.Target(BULK, -1))
                        .getFirst();
        var effect =
                ((Prepared.Effect<E>) type.empty().prepare(operation, IDS.getFirst(), BULK))
                        .effect();
        assertThat(isBulk(effect)).isTrue();
        var whole = bytes(out -> type.writeEffect(effect, out));
        var dot = new Dot(IDS.getFirst(), 1);
        var accepted = 0;
        for (var i = 0; i < 2_000; i++) {
            var damaged = whole.toArray();
            damaged[1 + dice.below(damaged.length - 1)] = (byte) dice.below(256);
            E read;
            try {
                read = type.readEffect(new CausalReader(Bytes.owning(damaged)));
            } catch (MalformedBytes _) {
                continue;
            }
            var state =
                    type.empty()
                            .apply(read, new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(1)));
            var rebuilt =
                    type.readState(new CausalReader(bytes(out -> type.writeState(state, out))));
            assertThat(state).isEqualTo(rebuilt);
            kind.check().accept(state, rebuilt);
            accepted++;
        }
        return accepted;
    }

    private static boolean isBulk(Object effect) {
        return effect instanceof AddWinsSet.Operation.Add(BulkList<Bytes> _)
                || effect instanceof ScoredSet.Effect.Add(BulkList<?> _)
                || effect instanceof RecursiveResetMap.Effect.Assign(BulkList<?> _);
    }
}
