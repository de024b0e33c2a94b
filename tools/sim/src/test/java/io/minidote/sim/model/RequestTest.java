package io.minidote.sim.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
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
                        new Execution.Step(key, add, add, false, false, null, null),
                        new Execution.Step(key, reset, null, true, false, null, null));
        var execution = new Execution(commit.first, 3, false, false, VectorClock.EMPTY, 0, steps);

        new Request(execution, commit, place, new Removals(commits)).add(steps, List.of());

        assertThat(new Reader(commit.past, 3).hasContent(place, Expected::mayExist)).isFalse();
    }
}
