package io.minidote.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {

    private static final long GIB = 1 << 30;

    @ParameterizedTest
    @CsvSource({
        "256, 64",
        "512, 128",
        "1024, 256",
        "2048, 640",
        "3072, 1152",
        "3900, 1950",
        "4096, 2048",
        "65536, 32768"
    })
    void dataFollowsTheTotal(long total, long data) {
        var plan = MemoryPlan.of(OptionalLong.empty(), total << 20, 3 * total << 18, true);
        assertThat(plan.data()).isEqualTo(data << 20);
        assertThat(plan.data() * 3 / 2 + MemoryPlan.jvm(plan.total())).isLessThan(plan.aim());
    }

    @Test
    void sharesReferToHalfOfTheTotalWhateverTheLauncherGivesTheHeap() {
        assertThat(MemoryPlan.of(OptionalLong.empty(), 8 * GIB, 6 * GIB, true).base())
                .isEqualTo(4 * GIB);
        assertThat(MemoryPlan.of(OptionalLong.of(2 * GIB), 8 * GIB, 6 * GIB, true))
                .isEqualTo(new MemoryPlan(2 * GIB, GIB, 640 << 20));
    }

    @Test
    void heapOfTheOperatorKeepsItsMeaning() {
        assertThat(MemoryPlan.of(OptionalLong.empty(), 32 * GIB, 25 * GIB, false))
                .isEqualTo(new MemoryPlan(32 * GIB, 25 * GIB, 25 * GIB / 2));
    }

    @Test
    void totalIsNotMoreThanTheMachineHas() {
        assertThat(MemoryPlan.of(OptionalLong.of(8 * GIB), 2 * GIB, GIB, true).total())
                .isEqualTo(2 * GIB);
    }

    @Test
    void dataGivesWayToALargeReserve() {
        var plan = MemoryPlan.of(OptionalLong.empty(), 10 * GIB, 8 * GIB, true);
        assertThat(plan.dataBeside(GIB, 8 * GIB)).isEqualTo(5 * GIB);
        assertThat(plan.dataBeside(4 * GIB, 8 * GIB)).isEqualTo(4 * GIB);
        assertThat(plan.dataBeside(4 * GIB, 30 * GIB) + 4 * GIB).isLessThan(plan.aim());
    }
}
