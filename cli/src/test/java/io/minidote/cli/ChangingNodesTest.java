package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.SlowLinks;
import io.minidote.local.Surroundings;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients without a clock move between two nodes. The line between the nodes is slow, and the
/// clients are faster than their writes.
@Tag("slow")
class ChangingNodesTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int BYTES_PER_SECOND = 200_000;
    private static final Reply OK = new Reply.Text("OK");

    @TempDir private Path folder;
    private final SlowLinks line = new SlowLinks(Duration.ofMillis(20), BYTES_PER_SECOND);
    private final Random random = new Random(1);
    private final List<NodeInTest> nodes = new ArrayList<>();
    private List<Integer> ports = List.of();
    private String members = "";

    @BeforeEach
    void choosePorts() throws IOException {
        ports = FreePorts.find(5);
        members =
                "n0@127.0.0.1:%d,n1@127.0.0.1:%d"
                        .formatted(line.to(ports.get(0)), line.to(ports.get(1)));
    }

    @AfterEach
    void stop() throws IOException {
        nodes.forEach(NodeInTest::close);
        line.close();
    }

    private NodeInTest start(int index) throws IOException {
        return start(index, Map.of());
    }

    private NodeInTest start(int index, Map<String, String> further) throws IOException {
        var settings =
                Map.of(
                        "node.name",
                        "n" + index,
                        "nodes",
                        members,
                        "peer.port",
                        "" + ports.get(index),
                        "http.port",
                        "" + ports.get(2 + index),
                        "found",
                        "" + (index == 0),
                        "shutdown.timeout",
                        "2 min",
                        "connect.hand-back",
                        "true");
        var all = new TreeMap<>(settings);
        all.putAll(further);
        nodes.add(NodeInTest.serving(folder.resolve("n" + index), all));
        return nodes.getLast();
    }

    /// Writes a key behind a backlog of a second.
    private void setLate(RespConnection client, String key, String value) throws IOException {
        var noise = new byte[BYTES_PER_SECOND];
        random.nextBytes(noise);
        assertThat(client.call("SET", "noise", HexFormat.of().formatHex(noise))).isEqualTo(OK);
        assertThat(client.call("SET", key, value)).isEqualTo(OK);
    }

    /// Increments until the connection ends, and returns the last reply.
    private static long count(RespConnection client, String key) {
        var last = 0L;
        var until = Instant.now().plus(SOON);
        try (client) {
            while (Instant.now().isBefore(until)) {
                last = client.call("INCR", key).number();
                assertThat(client.call("BLPOP", "nothing", "0.01"))
                        .isNotInstanceOf(Reply.Failure.class);
            }
            throw new AssertionError("the connection stays open");
        } catch (IOException _) {
            return last;
        }
    }

    private static Reply ask(NodeInTest node, String... words) throws IOException {
        try (var client = node.connect()) {
            return client.call(words);
        }
    }

    private HttpResponse<String> get(int index, String path) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var uri = URI.create("http://127.0.0.1:" + ports.get(2 + index) + path);
            return http.send(
                    HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void aClientLeavesARestartingNodeAndIsHandedBack() throws Exception {
        var far = start(0);
        var near = start(1);
        var client = near.connect();
        setLate(client, "count", "0");
        var stopping = Thread.ofPlatform().start(near::close);
        var counted = count(client, "count");
        assertThat(ask(far, "GET", "count").text()).isEqualTo("" + counted);
        stopping.join();

        try (var moved = far.connect();
                var tool = far.connect();
                var queueing = far.connect()) {
            setLate(tool, "missed", "1");
            tool.call("MINIDOTE.ADMIN", "members");
            queueing.call("MULTI");
            queueing.call("INCR", "queued");
            var back = start(1);
            assertThat(ask(back, "DEL", "missed").number()).isEqualTo(1);

            counted = count(moved, "count");
            assertThat(get(1, "/v1/objects/0/string/count").body()).contains("\"" + counted + "\"");
            assertThat(queueing.call("EXEC").many()).hasSize(1);
            assertThatIOException().isThrownBy(queueing::receive);
            assertThat(tool.call("SET", "stays", "1")).isEqualTo(OK);
            assertThat(ask(back, "EXISTS", "stays").number()).isEqualTo(1);
            assertThat(get(1, "/metrics").body())
                    .contains("minidote_failover_waits_expired_total{wait=\"catch-up\"} 0");
        }
    }

    @Test
    void aLeavingNodeHoldsItsClientsInsteadOfRefusingThem() throws Exception {
        var staying = start(0);
        var leaving = start(1);
        try (var client = leaving.connect();
                var operator = leaving.connect()) {
            setLate(client, "count", "0");
            operator.send("MINIDOTE.ADMIN", "leave");
            operator.flush();
            var counted = count(client, "count");
            assertThat(ask(staying, "GET", "count").text()).isEqualTo("" + counted);
            assertThat(operator.receive().text()).contains("has left");
            var late = get(1, "/v1/objects/0/string/count");
            assertThat(late.statusCode()).isEqualTo(503);
            assertThat(late.body()).contains("has not run this request");
        }
    }

    @Test
    void anEmbeddedNodeHandsOverAndCatchesUp() throws Exception {
        var other = start(0);
        var settings =
                Map.of(
                        "node.name",
                        "n1",
                        "nodes",
                        members,
                        "peer.port",
                        "" + ports.get(1),
                        "data.dir",
                        "" + folder.resolve("n1"),
                        "shutdown.timeout",
                        "2 min",
                        "session.timeout",
                        "2 min");
        var configuration =
                Configuration.load(folder, Optional.empty(), Map.of(), new TreeMap<>(settings));
        var key = new Key<>(Bytes.of("0"), Bytes.of("missed"), StringValue.TYPE);
        VectorClock written;
        try (var embedded = Minidote.open(configuration)) {
            embedded.awaitServing(SOON);
            embedded.counter("shop", "visits").increment(1);
            written = embedded.node().view().clock();
        }
        assertThat(other.server().node().view().clock().covers(written)).isTrue();
        try (var client = other.connect()) {
            setLate(client, "missed", "1");
        }
        try (var embedded = Minidote.open(configuration)) {
            assertThat(embedded.read(key).value())
                    .isEqualTo(other.server().node().view().read(key).value());
        }
    }

    /// Sends a Redis command to the HTTP port of n1.
    private CompletableFuture<HttpResponse<String>> command(HttpClient http, String line) {
        var uri = URI.create("http://127.0.0.1:%d/v1/commands".formatted(ports.get(3)));
        var body = HttpRequest.BodyPublishers.ofString(body(line));
        return http.sendAsync(
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .timeout(SOON)
                        .POST(body)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /// Sends a request for each command at once. The last one ends the connection.
    private static void post(Socket http, String first, String last) throws IOException {
        var form =
                "POST /v1/commands HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n%sContent-Length: %d\r\n\r\n%s";
        var text =
                form.formatted("", body(first).length(), body(first))
                        + form.formatted("Connection: close\r\n", body(last).length(), body(last));
        http.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String body(String command) {
        return "{\"commands\":[\"%s\"]}".formatted(command);
    }

    @Test
    void aFrozenNodeCatchesUpAndRunsNoWriteThatWasRepeatedElsewhere() throws Exception {
        var other = start(0);
        var place =
                LocalCluster.place(folder, "n1", ports.get(4), ports.get(1)).withHttp(ports.get(3));
        var frozen =
                NodeProcess.start(
                        place,
                        Surroundings.USUAL,
                        4,
                        List.of("--nodes", members, NodeProcess.NOT_NEAR));
        try {
            frozen.awaitServing(SOON);
            try (var writer = frozen.connect(SOON);
                    var reader = frozen.connect(SOON);
                    var http = HttpClient.newHttpClient();
                    var pipeline = new Socket(InetAddress.getLoopbackAddress(), ports.get(3))) {
                assertThat(command(http, "SET key first").join().statusCode()).isEqualTo(200);
                pipeline.setSoTimeout((int) SOON.toMillis());
                writer.call("SET", "key", "first");
                reader.call("GET", "key");
                Operator.signal("STOP", frozen);
                writer.send("SET", "key", "second");
                writer.flush();
                try (var impatient = frozen.connect(SOON)) {
                    impatient.send("SET", "key", "third");
                    impatient.flush();
                }
                var httpWrite = command(http, "SET key fourth");
                var httpRead = command(http, "EXISTS key");
                post(pipeline, "XREAD BLOCK 1500 STREAMS none $", "SET key fifth");
                Thread.sleep(3_500); // the length of the freeze
                try (var moved = other.connect()) {
                    setLate(moved, "key", "last");
                }
                reader.send("GET", "key");
                reader.flush();
                Operator.signal("CONT", frozen);
                assertThat(reader.receive().text()).isEqualTo("last");
                assertThatIOException().isThrownBy(writer::receive);
                assertThat(httpWrite.join().body()).contains("was frozen, and has not run");
                assertThat(httpRead.join().body()).contains("\"integer\":1");
                assertThat(pipeline.getInputStream().readAllBytes())
                        .asString()
                        .containsOnlyOnce("HTTP/1.1");
                assertThat(reader.call("GETDEL", "key").text()).isEqualTo("last");
            }
        } finally {
            frozen.kill();
        }
    }
}
