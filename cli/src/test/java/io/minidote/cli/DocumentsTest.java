package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.json.JsonPath;
import io.lettuce.core.json.JsonType;
import io.lettuce.core.json.arguments.JsonGetArgs;
import io.lettuce.core.json.arguments.JsonRangeArgs;
import io.lettuce.core.json.arguments.JsonSetArgs;
import io.minidote.client.Reply;
import io.minidote.local.NodePlace;
import io.minidote.programs.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path2;

/// JSON documents at two sites, by the clients of Python and Java, and by HTTP. `NpmTest` has those
/// of Node.
@Tag("slow")
class DocumentsTest {

    private static final String CART = "/v1/documents/0/cart";

    @TempDir private static Path folder;

    private static ShardsInTest sites;

    @BeforeAll
    static void start() throws IOException {
        sites = new ShardsInTest(folder, 1, 2, Map.of("test.faults", "true"));
        sites.start(0, 0, Map.of());
        sites.start(0, 1, Map.of("http.port", "" + sites.httpPort(0, 1)));
        sites.awaitServing();
    }

    @AfterAll
    static void stop() throws IOException {
        sites.close();
    }

    @Test
    void twoSitesEditOneCartThroughACut() throws Exception {
        assertThat(sites.call(0, 0, "MINIDOTE.ADMIN", "cut", ShardsInTest.name(0, 1)))
                .isNotInstanceOf(Reply.Failure.class);
        try {
            python("shop");
            var empty = "{'items': [], 'quantities': {'milk': 0}, 'total': 0}";
            http("PUT", CART, empty, "If-None-Match", "*");
            http(
                    "PATCH",
                    CART,
                    "[{'op': 'add', 'path': '/items/-', 'value': {'name': 'milk', 'by': 'HTTP'}},"
                            + " {'op': 'add', 'path': '/items/-', 'value': {'name': 'tea', 'by': 'HTTP'}}]");
            http("PATCH", CART, "{'quantities': {'tea': 1}, 'note': 'ring twice'}");
            http(
                    "POST",
                    "/v1/objects/0/json/cart",
                    "[{'increment': ['$.quantities.milk', 3]}, {'increment': ['$.total', 4]}]");
            assertThat(new JSONObject(http("GET", CART, "")).getInt("total")).isEqualTo(4);
            assertThat(sites.call(0, 0, "JSON.GET", "cart", ".total").text()).isEqualTo("3");
        } finally {
            sites.call(0, 0, "MINIDOTE.ADMIN", "heal", "all");
        }

        eventually(() ->
                assertThat(http("GET", CART, ""))
                        .isEqualTo(sites.call(0, 0, "JSON.GET", "cart").text()));
        var cart = new JSONObject(http("GET", CART, ""));
        assertThat(cart.getJSONArray("items").toList())
                .containsExactlyInAnyOrder(
                        Map.of("name", "milk", "by", "redis-py"),
                        Map.of("name", "crème", "by", "redis-py"),
                        Map.of("name", "milk", "by", "HTTP"),
                        Map.of("name", "tea", "by", "HTTP"));
        assertThat(cart.getJSONObject("quantities").toMap())
                .isEqualTo(Map.of("milk", 5, "crème", 1, "tea", 1));
        assertThat(cart.getInt("total")).isEqualTo(7);
        assertThat(cart.getString("note")).isEqualTo("ring twice");
    }

    private static void python(String part) throws Exception {
        Program.REDIS_PY.require();
        new Shell(Path.of("src/test/applications"))
                .run("/usr/bin/python3 documents.py %s %d".formatted(part, sites.port(0, 0)));
    }

    /// A request to the second site.
    private static String http(String method, String path, String body, String... headers)
            throws Exception {
        var address = "http://%s:%d%s".formatted(NodePlace.HOST, sites.httpPort(0, 1), path);
        var request =
                HttpRequest.newBuilder(URI.create(address))
                        .method(method, BodyPublishers.ofString(body.replace('\'', '"')));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try (var client = HttpClient.newHttpClient()) {
            var reply = client.send(request.build(), BodyHandlers.ofString());
            assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
            return reply.body();
        }
    }

    @Test
    void theCallsOfRedisPyWork() throws Exception {
        python("calls");
    }

