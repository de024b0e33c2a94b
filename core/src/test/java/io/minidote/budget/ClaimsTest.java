package io.minidote.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A heap of 1,600 bytes, with a reserve of 100.
class ClaimsTest {

    private long live = 500;
    private long garbage = 600;
    private int collections;
    private final MemoryBudget budget =
            new MemoryBudget(1_600, () -> live + garbage, this::collect);

    private void collect() {
        garbage = 0;
        collections++;
    }

    /// A server whose tables leave 1,400 bytes.
    private void measure() {
        Supplier<Headroom> meter = () -> new Headroom(1_600, 1_400, 80, 120, live + garbage);
        budget.measureWith(meter);
        budget.report(meter.get());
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
        budget.awaitSnapshotsWith(() -> {
            throw new AssertionError("waited");
        });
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
        var large = new MemoryBudget(64_000, () -> live + garbage, this::collect);
        large.limitTo(1_600);
        large.report(new Headroom(64_000, 1_400, 100, 120, live));
        assertThat(large.roomForRequest(1_000, 0)).isEqualTo(950);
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
        var busy = new MemoryBudget(1_600, () -> 1_590, this::collect);
        busy.measureWith(() -> new Headroom(1_600, 1_400, 80, 120, live + garbage));
        assertThat(busy.fits(Claim.REQUEST, 300)).isTrue();
        assertThat(collections).isZero();
        assertThat(busy.fits(Claim.REQUEST, 900)).isTrue();
        assertThat(collections).isOne();

        busy.collectWith(() -> live = 1_400, this::collect);
        assertThat(busy.fits(Claim.REQUEST, 300)).as("the new objects are alive").isFalse();
    }
}
