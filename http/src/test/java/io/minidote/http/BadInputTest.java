package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What makes no sense, never ends, or comes from another web site: it gets a clear error, and
/// others are served.
@Timeout(60)
@Tag("slow")
class BadInputTest {

    private static final String OBJECT = "/v1/objects/0/string/k";

    private static Web web;

    @BeforeAll
    static void open() {
        var limits =
                new HttpDoorOptions.Limits(
                        400,
                        1 << 20,
                        8 << 20,
                        64 << 20,
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(3));
        web = Web.of(HttpDoorOptions.at(0).withLimits(limits), "a");
    }

    @AfterAll
    static void close() {
        web.close();
    }

    private static Socket connect() throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(8 << 10); // so that what is not read waits in the node
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), web.port(0)));
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static String raw(String request) throws IOException {
        return raw(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String raw(byte[] request) throws IOException {
        try (var socket = connect()) {
            socket.getOutputStream().write(request);
            return firstPart(socket.getInputStream());
        }
    }

    private static String firstPart(InputStream in) throws IOException {
        var bytes = new byte[8192];
        var length = in.read(bytes);
        return length < 0 ? "" : new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    private static String post(String headers, String body) throws IOException {
        return raw(
                "POST %s HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %d\r\n\r\n%s"
                        .formatted(OBJECT, headers, body.length(), body));
    }

    private static void othersAreServed() {
        assertThat(web.get(0, "/readyz").status()).isEqualTo(200);
    }

    @Test
    void eachRequestOfALongPipelineIsAnswered() throws IOException {
        var request = "GET /livez HTTP/1.1\r\nHost: localhost\r\n%s\r\n";
        var pipeline =
                request.formatted("").repeat(599) + request.formatted("Connection: close\r\n");
        try (var socket = connect()) {
            socket.getOutputStream().write(pipeline.getBytes(StandardCharsets.UTF_8));
            var replies =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(replies.split("HTTP/1.1 200", -1).length - 1).isEqualTo(600);
        }
    }

    @Test
    void bodyThatNeverEndsIsCutOff() throws IOException {
        try (var socket = connect()) {
            var out = socket.getOutputStream();
            out.write(
                    "POST %s HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                            .formatted(OBJECT)
                            .getBytes(StandardCharsets.UTF_8));
            var chunk =
                    ("10000\r\n" + " ".repeat(0x10000) + "\r\n").getBytes(StandardCharsets.UTF_8);
            try {
                for (var i = 0; i < 64; i++) {
                    out.write(chunk);
                }
            } catch (SocketException closed) {
                // The answer may have come already.
            }
            assertThat(firstPart(socket.getInputStream())).contains("413", "limit.http-body");
        }
        othersAreServed();
    }

    @Test
    void requestThatStopsHalfwayIsCutOff() throws IOException {
        assertThat(raw("POST " + OBJECT + " HTTP/1.1\r\nHost: loc")).contains("408", "too-slow");
        othersAreServed();
    }

    @Test
    void textThatIsNoJsonIsRefused() throws IOException {
        assertThat(post("", "[".repeat(100_000)))
                .contains("400", "problems/malformed", "the maximum allowed (100)");
        assertThat(post("", "{\"assign\": NaN}"))
                .contains("400", "NaN")
                .doesNotContain("JsonReadFeature");
        assertThat(post("", "{\"assign\": \"half")).contains("400", "line 1");
        assertThat(post("", "{\"assign\": \"\\ud800\"}")).contains("400", "lone surrogate");
        assertThat(post("", "{\"assign\": \"a\u00ff\"}")).contains("400");
        assertThat(post("", "{\"assign\": \"a\", \"assign\": \"b\"}")).contains("400");
        assertThat(post("", "")).contains("400", "empty");
        othersAreServed();
    }

    /// A misspelt precondition or bucket is not left out.
    @Test
    void unknownNamesAreRefused() throws IOException {
        var update = "{\"type\": \"string\", \"key\": \"k\", \"do\": {\"assign\": \"x\"}";
        var wrong = web.post(0, "/v1/update", "{\"updates\": [" + update + ", \"buket\": \"1\"}]}");
        assertThat(wrong.status()).isEqualTo(400);
        assertThat(wrong.json().path("detail").stringValue()).contains("buket", "bucket");
        var id = web.post(0, "/v1/transactions", "").json().path("transaction").stringValue();
        assertThat(
                        web.post(
                                        0,
                                        "/v1/transactions/" + id + "/commit",
                                        "{\"unchaged\": [], \"updates\": [" + update + "}]}")
                                .status())
                .isEqualTo(400);
        assertThat(web.get(0, "/v1/keys/0?cuont=1").json().path("detail").stringValue())
                .contains("cuont", "count");
        assertThat(web.get(0, "/v1/changes/0?values=maybe").status()).isEqualTo(400);
        assertThat(web.get(0, "/metrics?any=1").status()).isEqualTo(200);
        assertThat(web.get(0, OBJECT).json().path("value").isNull()).isTrue();
    }

    @Test
    void numbersAreTakenExactlyOrNotAtAll() throws IOException {
        var path = "/v1/objects/0/counter_pn/n";
        for (var wrong : new String[] {"9223372036854775808", "1.5", "1e3", "\"1 \"", "null"}) {
            assertThat(web.post(0, path, "{\"increment\": " + wrong + "}").status()).isEqualTo(400);
        }
        assertThat(web.get(0, path).json().path("value").intValue()).isZero();
    }

    @Test
    void bytesThatAreNoHttpAreRefused() throws IOException {
        assertThat(raw("hello\r\n\r\n")).contains("400");
        assertThat(raw(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1, '\r', '\n', '\r', '\n'}))
                .contains("400");
        assertThat(raw("GET /" + "x".repeat(100_000) + " HTTP/1.1\r\n\r\n")).contains("413");
        assertThat(raw("GET /%zz HTTP/1.1\r\nHost: localhost\r\n\r\n")).contains("400", "%zz");
        othersAreServed();
    }

    @Test
    void pagesOfOtherSitesAreRefused() throws IOException {
        var write = "{\"assign\": \"x\"}";
        assertThat(post("Origin: https://evil.example\r\n", write)).contains("403", "foreign");
        assertThat(post("Origin: null\r\n", write)).contains("403");
        assertThat(post("Origin: http://localhost\r\n", write)).contains("200 OK");
        assertThat(raw("GET " + OBJECT + " HTTP/1.1\r\nHost: evil.example:8080\r\n\r\n"))
                .contains("403", "http.names");
        assertThat(
                        raw(
                                "GET "
                                        + OBJECT
                                        + " HTTP/1.1\r\nHost: localhost\r\nSec-Fetch-Site: cross-site\r\n"
                                        + "Sec-Fetch-Mode: no-cors\r\n\r\n"))
                .contains("403");
    }

    @Test
    void valuesThatAreMarkupStayText() throws IOException {
        var script = "<script>alert(1)</script>\\u001b[2J";
        web.post(0, "/v1/objects/0/string/%3Cb%3E", "{\"assign\": \"" + script + "\"}");
        var got = web.get(0, "/v1/objects/0/string/%3Cb%3E");
        assertThat(got.header("Content-Type")).isEqualTo("application/json");
        assertThat(got.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(got.response().body()).contains("\\u001B[2J").doesNotContain("\u001b");
        assertThat(web.get(0, "/").header("Content-Security-Policy")).contains("script-src 'self'");
    }

    /// Each event has the whole value, however many have come meanwhile.
    @Test
    void eventsWithLargeValuesAreSentOneByOne() throws Exception {
        var node = web.node(0);
        node.string("0", "large").assign("x".repeat(900_000));
        var feed =
                new ChangeFeed(
                        node.node(),
                        web.door(0).output,
                        new PrintedChange(),
                        Optional::empty,
                        true,
                        VectorClock.EMPTY);
        var key = new Key<>(Bytes.of("0"), Bytes.of("large"), StringValue.TYPE);
        for (var i = 0; i < 20; i++) {
            feed.told(new WatchEvent.Happened(VectorClock.EMPTY, List.of(key)));
        }
        feed.ended(new Response.Aborted());
        var lengths = new ArrayList<Integer>();
        feed.run(parts -> lengths.add(Arrays.stream(parts).mapToInt(part -> part.length).sum()));
        assertThat(lengths).hasSize(21).allMatch(length -> length < 1_000_000);
    }

    @Test
    void unreadFeedsAreClosed() throws IOException {
        var sockets = new ArrayList<Socket>();
        try {
            for (var i = 0; i < 300; i++) {
                var socket = connect();
                sockets.add(socket);
                socket.getOutputStream()
                        .write(
                                "GET /v1/changes/0?key=fed&values=true HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                        .getBytes(StandardCharsets.UTF_8));
            }
            var feeds = web.door(0).statistics.feeds;
            await().atMost(Duration.ofMinutes(1)).until(() -> feeds.get() == 300);
            var large = "{\"assign\": \"" + "x".repeat(900_000) + "\"}";
            for (var i = 0; i < 8; i++) {
                assertThat(web.post(0, "/v1/objects/0/string/fed", large).status()).isEqualTo(200);
            }
            await().atMost(Duration.ofSeconds(30)).until(() -> feeds.get() == 0);
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
        othersAreServed();
    }
}
