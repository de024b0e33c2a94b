package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.cluster.RedisClusterClient;
import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.programs.Program;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.util.JedisClusterCRC16;

/// Three shards at two sites, through all doors. `b` and `f` are keys of s1, `c` of s2, `a` of s3.
@Tag("slow")
class ShardsTest {

    private static final Reply OK = new Reply.Text("OK");
    private static final Reply CROSS_SLOT =
            new Reply.Failure("CROSSSLOT Keys in request don't hash to the same slot");

    @TempDir static Path folder;
    private static ShardsInTest shards;

    @BeforeAll
    static void start() throws IOException {
        shards =
                new ShardsInTest(
                        folder, 3, 2, Map.of("test.faults", "true", "strong.timeout", "1 min"));
        for (var i = 0; i < 6; i++) {
            shards.start(i / 2, i % 2, Map.of("http.port", "" + shards.httpPort(i / 2, i % 2)));
        }
        shards.awaitServing();
    }

    @AfterAll
    static void stop() throws IOException {
        shards.close();
    }

    private static Reply call(String line) throws IOException {
        return shards.call(0, 0, line.split(" "));
    }

    private static Reply moved() {
        return new Reply.Failure("MOVED 15495 127.0.0.1:" + shards.port(2, 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET a",
                "SET x{a}y 1",
                "MGET a {a}2",
                "BLPOP a 0",
                "WATCH a",
                "OBJECT ENCODING a",
                "MEMORY USAGE a",
                "XREAD STREAMS a 0",
                "XINFO STREAM a",
                "ZUNION 1 a",
                "EVAL return 1 a",
                "FCALL f 1 a",
                "SORT_RO a",
                "SPUBLISH a x",
                "SSUBSCRIBE a",
                "MINIDOTE.READ any counter a",
                "MINIDOTE.ONCE id INCR a",
                "MINIDOTE.AT 0 GET a",
                "MINIDOTE.WATCH KEY 0 a",
                "MINIDOTE.CLEAR 0 a"
            })
    void keysOfAnotherShardAreMoved(String request) throws IOException {
        assertThat(call(request)).isEqualTo(moved());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MGET b f",
                "MSET b 1 a 1",
                "DEL a c",
                "RENAME b f",
                "ZUNIONSTORE b 1 f",
                "XREAD STREAMS b f 0 0",
                "EVAL return 2 b f",
                "SORT b STORE f",
                "SORT b BY w*",
                "SORT_RO b GET {*}",
                "GEORADIUS b 0 0 1 m STORE f",
                "SSUBSCRIBE b f"
            })
    void keysOfARequestShareASlot(String request) throws IOException {
        assertThat(call(request)).isEqualTo(CROSS_SLOT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MSET {b}1 a {b}2 c",
                "SORT {b}none BY {b}w* GET #",
                "EVAL return 0 a",
                "SCRIPT LOAD return",
                "ACL SETUSER a",
                "SCAN 0",
                "XADD {b}s IDMP a c * x 1"
            })
    void otherWordsAreNotRouted(String request) throws IOException {
        assertThat(call(request)).isNotInstanceOf(Reply.Failure.class);
    }

    @Test
    void transactionsKeepToOneSlot() throws IOException {
        try (var client = shards.connect(0, 0)) {
            client.call("MULTI");
            client.call("SET", "{b}t", "1");
            client.call("SET", "{f}t", "1");
            assertThat(client.call("EXEC")).isEqualTo(CROSS_SLOT);
            client.call("MULTI");
            client.call("SET", "{b}t", "1");
            assertThat(client.call("GET", "a")).isEqualTo(moved());
            assertThat(client.call("EXEC").failsWith("EXECABORT")).isTrue();
            client.call("MINIDOTE.BEGIN");
            assertThat(client.call("INCR", "{b}t").number()).isEqualTo(1);
            assertThat(client.call("INCR", "{f}t")).isEqualTo(CROSS_SLOT);
            assertThat(client.call("GET", "a")).isEqualTo(moved());
            assertThat(client.call("MINIDOTE.COMMIT")).isEqualTo(OK);
        }
    }

    @Test
    void undeclaredKeysOfScriptsAreChecked() throws IOException {
        assertThat(call("EVAL redis.call('get','a') 0").toString()).contains("non local key");
        assertThat(call("EVAL redis.call('set','f',1) 1 b").toString())
                .contains("do not hash to the same slot");
        assertThat(call("EVAL redis.call('get','b');redis.call('get','f') 0").toString())
                .contains("do not hash to the same slot");
        assertThat(call("EVAL return(redis.call('set','{b}u',1)) 1 b")).isEqualTo(OK);
    }

