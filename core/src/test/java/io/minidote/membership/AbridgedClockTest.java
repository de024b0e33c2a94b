package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class AbridgedClockTest {

    private static ReplicaId replica(int number) {
        return new ReplicaId("n%04d".formatted(number), 1);
    }

    /// The bytes allocated for a reply's clock and its return, if each replica has retired the one
    /// before it.
    private static long work(int retired) {
        var membership = Membership.NONE.founded(1, replica(0));
        var clock = VectorClock.EMPTY.with(replica(retired), 9);
        for (var i = 0; i < retired; i++) {
            membership =
                    membership
                            .joined(replica(i + 1), replica(i))
                            .forgotten(replica(i))
                            .retired(replica(i), 9, new Dot(replica(i + 1), 5));
            clock = clock.with(replica(i), 9);
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        var abridged = membership.abridged(clock);
        var completed = membership.completed(abridged);
        var work = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(abridged.replicas()).containsExactly(replica(retired));
        assertThat(completed).isEqualTo(clock);
        var early = VectorClock.EMPTY.with(replica(retired), 4);
        assertThat(membership.completed(early)).isEqualTo(early);
        return work;
    }

    @Test
    void workGrowsWithTheRetiredReplicas() {
        var _ = work(10); // loads the classes
        assertThat(work(400)).isLessThan(6 * work(100));
    }
}
