package io.minidote.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HeapRoomTest {

    private static final long MIB = 1 << 20;
    private static final long YOUNG = 128 * MIB;
    private static final long BUSY = 100 * MIB;
    private static final long CALM = MIB / 10;
    private static final int MINUTE = 240;

    /// Resizes itself as G1 does.
    private static final class ModelHeap implements HeapRoom.Resizable {
        long size = 64 * MIB;
        long live = 20 * MIB;
        long garbage;
        boolean isFixed;
        int markings;

        /// G1 applies the bounds as shares of the content that the marking leaves.
        int leftPercent = 100;

        long collections;
        long pausedMillis;
        long compiledMillis;
        long periodMillis;

        @Override
        public long idleIntervalMillis() {
            return 20_000;
        }

        @Override
        public void collectAfter(long millis) {
            periodMillis = millis;
        }

        @Override
        public long compiledMillis() {
            return compiledMillis;
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public long content() {
            return live + garbage;
        }

        @Override
        public long outside() {
            return 0;
        }

        @Override
        public long markings() {
            return markings;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public long pausedMillis() {
            return pausedMillis;
        }

        @Override
        public void keepFree(int least, int most) {}

        @Override
        public void mark(long least, long most) {
            markings++;
            if (!isFixed) {
                size =
                        Math.clamp(
                                size,
                                least * leftPercent / 100,
                                Math.max(most * leftPercent / 100, content() * 104 / 100));
            }
        }

        @Override
        public void compact(boolean isUrgent) {
            garbage = 0;
        }
    }

    private final ModelHeap heap = new ModelHeap();
    private HeapRoom room = new HeapRoom(heap, YOUNG, 0);
    private long total;
    private long millis;
    private long millisOfALook = 250;
    private long pauseMillis = 200;

    private void look(int times, long allocated) throws InterruptedException {
        for (var i = 0; i < times; i++) {
            total += allocated;
            if (allocated > MIB) {
                heap.collections++;
                heap.pausedMillis += pauseMillis;
            }
            millis += millisOfALook;
            room.setWeight(heap.live);
            room.look(total, millis);
        }
    }

    @Test
    void busyNodeWithLittleDataGetsAYoungGenerationAndKeepsItInAPause()
            throws InterruptedException {
        look(100, 2 * BUSY);
        look(HeapRoom.LOOKS - 1, 0);

        assertThat(heap.size - heap.live).isBetween(YOUNG, 2 * YOUNG);
        assertThat(heap.markings).isOne();
    }

    @Test
    void smallHeapStaysBetweenBurstsAndShrinksAfterTheLastOne() throws InterruptedException {
        pauseMillis = 2;
        for (var burst = 0; burst < 3; burst++) {
            look(20, BUSY);
            look(HeapRoom.KEEPING, 0);
        }
        assertThat(heap.markings).isZero();

        look(HeapRoom.LOOKS + HeapRoom.SETTLING, 0);
        assertThat(heap.size - heap.live).isLessThan(2 * HeapRoom.LEAST_ROOM);
    }

    @Test
    void busyNodeWithShortPausesStaysSmallDespiteSomeLongOnes() throws InterruptedException {
        for (var i = 0; i < 1_000; i++) {
            pauseMillis = i % 5 == 0 ? 500 : 2;
            look(1, BUSY);
        }

        assertThat(heap.size).isEqualTo(64 * MIB);
        assertThat(heap.markings).isZero();
    }

    @Test
    void longPausesBesideBusyCompilersDoNotMakeTheHeapGrow() throws InterruptedException {
        for (var i = 0; i < 100; i++) {
            heap.compiledMillis += millisOfALook;
            look(1, BUSY);
        }
        assertThat(heap.size).isEqualTo(64 * MIB);
    }

    @Test
    void aLateLookIsNoFasterLoad() throws InterruptedException {
        pauseMillis = 2;
        look(100, BUSY);
        millisOfALook *= 20;
        look(1, 20 * BUSY);

        assertThat(heap.markings).isZero();
    }

    @Test
    void heapFollowsThePausesWhileTheLoadLasts() throws InterruptedException {
        pauseMillis = 20;
        look(100, BUSY);
        assertThat(heap.size - heap.live).isBetween(2 * YoungGeneration.LEAST, YOUNG);

        pauseMillis = 2;
        look(HeapRoom.LOOKS, BUSY);
        var markings = heap.markings;
        look(1_000, BUSY);
        assertThat(heap.size - heap.live).isBetween(YoungGeneration.LEAST, 50 * MIB);
        assertThat(heap.markings).isEqualTo(markings);
    }

    @Test
    void calmNodeReturnsRoomAndGarbageOnce() throws InterruptedException {
        heap.live = 200 * MIB;
        heap.garbage = 100 * MIB;
        heap.size = 500 * MIB;
        look(100, BUSY);
        look(HeapRoom.LOOKS + HeapRoom.SETTLING, CALM);
        var markings = heap.markings;
        look(1_000, CALM);

        assertThat(heap.size).isLessThan(220 * MIB);
        assertThat(heap.markings).isEqualTo(markings);
    }

    @Test
    void aModestLoadOnMuchDataKeepsItsRoomWithoutMarkings() throws InterruptedException {
        heap.live = 600 * MIB;
        heap.size = 1_200 * MIB;
        look(100, 3 * MIB);
        var markings = heap.markings;
        for (var i = 0; i < 10; i++) {
            look(100, (1 + i % 4) * MIB);
        }
        assertThat(heap.size).isBetween(760 * MIB, 900 * MIB);
        assertThat(heap.markings).isEqualTo(markings);
    }

    /// Returns the number of markings so far.
    private int loadMuchDataModestly() throws InterruptedException {
        heap.live = 600 * MIB;
        heap.size = 1_200 * MIB;
        look(MINUTE, 2 * MIB);
        return heap.markings;
    }

    @Test
    void largeHeapStaysInAPauseOfAModestLoadAndThenShrinksOnce() throws InterruptedException {
        var markings = loadMuchDataModestly();
        look(MINUTE, CALM);
        look(10, 2 * MIB);
        look(MINUTE, CALM);
        assertThat(heap.markings).isEqualTo(markings);

        look(HeapRoom.LOOKS + HeapRoom.SETTLING, CALM);
        assertThat(heap.size).isLessThan(640 * MIB);
        markings = heap.markings;
        look(10 * MINUTE, CALM);
        assertThat(heap.markings).isEqualTo(markings);
    }

    @ParameterizedTest
    @ValueSource(longs = {-20, 20})
    void heapShrinksWithoutAPauseAfterTheDataHasChanged(long mebibytes)
            throws InterruptedException {
        var _ = loadMuchDataModestly();
        heap.live += mebibytes * MIB;
        look(HeapRoom.LOOKS + HeapRoom.SETTLING, CALM);
        assertThat(heap.size - heap.live).isLessThan(30 * MIB);
    }

    @Test
    void calmNodeGetsRoomAtTheFirstLookOfALoad() throws InterruptedException {
        look(100, BUSY);
        look(2 * HeapRoom.LOOKS, CALM);
        assertThat(heap.size - heap.live).isLessThan(BUSY / 4);
        look(1, BUSY / 2);
        assertThat(heap.size - heap.live).isGreaterThan(BUSY / 3);
    }

    @Test
    void garbageAmongOldObjectsDoesNotMakeTheHeapGrow() throws InterruptedException {
        for (var i = 0; i < 2_000; i++) {
            var markings = heap.markings;
            heap.garbage += 2 * MIB;
            look(1, BUSY);
            if (heap.markings > markings) {
                look(3, BUSY);
                heap.compact(true);
            }
        }

        assertThat(heap.size).isBetween(YOUNG, 2 * YOUNG);
    }

    @ParameterizedTest
    @ValueSource(longs = {BUSY, CALM})
    void heapOfAFixedSizeIsNotMarkedAgainAndAgain(long allocated) throws InterruptedException {
        heap.isFixed = true;
        room = new HeapRoom(heap, YOUNG, heap.size);
        look(1_000, allocated);

        assertThat(heap.markings).isLessThan(2);
    }

    @Test
    void periodicCollectionsEndUntilTheNextLoadOrChange() throws InterruptedException {
        look(100, BUSY);
        look(2 * MINUTE, CALM);
        assertThat(heap.periodMillis).isEqualTo(20_000);
        look(MINUTE, CALM);
        assertThat(heap.periodMillis).isZero();

        heap.live -= HeapRoom.LEAST_ROOM;
        look(1, CALM);
        assertThat(heap.periodMillis).isEqualTo(20_000);
        look(3 * MINUTE, CALM);
        assertThat(heap.periodMillis).isZero();

        heap.live = 200 * MIB;
        look(1, BUSY);
        assertThat(heap.periodMillis).isEqualTo(80_000);
    }

    @Test
    void periodicCollectionsGoOnWhileTheNodeIsFull() throws InterruptedException {
        room.setFull(true);
        look(10 * MINUTE, CALM);
        assertThat(heap.periodMillis).isEqualTo(20_000);
        room.setFull(false);
        look(1, CALM);
        assertThat(heap.periodMillis).isZero();
    }

    @Test
    void idleHeapThatCannotShrinkIsTriedEverMoreRarely() throws InterruptedException {
        heap.isFixed = true;
        heap.size = 500 * MIB;
        look(60 * MINUTE, CALM);
        var markings = heap.markings;
        look(60 * MINUTE, CALM);
        assertThat(heap.markings - markings).isLessThanOrEqualTo(2);

        heap.isFixed = false;
        heap.live -= HeapRoom.LEAST_ROOM;
        look(MINUTE, CALM);
        assertThat(heap.size).isLessThan(30 * MIB);
    }

    @Test
    void idleHeapBeyondItsLimitIsRelievedAgainWhenTheLimitFalls() throws InterruptedException {
        heap.isFixed = true;
        room.limitTo(50 * MIB);
        look(10, CALM);
        room.relieve(true);
        assertThat(room.mayRelieveMore()).isTrue();

        look(10 * MINUTE, CALM);
        room.relieve(true);
        look(MINUTE, CALM);
        assertThat(room.mayRelieveMore()).isFalse();
        room.limitTo(40 * MIB);
        assertThat(room.mayRelieveMore()).isTrue();
    }

    @Test
    void noMarkingIsRequestedBehindOneThatG1HasBegun() throws InterruptedException {
        heap.live = 600 * MIB;
        heap.size = 620 * MIB;
        look(100, BUSY);
        assertThat(heap.markings).isZero();
    }

    @Test
    void loadingNodeGetsRoomForMoreOldObjects() throws InterruptedException {
        heap.live = 100 * MIB;
        heap.size = 110 * MIB;
        room.setLoading(true);
        look(2, 2 * BUSY);
        assertThat(heap.size).isEqualTo(2 * heap.live + YoungGeneration.LEAST);
    }

    @Test
    void markingForMoreRoomDoesNotShrinkTheHeap() throws InterruptedException {
        look(100, 2 * BUSY);
        var before = heap.size;
        heap.garbage = 60 * MIB;
        heap.leftPercent = 80;
        look(1, 2 * BUSY);

        assertThat(heap.markings).isEqualTo(2);
        assertThat(heap.size).isEqualTo(before);
    }
}
