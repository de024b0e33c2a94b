package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Clients that do not take their replies and feeds have one limit together. Others lose nothing.
@Timeout(60)
@Tag("slow")
class UnreadOutputTest {

    private static final int LIMIT = 8 << 20;
    private static final int VALUE = 900_000;

    private final List<Socket> sockets = new ArrayList<>();
    private Web web;

    @BeforeEach
    void open() {
        var limits =
                new HttpDoorOptions.Limits(
                        400,
                        1 << 20,
                        64 << 20,
                        LIMIT,
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(60));
        web = Web.of(HttpDoorOptions.at(0).withLimits(limits), "a");
    }

    @AfterEach
    void close() throws IOException {
        closeSockets();
        web.close();
    }

    private void closeSockets() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    /// A client that reads nothing, with little room for what it does not read.
    private Socket lazy(String path) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(8 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), web.port(0)));
        socket.getOutputStream()
                .write(
                        "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .formatted(path)
                                .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private void assign(String key) {
        var large = "{\"assign\": \"" + "x".repeat(VALUE) + "\"}";
        assertThat(web.post(0, "/v1/objects/0/string/" + key, large).status()).isEqualTo(200);
    }

    private void awaitFeeds(int count) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> web.door(0).statistics.feeds.get() == count);
    }

    private long closed() {
        return web.door(0).statistics.closedForOutput.sum();
    }

    /// @param longest output at once; each processor may be making one when the limit is reached
    private void awaitClosed(int longest) {
        await().atMost(Duration.ofSeconds(40)).until(() -> closed() > 0);
        assertThat(web.door(0).output.bytes())
                .isLessThan(LIMIT + (long) Runtime.getRuntime().availableProcessors() * longest);
        assertThat(web.get(0, "/readyz").status()).isEqualTo(200);
    }

    /// Reads as a browser does: it connects again with the id of the last event.
    private void follow(String path, Set<String> keys) {
        var last = "";
        while (!Thread.currentThread().isInterrupted()) {
            var request = HttpRequest.newBuilder(web.uri(0, path));
            if (!last.isEmpty()) {
                request.header("Last-Event-ID", last);
            }
            try (var lines =
                    new BufferedReader(
                            new InputStreamReader(
                                    web.client()
                                            .send(request.build(), BodyHandlers.ofInputStream())
                                            .body(),
                                    StandardCharsets.UTF_8))) {
                var id = "";
                var data = "";
                for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.startsWith("id: ")) {
                        id = line.substring(4);
                    } else if (line.startsWith("data: ")) {
                        data = line.substring(6);
                    } else if (line.isEmpty() && !id.isEmpty()) {
                        last = id;
                        if (!data.isEmpty()) {
                            var change = Json.MAPPER.readTree(data).at("/changes/0");
                            assertThat(change.path("value").stringValue()).hasSize(VALUE);
                            keys.add(change.path("key").stringValue());
                            data = "";
                        }
                    }
                }
            } catch (IOException closed) {
                // Once more, from the last event.
            } catch (InterruptedException over) {
                return;
            }
        }
    }

    @Test
    void unreadFeedsAreClosedAndReadOnesLoseNothing() throws IOException, InterruptedException {
        var path = "/v1/changes/0?prefix=fed&values=true";
        var keys = new ConcurrentSkipListSet<String>();
        var reader = Thread.ofVirtual().start(() -> follow(path, keys));
        awaitFeeds(1);
        for (var i = 0; i < 60; i++) {
            lazy(path);
        }
        awaitFeeds(61);
        for (var i = 10; i < 18; i++) {
            assign("fed" + i);
        }
        awaitClosed(VALUE + (64 << 10));
        await().atMost(Duration.ofSeconds(30)).until(() -> keys.size() == 8);
        reader.interrupt();
    }

    /// The events of an update are queued while its reply waits for the event loop.
    @Test
    void writerGetsItsReplyAlthoughItsUpdateFillsTheLimit() throws IOException {
        for (var round = 0; round < 30; round++) {
            for (var i = 0; i < 30; i++) {
                lazy("/v1/changes/0?prefix=fed&values=true");
            }
            awaitFeeds(30);
            assign("fed");
            closeSockets();
            awaitFeeds(0);
        }
        assertThat(closed()).isPositive();
    }

    @Test
    void unreadRepliesAreClosedForTheSameLimit() throws IOException {
        assign("one");
        var objects = "{\"type\": \"string\", \"key\": \"one\"}";
        var four =
                "{\"objects\": ["
                        + String.join(",", List.of(objects, objects, objects, objects))
                        + "]}";
        for (var i = 0; i < 30; i++) {
            var socket = lazy("/readyz");
            socket.getOutputStream()
                    .write(
                            "POST /v1/read HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                                    .formatted(four.length(), four)
                                    .getBytes(StandardCharsets.UTF_8));
        }
        awaitClosed(4 * VALUE + 1_000);
    }

    @Test
    void replyBeyondTheLimitIsAProblem() {
        assign("one");
        var object = "{\"type\": \"string\", \"key\": \"one\"}";
        var ten = "{\"objects\": [" + (object + ",").repeat(9) + object + "]}";
        var got = web.post(0, "/v1/read", ten);
        assertThat(got.status()).isEqualTo(507);
        assertThat(got.json().path("type").stringValue()).isEqualTo("/problems/too-long");
        assertThat(got.json().path("limit").stringValue()).isEqualTo("limit.http-output");
    }
}
