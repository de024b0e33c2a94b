package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.awaitServing;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.scope.FirstGrants;
import io.minidote.state.StrongRule;
import io.minidote.storage.SyncMode;
import io.minidote.storage.side.TimeFloorFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The starts and the disk of the edge x, with the hub a.
@Tag("slow")
class EdgeNodeTest {

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> VALUE =
            new Key<>(Bytes.of("0"), Bytes.of("value"), StringValue.TYPE);

    @TempDir private Path folder;

    private final MemoryNetwork network = new MemoryNetwork();
    private final Deque<Node> opened = new ArrayDeque<>();

    @AfterEach
    void close() {
        opened.descendingIterator().forEachRemaining(Node::close);
    }

    private Configuration hub() {
        return Configuration.defaults()
                .with(Setting.LIMIT_TRANSACTION, 1L << 20)
                .with(Setting.LOG_SEGMENT_BYTES, 2L << 20)
                .with(Setting.TEST_FAULTS, true)
                .with(Setting.EDGE_GRANTS, FirstGrants.OPEN)
                .with(Setting.NODES, List.of(new PeerAddress("a", "127.0.0.1", 7801)))
                .with(Setting.NODE_NAME, "a")
                .joinable()
                .with(Setting.DATA_DIR, folder.resolve("a"));
    }

    private Configuration edge() {
        return hub().with(Setting.PEER_PORT, 7802)
                .with(Setting.NODE_NAME, "x")
                .with(Setting.NODE_ROLE, "edge")
                .with(Setting.LOG_SYNC, SyncMode.EVERYSEC)
                .with(Setting.DATA_DIR, folder.resolve("x"));
    }

    private Node serving(Node node) {
        opened.add(node);
        awaitServing(node);
        return node;
    }

    private Node open(Configuration configuration) throws IOException {
        return serving(Node.open(configuration, network));
    }

