package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.node.Node;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A stop, a leave, a pause and WRITES OFF follow all requests that the node has accepted.
@Tag("slow")
@Timeout(120)
class BusyWriterTest {
    private static final Reply OK = new Reply.Text("OK");

    /// Takes `ARGV[1]` seconds.
    private static final String SPIN =
            "local t = os.clock() while os.clock() - t < tonumber(ARGV[1]) do end";

    private static final String COUNT = SPIN + " return redis.call('INCR', KEYS[1])";

    /// The value of [#sendLate] takes about a second, and no wait is near its limit.
    private static final Map<String, String> SLOW_LINK =
            Map.of(
                    "peer.max-rate",
                    "2 Mbit/s",
                    "connect.barrier",
                    "off",
                    "shutdown.timeout",
                    "60s");

    @TempDir private Path folder;

    private static void sendScripts(RespConnection client, String key, int count)
            throws IOException {
        for (var i = 0; i < count; i++) {
            client.send("EVAL", COUNT, "1", key, "0.03");
        }
    }

    private static void receiveCounts(RespConnection client, int count) throws IOException {
        for (var n = 1; n <= count; n++) {
            assertThat(client.receive()).isEqualTo(new Reply.Number(n));
        }
    }

    /// Sets `k` behind a value that occupies the link.
    private static void sendLate(RespConnection client) throws IOException {
        var noise = new byte[250_000];
        new Random(1).nextBytes(noise);
        client.send("SET", "noise", HexFormat.of().formatHex(noise));
        client.send("SET", "k", "new");
    }

    /// Ends a pipeline with a read, and returns when the node has accepted all of it.
    private static void awaitAccepted(RespConnection client, RespConnection other)
            throws IOException {
        client.send("STRLEN", "k");
        client.flush();
        eventually(() -> assertThat(other.call("CLIENT", "LIST").text()).contains("cmd=strlen"));
    }

    private static void awaitKey(RespConnection client, String key) {
        eventually(() -> assertThat(client.call("EXISTS", key).number()).isOne());
    }

    /// Queues increments of `java` that each occupy the writer without using the processor.
    private static List<CompletableFuture<Response>> occupy(Node node, int count) {
        var key = new Key<>(Bytes.of("0"), Bytes.of("java"), StringValue.TYPE);
        var increment =
                Change.all(List.of(new Change<>(key, new StringValue.Operation.Increment(1))));
        var responses = new ArrayList<CompletableFuture<Response>>();
        for (var i = 0; i < count; i++) {
            responses.add(new CompletableFuture<>());
            node.update(
                    VectorClock.EMPTY,
                    Instant.now().plusSeconds(60),
                    writing -> {
                        LockSupport.parkNanos(Duration.ofMillis(30).toNanos());
                        return increment.on(writing);
                    },
                    responses.getLast()::complete);
        }
        node.flush();
        return responses;
    }

