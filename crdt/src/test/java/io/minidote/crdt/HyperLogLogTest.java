package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.History.Event;
import io.minidote.crdt.HyperLogLog.Effect;
import io.minidote.crdt.HyperLogLog.Operation;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.registers.Claims;
import io.minidote.crdt.registers.Ranks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HyperLogLogTest extends CrdtContract<HyperLogLog, Operation, Effect> {

    /// Each register has the highest rank of the elements that were added to it, without those
    /// undone by a reset that had seen them.
    @Override
    public SortedMap<Integer, Integer> value(History<Operation> history) {
        var ranks = new TreeMap<Integer, Integer>();
        live(history)
                .flatMap(event -> ranks(event.operation()).entrySet().stream())
                .forEach(entry -> ranks.merge(entry.getKey(), entry.getValue(), Math::max));
        return ranks;
    }

    private static Stream<Event<Operation>> live(History<Operation> history) {
        return history.stream()
                .filter(event -> !(event.operation() instanceof Operation.Reset))
                .filter(event ->
                        history.after(event)
                                .noneMatch(later -> later.operation() instanceof Operation.Reset));
    }

    private static SortedMap<Integer, Integer> ranks(Operation operation) {
        return switch (operation) {
            case Operation.Add(var elements) -> ranks(Registers.of(elements));
            case Operation.Merge(var registers) -> ranks(registers);
            case Operation.Reset() -> new TreeMap<>();
        };
    }

    private static SortedMap<Integer, Integer> ranks(Registers registers) {
        var ranks = new TreeMap<Integer, Integer>();
        registers.claims().forEach(claim -> ranks.put(Ranks.register(claim), Ranks.rank(claim)));
        return ranks;
    }

    /// Compares the ranks, because the estimate alone does not distinguish all of them.
    @Override
    public Object shown(Crdt<?, Operation, ?> state) {
        Object own = state instanceof Twist.Twisted<?, ?, ?> twisted ? twisted.state() : state;
        return ranks(((HyperLogLog) own).registers());
    }

    @Override
    public boolean exists(History<Operation> history) {
        return live(history).findAny().isPresent();
    }

    @Override
    DataType<HyperLogLog, Operation, Effect> type() {
        return HyperLogLog.TYPE;
    }

    @Override
    public Operation operation(Random random) {
        return switch (random.nextInt(12)) {
            case 0 -> new Operation.Add(List.of());
            case 1, 2 -> new Operation.Add(Samples.elements(random));
            case 3, 4 -> new Operation.Reset();
            default -> new Operation.Merge(few(random));
        };
    }

    private static Registers few(Random random) {
        return Registers.of(
                IntStream.range(0, 1 + random.nextInt(3))
                        .map(_ -> Ranks.claim(random.nextInt(3), 1 + random.nextInt(4))));
    }

    @Override
    List<Effect> effects() {
        return List.of(
                new Effect.Add(Registers.of(List.of(Bytes.of("x"), Bytes.of("y"))), true),
                new Effect.Add(Registers.of(List.of(Bytes.of("x"), Bytes.of("z"))), true),
                new Effect.Add(Registers.NONE, false),
                new Effect.Reset(List.of(new OriginTotals.Seen(new ReplicaId("a", 1), 0L))),
                new Effect.Add(Registers.of(IntStream.of(Ranks.claim(16_383, 51))), false));
    }

    @Override
    Map<String, Twist<HyperLogLog, Operation, Effect>> broken() {
        return Map.of(
                "a reset undoes adds it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Reset),
                "an add makes others superfluous that it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof Effect.Add),
                "what changes nothing here is not told to others",
                new Twist<>() {
                    @Override
                    public Prepared<Effect> prepare(
                            HyperLogLog state, Operation operation, ReplicaId self) {
                        return operation instanceof Operation.Merge(var registers)
                                        && state.covers(registers)
                                ? Prepared.nothing()
                                : state.prepare(operation, self);
                    }
                },
                "a merge keeps what is settled here and undone there",
                new Twist<>() {
                    @Override
                    public HyperLogLog merge(
                            HyperLogLog state,
                            VectorClock mine,
                            HyperLogLog other,
                            VectorClock theirs) {
                        var merged = state.merge(mine, other, theirs);
                        return HyperLogLog.of(
                                merged.adds(), merged.closed().with(state.closed()), merged.open());
                    }
                },
                "claims settle before they are stable",
                Twist.forgetsTooEarly(),
                "a merge brings back what was undone",
                Twist.mergesWithoutClocks());
    }

    private static final ReplicaId SELF = new ReplicaId("a", 1);

    private static List<Bytes> elements(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> Bytes.of("element " + n)).toList();
    }

    private static HyperLogLog with(HyperLogLog state, int counter, Operation operation) {
        var dot = new Dot(SELF, counter);
        var seen = VectorClock.EMPTY.with(SELF, counter - 1);
        var effect = (Prepared.Effect<Effect>) state.prepare(operation, SELF);
        return state.apply(effect.effect(), new Stamp(dot, dot, seen, HybridTime.ZERO));
    }

    /// The log of adds is read only at the end, so that resets and stability meet it unread.
    @Test
    void addsInTheLogHaveTheResultOfIndexedOnes() {
        var origins = List.of(SELF, new ReplicaId("y", 1), new ReplicaId("z", 1));
        for (var seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var clocks = new ArrayList<>(Collections.nCopies(3, VectorClock.EMPTY));
            var logged = HyperLogLog.EMPTY;
            var indexed = HyperLogLog.EMPTY;
            for (var step = 0; step < 40; step++) {
                var at = random.nextInt(3);
                var seen = clocks.get(at).join(clocks.get(random.nextInt(3)));
                var dot = new Dot(origins.get(at), seen.get(origins.get(at)) + 1);
                clocks.set(at, seen.with(dot));
                var claim = Ranks.claim(random.nextInt(3), 1 + random.nextInt(4));
                var others = seed % 3 == 0 ? 64 + random.nextInt(2) : 0; // as a merge has them
                var claims =
                        IntStream.concat(
                                IntStream.of(claim),
                                IntStream.range(0, others).map(each -> Ranks.claim(each, 2)));
                var effect =
                        random.nextInt(12) == 0
                                ? new Effect.Reset(List.of())
                                : new Effect.Add(Registers.of(claims), false);
                var stamp = new Stamp(dot, dot, seen, HybridTime.ZERO);
                logged = logged.apply(effect, stamp);
                indexed = indexed.apply(effect, stamp).packed();
                if (random.nextInt(8) == 0) {
                    var stable = clocks.get(0).meet(clocks.get(1)).meet(clocks.get(2));
                    logged = logged.stabilize(stable);
                    indexed = indexed.stabilize(stable);
                }
            }
            assertThat(logged.closed()).as("seed %d", seed).isEqualTo(indexed.closed());
            assertThat(logged).as("seed %d", seed).isEqualTo(indexed);
        }
    }

    /// While another member is away, nothing becomes stable, possibly for days.
    @Test
    void unstableAddsTakeBoundedMemory() {
        var state = HyperLogLog.EMPTY;
        for (var i = 1; i <= 400; i++) {
            state = with(state, i, new Operation.Add(elements(i * 1_000, (i + 1) * 1_000)));
        }
        var open = state.open().size();
        assertThat(open).isBetween(Registers.COUNT, 3 * Registers.COUNT);
        assertThat(state.value()).isBetween(392_000L, 408_000L);
        var settled = state.stabilize(VectorClock.EMPTY.with(SELF, 400));
        assertThat(settled.open()).isEqualTo(Claims.NONE);
        assertThat(settled.value()).isEqualTo(state.value());
        assertThat(settled.weight()).isLessThan(18_500);
    }

    /// A log beyond its limit would move to the index, which takes milliseconds for each merge.
    @Test
    void repeatedMergesOfGrowingRegistersTakeTheMemoryOfOne() {
        var source = Registers.of(elements(0, 20_000));
        var state = HyperLogLog.EMPTY;
        for (var i = 1; i <= 200; i++) {
            source = source.with(Registers.of(elements(20_000 + i, 20_001 + i)));
            state = with(state, i, new Operation.Merge(source));
            assertThat(state.open().weight()).isLessThan(2 * source.weight());
        }
        assertThat(state.registers()).isEqualTo(source);
        assertThat(state.closed()).isEqualTo(Registers.NONE);
    }

    @Test
    void mergesThatDifferInFewRegistersTakeLittleMemory() {
        var common = Registers.of(elements(0, 20_000));
        var all = common;
        var state = HyperLogLog.EMPTY;
        for (var i = 1; i <= 200; i++) {
            var source = common.with(Registers.of(elements(20_000 + 8 * i, 20_008 + 8 * i)));
            all = all.with(source);
            state = with(state, i, new Operation.Merge(source));
            assertThat(state.open().weight()).isLessThan(common.weight() + 500L * i);
        }
        assertThat(state.registers()).isEqualTo(all);
        assertThat(state.packed().closed()).isEqualTo(Registers.NONE);
    }

    @Test
    void knownElementsAreCovered() {
        var state = with(HyperLogLog.EMPTY, 1, new Operation.Add(elements(0, 100)));
        assertThat(state.covers(Registers.of(elements(50, 60)))).isTrue();
        assertThat(state.covers(Registers.of(elements(99, 101)))).isFalse();
        var settled = state.stabilize(VectorClock.EMPTY.with(SELF, 1));
        assertThat(settled.covers(Registers.of(elements(50, 60)))).isTrue();
        assertThat(settled.covers(Registers.of(elements(99, 101)))).isFalse();
    }
}
