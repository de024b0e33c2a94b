package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlocksTest {
    private long taken;
    private final Blocks blocks =
            new Blocks(
                    Layout.OUTSIDE.taking(bytes -> {
                        taken += bytes;
                        return ByteBuffer.allocate(bytes);
                    }));

    @ParameterizedTest
    @ValueSource(ints = {300, 10_000, 20_000, 26_000, 30_000})
    void blocksOfOneSizeFillTheirChunks(int bytes) {
        while (blocks.used() < 32 << 20) {
            var block = blocks.allocate(Blocks.kind(bytes));
            blocks.chunk(block).put(blocks.offset(block) + bytes - 1, (byte) 1);
        }
        assertThat(taken).isEqualTo(blocks.taken()).isLessThan(blocks.used() * 103 / 100);
    }

    /// A reader may find any address in reused memory.
    @ParameterizedTest
    @ValueSource(ints = {300, 20_000})
    void noRecordBeginsAtTheEndOfAChunk(int bytes) {
        var end = blocks.chunk(blocks.allocate(Blocks.kind(bytes))).limit() / Blocks.UNIT;
        assertThat(blocks.chunkIfAny(end - 2)).isNotNull();
        assertThat(blocks.chunkIfAny(end - 1)).isNull();
        assertThat(blocks.chunkIfAny(end)).isNull();
    }

    /// Blocks are taken and freed between the steps of the sweep.
    @Test
    void sweepLeavesNoBlockOfAClosedChunk() {
        var free = new FreeBlocks(1 << 10);
        var random = new Random(1);
        IntStream.range(1, 1_000).forEach(i -> free.put(i * 7 % 1_000 * 4, 3 + i % 2));
        free.close(1);
        while (!free.isSwept()) {
            free.sweep(5);
            var kind = 3 + random.nextInt(2);
            free.put(free.take(kind), kind);
        }
        var left = new ArrayList<Integer>();
        for (var kind = 3; kind <= 4; kind++) {
            while (free.has(kind)) {
                left.add(free.take(kind));
            }
        }
        assertThat(left)
                .hasSize(999 - 256)
                .doesNotHaveDuplicates()
                .noneMatch(free::isInClosedChunk);
    }
}
