package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Change;
import io.minidote.replica.RequestId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Request ids, minimal replies, and the rights that both need.
@Timeout(60)
@Tag("slow")
class UpdateRepliesTest {

    private static final String ID = "Idempotency-Key";
    private static final String ONE = "{'increment': 1}";

    private static NodeWithRedis server;
    private static HttpDoor door;
    private static HttpClient client;

    @BeforeAll
    static void open() throws IOException {
        server = new NodeWithRedis();
        door = HttpDoor.open(HttpDoorOptions.at(0), server);
        client = HttpClient.newHttpClient();
        while (server.inner().view().membership().members().isEmpty() && !Thread.interrupted()) {
            Thread.yield();
        }
        assertThat(server.call("ACL SETUSER shop on nopass ~shop:* %W~inbox +@all"))
                .isEqualTo("+OK");
    }

    @AfterAll
    static void close() {
        client.close();
        door.close();
        server.close();
    }

    private static HttpResponse<String> post(
            String user, String path, String body, String... headers) throws Exception {
        return send("POST", user, path, body, headers);
    }

    private static HttpResponse<String> send(
            String method, String user, String path, String body, String... headers)
            throws Exception {
        var whole = path.startsWith("/") ? path : "/v1/objects/0/" + path;
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + door.address().getPort() + whole))
                        .header(
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(Bytes.of(user + ":x").toArray()))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return client.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void repetitionGetsTheFirstReplyHoweverLong() throws Exception {
        for (var length : List.of(1, 2_000, 50_000)) {
            var path = "set_aw/shop:" + length;
            post("shop", path, "{'add': '%s'}".formatted("x".repeat(length)));
            var first = post("shop", path, "{'add': 'first'}", ID, path);
            post("shop", path, "{'add': 'later'}");
            var again = post("shop", path, " {'add':['first']} ", ID, path);
            assertThat(again.body()).contains("first").isEqualTo(first.body());
            assertThat(again.headers().firstValue("Idempotent-Replayed")).contains("true");
        }
    }

    @Test
    void eachUserHasItsOwnIdsAndUsesThemOnce() throws Exception {
        assertThat(post("default", "string/shop:n", ONE, ID, "17").body()).contains("\"1\"");
        assertThat(post("shop", "string/shop:n", ONE, ID, "17").body()).contains("\"2\"");
        assertThat(post("default", "string/shop:n", ONE, ID, "17").body()).contains("\"1\"");
        assertThat(post("shop", "string/shop:n", "{'increment': 2}", ID, "17").statusCode())
                .isEqualTo(422);
        assertThat(post("shop", "string/secret", ONE, ID, "17").statusCode()).isEqualTo(422);
        assertThat(server.call("MINIDOTE.ONCE 17 INCR shop:n")).contains("another request");
        assertThat(server.call("INCR shop:n")).isEqualTo(":3");
    }

    @Test
    void idOfAnEarlierReleaseCountsButGrantsNoRight() throws Exception {
        ReplicaRequests.ask(answer -> {
            var intent = Change.all(List.of()).once(RequestId.of("old"), _ -> Bytes.EMPTY);
            server.inner().update(VectorClock.EMPTY, Instant.now().plusSeconds(30), intent, answer);
            server.inner().flush();
        });
        assertThat(post("shop", "counter_pn/shop:old", ONE, ID, "old").body())
                .contains("\"value\":0");
        assertThat(post("shop", "string/secret", ONE, ID, "old").statusCode()).isEqualTo(403);
    }

    /// Its tests would tell the values.
    @Test
    void aJsonPatchNeedsTheRightToRead() throws Exception {
        var minimal = new String[] {"Prefer", "return=minimal"};
        var inbox = "/v1/documents/documents/inbox";
        assertThat(send("PATCH", "shop", inbox, "{'a':1}", minimal).statusCode()).isEqualTo(200);
        assertThat(send("PATCH", "shop", inbox, "{'a':1}").statusCode()).isEqualTo(403);
        assertThat(send("GET", "shop", inbox, "").statusCode()).isEqualTo(403);
        assertThat(
                        send(
                                        "PATCH",
                                        "shop",
                                        inbox,
                                        "[{'op':'test','path':'/a','value':1}]",
                                        minimal)
                                .statusCode())
                .isEqualTo(403);
    }

    @Test
    void minimalReplyNeedsOnlyTheRightToWrite() throws Exception {
        assertThat(post("shop", "string/inbox", ONE).statusCode()).isEqualTo(403);
        assertThat(post("shop", "string/secret", ONE, "Prefer", "return=minimal").statusCode())
                .isEqualTo(403);
        for (var prefer : List.of("return=minimal", "wait=5, Return = \"minimal\"")) {
            var got =
                    post(
                            "shop",
                            "string/inbox",
                            ONE,
                            "Prefer",
                            "lenient",
                            "Prefer",
                            prefer,
                            ID,
                            "m");
            assertThat(got.body()).isEqualTo("{}");
            assertThat(got.headers().map()).containsKeys("preference-applied", "minidote-clock");
        }
        assertThat(post("shop", "string/inbox", ONE, ID, "m").statusCode()).isEqualTo(403);
        var updates = "{'updates': [{'type': 'string', 'key': 'inbox', 'do': %s}]}".formatted(ONE);
        assertThat(post("shop", "/v1/update", updates, "Prefer", "return=minimal").body())
                .isEqualTo("{}");
        assertThat(server.call("INCR inbox")).isEqualTo(":3");
    }

    @Test
    void commitIsRepeatedAndTellsNothingOfForbiddenKeys() throws Exception {
        var commit =
                post("shop", "/v1/transactions", "").headers().firstValue("Location").orElseThrow()
                        + "/commit";
        var probe = "{'updates': [], 'unchanged': [{'type': 'string', 'key': 'secret'}]}";
        assertThat(post("shop", commit, probe).statusCode()).isEqualTo(403);
        var updates = "{'updates': [{'type': 'string', 'key': 'shop:c', 'do': %s}]}".formatted(ONE);
        var first = post("shop", commit, updates, ID, "c");
        assertThat(server.call("INCR shop:c")).isEqualTo(":2");
        assertThat(post("shop", commit, updates, ID, "c").body()).isEqualTo(first.body());
        assertThat(post("shop", commit, "{'updates': []}", ID, "c").statusCode()).isEqualTo(422);
    }

    @Test
    void deeplyNestedUpdateIsRefusedAtBothDoors() throws Exception {
        var words = "k map_rr update ".repeat(4_000) + "k flag_ew enable";
        var body = "{'update': ['%s']}".formatted(words.replace(" ", "','"));
        assertThat(post("shop", "map_rr/shop:deep", body).statusCode()).isEqualTo(400);
        assertThat(server.call("MINIDOTE.UPDATE 0 map_rr deep update " + words))
                .contains("at most 32 deep");
    }

    @Test
    void editStopsAtTheValueLimitAtBothDoors() throws Exception {
        assertThat(post("shop", "string/shop:far", "{'set_range': [100000000, 'x']}").body())
                .contains("limit.value");
        assertThat(
                        server.call(
                                "MINIDOTE.UPDATE 0 map_rr far update f string set_range 100000000 x"))
                .contains("limit.value");
    }
}
