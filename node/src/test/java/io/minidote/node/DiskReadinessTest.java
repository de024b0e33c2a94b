package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.move.MoveStep;
import io.minidote.replica.Response;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class DiskReadinessTest {
    private final MemoryNetwork network = new MemoryNetwork();
    private final FaultyStorage diskOfA = new FaultyStorage("a");
    private final FaultyStorage diskOfB = new FaultyStorage("b");

    private Node open(FaultyStorage disk) throws IOException {
        var name = disk.replica().name();
        var node =
                Node.open(
                        Configuration.defaults()
                                .with(Setting.LIMIT_TRANSACTION, 64L << 10)
                                .with(Setting.LOG_SEGMENT_BYTES, 128L << 10)
                                .with(
                                        Setting.NODES,
                                        List.of(
                                                new PeerAddress("a", "127.0.0.1", 7801),
                                                new PeerAddress("b", "127.0.0.1", 7802)))
                                .with(Setting.TEST_FAULTS, true)
                                .with(Setting.NODE_NAME, name),
                        disk,
                        network::link);
        node.readiness().offer(name + ":6379");
        return node;
    }

    private static void awaitCluster(Node a, Node b) {
        Nodes.awaitServing(a);
        Nodes.awaitServing(b);
        await().atMost(LONG)
                .until(() ->
                        a.status()
                                .filter(it -> it.upgrade().isComplete() && it.members().size() == 2)
                                .isPresent());
    }

    private static void fill(Node node, FaultyStorage disk) {
        disk.full = true;
        for (var i = 0; i < 40; i++) {
            Nodes.update(node, VectorClock.EMPTY, Nodes.add(i + "x".repeat(10_000)));
        }
    }

    @Test
    void aNodeWhoseSyncHangsIsNotReadyAndItsStatusNamesTheDisk() throws IOException {
        try (var a = open(diskOfA);
                var b = open(diskOfB)) {
            awaitCluster(a, b);
            diskOfA.maySync = new CompletableFuture<>();
            var update =
                    CompletableFuture.supplyAsync(
                            () -> Nodes.update(a, VectorClock.EMPTY, Nodes.add("x")),
                            Thread::startVirtualThread);
            try {
                await().atMost(LONG)
                        .untilAsserted(() ->
                                assertThat(told(a, "status"))
                                        .contains(
                                                "is not ready: the disk of "
                                                        + diskOfA.log().path("")
                                                        + " hangs"));
                assertThat(a.readiness().shouldClientsLeave()).isTrue();
                await().atMost(LONG)
                        .untilAsserted(
                                () -> assertThat(a.readiness().substitute()).contains("b:6379"));
                assertThat(b.readiness().trouble()).isEmpty();
            } finally {
                diskOfA.maySync.complete(null);
            }
            assertThat(Nodes.join(update)).isInstanceOf(Response.Updated.class);
            await().atMost(LONG).until(() -> a.readiness().trouble().isEmpty());
        }
    }

    @Test
    void aMemberThatRefusesWritesIsHealthyButNoSubstitute() throws IOException {
        try (var a = open(diskOfA);
                var b = open(diskOfB)) {
            awaitCluster(a, b);
            Nodes.run(b, VectorClock.EMPTY, MoveStep.readOnly(true));
            fill(a, diskOfA);
            await().atMost(LONG).until(() -> a.readiness().trouble().isPresent());
            assertThat(a.readiness().substitute()).isEmpty();
            assertThat(a.readiness().shouldClientsLeave()).isFalse();
            assertThat(b.readiness().shouldClientsLeave()).isFalse();
        }
    }

    @Test
    void aFullNodeIsReadyOnlyWithoutAHealthyMember() throws IOException {
        try (var a = open(diskOfA);
                var b = open(diskOfB)) {
            awaitCluster(a, b);
            fill(a, diskOfA);
            await().atMost(LONG).until(a.readiness()::shouldClientsLeave);
            assertThat(told(a, "status", "--json")).contains("not_ready", "is full");

            fill(b, diskOfB);
            await().atMost(LONG).until(() -> a.readiness().trouble().isEmpty());
            assertThat(b.readiness().trouble()).isEmpty();

            diskOfB.full = false;
            await().atMost(LONG).until(a.readiness()::shouldClientsLeave);
            told(a, "cut", "b");
            await().atMost(LONG).until(() -> a.readiness().trouble().isEmpty());
        }
    }
}
