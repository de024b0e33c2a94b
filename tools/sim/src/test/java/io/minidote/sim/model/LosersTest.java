package io.minidote.sim.model;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.DataType;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import io.minidote.transaction.Transaction;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A forgotten replica has removed its own assignment, and had not seen a concurrent one. The
/// reissue removes both.
class LosersTest {

    private static final ReplicaId HUB = new ReplicaId("a", 1);
    private static final ReplicaId FORGOTTEN = new ReplicaId("x", 1);
    private static final ReplicaId SUCCESSOR = new ReplicaId("x", 2);

    private final Commits commits = new Commits();
    private final Place key = new Place(new Location(Bytes.of("0"), Bytes.of("owner")));

    static Stream<DataType<?, ?, ?>> types() {
        return Stream.of(StringValue.TYPE, LastWriterWinsRegister.TYPE, ScoredSet.TYPE);
    }

    @ParameterizedTest
    @MethodSource("types")
    void aValueThatHasLostStaysLost(DataType<?, ?, ?> type) {
        assertThatCode(() -> judge(type, 1)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @MethodSource("types")
    void theRemovalOfAnUnseenWinnerIsNoticed(DataType<?, ?, ?> type) {
        assertThatThrownBy(() -> judge(type, 3)).isInstanceOf(Mismatch.class);
    }

    /// @param millis the time of the concurrent assignment; the removed one has the time 2
    private void judge(DataType<?, ?, ?> type, long millis) {
        var reset = type.reset().orElseThrow();
        var other = change(new Dot(HUB, 1), millis, type, assignment(type, 7));
        var own = change(new Dot(FORGOTTEN, 1), 2, type, assignment(type, 8));
        var original = change(new Dot(FORGOTTEN, 2), 4, type, reset, own);
        var reissue = change(new Dot(SUCCESSOR, 1), 4, type, reset, other, own);
        reissue.original = original;
        original.issues.add(reissue);
        new Reissues(commits)
                .judge(
                        reissue,
                        new Transaction.Reissued(
                                FORGOTTEN, 2, reissue.time, List.of(), Optional.empty()));
    }

    private static Object assignment(DataType<?, ?, ?> type, int value) {
        if (type == ScoredSet.TYPE) {
            return new ScoredSet.Operation.Add(
                    new TreeMap<>(Map.of(Bytes.of("member"), new ScoredSet.Score(value))));
        }
        return type == StringValue.TYPE
                ? new StringValue.Operation.Assign(Bytes.of(value))
                : new LastWriterWinsRegister.Operation.Assign(Bytes.of(value));
    }

    private Commit change(
            Dot dot, long millis, DataType<?, ?, ?> type, Object operation, Commit... after) {
        var seen = new BitSet();
        List.of(after).forEach(it -> seen.or(it.past));
        var commit = commits.imagined(dot, HybridTime.ofMillis(millis), seen);
        key.add(type, commit.update(operation, null));
        return commit;
    }
}
