package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Waits;
import io.minidote.crdt.dots.WaitsEditor;
import io.minidote.crdt.draft.Draft;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The work on collections, as allocated bytes, does not grow with their sizes or histories.
class CollectionCostTest {

    private static final ReplicaId A = new ReplicaId("a", 1);

    private static long allocated(Runnable work) {
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /// One transaction of `steps` steps, after `before` events.
    private static <S extends Crdt<S, O, E>, O, E> S transact(
            S state, int before, int steps, IntFunction<List<O>> step) {
        var first = new Dot(A, before + 1L);
        var seen = VectorClock.EMPTY.with(A, before);
        var time = HybridTime.at(Instant.parse("2030-01-01T00:00:00Z"));
        var draft =
                new Draft<>(
                        state,
                        state,
                        A,
                        offset -> new Stamp(first.plus(offset), first, seen, time));
        var offset = 0;
        for (var i = 0; i < steps; i++) {
            for (var operation : step.apply(i)) {
                draft.update(operation, offset++);
            }
        }
        return draft.state();
    }

    private static <S extends Crdt<S, O, E>, O, E> void assertLinear(
            S empty, IntFunction<List<O>> step) {
        var few = allocated(() -> transact(empty, 0, 400, step));
        assertThat(allocated(() -> transact(empty, 0, 4_000, step))).isLessThan(15 * few);
    }

    private static Bytes name(int number) {
        return Bytes.of("player:" + (1_000_000 + number));
    }

    private static Field.Change<?, ?, ?> assign(int number) {
        return new Field<>(name(number), StringValue.TYPE)
                .change(new StringValue.Operation.Assign(Bytes.of(number)));
    }

    private static RecursiveResetMap.Operation set(int number) {
        return new RecursiveResetMap.Operation.Update(assign(number));
    }

    private static ScoredSet.Operation add(int number) {
        return new ScoredSet.Operation.Add(Map.of(name(number), new ScoredSet.Score(number)));
    }

    @Test
    void rewritingOneFieldBesideNewOnesIsLinear() {
        assertLinear(RecursiveResetMap.EMPTY, i -> List.of(set(i), set(-1)));
        assertLinear(GrowOnlyMap.EMPTY, i -> List.of(assign(i), assign(-1)));
    }

    @Test
    void removingEarlierFieldsIsLinear() {
        assertLinear(
                RecursiveResetMap.EMPTY,
                i ->
                        List.of(
                                set(i),
                                new RecursiveResetMap.Operation.Remove(
                                        List.of(assign(i / 2).field()))));
    }

    @Test
    void rewritingOneScoreBesideNewOnesIsLinear() {
        assertLinear(
                ScoredSet.EMPTY,
                i -> List.of(add(i), new ScoredSet.Operation.Increase(name(-1), 1), add(-1)));
    }

    private static <S extends Crdt<S, O, E>, O, E> void assertCheapReset(
            DataType<S, O, E> type, IntFunction<List<O>> step) {
        var full = transact(type.empty(), 0, 5_000, step);
        var reset = List.of(type.reset().orElseThrow());
        IntFunction<S> after = seen -> transact(full, seen, 1, _ -> reset);
        assertThat(after.apply(4_999).exists()).isTrue();
        assertThat(after.apply(5_000).exists()).isFalse();
        assertThat(
                        allocated(() -> {
                            var _ = after.apply(5_000);
                        }))
                .isLessThan(5_000);
    }

    @Test
    void aResetThatHasSeenEverythingReadsNoEntry() {
        assertCheapReset(ScoredSet.TYPE, i -> List.of(add(i)));
        assertCheapReset(
                AddWinsSet.TYPE, i -> List.of(new AddWinsSet.Operation.Add(List.of(name(i)))));
    }

    @Test
    void unstableRemovalsDoNotSlowLaterOnes() {
        var set = new ScoredSet[] {ScoredSet.EMPTY};
        IntFunction<Long> thousand =
                from ->
                        allocated(() -> {
                            for (var i = from; i < from + 1_000; i++) {
                                var member = name(i);
                                var one =
                                        transact(
                                                set[0],
                                                2 * i,
                                                1,
                                                _ ->
                                                        List.of(
                                                                new ScoredSet.Operation.Increase(
                                                                        member, 1)));
                                set[0] =
                                        transact(
                                                one,
                                                2 * i + 1,
                                                1,
                                                _ ->
                                                        List.of(
                                                                new ScoredSet.Operation.Remove(
                                                                        List.of(
                                                                                one.ranking()
                                                                                        .at(0)
                                                                                        .member()))));
                            }
                        });
        var costs = IntStream.range(0, 5).mapToObj(i -> thousand.apply(1_000 * i)).toList();
        assertThat(set[0].awaitsStability().isEmpty()).isFalse();
        assertThat(costs.getLast()).isLessThan(costs.getFirst() * 3 / 2);
    }

    @Test
    void manyUnstableRemovalsCopyNoPathEach() {
        var size = 20_000;
        var dot = new Dot(A, 1);
        var editor = new WaitsEditor<>(Waits.<Bytes>none());
        for (var i = 0; i < size; i++) {
            editor.change(name(i), DotSet.EMPTY, dot);
        }
        assertThat(
                        allocated(() -> {
                            var _ = editor.build();
                        }))
                .isLessThan(250L * size);
    }

    /// Another test compares weights with the heap.
    @Test
    void aMemberWithItsScoreWeighsAtMost80Bytes() {
        assertThat(transact(ScoredSet.EMPTY, 1_000_000, 5_000, i -> List.of(add(i))).weight())
                .isLessThan(80 * 5_000);
    }

    @Test
    void aSmallHashStaysInItsRecordWithIncrementsExpiriesAndUnstableRemovals() {
        var increment = new StringValue.Operation.Increment(1);
        var hash =
                transact(
                        RecursiveResetMap.EMPTY,
                        0,
                        10,
                        i ->
                                List.of(
                                        set(i),
                                        new RecursiveResetMap.Operation.Update(
                                                new Field<>(name(i), StringValue.TYPE)
                                                        .change(increment)),
                                        new RecursiveResetMap.Operation.Update(
                                                new Field<>(name(i), Expiry.TYPE)
                                                        .change(
                                                                new Expiry.Operation.ExpireAt(
                                                                        i)))));
        hash =
                transact(
                        hash,
                        30,
                        5,
                        i ->
                                List.of(
                                        new RecursiveResetMap.Operation.Remove(
                                                List.of(assign(i).field()))));
        assertThat(hash.awaitsStability().isEmpty()).isFalse();
        var out = new CausalWriter();
        RecursiveResetMap.TYPE.writeKept(hash, out);
        assertThat(out.length()).isLessThan(RecursiveResetMap.TYPE.longestKept(hash));
        assertThat(RecursiveResetMap.TYPE.readKept(new CausalReader(out.toBytes())))
                .isEqualTo(hash);
    }

    private static Stamp stamp(String replica, long counter, long seen) {
        var dot = new Dot(new ReplicaId(replica, 1), counter);
        return new Stamp(dot, dot, VectorClock.EMPTY.with(A, seen), HybridTime.ZERO);
    }

    private static ScoredSet.Effect sent(ScoredSet at, ScoredSet.Operation operation, int level) {
        var effect = ((Prepared.Effect<ScoredSet.Effect>) at.prepare(operation, A, level)).effect();
        var out = new CausalWriter();
        ScoredSet.TYPE.writeEffect(effect, out);
        return ScoredSet.TYPE.readEffect(new CausalReader(out.toBytes()));
    }

    /// Both the removed and the kept members have increases and concurrent updates.
    @Test
    void aTrimThatKeepsFewMembersReadsFew() {
        var size = 20_000;
        IntFunction<ScoredSet.Operation> increase =
                i -> new ScoredSet.Operation.Increase(name(i), 1);
        var seen =
                transact(
                        ScoredSet.EMPTY,
                        0,
                        size,
                        i -> List.of(i % 5_000 == 0 ? increase.apply(i) : add(i)));
        var later =
                transact(
                        seen,
                        size,
                        1,
                        _ ->
                                List.of(
                                        add(1),
                                        add(7),
                                        add(-1),
                                        increase.apply(0),
                                        increase.apply(5_000),
                                        increase.apply(8)));
        var trim = new ScoredSet.Operation.Retain(List.of(name(2), name(1), name(0)));
        IntFunction<ScoredSet> atLevel =
                level -> later.apply(sent(seen, trim, level), stamp("b", 1, size));

        assertThat(atLevel.apply(Capability.NEWEST_LEVEL))
                .isEqualTo(atLevel.apply(Capability.PLAIN_LEVEL));
        assertThat(atLevel.apply(Capability.NEWEST_LEVEL).value())
                .hasSize(7)
                .isEqualTo(atLevel.apply(Capability.PLAIN_LEVEL).value());
        assertThat(
                        allocated(() -> {
                            var _ = atLevel.apply(Capability.NEWEST_LEVEL);
                        }))
                .isLessThan(50L * size);
    }
}
