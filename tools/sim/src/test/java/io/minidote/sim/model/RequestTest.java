package io.minidote.sim.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestTest {

    /// The replica drops the add, so the reset has no effect of its own.
    @Test
    void resetUndoesTheAddOfItsRequestAtAnExpiredKey() {
        var key = new Key<>(Bytes.of("0"), Bytes.of("visitors"), HyperLogLog.TYPE);
        var place = new Place(Location.of(key));
        var commits = new Commits();
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var expiry = commits.imagined(dot, HybridTime.ofMillis(1), new BitSet());
        place.add(Expiry.TYPE, expiry.update(new Expiry.Operation.ExpireAt(2), null));
        var commit =
                commits.imagined(dot.plus(1), HybridTime.ofMillis(3), (BitSet) expiry.past.clone());
        var add = new HyperLogLog.Operation.Add(List.of(Bytes.of("x")));
        var reset = new HyperLogLog.Operation.Reset();
        var steps =
                List.of(
                        new Execution.Step(key, add, add, List.of(), false, null, null),
                        new Execution.Step(
                                key, reset, null, List.of(key.type()), false, null, null));
        var execution = new Execution(commit.first, 3, false, false, VectorClock.EMPTY, 0, steps);

        new Request(execution, commit, place, new Removals(commits)).add(steps, List.of());

        assertThat(new Reader(commit.past, 3).hasContent(place, Expected::mayExist)).isFalse();
    }

    /// The key is still empty after the flag's update, so the replica drops the `PERSIST`.
    @Test
    void persistOfAnEmptyKeyGivesNoLife() {
        var at = new Location(Bytes.of("0"), Bytes.of("note"));
        var commits = new Commits();
        var dot = new Dot(new ReplicaId("a", 1), 1);
        var commit = commits.imagined(dot, HybridTime.ofMillis(1), new BitSet());
        var steps =
                List.of(
                        step(at.expiry(), new Expiry.Operation.Persist()),
                        step(
                                at.object(DisableWinsFlag.TYPE),
                                new DisableWinsFlag.Operation.Disable()),
                        step(at.string(), new StringValue.Operation.Increment(1)));
        var execution = new Execution(dot, 1, false, false, VectorClock.EMPTY, 0, steps);
        var request = new Request(execution, commit, new Place(at), new Removals(commits));

        assertThatCode(() -> request.add(steps, List.of())).doesNotThrowAnyException();
    }

    private static Execution.Step step(Key<?, ?, ?> key, Object operation) {
        return new Execution.Step(key, operation, operation, List.of(), false, null, null);
    }
}
