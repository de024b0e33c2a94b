package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.LazyList;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.HiddenTraces;
import io.minidote.image.Images;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A reset that hides its traces has the result of one that removes each element.
@Tag("slow")
class HidingResetTest {

    private static final int MANY = HiddenTraces.FROM + 200;
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);
    private static final List<ReplicaId> REPLICAS = List.of(A, B, new ReplicaId("c", 1));

    /// @param other any update of an element
    /// @param removal of each element of a state
    record Kind<S extends Crdt<S, O, E>, O, E>(
            DataType<S, O, E> type,
            IntFunction<O> increment,
            Function<Random, O> other,
            Function<S, O> removal,
            Function<S, EntryMap<?, ?>> entries) {}

    private static final Kind<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SCORES =
            new Kind<>(
                    ScoredSet.TYPE,
                    i -> new ScoredSet.Operation.Increase(name(i), i % 5),
                    HidingResetTest::ofScores,
                    set -> new ScoredSet.Operation.Remove(List.copyOf(set.value().keySet())),
                    ScoredSet::members);

    private static final Kind<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            FIELDS =
                    new Kind<>(
                            RecursiveResetMap.TYPE,
                            HidingResetTest::incrementOfField,
                            HidingResetTest::ofFields,
                            map -> new RecursiveResetMap.Operation.Remove(map.names()),
                            map -> map.fields().objects());

    /// Two names share each place, and some are long.
    private static Bytes name(int i) {
        return Bytes.of((i % 16 < 2 ? "x".repeat(50) : "") + i / 2 + (i % 2 == 0 ? "Aa" : "BB"));
    }

    private static ScoredSet.Operation ofScores(Random random) {
        var i = random.nextInt(50);
        var scores = Map.of(name(i), new ScoredSet.Score(random.nextInt(9)));
        return switch (random.nextInt(5)) {
            case 0 -> new ScoredSet.Operation.Add(scores);
            case 1 -> new ScoredSet.Operation.AddIf(ScoredSet.Condition.IF_GREATER, scores);
            case 2 -> new ScoredSet.Operation.Remove(List.of(name(i)));
            default -> new ScoredSet.Operation.Increase(name(i), 0.5);
        };
    }

    private static <S extends Crdt<S, O, E>, O, E> RecursiveResetMap.Operation update(
            int i, DataType<S, O, E> type, O operation) {
        return new RecursiveResetMap.Operation.Update(new Field<>(name(i), type).change(operation));
    }

    private static RecursiveResetMap.Operation incrementOfField(int i) {
        return i % 3 == 0
                ? update(i, ResettableCounter.TYPE, new ResettableCounter.Operation.Increment(i))
                : update(i, StringValue.TYPE, new StringValue.Operation.Increment(i));
    }

    private static RecursiveResetMap.Operation ofFields(Random random) {
        var i = random.nextInt(50);
        var value = Bytes.of("7".repeat(random.nextInt(9) == 0 ? 3_000 : 1));
        return switch (random.nextInt(9)) {
            case 0 -> update(i, StringValue.TYPE, new StringValue.Operation.Assign(value));
            case 1 -> update(i, StringValue.TYPE, new Edit.Append(value));
            case 2 -> update(i, Expiry.TYPE, new Expiry.Operation.ExpireAt(i).timed());
            case 3 -> update(i, ScoredSet.TYPE, ofScores(random));
            case 4 -> new RecursiveResetMap.Operation.Delete(List.of(name(i)));
            case 5 ->
                    new RecursiveResetMap.Operation.Remove(
                            List.of(new Field<>(name(i), StringValue.TYPE)));
            default -> incrementOfField(i);
        };
    }

    /// Three replicas, each with a model that never hides a trace.
    private static final class History<S extends Crdt<S, O, E>, O, E> {

        private record Update<E>(Stamp stamp, Bytes effect, E plain) {}

        private final Kind<S, O, E> kind;
        private final List<S> states;
        private final List<S> models;
        private final List<VectorClock> clocks =
                new ArrayList<>(Collections.nCopies(3, VectorClock.EMPTY));
        private final List<Update<E>> log = new ArrayList<>();

        History(Kind<S, O, E> kind) {
            this.kind = kind;
            states = new ArrayList<>(Collections.nCopies(3, kind.type.empty()));
            models = new ArrayList<>(states);
        }

        void update(int at, O operation, O plain) {
            var self = REPLICAS.get(at);
            var dot = new Dot(self, clocks.get(at).get(self) + 1);
            var stamp = new Stamp(dot, dot, clocks.get(at), new HybridTime(log.size() + 1L));
            if (states.get(at).prepare(operation, self, Capability.NEWEST_LEVEL)
                            instanceof Prepared.Effect<E>(var effect)
                    && models.get(at).prepare(plain, self)
                            instanceof Prepared.Effect<E>(var same)) {
                var out = new CausalWriter();
                kind.type.writeEffect(effect, out);
                log.add(new Update<>(stamp, out.toBytes(), same));
                apply(at, effect, log.getLast());
            }
        }

        private void apply(int at, E effect, Update<E> update) {
            states.set(at, states.get(at).apply(effect, update.stamp));
            models.set(at, models.get(at).apply(update.plain, update.stamp));
            clocks.set(at, clocks.get(at).with(update.stamp.dot()));
        }

        void fill(int at, int from) {
            for (var i = from; i < from + MANY; i++) {
                update(at, kind.increment.apply(i), kind.increment.apply(i));
            }
        }

        void reset(int at) {
            update(at, kind.type.reset().orElseThrow(), kind.removal.apply(models.get(at)));
        }

        void deliver(int at, int upTo) {
            for (var update : log.subList(0, upTo)) {
                if (!clocks.get(at).contains(update.stamp.dot())) {
                    apply(at, kind.type.readEffect(new CausalReader(update.effect)), update);
                }
            }
        }

        void deliverAll() {
            IntStream.range(0, 3).forEach(at -> deliver(at, log.size()));
        }

        void merge(int at, int from) {
            for (var all : List.of(states, models)) {
                all.set(at, all.get(at).merge(clocks.get(at), all.get(from), clocks.get(from)));
            }
            clocks.set(at, clocks.get(at).join(clocks.get(from)));
        }

        void stabilize(int at) {
            deliver(at, log.size());
            var stable = VectorClock.meet(clocks);
            states.set(at, states.get(at).stabilizeInSteps(stable));
            models.set(at, models.get(at).stabilize(stable));
            assertThat(states.get(at).awaitsStability().anyMatch(stable::contains)).isFalse();
        }

        void dropOwnTotals(int at) {
            for (var all : List.of(states, models)) {
                all.set(at, all.get(at).withoutUndone(Set.of(REPLICAS.get(at)), clocks.get(at)));
            }
        }

        void load(int at) {
            states.set(at, kind.type.readState(new CausalReader(bytes(states.get(at)))));
        }

        void loadImage(int at) {
            states.set(at, Images.reloaded(kind.type, states.get(at)));
        }

        private Bytes bytes(S state) {
            var out = new CausalWriter();
            kind.type.writeState(state, out);
            return out.toBytes();
        }

        private Bytes digested(S state, int at) {
            var out = new CausalWriter();
            var _ =
                    kind.type.writeStable(
                            state,
                            VectorClock.meet(clocks),
                            Set.of(A),
                            clocks.get(at),
                            TotalsFold.NONE,
                            out);
            return out.toBytes();
        }

        void check(int at, String when) {
            var state = states.get(at);
            var model = models.get(at);
            assertThat(kind.entries.apply(model).hidden().size()).isZero();
            assertThat(bytes(state).equals(bytes(model))).as("bytes %s", when).isTrue();
            assertThat(digested(state, at).equals(digested(model, at))).as(when).isTrue();
            assertThat(state.equals(model) && model.equals(state)).as("equal %s", when).isTrue();
            assertThat(state.hashCode()).as(when).isEqualTo(model.hashCode());
            assertThat(state.value().toString().equals(model.value().toString())).as(when).isTrue();
            assertThat(state.exists()).as(when).isEqualTo(model.exists());
        }

        int hidden(int at) {
            return kind.entries.apply(states.get(at)).hidden().size();
        }

        void run(int seed) {
            var random = new Random(seed);
            fill(0, 0);
            deliverAll();
            var hiding = 0;
            for (var step = 0; step < 50; step++) {
                var at = random.nextInt(3);
                switch (step < 2 ? 2 * step + 1 : random.nextInt(16)) {
                    case 0 -> fill(at, random.nextInt(3) * MANY / 2);
                    case 2, 3, 4 -> reset(at);
                    case 5, 6 -> deliver(at, random.nextInt(log.size() + 1));
                    case 7, 8 -> stabilize(at);
                    case 9 -> merge(at, random.nextInt(3));
                    case 10 -> load(at);
                    case 11 -> loadImage(at);
                    case 12 -> dropOwnTotals(at);
                    default -> {
                        for (var i = 0; i < 30; i++) {
                            var operation = kind.other.apply(random);
                            update(at, operation, operation);
                        }
                    }
                }
                if (step % 4 == 1) {
                    check(at, "after step " + step);
                }
                hiding += hidden(at);
            }
            deliverAll();
            for (var at = 0; at < 3; at++) {
                stabilize(at);
                check(at, "at the end");
                assertThat(hidden(at)).isZero();
            }
            assertThat(hiding).isPositive();
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("minidote.long") ? 12 : 2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sortedSetsEqualTheirModels(int seed) {
        new History<>(SCORES).run(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void mapsEqualTheirModels(int seed) {
        new History<>(FIELDS).run(seed);
    }

    static List<Kind<?, ?, ?>> kinds() {
        return List.of(SCORES, FIELDS);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void tracesStayHiddenInConcurrentResetsMergesAndSnapshots(Kind<?, ?, ?> kind) {
        var history = new History<>(kind);
        history.fill(0, 0);
        history.fill(1, 0);
        history.deliverAll();
        var weight = history.states.getFirst().weight();
        history.reset(0);
        assertThat(history.states.getFirst().weight()).isLessThan(weight + 1_000);
        history.reset(1);
        history.load(0);
        history.deliver(0, history.log.size());
        history.deliver(1, history.log.size());
        history.loadImage(1);
        history.merge(2, 0);
        for (var at = 0; at < 3; at++) {
            history.check(at, "at " + at);
            assertThat(history.hidden(at)).isEqualTo(MANY);
        }
    }

    /// The totals of the absent member await an earlier reset than the others.
    @ParameterizedTest
    @MethodSource("kinds")
    void resetsWhileAMemberIsAwayHideAllTraces(Kind<?, ?, ?> kind) {
        var history = new History<>(kind);
        history.fill(1, 0);
        history.deliverAll();
        for (var from : List.of(0, 0, MANY, 0)) {
            history.fill(0, from);
            history.reset(0);
        }
        history.check(0, "at the end");
        assertThat(history.hidden(0)).isEqualTo(2 * MANY);
    }

    /// Otherwise each reset of a few members would pass the traces of all earlier ones.
    @Test
    void aSmallResetLeavesTheTracesInTheTree() {
        var history = new History<>(SCORES);
        history.fill(0, 0);
        history.reset(0);
        history.fill(0, MANY);
        var removal = SCORES.removal.apply(history.states.getFirst());
        history.update(0, removal, removal);
        history.update(0, SCORES.increment.apply(1), SCORES.increment.apply(1));
        history.reset(0);
        history.check(0, "at the end");
        assertThat(history.hidden(0)).isEqualTo(MANY - 1);
    }

    @Test
    void theEffectHasNoObjectForEachMember() {
        var history = new History<>(SCORES);
        history.fill(0, 0);
        var prepared = history.states.getFirst().prepare(new ScoredSet.Operation.Reset(), A);
        var effect = ((Prepared.Effect<ScoredSet.Effect>) prepared).effect();
        history.reset(0);
        var in = new CausalReader(history.log.getLast().effect());
        in.checkCounts(count -> assertThat(count).isZero());
        var read = ScoredSet.TYPE.readEffect(in);
        assertThat(read).isEqualTo(effect);
        for (var each : List.of(effect, read)) {
            assertThat(((ScoredSet.Effect.Reset) each).increased()).isInstanceOf(LazyList.class);
        }
    }

    /// A released reader keeps the traces of an image in the tree to which the ranks refer.
    @Test
    void anImageHasTheWholeNameOfALongMemberBehindATrace() {
        var history = new History<>(SCORES);
        history.fill(0, 0);
        history.reset(0);
        history.update(0, SCORES.increment.apply(1), SCORES.increment.apply(1));
        var loaded = Images.reloaded(ScoredSet.TYPE, history.states.getFirst());
        assertThat(loaded.ranks()).isEqualTo(history.models.getFirst().ranks());
    }
}
