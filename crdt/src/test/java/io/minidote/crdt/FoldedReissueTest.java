package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.TotalsFold;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The reset of a forgotten replica meets totals that were folded in its absence. It is repeated or
/// refused, but never skipped.
class FoldedReissueTest {

    private static final ReplicaId FORGOTTEN = new ReplicaId("x", 1);
    private static final ReplicaId OTHER = new ReplicaId("y", 1);

    @Test
    void aResetIsRepeatedOnlyIfTheSumsAreEqual() {
        check(ResettableCounter.TYPE, new ResettableCounter.Operation.Increment(3));
        check(StringValue.TYPE, new StringValue.Operation.Increment(3));
        check(ScoredSet.TYPE, new ScoredSet.Operation.Increase(Bytes.of("m"), 3));
        check(
                RecursiveResetMap.TYPE,
                new RecursiveResetMap.Operation.Update(
                        new Field<>(Bytes.of("f"), StringValue.TYPE)
                                .change(new StringValue.Operation.Increment(3))));
    }

    /// An unseen reset and an unseen increment may have restored the sum.
    @Test
    void aResetThatIsJudgedByTheSumIsNoted() {
        var type = StringValue.TYPE;
        var increment = new StringValue.Operation.Increment(1);
        var reset =
                effect(
                        applied(type.empty(), increment, FORGOTTEN),
                        new StringValue.Operation.Reset(),
                        FORGOTTEN);
        var notes = new ArrayList<String>();
        var again =
                applied(type.empty(), increment, OTHER)
                        .foldTotals(TotalsFold.of(Set.of(FORGOTTEN, OTHER), VectorClock.EMPTY))
                        .again(
                                reset,
                                Originals.of(
                                        dot -> dot.replica().equals(FORGOTTEN),
                                        new HybridTime(2),
                                        notes::add));
        assertThat(again).isInstanceOf(Prepared.Effect.class);
        assertThat(notes).singleElement().asString().contains("retired replica");
    }

    @Test
    void theResetOfAHyperLogLogIsRefused() {
        var add = new HyperLogLog.Operation.Add(List.of(Bytes.of("e")));
        assertThat(reissue(HyperLogLog.TYPE, add, true)).isInstanceOf(Prepared.Refused.class);
    }

    private static <S extends Crdt<S, O, E>, O, E> void check(DataType<S, O, E> type, O increment) {
        assertThat(reissue(type, increment, false)).isInstanceOf(Prepared.Effect.class);
        assertThat(reissue(type, increment, true)).isInstanceOf(Prepared.Refused.class);
    }

    /// @param hasUnseen whether the folded total has an increment that the reset had not seen
    private static <S extends Crdt<S, O, E>, O, E> Prepared<E> reissue(
            DataType<S, O, E> type, O increment, boolean hasUnseen) {
        var seen = applied(type.empty(), increment, FORGOTTEN);
        var reset = effect(seen, type.reset().orElseThrow(), FORGOTTEN);
        var present = hasUnseen ? applied(seen, increment, OTHER) : seen;
        return present.foldTotals(TotalsFold.of(Set.of(FORGOTTEN, OTHER), VectorClock.EMPTY))
                .again(
                        reset,
                        Originals.of(dot -> dot.replica().equals(FORGOTTEN), new HybridTime(2)));
    }

    private static <S extends Crdt<S, O, E>, O, E> S applied(S state, O operation, ReplicaId at) {
        var dot = new Dot(at, 1);
        var stamp = new Stamp(dot, dot, VectorClock.EMPTY, new HybridTime(1));
        return state.apply(effect(state, operation, at), stamp);
    }

    private static <S extends Crdt<S, O, E>, O, E> E effect(S state, O operation, ReplicaId at) {
        return ((Prepared.Effect<E>) state.prepare(operation, at)).effect();
    }
}
