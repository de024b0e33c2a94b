package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.cli.server.Server;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The doors of an edge with a scope. Words are separated by `|`.
@Tag("slow")
class ScopedEdgeTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SCOPE = "write own:*, read product:*, channel own:*";

    @TempDir private static Path folder;

    private static String nodes;
    private static int httpPort;
    private static Server hub;
    private static Server edge;

    @BeforeAll
    static void start() throws IOException {
        var ports = FreePorts.find(2);
        nodes = "a@127.0.0.1:" + ports.get(0);
        httpPort = ports.get(1);
        hub =
                serve(
                        "a",
                        Map.of(
                                "found",
                                "true",
                                "peer.port",
                                "" + ports.get(0),
                                "strong.keys",
                                "0/own:lock*"));
        await().atMost(PATIENCE)
                .until(() -> !(call(hub, "SET|other:1|secret") instanceof Reply.Failure));
        call(hub, "SET|product:tea|3");
        edge = serve("x", Map.of("node.role", "edge", "nodes", nodes, "http.port", "" + httpPort));
        await().atMost(PATIENCE)
                .until(() -> call(edge, "MINIDOTE.ADMIN|status").text().contains("grant set x"));
        assertThat(
                        grant(
                                        "set",
                                        "x",
                                        "--write",
                                        "own:*",
                                        "--read",
                                        "product:*",
                                        "--channel",
                                        "own:*")
                                .out())
                .contains("x: " + SCOPE);
        awaitValue(edge, "product:tea", "3");
        await().atMost(PATIENCE)
                .until(() -> !(call(edge, "SET|own:lock0|1") instanceof Reply.Failure));
    }

    @AfterAll
    static void stop() {
        edge.close();
        hub.close();
    }

    private static Server serve(String name, Map<String, String> more) throws IOException {
        var settings = new TreeMap<>(more);
        settings.put("node.name", name);
        settings.put("redis.port", "0");
        settings.put("data.dir", folder.resolve(name).toString());
        return Server.open(Configuration.load(folder, Optional.empty(), Map.of(), settings));
    }

    private static Said grant(String... words) {
        var at = Stream.of("grant", "--at", "" + hub.redis().getPort());
        return Said.by(Stream.concat(at, Stream.of(words)).toArray(String[]::new));
    }

    private static void awaitValue(Server at, String key, String value) {
        await().atMost(PATIENCE).until(() -> call(at, "GET|" + key).equals(new Reply.Text(value)));
    }

    /// The first error, or else the reply to the last request.
    private static Reply call(Server server, String... requests) throws IOException {
        try (var connection =
                RespConnection.open(
                        "127.0.0.1", server.redis().getPort(), PATIENCE, Optional.empty(), false)) {
            Reply reply = null;
            for (var i = 0; i < requests.length && !(reply instanceof Reply.Failure); i++) {
                reply = connection.call(requests[i].split("\\|", -1));
            }
            return reply;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET|other:1",
                "MGET|own:1|other:1",
                "SET|other:1|x",
                "SET|product:tea|0",
                "DEL|product:tea",
                "EXPIRE|product:tea|1",
                "RENAME|product:tea|own:tea",
                "COPY|other:1|own:copy",
                "COPY|product:tea|own:copy|DB|1",
                "SET|own:moved|1;MOVE|own:moved|1",
                "SELECT|1;GET|own:1",
                "BLPOP|other:jobs|1",
                "WATCH|other:1",
                "MINIDOTE.WATCH|KEY|0|other:1",
                "SADD|own:ids|1;SORT|own:ids|BY|other:*",
                "SADD|own:ids|1;SORT_RO|own:ids|GET|#|GET|other:*->name",
                "MULTI;SET|own:never|1;GET|other:1;EXEC",
                "MULTI;SET|own:never|1;SET|product:tea|0;EXEC",
                "EVAL|redis.call('set', 'own:never', 1) return redis.call('set', 'product:tea', 0)|0",
                "EVAL|return redis.call('get', 'other:1')|0",
                "EVAL_RO|return redis.call('get', 'other:1')|0",
                "EVAL|redis.call('incr', 'own:lock1') return redis.call('get', 'other:1')|0",
                "EVAL|redis.call('incr', 'own:lock1') return redis.call('keys', '*')|0",
                "MULTI;INCR|own:lock1;KEYS|*;EXEC",
                "MULTI;INCR|own:lock1;SET|product:tea|0;EXEC",
                "FCALL|price|0",
                "PUBLISH|news|x",
                "SUBSCRIBE|news",
                "MINIDOTE.READ|0|string|other:1",
                "MINIDOTE.LIMIT|other:limit|5|1000",
                "MINIDOTE.LIMIT|product:limit|5|1000"
            })
    void foreignDataIsRefusedWithTheScope(String requests) throws IOException {
        assertThat(call(edge, requests.split(";", -1)))
                .isInstanceOf(Reply.Failure.class)
                .asString()
                .contains("outside the scope of this edge (" + SCOPE + ")");
        assertThat(call(edge, "EXISTS|own:never|own:copy")).isEqualTo(new Reply.Number(0));
        assertThat(call(edge, "GET|product:tea").text()).isEqualTo("3");
    }

    @Test
    void ownDataWorksThroughTheUplink() throws IOException {
        assertThat(call(edge, "COPY|product:tea|own:tea")).isEqualTo(new Reply.Number(1));
        assertThat(call(edge, "SADD|own:names|product:tea", "SORT|own:names|ALPHA|GET|*"))
                .isEqualTo(new Reply.Many(List.of(new Reply.Text("3"))));
        assertThat(call(edge, "SET|own:lock2|x|NX").text()).isEqualTo("OK");
        assertThat(
                        call(
                                edge,
                                "EVAL|return redis.call('incrby', 'own:lock3', redis.call('get', 'product:tea'))|0"))
                .isEqualTo(new Reply.Number(3));
        assertThat(call(edge, "PUBLISH|own:news|x")).isInstanceOf(Reply.Number.class);
        await().atMost(PATIENCE)
                .until(() ->
                        call(edge, "MINIDOTE.LIMIT|own:limit|1000|3600000")
                                        instanceof Reply.Many(var parts)
                                && parts.getFirst().number() == 1);
        awaitValue(hub, "own:tea", "3");
        awaitValue(hub, "own:lock2", "x");
    }

    @Test
    void strongWritesFindOnlyTheScriptsOfTheEdge() throws IOException {
        var foreign = call(hub, "SCRIPT|LOAD|return 'secret'").text();
        var own = call(edge, "SCRIPT|LOAD|return redis.call('incr', KEYS[1])").text();
        var later = "return 'loaded in the transaction'";
        var ofLater = call(hub, "SCRIPT|LOAD|" + later).text();

        assertThat(call(edge, "EVALSHA|" + own + "|1|own:lock4")).isEqualTo(new Reply.Number(1));
        assertThat(call(edge, "EVALSHA|" + foreign + "|1|own:lock4"))
                .asString()
                .contains("NOSCRIPT");
        var replies =
                call(
                        edge,
                        "MULTI",
                        "INCR|own:lock4",
                        "SCRIPT|EXISTS|" + foreign + "|" + own,
                        "SCRIPT|SHOW|" + foreign,
                        "EVALSHA_RO|" + foreign + "|0",
                        "SCRIPT|LOAD|" + later,
                        "EVALSHA|" + ofLater + "|0",
                        "EXEC");
        assertThat(replies).asString().contains("loaded in the").doesNotContain("secret");
        assertThat(((Reply.Many) replies).replies().get(1))
                .isEqualTo(new Reply.Many(List.of(new Reply.Number(0), new Reply.Number(1))));
    }

    @Test
    void defaultUserOfTheHubsDoesNotLimitStrongWrites() throws IOException {
        call(hub, "ACL|SETUSER|default|-append");
        try {
            assertThat(call(hub, "APPEND|own:lock5|x")).asString().contains("NOPERM");
            assertThat(call(edge, "APPEND|own:lock5|x")).isEqualTo(new Reply.Number(1));
        } finally {
            call(hub, "ACL|SETUSER|default|+@all");
        }
    }

    @Test
    void httpAndJavaAreRefusedToo() throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            for (var path : List.of("objects/0/string/other:1", "keys/0/other:1")) {
                var uri = URI.create("http://127.0.0.1:%d/v1/%s".formatted(httpPort, path));
                assertThat(
                                http.send(
                                                HttpRequest.newBuilder(uri).build(),
                                                BodyHandlers.ofString())
                                        .body())
                        .contains(SCOPE);
            }
        }
        var db = Minidote.over(edge.node());
        db.counter("0", "own:sales").increment(1);
        assertThatThrownBy(() -> db.counter("0", "other:sales").value())
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining(SCOPE);
        assertThatThrownBy(() -> db.counter("0", "product:sales").increment(1))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining(SCOPE);
    }

    @Test
    void statusAndGrantShowTheScope() throws IOException {
        for (var node : List.of(hub, edge)) {
            assertThat(call(node, "MINIDOTE.ADMIN|status").text()).contains("x: " + SCOPE);
        }
        assertThat(grant("list").out()).contains("x: " + SCOPE + " (a member)");
        assertThat(grant("show", "nobody").err()).contains("nobody has no grant");
        assertThat(grant("set", "x").err()).contains("needs a scope");
        assertThat(grant("set", "x", "--read", "a*b").err()).contains("'a*b' is no pattern");
    }

    @Test
    void verifyAtTheOnlyHubSucceedsAndNamesWhatItLeavesOut() {
        var at = "--at=" + hub.redis().getPort();
        var said = Said.by("verify", at);

        assertThat(said.exitCode()).as(said.toString()).isZero();
        assertThat(said.out())
                .startsWith("no other hub to compare with; 0 keys compared; without ")
                .contains("run minidote verify there");
        assertThat(Said.by("verify", "--json", at).exitCode()).isZero();
    }

    @Test
    void backupOfTheEdgeNeverStandsForAllData() throws IOException {
        var file = folder.resolve("edge.backup").toString();
        var atHub = "--at=" + hub.redis().getPort();
        call(edge, "SET|own:saved|1");
        awaitValue(hub, "own:saved", "1");
        var saved = Said.by("backup", "--at=" + edge.redis().getPort(), file);

        for (var flag : List.of("--flush", "--edges")) {
            var refused = Said.by("restore", flag, atHub, file);
            assertThat(refused.exitCode()).as(refused.toString()).isOne();
            assertThat(refused.err()).contains("nothing was changed", "without " + flag);
        }
        assertThat(call(hub, "GET|other:1").text()).isEqualTo("secret");
        assertThat(saved.err()).contains(SCOPE);

        call(hub, "SET|own:saved|2");
        assertThat(Said.by("restore", "--match", "own:saved", atHub, file).exitCode()).isZero();
        assertThat(call(hub, "GET|own:saved").text()).isEqualTo("1");
        var whole = folder.resolve("hub.backup").toString();
        assertThat(Said.by("backup", atHub, whole).exitCode()).isZero();
        assertThat(Said.by("restore", "--check", "--flush", atHub, whole).err())
                .doesNotContain("scope");
    }

    @Test
    void edgeWithANarrowerGrantJoinsAgainAndErasesItsOldData() throws IOException {
        grant("set", "y", "--all");
        try (var wide = serve("y", Map.of("node.role", "edge", "nodes", nodes))) {
            awaitValue(wide, "other:1", "secret");
            call(wide, "SET|other:2|unsent");
            assertThat(grant("set", "y", "--write", "y:*").out())
                    .contains("until then it has: all");

            await().atMost(PATIENCE).until(() -> grant("show", "y").out().contains("(a member)"));
            await().atMost(PATIENCE)
                    .until(() -> !(call(wide, "SET|y:1|new") instanceof Reply.Failure));
            awaitValue(hub, "y:1", "new");
            awaitValue(hub, "other:2", "unsent");
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> {
                        try (var paths = Files.walk(folder.resolve("y/aside"))) {
                            return paths.noneMatch(
                                    it -> it.endsWith("log") || it.endsWith("snapshots"));
                        }
                    });
            assertThat(call(wide, "MINIDOTE.ADMIN|leave").text()).contains("has left");
        }
        assertThat(grant("show", "y").err()).contains("y has no grant");
    }
}