    @Test
    void theWriterRefusesAKeyThatNoDoorHasChecked() {
        var key = new Key<>(Bytes.of("0"), Bytes.of("a"), LastWriterWinsRegister.TYPE);
        var change = new Change<>(key, new LastWriterWinsRegister.Operation.Assign(Bytes.of("x")));
        var response = new CompletableFuture<Response>();
        var node = shards.node(0, 0);
        node.update(
                VectorClock.EMPTY,
                Instant.now().plus(ShardsInTest.PATIENCE),
                Change.all(List.of(change)),
                response::complete);
        node.flush();
        assertThat(response.join().toString())
                .contains("Refused", "slot 15495 belongs to shard s3");
        assertThat(node.view().read(key).exists()).isFalse();
    }

    @Test
    void javaProgramsAreToldTheOwner() {
        var database = Minidote.over(shards.node(0, 0));
        database.set("java", "b").add("x");
        try (var transaction = database.transaction()) {
            for (var each : List.of(database, database.session(), transaction)) {
                assertThatThrownBy(() -> each.set("java", "a").add("x"))
                        .isInstanceOf(NotDone.Refused.class)
                        .hasMessageContaining("shard s3");
                assertThatThrownBy(() -> each.counter("java", "a").value())
                        .hasMessageContaining("shard s3");
            }
            transaction.set("java", "b").add("y");
            assertThatThrownBy(() -> transaction.set("java", "f").add("y"))
                    .hasMessageContaining("one slot");
        }
    }

