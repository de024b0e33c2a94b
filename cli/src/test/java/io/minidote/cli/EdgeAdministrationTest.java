package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The clients of an edge work with data, and administer nothing. Words are separated by `|`.
@Tag("slow")
class EdgeAdministrationTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String LIBRARY =
            "#!lua name=%s\nredis.register_function('%<s', function() return 7 end)";

    @TempDir private static Path folder;

    private static Server hub;
    private static Server edge;

    @BeforeAll
    static void start() throws IOException {
        var ports = FreePorts.find(2);
        var nodes = "a@127.0.0.1:" + ports.get(0);
        hub = serve("a", ports.get(0), Map.of("found", "true", "edge.grants", "x all"));
        awaitServing(hub);
        var settings = new TreeMap<>(Map.of("node.role", "edge", "nodes", nodes));
        try (var first = serve("x", ports.get(1), settings)) {
            awaitServing(first);
        }
        settings.put("limit.transaction", "64 KiB");
        edge = serve("x", ports.get(1), settings);
        awaitServing(edge);
        call(hub, "SET|kept|1");
        call(hub, "ACL|SETUSER|clerk|on|nopass|~*|+@all");
        call(hub, "FUNCTION|LOAD|" + LIBRARY.formatted("price"));
        call(hub, "FT.CREATE|products|SCHEMA|name|TEXT");
        call(hub, "SET|last|1");
        await().atMost(PATIENCE).until(() -> call(edge, "EXISTS|last").equals(new Reply.Number(1)));
    }

    @AfterAll
    static void stop() {
        edge.close();
        hub.close();
    }

    private static Server serve(String name, int port, Map<String, String> more)
            throws IOException {
        var settings = new TreeMap<>(more);
        settings.put("node.name", name);
        settings.put("peer.port", Integer.toString(port));
        settings.put("redis.port", "0");
        settings.put("data.dir", folder.resolve(name).toString());
        return Server.open(Configuration.load(folder, Optional.empty(), Map.of(), settings));
    }

    private static void awaitServing(Server server) {
        await().atMost(PATIENCE).until(() -> !(call(server, "DBSIZE") instanceof Reply.Failure));
    }

    /// The reply to the last request.
    private static Reply call(Server server, String... requests) throws IOException {
        try (var connection =
                RespConnection.open(
                        "127.0.0.1", server.redis().getPort(), PATIENCE, Optional.empty(), false)) {
            Reply reply = null;
            for (var request : requests) {
                reply = connection.call(request.split("\\|", -1));
            }
            return reply;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FLUSHALL",
                "flushdb|async",
                "SWAPDB|0|1",
                "EVAL|return redis.call('flushall')|0",
                "EVAL|return redis.call('swapdb', 0, 1)|0",
                "ACL|SETUSER|probe|on|>secret|~*|+@all",
                "ACL|SETUSER|clerk|off",
                "ACL|DELUSER|clerk",
                "FUNCTION|LOAD|#!lua name=own\nredis.register_function('own', function() end)",
                "FUNCTION|DELETE|price",
                "FUNCTION|FLUSH",
                "SCRIPT|FLUSH",
                "FT.CREATE|own|SCHEMA|name|TAG",
                "FT.ALTER|products|SCHEMA|ADD|size|NUMERIC",
                "FT.DROPINDEX|products",
                "MINIDOTE.CLEAR|0|kept",
                "MINIDOTE.INGEST|take",
                "MINIDOTE.ADMIN|grant|set|x|all",
                "MINIDOTE.ADMIN|hold-level",
                "MINIDOTE.ADMIN|release-level"
            })
    void administrationIsRefusedWithTheRemedy(String request) throws IOException {
        assertThat(call(edge, request))
                .isInstanceOf(Reply.Failure.class)
                .asString()
                .contains("send this request to a hub");
        assertThat(call(edge, "EXISTS|kept")).isEqualTo(new Reply.Number(1));
    }

    /// The script runs at the leader, which is a hub.
    @Test
    void strongScriptFlushesNothing() throws IOException {
        call(hub, "MINIDOTE.ADMIN|strong|add|lock:*");
        await().atMost(PATIENCE).until(() -> call(edge, "INCR|lock:a") instanceof Reply.Number);

        assertThat(call(edge, "EVAL|redis.call('incr', KEYS[1]) redis.call('flushall')|1|lock:a"))
                .asString()
                .contains("send this request to a hub");
        assertThat(call(hub, "EXISTS|kept")).isEqualTo(new Reply.Number(1));
        assertThat(call(edge, "MINIDOTE.ADMIN|strong|remove|lock:*"))
                .asString()
                .contains("at a hub");
    }

    @Test
    void transactionWithAdministrationChangesNothing() throws IOException {
        for (var request : List.of("FLUSHALL", "FUNCTION|FLUSH")) {
            assertThat(call(edge, "MULTI", "DEL|kept", request, "EXEC"))
                    .isInstanceOf(Reply.Failure.class);
            assertThat(call(edge, "EXISTS|kept")).isEqualTo(new Reply.Number(1));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SCRIPT|LOAD|return 1",
                "FCALL|price|0",
                "FT.SEARCH|products|*",
                "XADD|sales|IDMP|till|1|*|item|tea",
                "AUTH|clerk|any"
            })
    void everydayWorkGoesOn(String request) throws IOException {
        assertThat(call(edge, request)).isNotInstanceOf(Reply.Failure.class);
    }

    @Test
    void lowLimitOfAnEdgeAffectsOnlyThatEdge() throws IOException {
        var value = "v".repeat(300_000);
        assertThat(call(edge, "SET|own|" + value)).asString().contains("TOOLARGE");
        assertThat(call(edge, "SET|announced|1", "WAIT|1|60000")).isEqualTo(new Reply.Number(1));

        assertThat(call(hub, "SET|large|" + value)).isEqualTo(new Reply.Text("OK"));
        await().atMost(PATIENCE)
                .until(() -> call(edge, "STRLEN|large").equals(new Reply.Number(value.length())));
    }

    /// Programs create their indexes at each start, and expect this error.
    @Test
    void existingIndexIsReportedAsAtAHub() throws IOException {
        var create = "FT.CREATE|products|SCHEMA|name|TEXT";
        assertThat(call(edge, create)).isEqualTo(call(hub, create));
    }
}
