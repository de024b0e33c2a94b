package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An [OutOfMemoryError] at chosen places. `GuestHeapTest` fills a real heap.
@Timeout(60)
class FullHeapTest {

    @TempDir private Path folder;

    private static OutOfMemoryError full() {
        return new OutOfMemoryError("Java heap space");
    }

    @Test
    void aSecondErrorDuringTheStopLeavesNoCallerWaiting() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var node = nodes.get("a");
            var clock = Nodes.added(node, "first");
            var deadline = Instant.now().plus(Nodes.LONG);
            var later = new CompletableFuture<Response>();
            node.acknowledged(
                    clock,
                    2,
                    deadline,
                    _ -> {
                        throw full();
                    });
            node.acknowledged(clock, 2, deadline, later::complete);

            var response =
                    Nodes.run(
                            node,
                            VectorClock.EMPTY,
                            _ -> {
                                throw full();
                            });

            assertThat(response).isInstanceOf(Response.Stopped.class);
            assertThat(Nodes.join(later)).isInstanceOf(Response.Stopped.class);
            nodes.close("a");
            assertThat(node.ended()).isCompletedExceptionally();
            assertThat(Nodes.elements(nodes.openAll().get("a"))).containsExactly("first");
        }
    }
}
