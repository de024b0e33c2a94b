package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Each route on large keys is charged for the memory that it holds, and each charge can be
/// refused.
@Isolated
@Tag("slow")
@Timeout(300)
class RouteReservationsTest {

    /// What the body, the client and other threads keep meanwhile.
    private static final long UNCHARGED = 6 << 20;

    private static final String MEMBERS =
            IntStream.range(0, 4_000)
                    .mapToObj(i -> "'" + i + "m".repeat(200) + "'")
                    .toList()
                    .toString();

    record Sample(String method, String route, String path, String body) {
        @Override
        public String toString() {
            return method + " " + route;
        }
    }

    private static final String OBJECT = "objects/{bucket}/{type}/{key}";
    private static final String DOCUMENT = "documents/{bucket}/{key}";
    private static final String READ = "{'objects': [{'type': 'set_aw', 'key': 'set'}]}";
    private static final String UPDATE =
            "{'updates': [{'type': 'set_aw', 'key': 'set', 'do': {'add': %s}}]}".formatted(MEMBERS);

    private static final List<Sample> SAMPLES =
            List.of(
                    new Sample("GET", OBJECT, "objects/0/set_aw/set", ""),
                    new Sample("POST", OBJECT, "objects/0/set_aw/set", "{'add': " + MEMBERS + "}"),
                    new Sample("POST", "read", "read", READ),
                    new Sample("POST", "update", "update", UPDATE),
                    new Sample("GET", DOCUMENT, "documents/0/json?path=$.*", ""),
                    new Sample("PUT", DOCUMENT, "documents/0/json", MEMBERS),
                    new Sample("PATCH", DOCUMENT, "documents/0/patched", "{'a': " + MEMBERS + "}"),
                    new Sample(
                            "POST",
                            "indexes/{bucket}/{name}/search",
                            "indexes/0/i/search",
                            "{'query': '*'}"),
                    new Sample(
                            "POST",
                            "indexes/{bucket}/{name}/aggregate",
                            "indexes/0/i/aggregate",
                            "{'query': '*', 'options': ['LOAD', '*']}"),
                    new Sample(
                            "POST",
                            "transactions/{transaction}/read",
                            "transactions/$t/read",
                            READ),
                    new Sample(
                            "POST",
                            "transactions/{transaction}/commit",
                            "transactions/$t/commit",
                            UPDATE),
                    new Sample("GET", "keys/{bucket}/{key}", "keys/0/set?elements=4000", ""),
                    new Sample("POST", "commands", "commands", "{'commands': ['SMEMBERS set']}"),
                    new Sample(
                            "POST",
                            "commands",
                            "commands",
                            "{'commands': ['PING', 'SELECT 0', 'MULTI', 'SMEMBERS set', 'EXEC']}"),
                    new Sample(
                            "POST",
                            "commands",
                            "commands",
                            "{'commands': ['MULTI', 'INCR n', 'DISCARD', 'SMEMBERS set']}"),
                    new Sample(
                            "POST",
                            "commands",
                            "commands",
                            "{'commands': ['INCR n', 'SMEMBERS set']}"),
                    new Sample(
                            "POST",
                            "commands",
                            "commands",
                            "{'commands': ['MULTI', 'INCR n', 'SMEMBERS set', 'EXEC']}"));

    /// Their requests and replies don't grow with a key. A feed has its test in
    /// [RequestMemoryTest].
    private static final Set<String> SMALL =
            Set.of(
                    "DELETE " + OBJECT,
                    "DELETE " + DOCUMENT,
                    "GET indexes",
                    "GET indexes/{bucket}/{name}",
                    "PUT indexes/{bucket}/{name}",
                    "DELETE indexes/{bucket}/{name}",
                    "POST transactions",
                    "DELETE transactions/{transaction}",
                    "GET changes/{bucket}",
                    "GET buckets",
                    "GET keys/{bucket}",
                    "GET types",
                    "DELETE keys/{bucket}/{key}",
                    "POST keys/{bucket}/{key}/expiry",
                    "DELETE keys/{bucket}/{key}/expiry",
                    "GET status",
                    "GET lost",
                    "GET pulse",
                    "GET rights",
                    "POST admin",
                    "GET clients",
                    "DELETE clients/{client}",
                    "GET slow-commands",
                    "DELETE slow-commands");

