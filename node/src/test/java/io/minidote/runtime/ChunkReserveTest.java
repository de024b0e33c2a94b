package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.store.Layout;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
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

    /// Runs in a JVM of its own.
    static final class Embedding {
        static void main() {
            var chunks = new OutsideChunks();
            var taken = Stream.generate(() -> chunks.take(1 << 18)).limit(80).toList();
            var own = ByteBuffer.allocateDirect(4 << 20);
            System.out.println(
                    "own "
                            + own.isDirect()
                            + ", first "
                            + taken.getFirst().isDirect()
                            + ", last "
                            + taken.getLast().isDirect());
        }
    }

    @Test
    void tablesLeaveDirectMemoryToTheProgram() throws IOException {
        var path =
                System.getProperty("java.class.path")
                        + File.pathSeparator
                        + System.getProperty("jdk.module.path", "");
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:MaxDirectMemorySize=10M",
                                "-cp",
                                path,
                                Embedding.class.getName())
                        .redirectErrorStream(true)
                        .start();
        try (var output = process.inputReader()) {
            assertThat(output.lines()).contains("own true, first true, last false");
        }
    }
}
