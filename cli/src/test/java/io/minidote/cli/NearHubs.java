package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.near.NearRole;
import io.minidote.near.NearStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// Three near hubs in the JVM of the test, numbered from 0, and the clients of one test.
final class NearHubs implements AutoCloseable {

    /// The node that [#handOver] never makes the primary.
    static final int FOLLOWER = 2;

    final ShardsInTest nodes;

    /// The work of [#handOverDuring] takes it to keep its primary for a while.
    final ReentrantLock calm = new ReentrantLock(true);

    private final List<InlineClient> clients = new ArrayList<>();

    /// Starts no node yet. They count as near also on a busy machine.
    NearHubs(Path folder, Map<String, String> settings) throws IOException {
        var all = new TreeMap<>(settings);
        all.put("peer.near", "1 s");
        all.put("test.faults", "true");
        nodes = new ShardsInTest(folder, 1, 3, all);
        nodes.dropShards();
    }

    /// Starts all nodes. The primary is not [#FOLLOWER].
    static NearHubs serving(Path folder, Map<String, String> settings) throws IOException {
        var hubs = new NearHubs(folder, settings);
        try {
            for (var node = 0; node < 3; node++) {
                hubs.start(node);
            }
            hubs.restoreFollower();
            return hubs;
        } catch (IOException | RuntimeException failed) {
            hubs.close();
            throw failed;
        }
    }

    /// Makes another node than [#FOLLOWER] the primary. That one is preferred while the others have
    /// just started or stalled.
    void restoreFollower() throws IOException {
        if (primary() == FOLLOWER) {
            handOver();
        }
    }

    void start(int node) throws IOException {
        nodes.start(0, node, Map.of("http.port", "" + nodes.httpPort(0, node)));
    }

    static String name(int node) {
        return ShardsInTest.name(0, node);
    }

    int port(int node) {
        return nodes.port(0, node);
    }

    NearStatus status(int node) {
        return nodes.node(0, node).near().status();
    }

    /// Waits until all nodes have one primary, and returns it.
    int primary() {
        return primaryOf(0, 1, 2);
    }

    /// The same for some nodes.
    int primaryOf(int... some) {
        var found = new int[1];
        eventually(() -> {
            var primaries = new ArrayList<Integer>();
            for (var node : some) {
                var status = status(node);
                assertThat(status.primary()).isPresent().isEqualTo(status(some[0]).primary());
                assertThat(status.role()).isIn(NearRole.Kind.PRIMARY, NearRole.Kind.FOLLOWER);
                if (status.role() == NearRole.Kind.PRIMARY) {
                    primaries.add(node);
                }
            }
            assertThat(primaries).hasSize(1);
            found[0] = primaries.getFirst();
        });
        return found[0];
    }

    /// Waits until the two sites of a shard form a group, and returns its follower.
    static int follower(ShardsInTest nodes, int shard) {
        eventually(() ->
                assertThat(List.of(role(nodes, shard, 0), role(nodes, shard, 1)))
                        .containsExactlyInAnyOrder(NearRole.Kind.PRIMARY, NearRole.Kind.FOLLOWER));
        return role(nodes, shard, 0) == NearRole.Kind.FOLLOWER ? 0 : 1;
    }

    private static NearRole.Kind role(ShardsInTest nodes, int shard, int site) {
        return nodes.node(shard, site).near().status().role();
    }

    /// Keeps the writer of a node in one turn, until the result is closed.
    AutoCloseable occupyWriter(int node) throws InterruptedException {
        var begun = new CountDownLatch(1);
        var released =
                new CompletableFuture<Boolean>().completeOnTimeout(false, 1, TimeUnit.MINUTES);
        nodes.node(0, node)
                .inspect(_ -> {
                    begun.countDown();
                    released.join();
                });
        assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();
        return () -> released.complete(true);
    }

    /// The follower that is not [#FOLLOWER].
    int otherFollower() {
        return 1 - primary();
    }

    /// Lets the primary refuse writes until another node has taken over. That is the first other
    /// one by name, unless nodes have restarted.
    void handOver() throws IOException {
        var old = primary();
        try (var operator = new InlineClient(port(old))) {
            operator.check("MINIDOTE.WRITES OFF", "+OK");
            primaryOf((old + 1) % 3, (old + 2) % 3);
            operator.check("MINIDOTE.WRITES ON", "+OK");
        }
        assertThat(primary()).isNotEqualTo(old);
    }

    /// Hands over again and again until some work has ended, and demands its success.
    void handOverDuring(Callable<?> work) throws Exception {
        var running = inBackground(work);
        do {
            calm.lock();
            try {
                handOver();
            } finally {
                calm.unlock();
            }
        } while (!running.isDone());
        running.get();
    }

    static <T> FutureTask<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    /// A client that lasts until [#closeClients].
    InlineClient client(int node) throws IOException {
        clients.add(new InlineClient(port(node)));
        return clients.getLast();
    }

    /// Sends one command on a new connection.
    String ask(int node, String command) throws IOException {
        try (var client = new InlineClient(port(node))) {
            return client.ask(command);
        }
    }

    void awaitBlocked(int count) {
        eventually(() ->
                assertThat(ask(primary(), "INFO clients"))
                        .contains("blocked_clients:" + count + "\\r"));
    }

    /// Closes the clients, and demands that no tunnel stays open.
    void closeClients() throws IOException {
        for (var client : clients) {
            client.close();
        }
        clients.clear();
        for (var node : List.of(0, 1, 2)) {
            eventually(() -> assertThat(status(node).tunnels()).isZero());
        }
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
        nodes.close();
    }
}
