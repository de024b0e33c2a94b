package io.minidote.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing outside its scope is in the traffic, on the disk or in the heap of an edge's process.
@Tag("slow")
class EdgeSecretsTest {

    private static final String FOREIGN = "foreign-marker";

    /// It shows that each search can find a marker.
    private static final String OWN = "own-marker";

    private static final String GRANTS =
            "shop write own:* channel own:* user till; other write %s:*".formatted(FOREIGN);

    @TempDir private Path folder;

    @Test
    void markersOfForeignKeysUsersAndSessionsStayAtTheHub() throws Exception {
        var ports = FreePorts.find(3);
        var place = LocalCluster.place(folder, "shop", ports.get(1), ports.get(2));
        var dump = folder.resolve("heap.hprof");
        try (var line = new Forwarder(ports.get(0));
                var node = hub(ports.get(0), line);
                var hub = Peer.at(node.port());
                var subscriber = node.connect()) {
            line.replies = new ByteArrayOutputStream();
            subscriber.call("SUBSCRIBE", FOREIGN);
            writeSecrets(node, "before");
            var arguments =
                    List.of(
                            "--node-role=edge",
                            "--nodes",
                            "a@127.0.0.1:" + line.port(),
                            "--log-segment-bytes=17MiB");
            var process = NodeProcess.start(place, Surroundings.USUAL, 50, arguments);
            try {
                process.awaitServing(Duration.ofMinutes(2));
                writeSecrets(node, "after");
                try (var edge = Peer.at(place.redisPort())) {
                    Peer.until(() -> edge.run("EXISTS own:before own:after").number() == 2);
                    assertThat(edge.run("SET own:sale 1;WAIT 1 30000").number()).isOne();
                    assertThat(edge.run("MINIDOTE.ADMIN verify").text())
                            .startsWith("all members agree");
                }
                assertThat(hub.run("GET own:sale").text()).isEqualTo("1");
                Heap.dump(process.pid(), dump);
            } finally {
                process.stop(Duration.ofMinutes(1));
            }

            assertHasOnlyOwn("traffic", List.of(line.replies.toString(ISO_8859_1)));
        }
        assertHasOnlyOwn("heap", List.of(text(dump)));
        try (var files = Files.walk(place.data())) {
            assertHasOnlyOwn(
                    "disk", files.filter(Files::isRegularFile).map(EdgeSecretsTest::text).toList());
        }
    }

    /// On a busy machine the edge would count as distant, and compression would hide the markers.
    private NodeInTest hub(int port, Forwarder line) throws IOException {
        return NodeInTest.serving(
                folder.resolve("a"),
                Map.of(
                        "node.name",
                        "a",
                        "found",
                        "true",
                        "peer.port",
                        "" + port,
                        "peer.advertise",
                        "127.0.0.1:" + line.port(),
                        "peer.compression",
                        "off",
                        "edge.grants",
                        GRANTS));
    }

    /// The last request also writes a key in scope.
    private static void writeSecrets(NodeInTest hub, String round) throws IOException {
        var name = FOREIGN + ":" + round;
        var library =
                "#!lua name=%s\nredis.register_function('%<s', function() return '%s' end)"
                        .formatted(round, name);
        try (var connection = hub.connect()) {
            for (var request :
                    List.of(
                            List.of("HSET", "session:" + name, "user", name),
                            List.of("PEXPIRE", "session:" + name, "600000"),
                            List.of("ACL", "SETUSER", name, "on", ">" + name, "~*"),
                            List.of("FUNCTION", "LOAD", library),
                            List.of("SCRIPT", "LOAD", "return '%s'".formatted(name)),
                            List.of("FT.CREATE", name, "PREFIX", "1", name, "SCHEMA", name, "TEXT"),
                            List.of("MINIDOTE.ADMIN", "grant", "set", "third", "write", name),
                            List.of("PUBLISH", FOREIGN, name),
                            List.of("MSET", name, name, "own:" + round, OWN))) {
                assertThat(connection.call(request.toArray(String[]::new)))
                        .as("%s", request)
                        .isNotInstanceOf(Reply.Failure.class);
            }
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void assertHasOnlyOwn(String where, List<String> texts) {
        assertThat(texts.stream().anyMatch(text -> text.contains(OWN)))
                .as("own marker: %s", where)
                .isTrue();
        for (var text : texts) {
            var at = text.indexOf(FOREIGN);
            assertThat(at < 0 ? "" : text.substring(Math.max(0, at - 60), at + FOREIGN.length()))
                    .as(where)
                    .isEmpty();
        }
    }
}
