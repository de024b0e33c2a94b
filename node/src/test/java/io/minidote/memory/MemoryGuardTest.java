package io.minidote.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.budget.Claim;
import io.minidote.budget.FakeHeap;
import io.minidote.budget.MemoryBudget;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A process of 512 MiB. Sizes are MiB.
class MemoryGuardTest {

    private long dataLimit = Long.MAX_VALUE;
    private long now;
    private boolean evicts;
    private final MemoryGuard guard =
            new MemoryGuard(
                    new MemoryPlan(512 << 20, 256 << 20, 128 << 20),
                    40 << 20,
                    limit -> dataLimit = limit,
                    () -> evicts);

    private void process(long content, long tables) {
        guard.reportProcess(
                new MemoryUse(0, content << 20, content << 20, 270 << 20, tables << 20, 0),
                false,
                now);
    }

    private void old(long old, boolean isSaving) {
        guard.reportData(new MemoryGuard.Data(100 << 20, old << 20, 0, 0, isSaving), now);
    }

    private void collectFor(int seconds) {
        for (var i = 0; i < seconds; i++) {
            guard.reportCollection();
            now += Duration.ofSeconds(1).toNanos();
        }
    }

    @Test
    void untouchedHeapTakesNoRoom() {
        var use = new MemoryUse(300 << 20, 400 << 20, 20 << 20, 400 << 20, 100 << 20, 0);
        guard.reportProcess(use.withTouchedHeap(), false, now);
        assertThat(guard.isPaused()).isFalse();
    }

    @Test
    void embeddedNodeNeverWaits() {
        old(400, true);
        assertThat(guard.isPaused()).isFalse();
        assertThat(guard.report(now)).isEmpty();
    }

    @Test
    void updatesWaitForASnapshotHoweverLongItTakes() {
        process(20, 140);
        old(30, true);
        assertThat(guard.isScarce()).isTrue();
        assertThat(guard.isPaused()).isFalse();
        old(41, true);
        assertThat(guard.holdsBackPeers()).isTrue();
        assertThat(guard.isOverdue(now)).isFalse();
        collectFor(31);
        old(41, true);
        assertThat(guard.isOverdue(now)).isTrue();
        old(0, false);
        assertThat(guard.isPaused()).isFalse();
        assertThat(guard.report(now).orElseThrow().paused()).hasSeconds(31);
    }

    @Test
    void unknownReaderDoesNotStopUpdatesForGood() {
        process(20, 140);
        old(41, false);
        collectFor(3);
        old(41, false);
        assertThat(guard.isPaused()).isFalse();
        assertThat(dataLimit).isEqualTo(Long.MAX_VALUE);
        old(0, false);
        old(41, false);
        assertThat(guard.isPaused()).isTrue();
    }

