package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class RequestMemoryTest {

    private static final long ROOM = 2 << 20;
    private static final int VALUE = 100_000;

    private record SmallHeap(Node replica, Users users) implements HttpBackend {
        @Override
        public Optional<Node> node() {
            return Optional.of(replica);
        }

        @Override
        public Optional<DoorStatistics> redis() {
            return Optional.empty();
        }

        @Override
        public long roomForRequest(long needed, long taken) {
            return ROOM;
        }
    }

    private static Node node;
    private static HttpDoor door;
    private static HttpClient client;

    @BeforeAll
    static void open() throws IOException {
        node =
                Node.inMemory(
                        Configuration.defaults().with(Setting.LIMIT_VALUE, (long) VALUE),
                        new MemoryNetwork());
        node.served().join();
        door =
                HttpDoor.open(
                        HttpDoorOptions.at(0), new SmallHeap(node, RedisDoor.users(List.of())));
        client = HttpClient.newHttpClient();
    }

    @AfterAll
    static void close() {
        client.shutdownNow();
        door.close();
        node.close();
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + door.address().getPort() + "/v1/" + path));
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return client.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> post(String path, String body) throws Exception {
        var request =
                request(path)
                        .header("Prefer", "return=minimal")
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String add(int from, int count) {
        return "{'add': %s}".formatted(IntStream.range(from, from + count).boxed().toList());
    }

    private static void assertRefused(HttpResponse<String> got, int status, String limit) {
        assertThat(got.statusCode()).isEqualTo(status);
        assertThat(Json.MAPPER.readTree(got.body()).path("limit").asString()).isEqualTo(limit);
    }

    @Test
    void requestThatWouldFillTheHeapIsRefused() throws Exception {
        assertRefused(post("objects/0/set_aw/many", add(0, 10_000)), 413, "heap");
        assertRefused(post("read", Collections.nCopies(10_000, "{}").toString()), 413, "heap");
        assertRefused(
                post(
                        "objects/0/flag_ew/" + "k".repeat(10_000),
                        Collections.nCopies(100, "'enable'").toString()),
                413,
                "heap");
        assertThat(get("objects/0/set_aw/many").body()).contains("[]");
    }

    @Test
    void largeRequestsAtOnceAllHappenAndTheSetIsReadInParts() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var all =
                    IntStream.range(0, 8)
                            .mapToObj(i ->
                                    threads.submit(() ->
                                            post("objects/0/set_aw/big", add(i * 4_000, 4_000))))
                            .toList();
            for (var each : all) {
                assertThat(each.get().body()).isEqualTo("{}");
            }
        }
        assertRefused(get("objects/0/set_aw/big"), 507, "heap");
        assertThat(get("objects/0/set_aw/big?elements=3").body())
                .contains("[\"0\",\"1\",\"10\"],\"size\":32000");
    }

    @Test
    void largeRequestWaitsForAnotherButASmallOneDoesNot() throws Exception {
        var memory = new RequestMemory((_, _) -> ROOM, ROOM / 4, ROOM);
        var large =
                new Thread(
                        () -> memory.run(() -> RequestMemory.takeForRequest(Price.COPY, 0, ROOM)));
        memory.run(() -> {
            RequestMemory.takeForRequest(Price.COPY, 0, ROOM);
            large.start();
            while (large.isAlive() && large.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
            for (var i = 0; i < 10; i++) {
                memory.run(() -> RequestMemory.takeForRequest(Price.COPY, 0, ROOM / 16));
            }
            assertThat(large.isAlive()).isTrue();
        });
        assertThat(large.join(Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void refusedBodyLeavesItsRoomToOthers() throws Exception {
        var time = Duration.ofSeconds(30);
        var limits = new HttpDoorOptions.Limits(10, VALUE, VALUE / 2, VALUE, time, time);
        try (var web = Web.of(HttpDoorOptions.at(0).withLimits(limits), "a");
                var socket = new Socket("127.0.0.1", web.port(0))) {
            var head = "POST /v1/update HTTP/1.1\r\nContent-Length: " + VALUE + "\r\n\r\n";
            socket.getOutputStream().write(Bytes.of(head + " ".repeat(VALUE)).toArray());
            assertThat(Bytes.owning(socket.getInputStream().readNBytes(12)).text()).endsWith("503");
            assertThat(web.get(0, "/v1/buckets").status()).isEqualTo(200);
        }
    }

    @Test
    void replyThatWouldFillTheHeapIsRefused() throws Exception {
        post("objects/0/string/long", "{'assign': '%s'}".formatted("x".repeat(VALUE)));
        assertRefused(
                post(
                        "read",
                        "{'objects': %s}"
                                .formatted(
                                        Collections.nCopies(
                                                50, "{'type': 'string', 'key': 'long'}"))),
                507,
                "heap");
        var feed =
                client.send(
                        request("changes/0?key=text&values=true").build(),
                        HttpResponse.BodyHandlers.ofLines());
        post("objects/0/sequence/text", "{'insert_text': [0, '%s']}".formatted("x".repeat(VALUE)));
        assertRefused(get("keys/0/text"), 507, "heap");
        try (var lines = feed.body()) {
            assertThat(lines.filter(line -> line.contains("changes")).findFirst().orElseThrow())
                    .endsWith("\"key\":\"text\"}]}");
        }
    }

    @Test
    void refusedReplyOfAnUpdateSaysThatItHasHappened() throws Exception {
        var path = "objects/0/sequence/grown";
        post(path, "{'insert_text': [0, '%s']}".formatted("x".repeat(VALUE)));
        var clock = node.view().clock();
        var update = HttpRequest.BodyPublishers.ofString("{\"insert_text\": [0, \"y\"]}");
        var got =
                client.send(
                        request(path).POST(update).build(), HttpResponse.BodyHandlers.ofString());

        assertRefused(got, 507, "heap");
        assertThat(node.view().clock()).isNotEqualTo(clock);
        assertThat(got.body()).contains("\"happened\":true", "the update has happened, but");
        assertThat(get(path).body()).contains("too-long").doesNotContain("happened");
    }

    @Test
    void valuesUpToTheLimitComeBackAsTheyWere() throws Exception {
        var binary = new byte[VALUE];
        Arrays.fill(binary, (byte) 0xED);
        for (var bytes :
                List.of(Bytes.owning(binary), Bytes.of("é\"\n\0\\😀".repeat(VALUE / 10)))) {
            var value = Json.of(bytes);
            assertThat(value.isString()).isEqualTo(bytes.at(0) != binary[0]);
            assertThat(post("objects/0/string/v", "{'assign': %s}".formatted(value)).body())
                    .isEqualTo("{}");
            assertThat(post("objects/0/string/v", "{'append': 'x'}").body())
                    .contains("limit.value");
            assertThat(Json.MAPPER.readTree(get("objects/0/string/v").body()).path("value"))
                    .isEqualTo(value);
        }
        var tooLong = "x".repeat(VALUE + 1);
        assertRefused(
                post("objects/0/string/v", "{'assign': '%s'}".formatted(tooLong)),
                413,
                "limit.value");
        assertRefused(
                post("objects/0/sorted_set/z", "{'add': [1, '%s']}".formatted(tooLong)),
                413,
                "limit.value");
    }
}
