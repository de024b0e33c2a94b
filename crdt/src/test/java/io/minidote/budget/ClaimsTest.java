package io.minidote.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A heap of 1,600 bytes, with a reserve of 100.
class ClaimsTest {

    private long live = 500;
    private long garbage = 600;
    private int collections;
    private final FakeHeap heap = heap(1_600, () -> live + garbage);
    private final MemoryBudget budget = new MemoryBudget(heap);

    private FakeHeap heap(long largest, LongSupplier used) {
        var made = new FakeHeap(largest, used);
        made.collection = this::collect;
        return made;
    }

    private void collect() {
        garbage = 0;
        collections++;
    }

    /// A server whose tables leave 1,400 bytes.
    private void measure() {
        heap.meter = () -> new Headroom(1_600, 1_400, 80, 120, live + garbage);
        heap.latest = heap.measure();
    }

    @Test
    void garbageIsCollectedOnlyIfThatMayHelp() {
        assertThat(budget.fits(Claim.REQUEST, 400)).isTrue();
        assertThat(budget.fits(Claim.REQUEST, 1_500)).isFalse();
        assertThat(collections).isZero();
        assertThat(budget.roomForRequest(401, 0)).isEqualTo(950);
        assertThat(collections).isOne();
    }

    @Test
    void twoRequestsAreNotPromisedTheSameBytes() {
        assertThat(budget.tryReserve(600, null)).isTrue();
        assertThat(budget.tryReserve(600, null)).isFalse();
        budget.release(600);
        assertThat(budget.tryReserve(600, null)).isTrue();
    }

    @Test
    void theWriterWaitsNeitherForACollectionNorForASnapshot() {
        heap.snapshotEnd =
                () -> {
                    throw new AssertionError("waited");
                };
        garbage = 1_000;
        var later = new ArrayList<Runnable>();
        assertThat(budget.tryReserve(300, later::add)).isFalse();
        assertThat(collections).isZero();
        later.removeFirst().run();
        assertThat(budget.tryReserve(300, later::add)).isTrue();
        assertThat(budget.tryReserve(1_600, later::add)).isFalse();
        assertThat(later).isEmpty();
    }

    @Test
    void aRequestAlwaysGetsAnEighthOfTheHeap() {
        live = 1_500;
        garbage = 50;
        assertThat(budget.roomForRequest(200, 0)).isEqualTo(200);
        assertThat(collections).isZero();
        assertThat(budget.roomForRequest(201, 0)).isEqualTo(200);
        live = 1_000;
        assertThat(budget.roomForRequest(201, 0)).isEqualTo(500);
    }

    @Test
    void memoryThatARequestHasTakenCountsOnce() {
        assertThat(budget.roomForRequest(700, 300)).isEqualTo(700);
        assertThat(collections).isZero();
    }

    @Test
    void largeMachineGivesARequestNoMoreRoom() {
        var large = heap(64_000, () -> live + garbage);
        large.size = 1_600;
        large.latest = new Headroom(64_000, 1_400, 100, 120, live);
        budget.use(large);
        assertThat(budget.roomForRequest(1_000, 0)).isEqualTo(950);
    }

    @Test
    void garbageIsCollectedForAMergeButNotForACache() {
        measure();
        assertThat(budget.fits(Claim.MERGE, 100)).isTrue();
        assertThat(budget.fits(Claim.BACKGROUND, 600)).isFalse();
        assertThat(collections).isZero();
        assertThat(budget.fits(Claim.MERGE, 600)).isTrue();
        assertThat(budget.fits(Claim.MERGE, 800)).isFalse();
    }

    @Test
    void claimsAreRefusedInTheirOrder() {
        measure();
        assertThat(Stream.of(Claim.values()).map(budget::free))
                .containsExactly(120L, 180L, 310L, 380L);
    }

    @Test
    void accountNeedsItsLimitAndRoomInTheProcess() {
        var account = budget.open(MemoryBudget.Holder.SEARCH_RESULTS, 160);
        assertThat(account.add(161)).isFalse();
        assertThat(account.fits(Claim.REQUEST, 1)).isFalse();
        assertThat(account.add(-1)).isTrue();
        assertThat(account.fits(Claim.REQUEST, 1)).isTrue();
        live = 1_500;
        assertThat(account.fits(Claim.REQUEST, 1)).isFalse();
        account.add(-140);
        assertThat(account.fits(Claim.REQUEST, 1)).isTrue();
        assertThat(budget.held()).containsEntry(MemoryBudget.Holder.SEARCH_RESULTS, 20L);
    }

    @Test
    void newGarbageNeitherRefusesARequestNorCostsAWholeCollection() {
        var busy = heap(1_600, () -> 1_590);
        busy.meter = () -> new Headroom(1_600, 1_400, 80, 120, live + garbage);
        budget.use(busy);
        assertThat(budget.fits(Claim.REQUEST, 300)).isTrue();
        assertThat(collections).isZero();
        assertThat(budget.fits(Claim.REQUEST, 900)).isTrue();
        assertThat(collections).isOne();

        busy.youngCollection = () -> live = 1_400;
        assertThat(budget.fits(Claim.REQUEST, 300)).as("the new objects are alive").isFalse();
    }
}
