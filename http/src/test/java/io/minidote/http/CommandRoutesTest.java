package io.minidote.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class CommandRoutesTest {

    private static final String ADMIN = "default:" + ProtectedNode.PASSWORD;
    private static final String ANN = "ann:";

    private static Web web;
    private static ProtectedNode server;
    private static HttpDoor door;

    @BeforeAll
    static void open() throws IOException {
        web = Web.of("n1");
        server = ProtectedNode.of(web.node(0).node());
        door = HttpDoor.open(HttpDoorOptions.at(0), server);
        server.client(
                        "ACL SETUSER ann on nopass ~a:* %R~r:* +@all -@admin -select -multi",
                        "SET secret 1")
                .close();
    }

    @AfterAll
    static void close() {
        door.close();
        server.door().close();
        web.close();
    }

    private static HttpResponse<String> post(String user, Object body, String... headers)
            throws Exception {
        var address = URI.create("http://127.0.0.1:" + door.address().getPort() + "/v1/commands");
        var request =
                HttpRequest.newBuilder(address)
                        .POST(BodyPublishers.ofString(Json.MAPPER.writeValueAsString(body)));
        if (!user.isEmpty()) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        return web.client().send(request.build(), BodyHandlers.ofString());
    }

    private static Map<String, Object> commands(Object... commands) {
        return Map.of("commands", List.of(commands));
    }

    private static String replies(String user, Object... commands) throws Exception {
        var reply = post(user, commands(commands));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return Json.MAPPER.readTree(reply.body()).path("replies").toString().replace('"', '\'');
    }

    @Test
    void repliesKeepTheirTypesAndBytes() throws Exception {
        assertThat(
                        replies(
                                ADMIN,
                                List.of("SET", "bytes", Map.of("base64", "/w0K")),
                                "MGET bytes none",
                                "incrby large 9007199254740993",
                                "EVAL 'return {1, {\"é\", \"\"}, {}}' 0",
                                "INCR bytes"))
                .isEqualTo(
                        "[{'status':'OK'},[{'base64':'/w0K'},null],{'integer':'9007199254740993'},"
                                + "[{'integer':1},['é',''],[]],"
                                + "{'error':'ERR value is not an integer or out of range'}]");
    }

    @Test
    void theRightsOfTheRedisPortHold() throws Exception {
        assertThat(replies(ANN, "ACL WHOAMI", "SET a:1 x", "GET r:1"))
                .isEqualTo("['ann',{'status':'OK'},null]");
        for (var command :
                List.of(
                        "GET secret",
                        "SET r:1 x",
                        "CONFIG GET *",
                        "ACL SETUSER ann +@all",
                        "MINIDOTE.READ 0 string secret",
                        "MINIDOTE.ONCE id DEL secret",
                        "EVAL 'return redis.call(\"GET\", \"secret\")' 0")) {
            assertThat(replies(ANN, command)).as(command).containsPattern("NOPERM|ACL failure");
        }
        assertThat(replies(ADMIN, "ACL LOG 1")).contains("addr=127.0.0.1:0");
        assertThat(post("", commands("PING")).statusCode()).isEqualTo(401);
        assertThat(post("default:wrong", commands("PING")).statusCode()).isEqualTo(401);
    }

    @Test
    void noCommandRunsAfterItsPreconditionHasFailed() throws Exception {
        var elsewhere = post(ANN, Map.of("database", 1, "commands", List.of("SET a:2 x")));
        assertThat(elsewhere.body()).contains("SELECT failed", "NOPERM");
        assertThat(replies(ANN, "SELECT 1", "SET a:2 x")).doesNotContain("OK");
        assertThat(replies(ANN, "MULTI", "SET a:2 x", "EXEC")).doesNotContain("OK");
        assertThat(replies(ANN, "EXISTS a:2")).isEqualTo("[{'integer':0}]");
    }

    @Test
    void pagesOfOtherSitesRunNothing() throws Exception {
        for (var origin : List.of("https://other.example", "null", "http://127.0.0.1:1")) {
            var reply =
                    post(
                            ADMIN,
                            commands("SET hit 1"),
                            "Origin",
                            origin,
                            "Content-Type",
                            "text/plain");
            assertThat(reply.statusCode()).isEqualTo(403);
        }
        assertThat(replies(ADMIN, "GET hit")).isEqualTo("[null]");
    }

    @Test
    void aRefusedRequestRunsNothing() throws Exception {
        var causes =
                Map.of(
                        "subscribe news", "SUBSCRIBE needs a connection that lasts",
                        "Client reply off", "CLIENT REPLY needs",
                        "WATCH k", "WATCH needs",
                        "MULTI", "needs its EXEC",
                        "GET 'k", "each quote must close",
                        " ", "no words");
        for (var each : causes.entrySet()) {
            assertThat(post(ADMIN, commands("SET early 1", each.getKey())).body())
                    .contains(each.getValue());
        }
        assertThat(post(ADMIN, commands("SET early 1"), Call.REQUEST_ID, "1").body())
                .contains("MINIDOTE.ONCE");
        assertThat(replies(ADMIN, "GET early")).isEqualTo("[null]");
        assertThat(web.post(0, "/v1/commands", "{\"commands\": [\"PING\"]}").status())
                .isEqualTo(404);
    }

    @Test
    void waitsAndRepliesAreBoundedAndLeaveNoClient() throws Exception {
        assertThat(post(ADMIN, commands("BLPOP jobs 0", "SET late 1"), "Prefer", "wait=1").body())
                .contains("UNKNOWN the reply has not come in time");
        assertThat(replies(ADMIN, "SETRANGE long 3000000 x", "GET long"))
                .contains("3000001", "more than 1048576 bytes");
        await().atMost(Duration.ofMinutes(1)).until(() -> server.door().clients().isEmpty());
        assertThat(replies(ADMIN, "RPUSH jobs a", "LLEN jobs", "GET late"))
                .isEqualTo("[{'integer':1},{'integer':1},null]");
    }
}
