package io.minidote.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// A heap of 1,600 bytes, with a reserve of 100.
class HeapBudgetTest {

    private long live = 500;
    private long garbage = 600;
    private int collections;

    private final HeapBudget budget = new HeapBudget(1_600, () -> live + garbage, this::collect);

    private void collect() {
        garbage = 0;
        collections++;
    }

    @Test
    void garbageIsCollectedOnlyIfThatMayHelp() {
        assertThat(budget.room(400)).isEqualTo(400);
        assertThat(budget.room(1_500)).isLessThan(1_500);
        assertThat(collections).isZero();
        assertThat(budget.room(401)).isEqualTo(950);
        assertThat(collections).isOne();
    }

    @Test
    void aRequestAlwaysGetsAnEighthOfTheHeap() {
        live = 1_500;
        garbage = 50;
        assertThat(budget.roomForRequest(200, 0)).isEqualTo(200);
        assertThat(collections).isZero();
        assertThat(budget.roomForRequest(201, 0)).isEqualTo(200);
        live = 1_000;
        assertThat(budget.roomForRequest(201, 0)).isEqualTo(budget.room(201)).isEqualTo(500);
    }

    @Test
    void memoryThatARequestHasTakenCountsOnce() {
        assertThat(budget.roomForRequest(700, 300)).isEqualTo(700);
        assertThat(collections).isZero();
    }
}
