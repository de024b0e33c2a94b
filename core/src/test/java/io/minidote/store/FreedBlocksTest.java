package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FreedBlocksTest {

    private static final int BLOCKS = 1 << 13;
    private static final List<Integer> KINDS = List.of(4, 7);

    /// @param distance between two blocks; the largest one gives addresses with the highest bit
    @ParameterizedTest
    @ValueSource(ints = {8, 1 << 19})
    void eachBlockIsFreeOnceAndNeighboursFollowEachOther(int distance) {
        var free = new FreeBlocks(1 << 15);
        var freed = new FreedBlocks(free);
        var numbers = new ArrayList<>(IntStream.range(1, BLOCKS).boxed().toList());
        Collections.shuffle(numbers, new Random(1));
        numbers.forEach(number -> freed.add(number * distance, KINDS.get(number % 2)));
        freed.release();
        freed.release();

        for (var kind : KINDS) {
            var taken = new ArrayList<Integer>();
            while (free.has(kind)) {
                taken.add(Integer.divideUnsigned(free.take(kind), distance));
            }
            assertThat(taken.stream().sorted().toList())
                    .isEqualTo(
                            IntStream.range(1, BLOCKS)
                                    .filter(number -> number % 2 == KINDS.indexOf(kind))
                                    .boxed()
                                    .toList());
            assertThat(taken).isSortedAccordingTo(Comparator.comparingInt(number -> -(number / 4)));
        }
    }
}