    /// The charges of the latest request at each of its questions.
    private static final List<Long> ASKED = new CopyOnWriteArrayList<>();

    private static volatile int refused = -1;
    private static volatile long liveBefore;
    private static volatile long uncharged;
    private static volatile VectorClock clockBefore = VectorClock.EMPTY;

    private static NodeWithRedis node;
    private static HttpDoor door;
    private static HttpClient client;

    @BeforeAll
    static void open() throws Exception {
        node = new NodeWithRedis();
        node.room = RouteReservationsTest::room;
        door = HttpDoor.open(HttpDoorOptions.at(0), node);
        client = HttpClient.newHttpClient();
        send("POST", "update", UPDATE);
        send("PUT", "documents/0/json", MEMBERS);
        send(
                "PUT",
                "indexes/0/i",
                "{'definition': ['ON', 'JSON', 'SCHEMA', '$.n', 'AS', 'n', 'NUMERIC']}");
    }

    @AfterAll
    static void close() {
        client.shutdownNow();
        door.close();
        node.close();
    }

    /// There is no pool, and a request asks again when its charges have doubled.
    private static long room(long needed, long taken) {
        ASKED.add(needed);
        // After an update the heap also has the new data, and the log.
        if (liveBefore > 0 && needed > 1 << 20 && node.inner().view().clock().equals(clockBefore)) {
            uncharged = Math.max(uncharged, live() - liveBefore - needed);
        }
        return ASKED.size() - 1 == refused ? 0 : 3 * needed;
    }

    private static long live() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        if (path.contains("$t")) {
            var begun = Json.MAPPER.readTree(send("POST", "transactions", "").body());
            return send(method, path.replace("$t", begun.path("transaction").stringValue()), body);
        }
        ASKED.clear();
        var address = URI.create("http://127.0.0.1:" + door.address().getPort() + "/v1/" + path);
        var request =
                HttpRequest.newBuilder(address)
                        .header("Prefer", "return=minimal")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void eachRouteHasASample() {
        var sampled = SAMPLES.stream().map(Sample::toString).collect(Collectors.toSet());
        assertThat(door.dispatcher.routes())
                .filteredOn(route -> route.path().startsWith("/v1/"))
                .map(route -> route.method() + " " + route.path().substring("/v1/".length()))
                .filteredOn(route -> !sampled.contains(route) && !SMALL.contains(route))
                .isEmpty();
    }

    @ParameterizedTest
    @FieldSource("SAMPLES")
    void aRequestHoldsNoMoreThanItWasCharged(Sample sample) throws Exception {
        uncharged = 0;
        clockBefore = node.inner().view().clock();
        liveBefore = live();
        var got = send(sample.method(), sample.path(), sample.body());
        liveBefore = 0;
        assertThat(got.statusCode()).as(got::body).isBetween(200, 201);
        assertThat(uncharged).isLessThan(UNCHARGED);
        assertThat(ASKED)
                .anyMatch(charged -> charged > sample.body().length() + got.body().length());
    }

    /// A turn that stayed taken would make the next request wait, and fail as busy.
    @ParameterizedTest
    @FieldSource("SAMPLES")
    void eachRefusalChangesNothing(Sample sample) throws Exception {
        try {
            for (var question = 0; question < 100; question++) {
                refused = question;
                var clock = node.inner().view().clock();
                var got = send(sample.method(), sample.path(), sample.body());
                if (ASKED.size() <= refused) {
                    assertThat(got.statusCode()).as(got::body).isBetween(200, 201);
                    break;
                }
                assertThat(got.statusCode()).isIn(413, 507);
                assertThat(got.body()).contains("bytes of heap");
                assertThat(got.body().contains("\"happened\":true"))
                        .isEqualTo(!node.inner().view().clock().equals(clock));
                // 507 refuses only the reply, and so says that an update has happened.
                if (got.statusCode() == 413 || sample.method().equals("GET")) {
                    assertThat(node.inner().view().clock()).isEqualTo(clock);
                }
            }
            assertThat(refused).isBetween(1, 99);
        } finally {
            refused = -1;
        }
    }
}
