package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NameOrderTest {

    /// Most names occur several times, so the limits of the ranges do, too.
    @Test
    void rangesOfALargeTreeJoinInTheOrderOfNamesAndValues() {
        var size = 400_000;
        var random = new Random(1);
        var editor = ByteTree.NARROW.edit();
        for (var i = 0; i < size; i++) {
            editor.put(i, Bytes.of(100_000 + random.nextInt(size / 2)), Bytes.of(2_000_000 - i));
        }
        var visited = new ArrayList<Bytes>();
        editor.build()
                .forEachByName(
                        entry -> visited.add(ByteWriter.joined(entry.name(), entry.value())));
        assertThat(visited.size()).isEqualTo(size);
        assertThat(
                        IntStream.range(1, size)
                                .filter(i -> visited.get(i - 1).compareTo(visited.get(i)) >= 0))
                .isEmpty();
    }
}
