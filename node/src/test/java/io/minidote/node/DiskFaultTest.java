package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.add;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.elements;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.replica.Change;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class DiskFaultTest {

    private static final Configuration SMALL =
            Configuration.defaults()
                    .with(Setting.LIMIT_TRANSACTION, 64L << 10)
                    .with(Setting.LOG_SEGMENT_BYTES, 128L << 10);

    private static final int KEPT = 5;
    private static final String PADDING = "x".repeat(10_000);

    private final FaultyStorage storage = new FaultyStorage("a");

    private Node open() throws IOException {
        var node = Node.open(SMALL, storage, new MemoryNetwork()::link);
        Nodes.awaitServing(node);
        return node;
    }

    @Test
    void aFullDiskRefusesUpdatesReadsGoOnAndRoomBringsThemBack() throws IOException {
        try (var node = open()) {
            storage.full = true;
            var padding = "x".repeat(10_000);
            Response response = new Response.Aborted();
            var done = 0;
            for (var i = 0; i < 100 && !(response instanceof Response.NoRoom); i++) {
                response = Nodes.update(node, VectorClock.EMPTY, add(i + padding));
                done += response instanceof Response.Updated ? 1 : 0;
            }
            assertThat(response).isInstanceOf(Response.NoRoom.class);
            assertThat(done).isPositive();
            assertThat(elements(node)).hasSize(done);
            assertThat(node.serving()).isInstanceOf(Serving.Yes.class);
            assertThat(Nodes.told(node, "status")).contains("THE DISK IS FULL");

            storage.full = false;
            await().atMost(LONG)
                    .until(() ->
                            Nodes.update(node, VectorClock.EMPTY, add("after all"))
                                    instanceof Response.Updated);
            assertThat(elements(node)).hasSize(done + 1);
            await().atMost(LONG)
                    .until(() -> !Nodes.told(node, "status").contains("THE DISK IS FULL"));
        }
    }

    @Test
    void updatesGoOnWhileTheNextSpareIsWritten() throws IOException {
        try (var node = open()) {
            await().atMost(LONG).until(() -> storage.log().list().contains("spare"));
            storage.mayCreate = new CompletableFuture<>();
            try {
                // A segment has room for 13 of them.
                for (var i = 0; i < 16; i++) {
                    added(node, i + PADDING);
                }
                assertThat(storage.log().list())
                        .containsExactly(
                                "segment-0000000001.log", "segment-0000000002.log", "times");
            } finally {
                storage.mayCreate.complete(null);
            }
        }
    }

    @Test
    void aDiskThatIsTooSmallForTheLogIsSaidToBe() throws IOException {
        storage.capacity = SMALL.get(Setting.LOG_SEGMENT_BYTES) * 3 / 2;
        try (var node = open()) {
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(Nodes.told(node, "status"))
                                    .contains("THE DISK IS FULL", "set log.segment.bytes to less"));
        }
    }

    @Test
    void aSmallDiskIsWrittenOverAndOverAgain() throws IOException {
        storage.capacity = 1 << 20;
        try (var node = open()) {
            replace(node, 300);
            assertThat(elements(node)).hasSize(KEPT);
        }
    }

    @Test
    void whatAMissingMemberLacksDoesNotFillTheDisk() throws IOException {
        storage.capacity = 1 << 20;
        var network = new MemoryNetwork();
        var both =
                SMALL.with(
                        Setting.NODES,
                        List.of(
                                new PeerAddress("a", "127.0.0.1", 7801),
                                new PeerAddress("b", "127.0.0.1", 7802)));
        var other = new FaultyStorage("b");
        var configurationOfB = both.with(Setting.NODE_NAME, "b");
        try (var a = Node.open(both.with(Setting.NODE_NAME, "a"), storage, network::link)) {
            try (var b = Node.open(configurationOfB, other, network::link)) {
                Nodes.awaitServing(a);
                Nodes.awaitServing(b);
            }
            replace(a, 300);
            try (var b = Node.open(configurationOfB, other, network::link)) {
                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(elements(b)).isEqualTo(elements(a)));
            }
        }
    }

    @Test
    void historyGivesWayToTheStateOfAPeer() throws IOException {
        var network = new MemoryNetwork();
        var both =
                SMALL.with(
                                Setting.NODES,
                                List.of(
                                        new PeerAddress("a", "127.0.0.1", 7801),
                                        new PeerAddress("b", "127.0.0.1", 7802)))
                        .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20);
        var ofA = both.with(Setting.NODE_NAME, "a").with(Setting.LOG_HISTORY_BYTES, 1L << 30);
        var ofB = both.with(Setting.NODE_NAME, "b").with(Setting.LOG_RETENTION_BYTES, 128L << 10);
        var other = new FaultyStorage("b");
        try (var b = Node.open(ofB, other, network::link)) {
            try (var a = Node.open(ofA, storage, network::link)) {
                Nodes.awaitServing(a);
                Nodes.awaitServing(b);
                replace(a, 200);
            }
            for (var i = 0; i < 100; i++) {
                surely(b, add(PADDING + i));
            }
        }
        // Further snapshots let b prune its log.
        try (var b = Node.open(ofB, other, network::link)) {
            replace(b, 130);
            storage.capacity -= storage.log().free() - (700 << 10);
            try (var a = Node.open(ofA, storage, network::link)) {
                // The first attempt may fill the disk before the room is made.
                await().atMost(LONG.plusMinutes(1))
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(elements(a).equals(elements(b))).isTrue());
                await().atMost(LONG).until(() -> a.status().orElseThrow().states().fetched() > 0);
            }
        }
    }

    /// The size decides where in its segment the log ends, and whether it has a spare then.
    @ParameterizedTest
    @ValueSource(ints = {960, 1024, 1114})
    void deletingIsTheWayBackFromAFullDiskAlsoAfterARestart(int kibibytes) throws IOException {
        storage.capacity = kibibytes << 10;
        var done = new ArrayList<String>();
        try (var node = open()) {
            var since = System.nanoTime();
            while (System.nanoTime() - since < 1_000_000_000L) {
                var element = "%d%s".formatted(done.size(), PADDING);
                if (Nodes.update(node, VectorClock.EMPTY, add(element))
                        instanceof Response.Updated) {
                    done.add(element);
                    since = System.nanoTime();
                }
            }
        }
        try (var node = open()) {
            assertThat(elements(node)).hasSameElementsAs(done);
            assertThat(Nodes.update(node, VectorClock.EMPTY, remove(done.getFirst())))
                    .isInstanceOf(Response.Updated.class);
            done.forEach(element -> surely(node, remove(element)));
            replace(node, 40);
        }
    }

    /// Adds elements, and removes each when some more have come.
    private static void replace(Node node, int count) {
        for (var i = 0; i < count; i++) {
            surely(node, add("%d%s".formatted(i, PADDING)));
            if (i >= KEPT) {
                surely(node, remove("%d%s".formatted(i - KEPT, PADDING)));
            }
        }
    }

    private static void surely(Node node, Change<?, ?, ?> change) {
        await().atMost(LONG)
                .pollInterval(Duration.ofMillis(10))
                .pollDelay(Duration.ZERO)
                .until(() ->
                        Nodes.update(node, VectorClock.EMPTY, change) instanceof Response.Updated);
    }

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(Nodes.SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    @Test
    void aFailedSyncStopsTheNodeBeforeAnythingIsAcknowledged() throws IOException {
        try (var node = open()) {
            added(node, "before");
            storage.broken = true;
            assertThat(Nodes.update(node, VectorClock.EMPTY, add("lost")))
                    .isInstanceOfSatisfying(
                            Response.Stopped.class,
                            stopped -> assertThat(stopped.why()).contains("the disk is broken"));
            assertThat(node.ended()).failsWithin(LONG);
            assertThat(elements(node)).containsExactly("before");
            assertThat(node.failure()).get().asString().contains("the disk is broken");
            assertThat(Nodes.ask(node, "status"))
                    .isEqualTo(
                            new Administration.Answer.Refused(
                                    "the node has stopped: the disk is broken"));
        }
    }
}
