package io.minidote.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MergeRoomTest {
    private static MergeRoom room(long total, long tables) {
        var use = new MemoryUse(0, 64 << 20, 20 << 20, total / 4 * 3, tables, 1 << 20);
        var guard = new MemoryGuard(new MemoryPlan(total, 0, 0), 0, _ -> {});
        guard.reportProcess(use, false, 0);
        return new MergeRoom(use.largestHeap(), tables, guard.heapAndTables());
    }

    @ParameterizedTest
    @CsvSource({
        "values in tables, 3200, 3300, true",
        "tables that were larger before, 2900, 3700, false",
        "values in the heap, 2800, 0, true",
        "too many for the heap, 2900, 0, false",
        "too many of both kinds, 3700, 1800, false"
    })
    void atFourGibibytes(String data, long weight, long tables, boolean fits) {
        assertThat(room(4L << 30, tables << 20).fits(weight << 20)).as(data).isEqualTo(fits);
    }

    @ParameterizedTest
    @ValueSource(longs = {512, 1024, 2048, 4096, 65536})
    void fullTablesFitTwiceBesideTheirOldVersions(long mebibytes) {
        var total = mebibytes << 20;
        var plan = MemoryPlan.of(OptionalLong.empty(), total, total / 4 * 3, true);
        var tables = 2 * plan.data() + plan.oldVersionsBesideMerge(plan.data());
        assertThat(room(total, tables).fits(2 * plan.data())).isTrue();
    }

    @Test
    void anEmbeddedNodeOnlyHasTheLimitOfItsHeap() {
        var room = new MergeRoom(256 << 20, 1000 << 20, Long.MAX_VALUE);
        assertThat(room.fits(1200 << 20)).isTrue();
        assertThat(room.fits(1250 << 20)).isFalse();
    }
}
