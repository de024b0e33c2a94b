package io.minidote.crdt.registers;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AddLogTest {

    private record Add(List<Integer> claims, Stamp stamp) {}

    /// Keeps its claims, whichever adds follow.
    @SuppressWarnings("ArrayRecordComponent")
    private record Listed(int[] toArray) implements AddedClaims {
        @Override
        public int size() {
            return toArray.length;
        }

        @Override
        public AddedClaims above(AddedClaims others) {
            return this;
        }

        @Override
        public long weight() {
            return 4L * size();
        }
    }

    private static List<Add> adds(AddLog log) {
        var adds = new ArrayList<Add>();
        log.forEach((claims, stamp) ->
                adds.add(new Add(Arrays.stream(claims).boxed().toList(), stamp)));
        return adds;
    }

    private static ReplicaId any(Random random, int replicas) {
        return new ReplicaId("r" + random.nextInt(replicas), 1);
    }

    @Test
    void keepsClaimsAndStampsWhileReplicasAppearAndAddsLeave() {
        var random = new Random(1);
        var log = AddLog.EMPTY;
        var expected = new ArrayList<Add>();
        for (var step = 1; step < 1_000; step++) {
            var replicas = 1 + step / 100;
            var seen = VectorClock.EMPTY;
            for (var i = random.nextInt(4); i > 0; i--) {
                seen = seen.with(any(random, replicas), 1 + random.nextInt(step));
            }
            var first = new Dot(any(random, replicas), step + 1);
            var stamp = new Stamp(first.plus(random.nextInt(3)), first, seen, HybridTime.ZERO);
            var claims = random.ints(1 + random.nextInt(step % 50 == 0 ? 200 : 2)).toArray();
            log = log.with(new Listed(claims), stamp);
            expected.add(new Add(Arrays.stream(claims).boxed().toList(), stamp));
            if (random.nextInt(20) == 0) {
                var stable = seen;
                log = log.without(stable::contains);
                expected.removeIf(add -> stable.contains(add.stamp().dot()));
                assertThat(adds(log)).isEqualTo(expected);
                assertThat(log.without(stable::contains)).isSameAs(log);
            }
        }
        assertThat(adds(log)).isNotEmpty().isEqualTo(expected);
        assertThat(log.without(_ -> true)).isSameAs(AddLog.EMPTY);
    }
}
