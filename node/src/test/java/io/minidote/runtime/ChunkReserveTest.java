package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.store.Layout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class ChunkReserveTest {

    private static final int CHUNKS = 300;

    @Test
    void eachChunkIsEmptyAndGivenOutOnce() {
        var reserve = new ChunkReserve();
        var taken = new ArrayList<ByteBuffer>();
        for (var i = 1; i <= CHUNKS; i++) {
            var chunk = reserve.take(Layout.OUTSIDE.chunkBytes());
            assertThat(chunk.capacity()).isEqualTo(Layout.OUTSIDE.chunkBytes());
            assertThat(chunk.getLong(0)).isZero();
            chunk.putLong(0, i);
            taken.add(chunk);
        }
        for (var i = 1; i <= CHUNKS; i++) {
            assertThat(taken.get(i - 1).getLong(0)).isEqualTo(i);
        }
    }

    @Test
    void otherSizesAreNotInReserve() {
        assertThat(new ChunkReserve().take(1 << 14).capacity()).isEqualTo(1 << 14);
    }

    @Test
    void aRefusalOfMemoryOutsideTheHeapIsRemembered() {
        var asked = new int[1];
        var chunks =
                new OutsideChunks(bytes ->
                        ++asked[0] <= 2
                                ? ByteBuffer.allocateDirect(bytes)
                                : ByteBuffer.allocate(bytes));
        for (var i = 0; i < 10; i++) {
            assertThat(chunks.take(64).isDirect()).isEqualTo(i < 2);
        }
        assertThat(asked[0]).isEqualTo(3);
    }
}