    private static HttpResponse<String> http(
            int shard, int site, String token, String path, String body) throws Exception {
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:" + shards.httpPort(shard, site) + path))
                        .header("Minidote-Clock", token)
                        .header("Content-Type", "application/json")
                        .header("Prefer", "wait=0");
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    (body.isEmpty()
                                    ? request
                                    : request.POST(HttpRequest.BodyPublishers.ofString(body)))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private static String adding(String... keys) {
        return Stream.of(keys)
                .map(
                        "{\"type\":\"set_aw\",\"bucket\":\"web\",\"key\":\"%s\",\"do\":{\"add\":\"x\"}}"
                                ::formatted)
                .collect(Collectors.joining(",", "{\"updates\":[", "]}"));
    }

    @Test
    void httpNamesTheOwner() throws Exception {
        for (var response :
                List.of(
                        http(0, 0, "0", "/v1/update", adding("a")),
                        http(0, 0, "0", "/v1/keys/web/a", ""),
                        http(0, 0, "0", "/v1/changes/web?key=a", ""))) {
            assertThat(response.body()).contains("\"shard\":\"s3\"", "\"slot\":15495");
            assertThat(response.statusCode()).isEqualTo(421);
        }
        assertThat(http(0, 0, "0", "/v1/update", adding("b", "f")).body()).contains("cross-slot");
    }

    @Test
    void aTokenCarriesASessionToTheOtherSite() throws Exception {
        shards.call(1, 0, "MINIDOTE.ADMIN", "cut", "s2-b");
        var keys = List.of("{b}session", "{c}session", "{a}session");
        var parts = new ArrayList<String>();
        var web = "0";
        for (var i = 0; i < 3; i++) {
            shards.call(i, 0, "SET", keys.get(i), "new");
            parts.add(shards.call(i, 0, "MINIDOTE.CLOCK", "NODE").text());
            web =
                    http(i, 0, web, "/v1/update", adding(keys.get(i)))
                            .headers()
                            .firstValue("Minidote-Clock")
                            .orElseThrow();
        }
        var token = String.join(",", parts);
        assertThat(List.of(token, web))
                .allMatch(each -> each.matches("s1:[^,]+,s2:[^,]+,s3:[^,]+"));
        assertThat(shards.call(0, 1, "MINIDOTE.AFTER", token, "100000")).isEqualTo(OK);
        assertThat(shards.call(1, 1, "MINIDOTE.AFTER", token, "1").toString()).contains("s2-a");
        assertThat(http(1, 1, web, "/v1/keys/web/c", "").body()).contains("/problems/behind");
        shards.call(1, 0, "MINIDOTE.ADMIN", "heal", "all");
        for (var i = 0; i < 3; i++) {
            assertThat(shards.call(i, 1, "MINIDOTE.AFTER", token + "," + web, "100000"))
                    .isEqualTo(OK);
            assertThat(shards.call(i, 1, "GET", keys.get(i)).text()).isEqualTo("new");
        }
        assertThat(call("MINIDOTE.AT " + token + " GET {b}session").text()).isEqualTo("new");
        assertThat(call("MINIDOTE.AFTER s9:0").toString()).contains("a shard of shard.map", "s9");
    }

    @Test
    void eachMessageReachesSubscribersAtOtherShardsOnce() throws IOException {
        try (var subscriber = shards.connect(2, 1).inBytes()) {
            subscriber.call("PSUBSCRIBE", "news*");
            for (var i = 0; i < 12; i++) {
                try (var publisher = shards.connect(i % 3, i % 2).inBytes()) {
                    publisher.call("SPUBLISH", "news{b}", "stays in its shard");
                    publisher.call("PUBLISH", "news", "ÿ\r\n" + i);
                }
                assertThat(subscriber.receive().texts())
                        .containsExactly("pmessage", "news*", "news", "ÿ\r\n" + i);
            }
        }
    }

    @Test
    void slotsAreThoseOfJedis() {
        var random = new SplittableRandom(1);
        for (var i = 0; i < 10_000; i++) {
            var key = new byte[random.nextInt(20)];
            for (var at = 0; at < key.length; at++) {
                key[at] =
                        (byte)
                                (random.nextInt(4) == 0
                                        ? random.nextInt('{', '}' + 1)
                                        : random.nextInt());
            }
            assertThat(Slots.of(Bytes.copyOf(key))).isEqualTo(JedisClusterCRC16.getSlot(key));
        }
    }

    @Test
    void lettuceAndJedisRoute() {
        var keys = List.of("{b}java", "{c}java", "{a}java");
        try (var jedis = ShardsInTest.client(shards.port(1, 0));
                var lettuce = RedisClusterClient.create("redis://127.0.0.1:" + shards.port(0, 0));
                var connection = lettuce.connect()) {
            keys.forEach(key -> jedis.set(key, key));
            assertThat(connection.sync().mget(keys.toArray(String[]::new)))
                    .extracting(each -> each.getValue())
                    .isEqualTo(keys);
            assertThat(connection.sync().keys("*}java")).hasSameElementsAs(keys);
            var script = connection.sync().scriptLoad("return redis.call('del', KEYS[1])");
            keys.forEach(key -> assertThat(jedis.evalsha(script, 1, key)).isEqualTo(1L));
        }
    }

    @Test
    void ioredisAndBullMqRoute() throws Exception {
        Program.NPM.require();
        NpmTest.install();
        new Shell(Path.of("src/test/npm"))
                .run("SHARD_PORT=%d timeout 3m node shards.test.js".formatted(shards.port(0, 0)));
    }

    @Test
    void redisPyRoutes() throws Exception {
        Program.REDIS_PY.require();
        new Shell(Path.of("src/test/applications"))
                .run(
                        "timeout 3m /usr/bin/python3 shards.py %d %d"
                                .formatted(shards.port(0, 0), shards.port(0, 1)));
    }

    @Test
    void redisCliFollowsAndChecks() throws Exception {
        Program.REDIS_CLI.require();
        var shell = new Shell(folder);
        assertThat(shell.run("redis-cli -c -p %d incr {a}cli".formatted(shards.port(0, 0))))
                .isEqualTo("1");
        assertThat(shell.run("redis-cli --cluster check 127.0.0.1:" + shards.port(0, 0)))
                .contains("in 3 masters", "All nodes agree", "All 16384 slots covered");
    }

    @Test
    void eachShardOrdersItsStrongKeys() throws IOException {
        var at = "--at=" + shards.port(0, 0);
        var added = Said.by("strong", "add", "ticket:*", "--timeout=2min", at);
        assertThat(added.out().lines())
                .as(added.err())
                .hasSize(3)
                .allMatch(line -> line.contains("is strong"));
        var keys = List.of("ticket:{b}", "ticket:{c}", "ticket:{a}");
        for (var i = 0; i < 6; i++) {
            var node = shards.node(i / 2, i % 2);
            var key = keys.get(i / 2);
            eventually(() ->
                    assertThat(node.view().strong().covers(Bytes.of("0"), Bytes.of(key))).isTrue());
            assertThat(shards.call(i / 2, i % 2, "INCR", key).number()).isEqualTo(i % 2 + 1);
        }
        assertThat(call("INCR ticket:{a}")).isEqualTo(moved());
        for (var site = 0; site < 2; site++) {
            assertThat(
                            shards.call(
                                            0,
                                            site,
                                            "EVAL",
                                            "redis.call('incr', KEYS[1]) redis.call('incr', 'ticket:{a}')",
                                            "1",
                                            "ticket:{b}")
                                    .toString())
                    .contains("non local key");
        }
        assertThat(Said.by("strong", "remove", "ticket:*", "--one-shard", at).out())
                .hasLineCount(1);
        var rest = Said.by("strong", "remove", "ticket:*", at);
        assertThat(rest.out()).hasLineCount(2);
        assertThat(rest.err()).contains("is no pattern");
    }

    @Test
    void everyNodeShowsAllShards() throws IOException {
        var id = shards.call(1, 1, "CLUSTER", "MYID").text();
        assertThat(call("CLUSTER NODES").text())
                .hasLineCount(3)
                .contains(
                        "%s 127.0.0.1:%d@0 master - 0 0 2 connected 5461-10922"
                                .formatted(id, shards.port(1, 0)));
        assertThat(call("CLUSTER SHARDS").many()).hasSize(3);
        assertThat(call("CLUSTER SETSLOT 1 STABLE").toString()).contains("shard.map fixes");
        eventually(() ->
                assertThat(call("MINIDOTE.ADMIN status").text())
                        .containsPattern("s1 \\(here\\) .* 0-5460 +serving +s1-a +2 of 2")
                        .containsPattern("s3 .* 10923-16383 +serving +s3-a +2 of 2"));
    }
}
