package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// The requests about keys, clients and slow commands that the console needs.
@Timeout(120)
@Tag("slow")
class OperatorRoutesTest {

    private static final String MINUTE = "{\"seconds\": 60}";

    private static Minidote node;
    private static ProtectedNode server;
    private static HttpDoor http;
    private static HttpClient client;

    @BeforeAll
    static void open() throws IOException {
        node = Minidote.inMemory();
        server = ProtectedNode.of(node.node());
        http = HttpDoor.open(HttpDoorOptions.at(0), server);
        client = HttpClient.newHttpClient();
    }

    @AfterAll
    static void close() {
        client.close();
        http.close();
        server.door().close();
        node.close();
    }

    private static HttpResponse<String> send(
            String user, String method, String path, String body, String... headers) {
        var credentials = (user + ":" + ProtectedNode.PASSWORD).getBytes(StandardCharsets.UTF_8);
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + http.address().getPort()
                                                + "/v1/"
                                                + path))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(credentials))
                        .method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.sendAsync(request.build(), BodyHandlers.ofString()).join();
    }

    private static int status(String method, String path, String body, String... headers) {
        return send("default", method, path, body, headers).statusCode();
    }

    private static JsonNode get(String path) {
        return Json.MAPPER.readTree(send("default", "GET", path, "").body());
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE, keys/0/k, del, 200",
        "POST, keys/0/k/expiry, expire, 200",
        "DELETE, keys/0/k/expiry, persist, 200",
        "GET, clients, client|list, 200",
        "DELETE, clients/0, client|kill, 404",
        "GET, slow-commands, slowlog|get, 200",
        "DELETE, slow-commands, slowlog|reset, 200"
    })
    void aRequestNeedsTheRightToItsCommand(String method, String path, String command, int status)
            throws IOException {
        server.client(
                        "SET k v",
                        "ACL SETUSER only reset on nopass %s +%s"
                                .formatted(
                                        command.equals("slowlog|get") ? "%R~*" : "%W~k", command),
                        "ACL SETUSER without reset on nopass ~* +@all -" + command,
                        "ACL SETUSER reader on nopass %R~* +@all -@admin")
                .close();
        assertThat(send("without", method, path, MINUTE).statusCode()).isEqualTo(403);
        assertThat(send("reader", method, path, MINUTE).statusCode()).isEqualTo(403);
        assertThat(send("only", method, path, MINUTE).statusCode()).isEqualTo(status);
    }

    @Test
    void aKeyIsDeletedWholeOrNotAtAll() {
        for (var object : List.of("set_aw/a", "set_rw/a", "set_aw/b", "set_go/b")) {
            status("POST", "objects/whole/" + object, "{\"add\": 1}");
        }
        assertThat(status("DELETE", "keys/whole/a", "")).isEqualTo(200);
        assertThat(get("keys/whole/a").path("objects")).isEmpty();
        assertThat(status("DELETE", "keys/whole/b", "")).isEqualTo(409);
        assertThat(status("POST", "keys/whole/b/expiry", MINUTE)).isEqualTo(409);
        assertThat(get("keys/whole/b").path("objects")).hasSize(2);
        assertThat(status("DELETE", "keys/-/only?bucket=minidote:users", "")).isEqualTo(403);
    }

    @Test
    void aRepeatedDeletionSparesTheNewValue() {
        for (var i = 0; i < 2; i++) {
            node.set("again", "-").add("x");
            assertThat(status("DELETE", "keys/again/-?key=-", "", Call.REQUEST_ID, "1"))
                    .isEqualTo(200);
            assertThat(get("keys/again/-").path("objects")).hasSize(i);
        }
        assertThat(status("DELETE", "keys/again/-?key=other", "", Call.REQUEST_ID, "1"))
                .isBetween(400, 499);
    }

    @Test
    void aWrongTimeToLiveIsRefused() {
        node.set("life", "k").add("x");
        for (var seconds :
                List.of("0", "-1", "1.5", "1e30", "9223372036854775807", "null", "\"x\"")) {
            assertThat(status("POST", "keys/life/k/expiry", "{\"seconds\": " + seconds + "}"))
                    .as(seconds)
                    .isEqualTo(400);
        }
        assertThat(status("POST", "keys/life/none/expiry", MINUTE)).isEqualTo(409);
    }

    @Test
    void searchesCompareBytes() {
        for (var key : List.of("%80a", "%81a", "%C3%A9b", "*")) {
            status("POST", "objects/search/set_aw/" + key, "{\"add\": 1}");
        }
        for (var filter :
                List.of(
                        "prefix=%80",
                        "contains=%C3%A9", "match=%81*", "match=%5C*", "match=*a&prefix=%81")) {
            assertThat(get("keys/search?" + filter).path("keys")).as(filter).hasSize(1);
        }
        assertThat(status("GET", "keys/search?match=" + "*".repeat(257), "")).isEqualTo(400);
    }

    @Test
    void clientsAreFoundByName() throws IOException {
        try (var _ = server.client("CLIENT SETNAME shop", "SELECT 3");
                var _ = server.client("CLIENT SETNAME mail")) {
            assertThat(get("clients?contains=sho").findValuesAsString("database"))
                    .containsExactly("3");
            assertThat(get("clients?count=1").path("clients")).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://N2.example:443, https://n2.example",
        "http://n2.example:80, http://n2.example",
        "http://n2.example:443, http://n2.example:443",
        "http://127.0.0.1:8082, http://localhost:8082"
    })
    void aConsoleIsKnownAsBrowsersSpellIt(String listed, String origin) {
        var guard =
                new Guard(
                        HttpDoorOptions.at(0).withConsoles(List.of("https://n1.example", listed)));
        assertThat(
                        guard.check(
                                new DefaultHttpHeaders()
                                        .add("Host", "n1.example")
                                        .add("Origin", origin)))
                .hasValue(origin);
    }
}
