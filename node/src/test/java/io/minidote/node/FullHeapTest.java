package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.link.Link;
import io.minidote.link.MemoryNetwork;
import io.minidote.replica.Response;
import io.minidote.storage.SyncMode;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An [OutOfMemoryError] at chosen places. `GuestHeapTest` fills a real heap.
@Timeout(60)
@Tag("slow")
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

    /// Otherwise `everysec` would never sync again.
    @Test
    void anErrorInThePeriodicSyncStopsTheNode() throws IOException {
        var storage = new FaultyStorage("minidote");
        var configuration = Configuration.defaults().with(Setting.LOG_SYNC, SyncMode.EVERYSEC);
        try (var node = Node.open(configuration, storage, new MemoryNetwork()::link)) {
            Nodes.awaitServing(node);
            storage.maySync =
                    new CompletableFuture<>() {
                        @Override
                        public Void join() {
                            throw full();
                        }
                    };
            var _ = Nodes.update(node, VectorClock.EMPTY, Nodes.add("first"));
            await().atMost(Nodes.LONG).until(node.ended()::isDone);
            assertThat(node.failure()).containsInstanceOf(OutOfMemoryError.class);
        }
    }

    @Test
    void theReadinessIsStillCheckedAfterAnError() throws IOException {
        var checks = new AtomicInteger();
        try (var nodes = new Nodes(folder, "a", "b")) {
            // Without its peer the node keeps loading, and each check asks the link.
            var node = nodes.open("a", link -> failingOnce(link, checks));
            await().atMost(Nodes.LONG).until(() -> checks.get() > 1);
            assertThat(node.failure()).isEmpty();
        }
    }

    private static Link failingOnce(Link link, AtomicInteger checks) {
        return (Link)
                Proxy.newProxyInstance(
                        Link.class.getClassLoader(),
                        new Class<?>[] {Link.class},
                        (_, method, arguments) -> {
                            if (Thread.currentThread().getName().endsWith("readiness")
                                    && checks.incrementAndGet() == 1) {
                                throw full();
                            }
                            return method.invoke(link, arguments);
                        });
    }
}
