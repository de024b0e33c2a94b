package io.minidote.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MergeRoomTest implements MergeRoom.Meter {
    private final MergeRoom room = new MergeRoom(new MemoryPlan(512 << 20, 0, 0));
    private long live;
    private long garbage;
    private long tables;

    @Override
    public MemoryUse measure() {
        var content = (live + garbage) << 20;
        return new MemoryUse(0, content, content, 384 << 20, tables << 20, 0);
    }

    @Override
    public void collect() {
        garbage = 0;
    }

    @Test
    void garbageIsCollectedOnlyBeforeARefusal() {
        room.measureWith(this);
        live = 100;
        garbage = 100;
        assertThat(room.fitsBeside(10 << 20)).isTrue();
        assertThat(garbage).isPositive();
        assertThat(room.fitsBeside(120 << 20)).isTrue();
        assertThat(garbage).isZero();
        assertThat(room.fitsBeside(200 << 20)).isFalse();
    }

    @Test
    void aMergeInPlaceMayUseTheRoomOfClients() {
        room.measureWith(this);
        live = 150;
        tables = 150;
        assertThat(room.fitsBeside(0)).isFalse();
        assertThat(room.fitsAlone(0)).isTrue();
    }
}
