package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.HiddenTraces;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/// Collections that fold their totals in several steps, and whose resets hide their traces.
class LargeFoldTest {

    private static final int ENTRIES = HiddenTraces.FROM + 100;
    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 1);
    private static final ReplicaId X = new ReplicaId("x", 1);
    private static final ReplicaId Y = new ReplicaId("y", 1);
    private static final Set<ReplicaId> RETIRED = Set.of(X, Y);

    @Test
    void aHash() {
        check(
                RecursiveResetMap.TYPE,
                i ->
                        new RecursiveResetMap.Operation.Update(
                                new Field<>(Bytes.of(i), StringValue.TYPE)
                                        .change(new StringValue.Operation.Increment(i + 1))));
    }

    @Test
    void aSortedSet() {
        check(ScoredSet.TYPE, i -> new ScoredSet.Operation.Increase(Bytes.of(i), i + 1));
    }

    /// Each of an unfolded, a half folded and a folded state resets each other one, beside a
    /// concurrent increment.
    private static <S extends Crdt<S, O, E>, O, E> void check(
            DataType<S, O, E> type, IntFunction<O> increment) {
        var unfolded = type.empty();
        var clock = VectorClock.EMPTY;
        for (var origin : List.of(X, Y)) {
            for (var i = 0; i < ENTRIES; i++) {
                var stamp = stamp(origin, clock);
                unfolded = unfolded.apply(effect(unfolded, increment.apply(i), origin), stamp);
                clock = clock.with(stamp.dot());
            }
        }
        var fold = TotalsFold.of(RETIRED, clock);
        var cursor = new EntryCursor(ENTRIES * 2 / 3);
        var half = unfolded.foldTotals(fold, cursor);
        assertThat(cursor.hasMore()).isTrue();
        var folded = half.foldTotals(fold, cursor);
        assertThat(cursor.hasMore()).isFalse();
        assertThat(folded).isEqualTo(unfolded.foldTotals(fold)).isNotEqualTo(half);
        assertThat(folded.value()).isEqualTo(unfolded.value());

        var concurrent = effect(unfolded, increment.apply(7), B);
        var expected = type.empty().apply(concurrent, stamp(B, clock));
        var after = clock.with(A, 1).with(B, 1);
        for (var issuer : List.of(unfolded, half, folded)) {
            var reset = effect(issuer, type.reset().orElseThrow(), A);
            for (var receiver : List.of(unfolded, half, folded)) {
                var result =
                        receiver.apply(reset, stamp(A, clock)).apply(concurrent, stamp(B, clock));
                var other = folded.apply(concurrent, stamp(B, clock));
                var merged =
                        receiver.apply(reset, stamp(A, clock))
                                .foldTotals(fold)
                                .merge(clock.with(A, 1), other, clock.with(B, 1));
                for (var state : List.of(result, merged)) {
                    assertThat(state.value()).isEqualTo(expected.value());
                    assertThat(digested(type, state, clock, after))
                            .isEqualTo(digested(type, expected, clock, after));
                    assertThat(state.stabilizeInSteps(after)).isEqualTo(expected);
                }
            }
        }
    }

    private static Stamp stamp(ReplicaId origin, VectorClock seen) {
        var dot = new Dot(origin, seen.get(origin) + 1);
        return new Stamp(dot, dot, seen, new HybridTime(1 + seen.total()));
    }

    private static <S extends Crdt<S, O, E>, O, E> E effect(S state, O operation, ReplicaId at) {
        return ((Prepared.Effect<E>) state.prepare(operation, at, Capability.NEWEST_LEVEL))
                .effect();
    }

    private static <S extends Crdt<S, O, E>, O, E> Bytes digested(
            DataType<S, O, E> type, S state, VectorClock stable, VectorClock clock) {
        var out = new CausalWriter();
        var fold = TotalsFold.forDigest(RETIRED, stable);
        var _ = type.writeStable(state, stable, Set.of(A, B), clock, fold, out);
        return out.toBytes();
    }
}
