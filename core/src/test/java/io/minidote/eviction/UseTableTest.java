package io.minidote.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UseTableTest {

    private static long hash(long key) {
        return UseTable.hash(Bytes.of("0"), Bytes.of(key));
    }

    @Test
    void theOrderOfUsesSurvivesGrowthAndTheWrapOfTime() {
        var table = new UseTable(false);
        var begin = (1L << 40) - 500;
        LongStream.range(0, 1_000).forEach(key -> table.note(hash(key), begin + key, 0));
        table.grow(300_000);
        assertThat(
                        LongStream.range(-1, 1_000)
                                .map(key -> table.worth(hash(key), begin + 2_000))
                                .toArray())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aFrequencyGrowsSlowlyAndDecays() {
        var table = new UseTable(true);
        LongStream.range(0, 1_000).forEach(_ -> table.note(hash(1), 0, 0));
        var frequency = UseTable.frequency(table.find(hash(1)), 0);
        assertThat(frequency).isBetween(12, 26);
        assertThat(UseTable.frequency(table.find(hash(1)), 180_000)).isEqualTo(frequency - 3);
    }
}