    private static void awaitElements(Node node, String... elements) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(elements(node)).containsExactly(elements));
    }

    private static Response assign(Node node, String value) {
        var change = new Change<>(VALUE, new StringValue.Operation.Assign(Bytes.of(value)));
        return Nodes.update(node, VectorClock.EMPTY, change);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var paths = Files.walk(from)) {
            for (var path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    /// Without a hub, each new key gets a mark, which has a dot of its own.
    @Test
    void eachAnsweredUpdateCountsAsOneUnsentUpdate() throws IOException {
        var a = open(hub());
        var x = open(edge());
        added(x, "first");
        await().atMost(LONG).until(() -> x.uplink().orElseThrow().unsent() == 0);
        a.close();

        var self = x.storage().replica();
        var before = x.view().clock().get(self);
        var updates = new AtomicLong();
        await().atMost(LONG)
                .until(() -> {
                    var key = new Key<>(Bytes.of("0"), Bytes.of("key " + updates), AddWinsSet.TYPE);
                    var add = new AddWinsSet.Operation.Add(List.of(Bytes.of("element")));
                    assertThat(Nodes.update(x, VectorClock.EMPTY, new Change<>(key, add)))
                            .isInstanceOf(Response.Updated.class);
                    assertThat(x.uplink().orElseThrow().unsent())
                            .isEqualTo(updates.incrementAndGet());
                    var marks = x.view().clock().get(self) - before - updates.get();
                    return marks >= 3;
                });
    }

    @Test
    void noPeerHearsOfAnUpdateBeforeItIsSynced() throws IOException {
        var a = open(hub());
        var storage = new FaultyStorage("x");
        var x = serving(Node.open(edge(), storage, network::link));
        added(x, "first");
        awaitElements(a, "first");

        storage.maySync = new CompletableFuture<>();
        try {
            var before = x.view().clock().get(storage.replica());
            added(x, "second");
            await().during(Duration.ofMillis(1_500))
                    .atMost(LONG)
                    .until(() ->
                            a.view().clock().get(storage.replica()) <= before
                                    && a.loop().status().orElseThrow().peers().stream()
                                            .allMatch(it ->
                                                    it.clock().get(storage.replica()) <= before));
        } finally {
            storage.maySync.complete(null);
        }
        awaitElements(a, "first", "second");
    }

    @Test
    void restoredImageServesWithoutAHubAndRepeatsItsWritesLater() throws IOException {
        var a = open(hub());
        var x = open(edge());
        var replica = x.storage().replica();
        await().atMost(LONG).until(() -> TimeFloorFile.read(x.storage().log()).isPresent());
        x.close();
        copy(folder.resolve("x"), folder.resolve("image"));
        added(open(edge()), "original");
        awaitElements(a, "original");
        opened.getLast().close();
        a.close();

        var restored = open(edge().with(Setting.DATA_DIR, folder.resolve("image")));
        assertThat(restored.storage().replica()).isEqualTo(replica);
        added(restored, "copy");

        awaitElements(open(hub()), "copy", "original");
        awaitElements(restored, "copy", "original");
    }

    @Test
    void startWithoutAHubIsNeverBeforeTheStoredTime() throws IOException {
        var a = open(hub());
        open(edge()).close();
        a.close();
        var later = Instant.now().plus(Duration.ofDays(30));
        try (var storage = OwnedData.open(edge())) {
            TimeFloorFile.write(storage.log(), later);
        }

        var x = open(edge());
        added(x, "sale");
        assertThat(x.view().time().instant()).isAfter(later.minusSeconds(1));
    }

    @Test
    void ownUpdatesOutlastTheLimitOfTheLogUntilAHubHasThem() throws IOException {
        var a = open(hub());
        var x =
                open(
                        edge().with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20)
                                .with(Setting.LOG_RETENTION_BYTES, 1L << 20));
        var replica = x.storage().replica();
        told(x, "cut", "a");
        var first = added(x, "sale").get(replica);
        for (var i = 0; i < 60; i++) {
            assertThat(assign(x, "x".repeat(200_000))).isInstanceOf(Response.Updated.class);
            if (i % 20 == 19) {
                x.loop().save().join();
            }
        }
        assertThat(x.loop().log().wholeFrom(replica)).isLessThanOrEqualTo(first);

        told(x, "heal", "a");
        awaitElements(a, "sale");
        await().atMost(LONG)
                .until(() -> {
                    assign(x, "small");
                    x.loop().save().join();
                    return x.loop().log().wholeFrom(replica) > first;
                });
    }

    @Test
    void strongWriteGoesThroughTheHubAndIsRefusedWithoutIt() throws IOException {
        var a =
                open(
                        hub().with(
                                        Setting.STRONG_KEYS,
                                        List.of(new StrongRule(VALUE.bucket(), VALUE.key()))));
        var x = open(edge());
        await().atMost(LONG).until(() -> assign(x, "1") instanceof Response.Updated);
        assertThat(a.view().read(VALUE).value()).hasToString("1");
        assertThat(told(x, "strong", "list")).contains("forwards their writes through its uplink");

        told(x, "cut", "a");
        await().atMost(LONG)
                .untilAsserted(
                        () -> assertThat(assign(x, "2")).asString().contains("no link to a hub"));
        assertThat(assign(a, "3")).isInstanceOf(Response.Updated.class);
        assertThat(x.eviction().refusal(EvictionPolicy.ALLKEYS_LRU)).isPresent();
    }

    /// The removal of c needs the report of the edge, and c waits for that removal.
    @Test
    void edgeLeavesAHubThatWasForgotten() throws IOException {
        var hubs =
                List.of(
                        new PeerAddress("a", "127.0.0.1", 7801),
                        new PeerAddress("c", "127.0.0.1", 7803));
        var a = Node.open(hub().with(Setting.NODES, hubs), network);
        opened.add(a);
        var c =
                open(
                        hub().with(Setting.PEER_PORT, 7803)
                                .with(Setting.NODE_NAME, "c")
                                .with(Setting.NODES, hubs)
                                .with(Setting.DATA_DIR, folder.resolve("c")));
        var x = open(edge().with(Setting.NODES, hubs));
        var forgotten = c.storage().replica();
        told(x, "cut", "a");
        added(c, "first");
        awaitElements(x, "first");
        told(c, "cut", "a");
        added(c, "second");
        await().atMost(LONG)
                .until(() ->
                        Nodes.ask(a, "forget", "c", "--force")
                                instanceof Administration.Answer.Told);

        told(x, "heal", "a");
        told(c, "heal", "a");
        await().atMost(LONG).until(() -> a.view().membership().retired().containsKey(forgotten));
        awaitElements(a, "first", "second");
    }

    @Test
    void restoredHubFetchesItsLaterWritesFromAnEdge() throws IOException {
        var first = open(hub());
        var x = open(edge());
        var replica = x.storage().replica();
        first.close();
        copy(folder.resolve("a"), folder.resolve("image"));
        var original = open(hub());
        added(original, "later");
        awaitElements(x, "later");
        original.close();

        var a =
                open(
                        hub().with(Setting.DATA_DIR, folder.resolve("image"))
                                .with(Setting.NEW_REPLICA, true));
        assertThat(elements(a)).containsExactly("later");
        added(a, "restored");
        awaitElements(x, "later", "restored");
        assertThat(x.storage().replica()).isEqualTo(replica);
    }

    @Test
    void edgeThatHasLeftJoinsAgainOnlyOnRequest() throws IOException {
        var a = open(hub());
        var x = open(edge());
        added(x, "sale");
        assertThat(told(x, "leave")).contains("has left");
        x.ended().join();
        assertThat(folder.resolve("x/log")).isEmptyDirectory();
        assertThat(folder.resolve("x/snapshots")).isEmptyDirectory();

        assertThatThrownBy(() -> Node.open(edge(), network))
                .hasMessageContaining("an edge that has left its cluster");

        open(edge().with(Setting.NEW_REPLICA, true)).close();
        added(open(edge()), "again");
        awaitElements(a, "again", "sale");
    }

    @Test
    void dataOfAnotherRoleNeedsANewReplica() throws IOException {
        var a = open(hub());
        var x = open(edge());
        added(x, "sale");
        x.close();
        var moved = edge().with(Setting.NODE_SITE, "kiel");
        assertThatThrownBy(() -> Node.open(moved, network))
                .hasMessageContaining(
                        "belongs to an edge, but node.role and node.site describe an edge at the site kiel");

        var successor = open(moved.with(Setting.NEW_REPLICA, true));
        awaitElements(a, "sale");
        assertThat(a.view().membership().role(successor.storage().replica()).site())
                .isEqualTo("kiel");
    }
}
