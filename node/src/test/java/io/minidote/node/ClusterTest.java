package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.join;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.link.PeerAddress;
import io.minidote.link.Place;
import io.minidote.programs.Ports;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes found a cluster, are cut off, and converge.
@Tag("slow")
class ClusterTest extends ClusterScenario {

    @Test
    void threeNodesFoundAClusterAndConverge() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            for (var name : List.of("a", "b", "c")) {
                added(nodes.get(name), "from " + name);
            }
            awaitSame(nodes, "from a", "from b", "from c");
        }
    }

    @Test
    void aClockCarriedToAnotherNodeWaitsForWhatItNames() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            told(nodes.get("a"), "cut", "b");
            var clock = added(nodes.get("a"), "milk");
            var covered = new CompletableFuture<Response>();
            nodes.get("b").await(clock, Instant.now().plus(LONG), covered::complete);
            var late = new CompletableFuture<Response>();
            nodes.get("b").await(clock, Instant.now().plus(Duration.ofMillis(100)), late::complete);
            assertThat(join(late)).isInstanceOf(Response.Late.class);
            assertThat(covered).isNotDone();
            told(nodes.get("a"), "heal", "b");
            assertThat(join(covered)).isInstanceOf(Response.Covered.class);
            assertThat(elements(nodes.get("b"))).containsExactly("milk");
        }
    }

    @Test
    void bothSidesOfACutGoOnAndConvergeOnceItHeals() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            told(nodes.get("c"), "cut", "a");
            told(nodes.get("c"), "cut", "b");
            added(nodes.get("a"), "from a");
            added(nodes.get("c"), "from c");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("from a"));
            assertThat(elements(nodes.get("c"))).containsExactly("from c");
            assertThat(told(nodes.get("c"), "heal", "all")).isEqualTo("healed all");
            for (var name : List.of("a", "b", "c")) {
                assertThat(elements(nodes.get(name))).containsExactlyInAnyOrder("from a", "from c");
            }
        }
    }

    @Test
    void healingThatTakesTooLongNamesThePeersThatAreBehind() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            told(nodes.get("a"), "cut", "b");
            told(nodes.get("b"), "cut", "a");
            assertThat(told(nodes.get("a"), "heal", "b", "--timeout", "100ms"))
                    .isEqualTo("healed b; after 0.1 s these are not up to date yet: b");
            assertThat(ask(nodes.get("a"), "heal", "b", "soon"))
                    .isInstanceOf(Administration.Answer.Refused.class);
        }
    }

    @Test
    void updatesTravelThroughAThirdNode() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            told(nodes.get("a"), "cut", "c");
            added(nodes.get("a"), "from a");
            added(nodes.get("c"), "from c");
            awaitSame(nodes, "from a", "from c");
        }
    }

    @Test
    void aWipedNodeComesBackAsANewReplicaAndServesOnlyOnceItHasEverything() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            for (var i = 0; i < 100; i++) {
                added(nodes.get("c"), "from c " + i);
            }
            await().atMost(LONG).until(() -> elements(nodes.get("a")).size() == 100);
            nodes.close("c");
            wipe(nodes.data("c"));
            var wiped = nodes.open("c");
            await().atMost(LONG)
                    .until(() -> {
                        var serves = wiped.serving() instanceof Serving.Yes;
                        assertThat(serves && elements(wiped).size() < 100).isFalse();
                        return serves;
                    });
            added(wiped, "new from c");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("new from c"));
            assertThat(states(wiped, "c")).containsOnlyOnce("member").hasSize(2);
        }
    }

    @Test
    void aNodeWhoseDataWasSetBackGoesOnAsANewReplica() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "one");
            nodes.close("a");
            var old = folder.resolve("old");
            copy(nodes.data("a"), old);
            var a = nodes.open("a");
            Nodes.awaitServing(a);
            added(a, "two");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("two"));
            nodes.close("a");
            setBack(old, nodes.data("a"));

            var again = nodes.open("a");
            await().atMost(LONG)
                    .until(() ->
                            again.serving() instanceof Serving.Yes
                                    && elements(again).contains("two"));
            added(again, "three");
            awaitSame(nodes, "one", "three", "two");
            assertThat(states(again, "a")).containsOnlyOnce("member").hasSize(2);
        }
    }

    /// Its first update would have the dot that b knows as that of "two".
    @Test
    void aNodeWhoseDataWasSetBackWritesNothingBeforeThatIsNoticed() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "one");
            nodes.close("a");
            var old = folder.resolve("old");
            copy(nodes.data("a"), old);
            var a = nodes.open("a");
            Nodes.awaitServing(a);
            added(a, "two");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("two"));
            nodes.close("a");
            setBack(old, nodes.data("a"));

            var again = nodes.open("a");
            await().atMost(LONG)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            Nodes.update(again, VectorClock.EMPTY, Nodes.add("three"))
                                    instanceof Response.Updated);
            awaitSame(nodes, "one", "three", "two");
        }
    }

    @Test
    void aCopyOfARunningNodeWritesNothing() throws IOException {
        var ports = Ports.free(3);
        var a = new PeerAddress("a", "127.0.0.1", ports.get(0));
        var b = new PeerAddress("b", "127.0.0.1", ports.get(1));
        var copy = new PeerAddress("a", "127.0.0.1", ports.get(2));
        try (var first = Node.open(listening(a));
                var second = Node.open(listening(b).with(Setting.JOIN, List.of(a.place())))) {
            Nodes.awaitServing(first);
            Nodes.awaitServing(second);
            added(second, "one");
            await().atMost(LONG).until(() -> elements(first).contains("one"));
            var data = folder.resolve("copy");
            copy(folder.resolve("a"), data);
            passOff(data);
            var copied =
                    listening(copy)
                            .with(Setting.DATA_DIR, data)
                            .with(Setting.JOIN, List.of(b.place()));
            try (var third = Node.open(copied)) {
                assertThat(third.storage().replica()).isEqualTo(first.storage().replica());
                await().atMost(LONG)
                        .untilAsserted(() -> {
                            assertThat(Nodes.update(third, VectorClock.EMPTY, Nodes.add("twice")))
                                    .isInstanceOf(Response.Loading.class);
                            assertThat(third.serving())
                                    .asString()
                                    .contains("another node runs under this name");
                        });
            }
        }
    }

    /// Makes a copy look as one whose folder has the inode of the original, as that of a volume.
    private static void passOff(Path copy) throws IOException {
        var identity = copy.resolve("identity");
        var inode = Files.getAttribute(copy.toRealPath(), "unix:ino");
        var text = Files.readString(identity).replaceFirst("inode: .*", "inode: " + inode);
        text = text.substring(0, text.indexOf("checksum: "));
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        Files.writeString(identity, text + "checksum: %08x\n".formatted(crc.getValue()));
    }

    /// What the replicas of one name are.
    private static List<String> states(Node node, String name) {
        var states = new ArrayList<String>();
        for (var member : JSON.readTree(told(node, "members", "--json")).get("members")) {
            if (member.get("name").stringValue().equals(name)) {
                states.add(member.get("state").stringValue());
            }
        }
        return states;
    }

    @Test
    void nodesJoinByAnyAddressAndRememberTheirPeers() throws IOException {
        var ports = Ports.free(3);
        var a = new PeerAddress("a", "127.0.0.1", ports.get(0));
        var b = new PeerAddress("b", "127.0.0.1", ports.get(1));
        var c = new PeerAddress("c", "127.0.0.1", ports.get(2));
        var opened = new TreeMap<String, Node>();
        try {
            opened.put("a", Node.open(listening(a)));
            Nodes.awaitServing(opened.get("a"));
            added(opened.get("a"), "from a");
            opened.put("b", Node.open(listening(b).with(Setting.JOIN, List.of(a.place()))));
            Nodes.awaitServing(opened.get("b"));
            assertThat(elements(opened.get("b"))).containsExactly("from a");

            var joining = listening(c).with(Setting.JOIN, List.of(b.place()));
            opened.put("c", Node.open(joining));
            Nodes.awaitServing(opened.get("c"));
            added(opened.get("c"), "from c");
            for (var node : opened.values()) {
                await().atMost(LONG).until(() -> elements(node).contains("from c"));
            }
            var known = folder.resolve("c").resolve("peers");
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(known).hasContent(a + System.lineSeparator() + b));

            // The one it once joined by is gone for good.
            opened.remove("b").close();
            opened.remove("c").close();
            added(opened.get("a"), "meanwhile");
            var again = Node.open(joining);
            opened.put("c", again);
            await().atMost(LONG).until(() -> elements(again).contains("meanwhile"));
        } finally {
            opened.values().forEach(Node::close);
        }
    }

    @Test
    void aNodeWithoutPeersShowsWhereItLooks() throws IOException {
        var ports = Ports.free(2);
        var nobody = new Place("127.0.0.1", ports.get(1));
        var alone =
                listening(new PeerAddress("b", "127.0.0.1", ports.get(0)))
                        .with(Setting.JOIN, List.of(nobody));
        try (var node = Node.open(alone)) {
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(node.serving())
                                    .isEqualTo(
                                            new Serving.NotYet("waiting for a node at " + nobody)));
        }
    }

    @Test
    void aRefusedNodeShowsWhereItIsRefused() throws IOException {
        var ports = Ports.free(2);
        var first = new PeerAddress("a", "127.0.0.1", ports.get(0));
        var copy = new PeerAddress("a", "127.0.0.1", ports.get(1));
        try (var _ = Node.open(listening(first));
                var second =
                        Node.open(
                                listening(copy)
                                        .with(Setting.DATA_DIR, folder.resolve("copy"))
                                        .with(Setting.JOIN, List.of(first.place())))) {
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(second.serving())
                                    .asString()
                                    .contains(
                                            "not welcome at " + first.place(),
                                            copy + " and this node, at " + first.place(),
                                            "have one name"));
        }
    }

    private Configuration listening(PeerAddress at) {
        return Configuration.defaults()
                .with(Setting.NODE_NAME, at.name())
                .with(Setting.PEER_HOST, at.host())
                .with(Setting.PEER_PORT, at.port())
                .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                .with(Setting.DATA_DIR, folder.resolve(at.name()));
    }

    @Test
    void threeNodesConvergeOverTcp() throws IOException {
        var ports = Ports.free(3);
        var addresses = new ArrayList<PeerAddress>();
        for (var i = 0; i < 3; i++) {
            addresses.add(new PeerAddress("n" + i, "127.0.0.1", ports.get(i)));
        }
        var opened = new ArrayList<Node>();
        try {
            for (var address : addresses) {
                opened.add(
                        Node.open(
                                Configuration.defaults()
                                        .with(Setting.NODES, addresses)
                                        .with(Setting.NODE_NAME, address.name())
                                        .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                                        .with(Setting.DATA_DIR, folder.resolve(address.name()))));
            }
            opened.forEach(Nodes::awaitServing);
            opened.forEach(node -> added(node, node.configuration().get(Setting.NODE_NAME)));
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(opened)
                                    .allSatisfy(node ->
                                            assertThat(elements(node))
                                                    .containsExactly("n0", "n1", "n2")));
        } finally {
            opened.forEach(Node::close);
        }
    }

    static void wipe(Path data) throws IOException {
        try (var paths = Files.walk(data)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /// A running node may take files away meanwhile.
    private static void copy(Path from, Path to) throws IOException {
        try (var paths = Files.walk(from)) {
            for (var path : paths.toList()) {
                try {
                    Files.copy(path, to.resolve(from.relativize(path).toString()));
                } catch (NoSuchFileException _) {
                    continue;
                }
            }
        }
    }

    /// Puts the old files back into the very folder, as a disk that was set back would have them.
    private static void setBack(Path old, Path data) throws IOException {
        for (var part : List.of("log", "snapshots")) {
            wipe(data.resolve(part));
            copy(old.resolve(part), data.resolve(part));
        }
    }
}
