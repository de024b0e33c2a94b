package io.minidote.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DependencyCacheTest {

    private static final int ORIGINS = 5;

    private final DependencyCache cache = new DependencyCache();
    private final List<Dot> dots = new ArrayList<>();
    private VectorClock clock = VectorClock.EMPTY;

    /// An entry takes at least 150 bytes, however small its clock is.
    @Test
    void smallClocksStayWithinTheLimitOfBytes() {
        add(200_000);
        assertThat(kept()).hasSizeBetween(30_000, DependencyCache.MOST_BYTES / 150);
        assertThat(kept()).endsWith(dots.getLast());
    }

    @Test
    void ofTheStableTransactionsOnlyTheLatestOfEachOriginStays() {
        add(1_000);
        var stable = clock;
        add(7);
        cache.stabilize(stable);
        assertThat(kept()).isEqualTo(dots.subList(1_000 - ORIGINS, 1_007));
    }

    private void add(int transactions) {
        for (var i = 0; i < transactions; i++) {
            var origin = new ReplicaId("n" + dots.size() % ORIGINS, 1);
            var dot = new Dot(origin, clock.get(origin) + 1);
            cache.add(new Tagged<>(dot, 1, clock, clock, HybridTime.ZERO, ""));
            clock = clock.with(dot);
            dots.add(dot);
        }
    }

    private List<Dot> kept() {
        return dots.stream().filter(dot -> cache.get(dot).isPresent()).toList();
    }
}
