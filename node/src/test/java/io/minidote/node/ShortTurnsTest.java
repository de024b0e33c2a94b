package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Batch;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ShortTurnsTest {
    @TempDir Path folder;

    private final List<String> ran = new CopyOnWriteArrayList<>();

    /// An update that takes longer than any turn may.
    private Intent slow(String name, Runnable meanwhile) {
        return _ -> {
            meanwhile.run();
            for (var began = System.nanoTime(); System.nanoTime() - began < 51_000_000; ) {
                LockSupport.parkNanos(10_000_000);
            }
            ran.add(name);
            return new Intent.Outcome.Done(name);
        };
    }

    private static void send(Node node, Consumer<Response> answer, Intent... intents) {
        node.updateEach(
                VectorClock.EMPTY,
                Instant.now().plusSeconds(60),
                Batch.of(List.of(intents)),
                answer);
        node.flush();
    }

    @Test
    void clientsAlternateWithinTheirBatchesAndKeepTheirOrder() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var node = nodes.get("a");
            var first = new CompletableFuture<Response>();
            var second = new CompletableFuture<Response>();
            Runnable nothing = () -> {};
            Runnable others =
                    () -> {
                        send(node, new ClientCallback("a", second::complete), slow("a4", nothing));
                        send(
                                node,
                                new ClientCallback("b", _ -> {}),
                                slow("b1", nothing),
                                slow("b2", nothing));
                    };
            send(
                    node,
                    new ClientCallback("a", first::complete),
                    slow("a1", others),
                    slow("a2", nothing),
                    slow("a3", nothing));

            assertThat(((Response.UpdatedEach) Nodes.join(first)).results())
                    .containsExactly("a1", "a2", "a3");
            assertThat(((Response.UpdatedEach) Nodes.join(second)).results()).containsExactly("a4");
            assertThat(ran).containsExactly("a1", "b1", "a2", "b2", "a3", "a4");
        }
    }

    @Test
    void aProgramKeepsItsOrderAcrossThreads() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            var node = nodes.get("a");
            var last = new CompletableFuture<Response>();
            Runnable onAnotherThread = () -> send(node, last::complete, slow("3", () -> {}));
            send(node, _ -> {}, slow("1", onAnotherThread), slow("2", () -> {}));
            assertThat(Nodes.join(last)).isInstanceOf(Response.UpdatedEach.class);
            assertThat(ran).containsExactly("1", "2", "3");
        }
    }
}
