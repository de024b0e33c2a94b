package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.doors.users.Users;
import io.minidote.doors.users.WrongRule;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Users and rights are those of the Redis door.
@Timeout(120)
@Tag("slow")
class RightsTest {

    private static NodeWithRedis server;
    private static HttpDoor http;
    private static HttpClient client;

    @BeforeAll
    static void open() throws Exception {
        server = new NodeWithRedis(Optional.of("secret"));
        http = HttpDoor.open(HttpDoorOptions.at(0), server);
        client = HttpClient.newHttpClient();
        makeUser("ann", "on", ">pw", "~shared:*", "%R~public:*", "+@all", "-minidote.admin");
    }

    private static void makeUser(String name, String... rules) throws Exception {
        var users = server.users();
        var prepared = new CompletableFuture<Users.Rules>();
        users.prepare(
                server.inner().view(),
                Bytes.of(name),
                List.of(rules).stream().map(Bytes::of).toList(),
                prepared::complete);
        var hashed = prepared.get();
        var made =
                ReplicaRequests.ask(answer -> {
                    server.inner()
                            .update(
                                    VectorClock.EMPTY,
                                    Instant.now().plusSeconds(10),
                                    writing -> {
                                        try {
                                            users.change(writing, Bytes.of(name), hashed);
                                            return new Intent.Outcome.Done(true);
                                        } catch (WrongRule wrong) {
                                            return new Intent.Outcome.Refused(wrong.why());
                                        }
                                    },
                                    answer);
                    server.inner().flush();
                });
        assertThat(made).isInstanceOf(Response.Updated.class);
    }

    @AfterAll
    static void close() {
        client.close();
        http.close();
        server.close();
    }

    private static int status(String user, String method, String path, String body)
            throws IOException, InterruptedException {
        return client.send(request(user, method, path, body), BodyHandlers.ofString()).statusCode();
    }

    private static HttpRequest request(String user, String method, String path, String body) {
        var request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + http.address().getPort() + path))
                        .method(
                                method,
                                body.isEmpty()
                                        ? BodyPublishers.noBody()
                                        : BodyPublishers.ofString(body));
        if (!user.isEmpty()) {
            var credentials =
                    Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
            request.header("Authorization", "Basic " + credentials);
        }
        return request.build();
    }

    private static int get(String user, String path) throws Exception {
        return status(user, "GET", path, "");
    }

    @Test
    void passwordIsAskedForWhereThereIsOne() throws Exception {
        assertThat(get("", "/v1/objects/0/string/k")).isEqualTo(401);
        assertThat(get("default:wrong", "/v1/objects/0/string/k")).isEqualTo(401);
        assertThat(get("default:secret", "/v1/objects/0/string/k")).isEqualTo(200);
        assertThat(get(":secret", "/v1/objects/0/string/k")).isEqualTo(200);
        assertThat(get("", "/metrics")).isEqualTo(401);
        assertThat(get("", "/livez")).isEqualTo(200);
        assertThat(get("", "/readyz")).isEqualTo(200);
        assertThat(get("", "/")).isEqualTo(200);
    }

    @Test
    void rightsOfKeysHold() throws Exception {
        var add = "{\"increment\": 1}";
        assertThat(status("ann:pw", "POST", "/v1/objects/0/counter_pn/shared:x", add))
                .isEqualTo(200);
        assertThat(status("ann:pw", "POST", "/v1/objects/0/counter_pn/public:x", add))
                .isEqualTo(403);
        assertThat(get("ann:pw", "/v1/objects/0/counter_pn/public:x")).isEqualTo(200);
        assertThat(get("ann:pw", "/v1/objects/0/counter_pn/private")).isEqualTo(403);
        assertThat(get("ann:pw", "/v1/changes/0")).isEqualTo(403);
        assertThat(get("ann:pw", "/v1/keys/0/private")).isEqualTo(403);
        assertThat(status("ann:pw", "POST", "/v1/admin", "{\"words\": [\"save\"]}")).isEqualTo(403);
    }

    private static void increment(String bucket, String key) throws Exception {
        var path = "/v1/objects/%s/counter_pn/%s".formatted(bucket, key);
        assertThat(status("default:secret", "POST", path, "{\"increment\": 1}")).isEqualTo(200);
    }

    @Test
    void thePastNeedsARightOfItsOwn() throws Exception {
        makeUser("reader", "on", "nopass", "~*", "+@read");
        increment("0", "token");
        var clock = ClockText.print(server.inner().view().clock());
        var read =
                "{\"at\": \"%s\", \"objects\": [{\"type\": \"string\", \"key\": \"token\"}]}"
                        .formatted(clock);

        assertThat(get("reader:", "/v1/objects/0/counter_pn/token")).isEqualTo(200);
        assertThat(get("reader:", "/v1/objects/0/counter_pn/token?at=" + clock)).isEqualTo(403);
        assertThat(get("reader:", "/v1/documents/0/token?at=" + clock)).isEqualTo(403);
        assertThat(status("reader:", "POST", "/v1/read", read)).isEqualTo(403);

        makeUser("reader", "+minidote.at");
        assertThat(get("reader:", "/v1/objects/0/counter_pn/token?at=" + clock)).isEqualTo(200);
    }

    @Test
    void listsHaveOnlyKeysThatTheUserMayRead() throws Exception {
        makeUser("shop", "on", "nopass", "~shop:*", "+@all");
        increment("5", "shop:1");
        increment("5", "session:1");
        var clock = ClockText.print(server.inner().view().clock());
        var scan =
                "{\"commands\": [[\"SELECT\", \"5\"], [\"MINIDOTE.AT\", \"%s\", \"KEYS\", \"*\"]]}";

        for (var request :
                List.of(
                        request("shop:", "GET", "/v1/keys/5", ""),
                        request("shop:", "GET", "/v1/keys/5?delimiter=:", ""),
                        request("shop:", "POST", "/v1/commands", scan.formatted(clock)))) {
            assertThat(client.send(request, BodyHandlers.ofString()).body())
                    .contains("shop:1")
                    .doesNotContain("session");
        }
        assertThat(get("shop:", "/v1/lost")).isEqualTo(403);
        assertThat(get("shop:", "/v1/slow-commands")).isEqualTo(403);
        assertThat(status("shop:", "POST", "/v1/admin", "{\"words\": [\"lost\"]}")).isEqualTo(403);
        assertThat(get("shop:", "/v1/status")).isEqualTo(200);
    }

    @Test
    void theFeedOfADisabledUserEnds() throws Exception {
        makeUser("gone", "on", "nopass", "~*", "+@all");
        var feed = request("gone:", "GET", "/v1/changes/6", "");
        try (var lines = client.send(feed, BodyHandlers.ofLines()).body()) {
            makeUser("gone", "off");
            increment("6", "secret");

            assertThat(lines.filter(line -> line.contains("secret")).findFirst()).isEmpty();
        }
    }

    @Test
    void passwordsOfUsersStayHidden() throws Exception {
        assertThat(get("default:secret", "/v1/objects/minidote:users/register_mv/ann"))
                .isEqualTo(403);
        assertThat(get("default:secret", "/v1/keys/minidote:users")).isEqualTo(403);
        assertThat(get("default:secret", "/v1/changes/minidote:users?values=true")).isEqualTo(403);
    }
}
