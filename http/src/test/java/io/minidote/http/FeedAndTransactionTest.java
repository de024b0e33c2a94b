package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/// Changes as they happen, transactions that read first, and earlier moments.
@Timeout(60)
@Tag("slow")
class FeedAndTransactionTest {

    private static Web web;

    @BeforeAll
    static void open() {
        web = Web.of("a", "b");
    }

    @AfterAll
    static void close() {
        web.close();
    }

    /// What a browser's EventSource does with a feed.
    private static final class Feed implements AutoCloseable {

        private final BufferedReader lines;
        private String id = "";

        Feed(int node, String path, String lastEvent) throws IOException, InterruptedException {
            var request = HttpRequest.newBuilder(web.uri(node, path));
            if (!lastEvent.isEmpty()) {
                request.header("Last-Event-ID", lastEvent);
            }
            var response = web.client().send(request.build(), BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("X-Accel-Buffering")).hasValue("no");
            lines =
                    new BufferedReader(
                            new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        }

        /// The next event that has data.
        JsonNode next() throws IOException {
            while (true) {
                var line = lines.readLine();
                assertThat(line).isNotNull();
                if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.startsWith("data: ")) {
                    return Json.MAPPER.readTree(line.substring(6)).path("changes").path(0);
                }
            }
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    private static void add(int node, String key) {
        assertThat(web.post(node, "/v1/objects/0/counter_pn/" + key, "{\"increment\": 1}").status())
                .isEqualTo(200);
    }

    @Test
    void feedGoesOnAtAnotherNodeWhereItEnded() throws Exception {
        var path = "/v1/changes/0?prefix=feed:&values=true";
        String last;
        try (var feed = new Feed(0, path, "")) {
            add(0, "other");
            add(0, "feed:1");
            var change = feed.next();
            assertThat(change.path("key").stringValue()).isEqualTo("feed:1");
            assertThat(change.path("value").intValue()).isEqualTo(1);
            last = feed.id;
        }
        add(0, "feed:2");
        add(1, "feed:3");
        try (var feed = new Feed(1, path, last)) {
            var keys = new TreeSet<String>();
            keys.add(feed.next().path("key").stringValue());
            keys.add(feed.next().path("key").stringValue());
            assertThat(keys).containsExactly("feed:2", "feed:3");
        }
    }

    private static JsonNode begin() {
        var begun = web.post(0, "/v1/transactions", "");
        assertThat(begun.status()).isEqualTo(201);
        assertThat(begun.header("Location")).startsWith("/v1/transactions/");
        return begun.json().path("transaction");
    }

    @Test
    void transactionReadsOneMomentAndCommitsOnlyWhatIsUnchanged() {
        add(0, "t");
        var object = "{\"type\": \"counter_pn\", \"key\": \"t\"}";
        var path = "/v1/transactions/" + begin().stringValue();
        add(0, "t");
        var read = web.post(0, path + "/read", "{\"objects\": [" + object + "]}");
        assertThat(read.json().at("/objects/0/value").intValue()).isEqualTo(1);
        var commit =
                "{\"updates\": [{\"type\": \"counter_pn\", \"key\": \"t\", \"do\": {\"increment\": 5}}],"
                        + " \"unchanged\": ["
                        + object
                        + "]}";
        var changed = web.post(0, path + "/commit", commit);
        assertThat(changed.status()).isEqualTo(409);
        assertThat(changed.json().path("type").stringValue()).isEqualTo("/problems/changed");
        assertThat(changed.json().at("/objects/0/key").stringValue()).isEqualTo("t");

        var again = "/v1/transactions/" + begin().stringValue();
        assertThat(web.post(0, again + "/commit", commit).json().at("/objects/0/value").intValue())
                .isEqualTo(7);
        assertThat(web.post(0, again + "/commit", commit).status()).isEqualTo(404);
        assertThat(web.delete(0, "/v1/transactions/" + begin().stringValue()).status())
                .isEqualTo(200);
    }

    @Test
    void earlierMomentsCanBeRead() {
        add(0, "past");
        var object = "/v1/objects/0/counter_pn/past";
        var clock = web.get(0, object).header("Minidote-Clock");
        add(0, "past");
        assertThat(web.get(0, object).json().path("value").intValue()).isEqualTo(2);
        var then = web.get(0, object + "?at=" + clock);
        assertThat(then.json().path("value").intValue()).as(then.response().body()).isEqualTo(1);
        assertThat(web.get(0, object + "?at=yesterday").status()).isEqualTo(400);
        assertThat(web.get(0, object + "?at=2100-01-01T00:00:00Z").status()).isEqualTo(409);
    }

    @Test
    void keysAreListedInParts() {
        for (var i = 0; i < 30; i++) {
            web.post(0, "/v1/objects/many/string/k" + i, "{\"assign\": \"v\"}");
        }
        var found = new TreeSet<String>();
        var cursor = "";
        do {
            var part = web.get(0, "/v1/keys/many?count=7" + cursor).json();
            part.path("keys").forEach(key -> found.add(key.path("key").stringValue()));
            cursor = part.has("cursor") ? "&cursor=" + part.path("cursor").stringValue() : "";
        } while (!cursor.isEmpty());
        assertThat(found).hasSize(30);
        assertThat(web.get(0, "/v1/keys/many?contains=k29").json().path("keys")).hasSize(1);
        assertThat(web.get(0, "/v1/buckets").response().body()).contains("\"many\",\"keys\":30");
    }
}
