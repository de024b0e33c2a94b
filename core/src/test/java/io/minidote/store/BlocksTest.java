package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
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
        assertThat(blocks.has(end - 2)).isTrue();
        assertThat(blocks.has(end - 1)).isFalse();
        assertThat(blocks.has(end)).isFalse();
    }
}