    @Test
    void aStopHandsOverTheRestOfAPipeline() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, SLOW_LINK);
                var client = nodes.connect(0, 0);
                var other = nodes.connect(0, 0);
                var atB = nodes.connect(0, 1)) {
            sendScripts(client, "n", 50);
            sendLate(client);
            awaitAccepted(client, other);
            var stop = CompletableFuture.runAsync(() -> nodes.stop(0, 0));

            receiveCounts(client, 50);
            assertThat(List.of(client.receive(), client.receive())).containsOnly(OK);
            assertThat(client.receive().number()).isEqualTo(3);
            assertThatThrownBy(client::receive).isInstanceOf(IOException.class);
            assertThat(atB.call("GET", "k")).isEqualTo(new Reply.Text("new"));
            stop.join();
        }
    }

    @Test
    void aLoneNodeRunsItsAcceptedScriptsBeforeItStops() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 1, Map.of("shutdown.timeout", "60s"))) {
            CompletableFuture<Void> stop;
            try (var client = nodes.connect(0, 0);
                    var other = nodes.connect(0, 0)) {
                var release = new CompletableFuture<Intent.Outcome>();
                var node = nodes.node(0, 0);
                var deadline = Instant.now().plusSeconds(60);
                node.update(VectorClock.EMPTY, deadline, _ -> release.join(), _ -> {});
                node.flush();
                sendScripts(client, "n", 1);
                awaitAccepted(client, other);
                var _ = release.completeOnTimeout(Intent.Outcome.DROPPED, 2, TimeUnit.SECONDS);
                stop = CompletableFuture.runAsync(() -> nodes.stop(0, 0));

                receiveCounts(client, 1);
            }
            stop.join();
        }
    }

    @Test
    void aDrainEndsALongScriptAndRunsTheRequestsBehindIt() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of("shutdown.timeout", "2s"));
                var client = nodes.connect(0, 0);
                var other = nodes.connect(0, 0)) {
            client.send("EVAL", SPIN, "0", "100");
            client.send("SET", "k", "new");
            client.flush();
            other.call("CONFIG", "SET", "lua-time-limit", "1").orFail();
            eventually(() -> assertThat(other.call("DEL", "x").failsWith("BUSY")).isTrue());
            nodes.node(0, 0).drain();

            assertThat(client.receive().toString()).contains("the node stops");
            assertThat(client.receive()).isEqualTo(OK);
        }
    }

    @Test
    void aDrainThatLeavesRequestsBehindIsCounted() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of("shutdown.timeout", "2s"))) {
            var node = nodes.node(0, 0);
            var responses = occupy(node, 200);
            nodes.stop(0, 0);

            assertThat(node.failover().expired().get("drain")).isPositive();
            assertThat(responses)
                    .map(CompletableFuture::join)
                    .hasOnlyElementsOfTypes(Response.Updated.class, Response.Stopped.class);
        }
    }

    @Test
    void aLeaveFollowsTheAcceptedRequests() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of("shutdown.timeout", "60s"))) {
            var responses = occupy(nodes.node(0, 0), 20);
            var left = new CompletableFuture<Response>();
            try (var client = nodes.connect(0, 0);
                    var other = nodes.connect(0, 0)) {
                sendScripts(client, "n", 45);
                client.flush();
                awaitKey(other, "n");
                nodes.node(0, 0).leave(Instant.now().plusSeconds(60), left::complete);
                receiveCounts(client, 45);
            }
            assertThat(left.join()).isInstanceOf(Response.Left.class);
            assertThat(responses)
                    .map(CompletableFuture::join)
                    .hasOnlyElementsOfType(Response.Updated.class);
            assertThat(nodes.call(0, 1, "GET", "n").text()).isEqualTo("45");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT PAUSE 60000 WRITE",
                "MULTI,CLIENT PAUSE 60000 WRITE,EXEC",
                "MINIDOTE.WRITES OFF"
            })
    void noAcceptedWriteRunsAfterTheReplyOrIsRefused(String commands) throws IOException {
        try (var node = NodeInTest.serving(folder.resolve("data"), Map.of());
                var first = node.connect();
                var second = node.connect();
                var operator = node.connect()) {
            var library =
                    "#!lua name=lib\nredis.register_function('count', function(KEYS, ARGV) %s end)"
                            .formatted(COUNT);
            operator.call("FUNCTION", "LOAD", library).orFail();
            sendScripts(first, "a", 8);
            first.send("MULTI");
            first.send("INCR", "a");
            first.send("EXEC");
            for (var i = 0; i < 8; i++) {
                second.send("FCALL", "count", "1", "b", "0.03");
            }
            first.flush();
            second.flush();
            awaitKey(operator, "a");
            awaitKey(operator, "b");
            var _ = occupy(node.server().node(), 20);

            for (var command : commands.split(",", -1)) {
                operator.call(command.split(" ", -1)).orFail();
            }
            assertThat(operator.call("MGET", "a", "b", "java").texts())
                    .containsExactly("9", "8", "20");
        }
    }

    @Test
    void aPauseFollowsAFlushAndBeginsWithItsReply() throws IOException {
        try (var node = NodeInTest.serving(folder.resolve("data"), Map.of());
                var client = node.connect();
                var operator = node.connect()) {
            sendScripts(client, "n", 15);
            client.send("FLUSHALL");
            client.send("SET", "later", "1");
            client.flush();
            awaitKey(operator, "n");
            operator.call("CLIENT", "PAUSE", "60000", "WRITE").orFail();
            assertThat(operator.call("DBSIZE").number()).isZero();
            operator.call("CLIENT", "UNPAUSE").orFail();
            awaitKey(operator, "later");

            var last = occupy(node.server().node(), 20).getLast().thenApply(_ -> System.nanoTime());
            operator.call("CLIENT", "PAUSE", "300", "WRITE").orFail();
            operator.call("SET", "k", "v").orFail();
            assertThat(Duration.ofNanos(System.nanoTime() - last.join()))
                    .isGreaterThan(Duration.ofMillis(290));
        }
    }

    @Test
    void aPauseCoversStrongPipelinesAndBlockedCommands() throws IOException {
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of());
                var client = nodes.connect(0, 1);
                var blocked = nodes.connect(0, 1);
                var strongBlocked = nodes.connect(0, 1);
                var operator = nodes.connect(0, 1)) {
            nodes.call(0, 0, "MINIDOTE.ADMIN", "strong", "add", "lock:*", "--timeout", "60s")
                    .orFail();
            eventually(() -> assertThat(operator.call("SET", "lock:x", "1")).isEqualTo(OK));
            blocked.send("BLPOP", "jobs", "0");
            blocked.flush();
            strongBlocked.send("BLPOP", "lock:jobs", "0");
            strongBlocked.flush();
            eventually(() ->
                    assertThat(operator.call("INFO", "clients").text())
                            .contains("blocked_clients:2"));
            for (var i = 0; i < 8; i++) {
                sendScripts(client, "lock:n", 1);
                client.send("INCR", "{lock:n}");
            }
            client.flush();
            awaitKey(operator, "lock:n");
            operator.call("CLIENT", "PAUSE", "60000", "WRITE").orFail();
            assertThat(operator.call("MGET", "lock:n", "{lock:n}").texts()).containsOnly("8");

            for (var key : List.of("jobs", "lock:jobs")) {
                nodes.call(0, 0, "RPUSH", key, "job").orFail();
            }
            nodes.call(0, 0, "SET", "pushed", "1").orFail();
            awaitKey(operator, "pushed");
            operator.call("CLIENT", "PAUSE", "60000", "WRITE").orFail();
            assertThat(operator.call("LLEN", "jobs").number()).isOne();
            assertThat(operator.call("LLEN", "lock:jobs").number()).isOne();
            nodes.call(0, 0, "XADD", "lock:s", "1-1", "f", "v").orFail();
            assertThat(operator.call("XREAD", "BLOCK", "0", "STREAMS", "lock:s", "0").toString())
                    .contains("1-1");
            operator.call("CLIENT", "UNPAUSE").orFail();
            assertThat(blocked.receive().texts()).containsExactly("jobs", "job");
            assertThat(strongBlocked.receive().texts()).containsExactly("lock:jobs", "job");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsBehindTheirOwnBusyScriptWaitTheirTurn(boolean isTransaction) throws IOException {
        try (var node = NodeInTest.serving(folder.resolve("data"), Map.of());
                var client = node.connect();
                var other = node.connect()) {
            other.call("CONFIG", "SET", "lua-time-limit", "200").orFail();
            if (isTransaction) {
                client.call("MULTI").orFail();
                client.call("EVAL", SPIN, "0", "100").orFail();
                client.send("EXEC");
            } else {
                client.send("EVAL", SPIN, "0", "100");
            }
            client.flush();
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            client.send("INCR", "x");
            client.send("GET", "x");
            client.flush();
            eventually(() -> assertThat(other.call("DEL", "y").failsWith("BUSY")).isTrue());
            client.send("INCR", "x");
            client.send("GET", "x");
            client.flush();
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            other.call("SCRIPT", "KILL").orFail();

            assertThat(client.receive().toString()).contains("killed");
            for (var n = 1; n <= 2; n++) {
                assertThat(client.receive()).isEqualTo(new Reply.Number(n));
                assertThat(client.receive()).isEqualTo(new Reply.Text("" + n));
            }
        }
    }
}