    @Test
    void dataThatFillsTheProcessMayOnlyShrink() {
        old(0, false);
        process(150, 0);
        assertThat(guard.isPaused()).isFalse();
        process(150, 150);
        assertThat(guard.awaitsCollection()).isTrue();
        collectFor(3);
        process(150, 150);
        assertThat(guard.isPaused()).isFalse();
        assertThat(dataLimit).isEqualTo(100 << 20);
        process(50, 150);
        assertThat(dataLimit).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void peersAreHeldBackBelowTheLimitOfTheHeap() {
        var use = new MemoryUse(0, 260 << 20, 250 << 20, 272 << 20, 0, 0);
        old(0, false);
        guard.reportProcess(use, false, now);
        collectFor(3);
        guard.reportProcess(use, false, now);
        assertThat(guard.isPaused()).isFalse();
        assertThat(guard.holdsBackPeers()).isTrue();
    }

    @Test
    void oversizedUpdateDoesNotShrinkACache() {
        evicts = true;
        old(0, false);
        process(100, 186);
        assertThat(guard.announce(31 << 20, now)).isTrue();
        collectFor(3);
        assertThat(guard.announce(31 << 20, now)).isFalse();
        assertThat(dataLimit).isEqualTo(100 << 20);
    }

    @Test
    void largeUpdateWaitsForRoomAndIsRefusedIfNoneComes() {
        process(100, 186);
        assertThat(guard.isPaused()).isFalse();
        assertThat(guard.announce(31 << 20, now)).isTrue();
        assertThat(guard.isPaused()).isTrue();
        collectFor(3);
        assertThat(guard.announce(31 << 20, now)).isFalse();
        assertThat(guard.announce(2 << 20, now)).isTrue();
    }

    @Test
    void processIsNotFullWhileItsTablesShrink() {
        for (var tables = 250; tables > 150; tables -= 20) {
            process(150, tables);
            assertThat(guard.needsRoom()).isTrue();
            assertThat(guard.awaitsCollection()).isTrue();
            collectFor(3);
        }
        assertThat(dataLimit).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aTightHeapQueuesFewUpdatesOfPeers() {
        process(100, 0);
        assertThat(guard.hasRoomBehind(30 << 20)).isTrue();
        process(230, 0);
        assertThat(guard.holdsBackPeers()).isFalse();
        assertThat(guard.hasRoomBehind(1 << 20)).isTrue();
        assertThat(guard.hasRoomBehind(4 << 20)).isFalse();
    }

    @Test
    void largeUpdateThatFitsAloneMayGrowTheData() {
        old(0, false);
        process(180, 0);
        assertThat(guard.announce(30 << 20, now)).isTrue();
        assertThat(guard.isPaused()).isTrue();

        collectFor(3);
        process(180, 0);

        assertThat(guard.isPaused()).isFalse();
        assertThat(dataLimit).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void requestWaitsForTheSnapshotThatHoldsItsRoom() {
        var end = new CompletableFuture<Boolean>();
        var heap = new FakeHeap(272 << 20, () -> end.isDone() ? 150 << 20 : 230 << 20);
        heap.snapshotEnd = guard::awaitSnapshot;
        var budget = new MemoryBudget(heap);
        assertThat(budget.fits(Claim.REQUEST, 50 << 20)).isFalse();

        guard.reportSnapshot(end, () -> end.complete(true));

        assertThat(budget.fits(Claim.REQUEST, 100 << 20)).isFalse();
        assertThat(budget.fits(Claim.REQUEST, 50 << 20)).isTrue();
    }

    /// Values of 1 MiB take twice their weight.
    @ParameterizedTest
    @CsvSource({"512, 271", "2048, 1515", "4096, 3154", "32768, 26214"})
    void acceptedDataFitsIntoAnEqualNode(long total, long heap) {
        var plan = MemoryPlan.of(OptionalLong.empty(), total << 20, heap << 20, true);
        var filled =
                new MemoryGuard(plan, Long.MAX_VALUE, limit -> dataLimit = limit, () -> evicts);
        var use = new MemoryUse(0, 0, 0, heap << 20, 0, 0);
        var weight = 0L;
        for (var step = 0; step < total && dataLimit == Long.MAX_VALUE; step++) {
            weight += filled.isPaused() ? 0 : 1 << 20;
            use = new MemoryUse(0, 2 * weight, 2 * weight, heap << 20, 0, 0);
            now += Duration.ofSeconds(1).toNanos();
            filled.reportCollection();
            filled.reportData(new MemoryGuard.Data(weight, 0, 0, 0, false), now);
            filled.reportProcess(use, false, now);
        }

        var room = plan.headroom(use);
        assertThat(dataLimit).isEqualTo(weight);
        assertThat(filled.holdsBackPeers()).isFalse();
        assertThat(use.content())
                .isBetween(
                        (heap << 20) * 3 / 4,
                        room.limit(Claim.MERGE_IN_PLACE) - room.spare() * 3 / 4);
    }

    @Test
    void garbageWithoutGrowthMayUseTheRoomForCopies() {
        old(0, false);
        process(150, 0);
        process(225, 0);
        assertThat(guard.isPaused()).isFalse();
    }

    @Test
    void aReaderOnlySlowsTheGrowthIntoTheRoomForCopies() {
        old(0, true);
        process(215, 0);
        assertThat(guard.isPaused()).isTrue();

        collectFor(3);
        process(215, 0);
        assertThat(guard.isPaused()).isFalse();
        assertThat(dataLimit).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void cachesDoNotStopTheGrowthOfTheData() {
        var cache = ProcessMemory.BUDGET.open(MemoryBudget.Holder.SCRIPTS, Long.MAX_VALUE);
        try {
            cache.add(30 << 20);
            old(0, false);
            process(215, 0);
            assertThat(guard.isPaused()).isFalse();
        } finally {
            cache.clear();
        }
        guard.reportData(new MemoryGuard.Data(120 << 20, 0, 0, 0, false), now);
        process(215, 0);
        assertThat(guard.isPaused()).isTrue();
    }

    @Test
    void cacheShrinksWheneverItsValuesOutgrowTheHeap() {
        evicts = true;
        old(0, false);
        process(240, 0);
        collectFor(3);
        process(240, 0);
        assertThat(dataLimit).isEqualTo(75 << 20);

        guard.reportData(new MemoryGuard.Data(72 << 20, 0, 0, 0, false), now);
        process(260, 0);
        collectFor(3);
        process(260, 0);
        assertThat(dataLimit).isEqualTo(54 << 20);
    }

    @Test
    void invariantsHoldAfterAnyReports() {
        var random = new Random(1);
        for (var i = 0; i < 50_000; i++) {
            switch (random.nextInt(5)) {
                case 0 -> process(random.nextInt(270), random.nextInt(300));
                case 1 ->
                        guard.reportData(
                                new MemoryGuard.Data(
                                        random.nextLong(200 << 20),
                                        random.nextLong(100 << 20),
                                        0,
                                        random.nextLong(20 << 20),
                                        random.nextInt(4) == 0),
                                now);
                case 2 -> guard.announce(random.nextLong(MemoryGuard.LARGE, 32 << 20), now);
                case 3 -> evicts = random.nextBoolean();
                default -> collectFor(random.nextInt(12));
            }
        }
        assertThat(guard.brokenInvariant()).isEmpty();
    }
}