    @ParameterizedTest
    @EnumSource(names = {"RESP2", "RESP3"})
    void theCallsOfJedisWork(RedisProtocol protocol) {
        var config =
                DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(60_000).build();
        try (var jedis =
                RedisClient.builder()
                        .hostAndPort(NodePlace.HOST, sites.port(0, 0))
                        .clientConfig(config)
                        .build()) {
            var key = "jedis:" + protocol;
            var list = Path2.of("list");
            var name = Path2.of("name");
            var once = JsonSetParams.jsonSetParams().nx();
            assertThat(jedis.jsonSet(key, "{\"name\":\"Zoë\",\"n\":1,\"list\":[1]}", once))
                    .isEqualTo("OK");
            assertThat(jedis.jsonSetWithEscape(key, name, "Ann", once)).isNull();
            assertThat(jedis.jsonMerge(key, Path2.ROOT_PATH, "{\"on\":false}")).isEqualTo("OK");
            assertThat(jedis.jsonMGet(name, key, key)).hasToString("[[\"Zoë\"], [\"Zoë\"]]");
            assertThat(jedis.jsonType(key, list)).containsExactly(List.class);
            assertThat(jedis.jsonToggle(key, Path2.of("on"))).containsExactly(true);
            assertThat(jedis.jsonStrAppend(key, name, "!")).containsExactly(5L);
            assertThat(jedis.jsonStrLen(key, Path2.of("$.*")))
                    .isEqualTo(Arrays.asList(5L, null, null, null));
            assertThat(jedis.jsonNumIncrBy(key, Path2.of("n"), 1.5)).hasToString("[2.5]");
            assertThat(jedis.jsonArrAppendWithEscape(key, list, "b", "c")).containsExactly(3L);
            assertThat(jedis.jsonArrInsert(key, list, 0, true)).containsExactly(4L);
            assertThat(jedis.jsonArrIndexWithEscape(key, list, "b")).containsExactly(2L);
            assertThat(jedis.jsonArrPop(key, list)).containsExactly("c");
            assertThat(jedis.jsonArrTrim(key, list, 1, 1)).containsExactly(1L);
            assertThat(jedis.jsonArrLen(key, list)).containsExactly(1L);
            assertThat(jedis.jsonObjLen(key, Path2.ROOT_PATH)).containsExactly(4L);
            assertThat(jedis.jsonObjKeys(key, Path2.ROOT_PATH))
                    .containsExactly(List.of("name", "n", "list", "on"));
            assertThat(jedis.jsonDebugMemory(key, list).getFirst()).isPositive();
            assertThat(jedis.jsonClear(key, list)).isEqualTo(1);
            assertThat(jedis.jsonGet(key, list)).hasToString("[[]]");
            assertThat(jedis.jsonDel(key, list)).isEqualTo(1);
            assertThat(jedis.jsonGet(key)).isEqualTo(Map.of("name", "Zoë!", "n", 2.5, "on", true));
        }
    }

    @Test
    void theCallsOfLettuceWork() {
        var address = RedisURI.create(NodePlace.HOST, sites.port(0, 0));
        try (var client = io.lettuce.core.RedisClient.create(address)) {
            var redis = client.connect().sync();
            var key = "lettuce";
            var root = JsonPath.ROOT_PATH;
            var list = JsonPath.of("$.list");
            var name = JsonPath.of("$.name");
            assertThat(redis.jsonSet(key, root, "{\"name\":\"Ann\",\"n\":1,\"list\":[1]}"))
                    .isEqualTo("OK");
            assertThat(redis.jsonSet(key, name, "1", JsonSetArgs.Builder.nx())).isNull();
            assertThat(redis.jsonMerge(key, root, "{\"on\":false}")).isEqualTo("OK");
            assertThat(redis.jsonMGetRaw(name, key)).containsExactly("[\"Ann\"]");
            assertThat(redis.jsonType(key, list)).containsExactly(JsonType.ARRAY);
            assertThat(redis.jsonToggle(key, JsonPath.of("$.on"))).containsExactly(1L);
            assertThat(redis.jsonStrappend(key, name, "\"a\"")).containsExactly(4L);
            assertThat(redis.jsonStrlen(key, name)).containsExactly(4L);
            assertThat(redis.jsonNumincrby(key, JsonPath.of("$.n"), 2)).containsExactly(3L);
            assertThat(redis.jsonArrappend(key, list, "2", "3")).containsExactly(3L);
            assertThat(redis.jsonArrinsert(key, list, 0, "0")).containsExactly(4L);
            assertThat(redis.jsonArrindex(key, list, "2")).containsExactly(2L);
            assertThat(redis.jsonArrpopRaw(key, list)).containsExactly("3");
            assertThat(redis.jsonArrtrim(key, list, JsonRangeArgs.Builder.start(1).stop(1)))
                    .containsExactly(1L);
            assertThat(redis.jsonArrlen(key, list)).containsExactly(1L);
            assertThat(redis.jsonObjlen(key)).containsExactly(4L);
            assertThat(redis.jsonObjkeys(key)).containsExactly("name", "n", "list", "on");
            assertThat(redis.jsonClear(key, list)).isEqualTo(1);
            assertThat(redis.jsonDel(key, name)).isEqualTo(1);
            assertThat(redis.jsonGetRaw(key, JsonGetArgs.Builder.space(" ")))
                    .containsExactly("{\"n\": 3,\"list\": [],\"on\": true}");
        }
    }

    @Test
    void shardsDivideDocuments(@TempDir Path own) throws IOException {
        try (var shards = ShardsInTest.serving(own, 2, 1, Map.of());
                var client = ShardsInTest.client(shards.port(0, 0))) {
            for (var key : List.of("a", "b")) {
                client.jsonSet(key, "{\"n\":1}");
                client.jsonNumIncrBy(key, Path2.of("n"), 2);
                assertThat(client.jsonGet(key, Path2.of("n"))).hasToString("[3]");
            }
            assertThat(shards.call(0, 0, "JSON.MGET", "b", "{b}2", ".n").many())
                    .containsExactly(new Reply.Text("3"), new Reply.Nil());
            assertThat(shards.call(0, 0, "JSON.DEBUG", "MEMORY", "a").failsWith("MOVED")).isTrue();
            assertThat(shards.call(0, 0, "JSON.MSET", "b", "$", "1", "a", "$", "1").toString())
                    .contains("CROSSSLOT");
        }
    }
}
