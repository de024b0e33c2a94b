package io.minidote.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.eviction.Eviction;
import io.minidote.eviction.EvictionPolicy;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuestGuardTest {

    private static final long MIB = 1 << 20;
    private static final long MAX = 120 * MIB;
    private static final long UNLIMITED = 1L << 40;

    /// A heap that collects only when it is full, and clears soft references as a last resort.
    private static final class Heap implements SharedHeap.Meter {
        private final byte[] chunk = new byte[0];
        private final List<SoftReference<byte[]>> soft = new ArrayList<>();
        long live;
        long garbage;
        long now;
        int allocations;
        int exhaustions;

        /// The allocation at which a concurrent collector stalls, and clears all soft references.
        int stallAt;

        @Override
        public long max() {
            return MAX;
        }

        @Override
        public long used() {
            return live + garbage + soft();
        }

        long soft() {
            soft.removeIf(each -> each.refersTo(null));
            return soft.size() * (64L << 10);
        }

        @Override
        public long content() {
            return used();
        }

        @Override
        public SoftReference<byte[]> allocate(int bytes) {
            allocations++;
            now += 1_000;
            if (allocations == stallAt) {
                soft.forEach(SoftReference::clear);
            }
            makeRoom(bytes);
            soft.add(new SoftReference<>(chunk));
            return soft.getLast();
        }

        void setLive(long mebibytes) {
            garbage += Math.max(0, live - mebibytes * MIB);
            live = mebibytes * MIB;
            makeRoom(0);
        }

        private void makeRoom(long bytes) {
            garbage = used() + bytes > MAX ? 0 : garbage;
            if (used() + bytes > MAX) {
                exhaustions++;
                soft.forEach(SoftReference::clear);
            }
        }

        void pass() {
            now += Duration.ofSeconds(10).toNanos();
        }
    }

    private final Heap heap = new Heap();
    private final SharedHeap shared = new SharedHeap(heap, () -> heap.now);
    private final Eviction eviction = new Eviction();
    private final GuestGuard guard = new GuestGuard(shared, eviction);

    private long limitAt(long live, long weight) {
        heap.setLive(live);
        guard.reportData(weight * MIB);
        return eviction.limit(UNLIMITED);
    }

    @Test
    void anAmpleHeapIsLeftAlone() {
        assertThat(limitAt(70, 20)).isEqualTo(UNLIMITED);
        assertThat(guard.hasRoom(10 * MIB)).isTrue();
        assertThat(heap.allocations).isZero();
    }

    @Test
    void garbageCausesNoRefusal() {
        heap.setLive(119);
        assertThat(limitAt(90, 20)).isEqualTo(UNLIMITED);
        assertThat(guard.hasRoom(12 * MIB)).isTrue();
        assertThat(heap.exhaustions).isZero();
    }

    @Test
    void oneStallOfTheCollectorCausesNoRefusal() {
        heap.setLive(115);
        heap.stallAt = 10;
        assertThat(limitAt(90, 20)).isEqualTo(UNLIMITED);
    }

    @Test
    void theReserveIsTakenOnceAndGivenBack() {
        limitAt(90, 20);
        var allocations = heap.allocations;
        limitAt(100, 30);
        assertThat(heap.allocations).isEqualTo(allocations);
        assertThat(heap.soft()).isEqualTo(10 * MIB);
        heap.live = 20 * MIB;
        limitAt(20, 1);
        assertThat(heap.soft()).isZero();
    }

    @Test
    void theDataOfAllNodesStopsGrowingWhileTheReserveIsStillFree() {
        var second = new Eviction();
        var other = new GuestGuard(shared, second);
        for (var live = 80; live <= 110; live++) {
            assertThat(limitAt(live, live - 80)).isEqualTo(UNLIMITED);
        }
        assertThat(limitAt(111, 31)).isEqualTo(31 * MIB);
        other.reportData(5 * MIB);
        assertThat(second.limit(UNLIMITED)).isEqualTo(5 * MIB);
        assertThat(guard.hasRoom(2 * MIB)).isTrue();
        assertThat(guard.hasRoom(6 * MIB)).isFalse();
        assertThat(guard.admitsClient(0)).isTrue();
        assertThat(guard.admitsClient(3 * MIB)).isFalse();
    }

    @Test
    void aFullHeapIsTriedOnlyForUpdatesAndAfterARest() {
        limitAt(111, 30);
        var exhaustions = heap.exhaustions;
        guard.admitsClient(0);
        heap.pass();
        limitAt(111, 30);
        assertThat(heap.exhaustions).isEqualTo(exhaustions);

        assertThat(limitAt(40, 30)).as("no collection yet").isEqualTo(30 * MIB);
        guard.admitsClient(0);
        assertThat(eviction.limit(UNLIMITED)).isEqualTo(UNLIMITED);
    }

    @Test
    void removedDataIsNotReplacedOnceTheProgramHasTakenItsRoom() {
        limitAt(111, 30);
        limitAt(112, 10);
        heap.pass();
        guard.admitsClient(0);
        assertThat(eviction.limit(UNLIMITED)).isEqualTo(12 * MIB);
    }

    @Test
    void aCacheShrinks() {
        eviction.policy(EvictionPolicy.ALLKEYS_LRU);
        assertThat(limitAt(111, 20)).isEqualTo(15 * MIB);
    }

    @Test
    void peersAreHeldBackLaterThanClientsAndOnlyUntilThereIsRoom() {
        limitAt(111, 30);
        assertThat(guard.admitsPeer(0)).isTrue();
        limitAt(116, 35);
        assertThat(guard.admitsPeer(0)).isFalse();
        assertThat(guard.holdsBackPeers()).isTrue();
        heap.pass();
        limitAt(40, 35);
        assertThat(guard.holdsBackPeers()).isFalse();
        assertThat(guard.admitsPeer(0)).isTrue();
    }
}
