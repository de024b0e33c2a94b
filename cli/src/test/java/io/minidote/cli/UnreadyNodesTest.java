package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.minidote.local.FreePorts;
import io.minidote.runtime.NodeLog;
import io.minidote.search.service.SearchService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that serves badly is not ready while its clients have a better one.
@Tag("slow")
class UnreadyNodesTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir private Path folder;
    private final List<NodeInTest> nodes = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private List<Integer> ports = List.of();

    @BeforeEach
    void choosePorts() throws IOException {
        ports = FreePorts.find(4);
    }

    @AfterEach
    void stop() {
        nodes.forEach(NodeInTest::close);
        http.close();
    }

    private NodeInTest start(int index, Map<String, String> more) throws IOException {
        var settings = new TreeMap<>(more);
        settings.put("node.name", "n" + index);
        settings.put(
                "nodes", "n0@127.0.0.1:%d,n1@127.0.0.1:%d".formatted(ports.get(0), ports.get(1)));
        settings.put("peer.port", "" + ports.get(index));
        settings.put("http.port", "" + ports.get(2 + index));
        settings.put("found", "" + (index == 0));
        settings.put("shutdown.timeout", "2 s");
        nodes.add(NodeInTest.serving(folder.resolve("n" + index), settings));
        return nodes.getLast();
    }

    private String get(int index, String path) throws Exception {
        var address = URI.create("http://127.0.0.1:" + ports.get(2 + index) + path);
        var response =
                http.send(
                        HttpRequest.newBuilder(address).build(),
                        HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private void awaitReadiness(int index, String reply) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(get(index, "/readyz")).startsWith(reply));
    }

    @Test
    void everyInterfaceShowsThatANodeDropsTheUpdatesOfItsPeer() throws Exception {
        var large = start(0, Map.of());
        var small = start(1, Map.of("memory.max", "2 MiB", "memory.reserve", "1 MiB"));
        try (var client = large.connect()) {
            for (var i = 0; i < 50; i++) {
                client.call("SET", "k" + i, "x".repeat(100_000));
            }
        }
        awaitReadiness(1, "503 the memory has no room");
        assertThat(get(0, "/readyz")).startsWith("200");
        assertThat(get(1, "/metrics"))
                .contains("minidote_ready 0", "minidote_not_ready{reason=\"memory_full\"} 1");
        assertThat(get(1, "/v1/status")).contains("\"memory_full\"", "the memory has no room");
        assertThat(Said.by("status", "--at", "" + small.port()).out())
                .contains("is not ready: the memory has no room");
        assertThat(small.server().node().readiness().shouldClientsLeave()).isTrue();

        large.close();
        awaitReadiness(1, "200");
    }

    @Test
    void theRebuildOfAnIndexIsLoggedWithoutAWarning() throws Exception {
        var logger = (Logger) NodeLog.LOG;
        var level = logger.getLevel();
        var log = new ListAppender<ILoggingEvent>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try (var client = start(0, Map.of()).connect()) {
            client.call(
                    "EVAL",
                    "for i = 1, 20000 do redis.call('HSET', 'd:' .. i, 't', 'word' .. i) end",
                    "0");
            client.call("FT.CREATE", "old", "SCHEMA", "t", "TEXT");
            var joined = start(1, Map.of()).server().node();
            joined.indexRebuilds().measureBy(_ -> OptionalDouble.of(0.5));
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(log.list)
                                    .filteredOn(it -> it.getFormattedMessage().contains("rebuilt"))
                                    .extracting(ILoggingEvent::getLevel)
                                    .contains(Level.INFO));
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }
    }

    @Test
    void onlyAnIndexFromBeforeTheStartTakesANodeOut() throws Exception {
        try (var client = start(0, Map.of()).connect()) {
            client.call(
                    "EVAL",
                    "for i = 1, 20000 do redis.call('HSET', 'd:' .. i, 't', 'word' .. i) end",
                    "0");
            client.call("FT.CREATE", "old", "SCHEMA", "t", "TEXT");
            var joined = start(1, Map.of()).server().node();
            var indexes = SearchService.of(joined).indexes();
            await().atMost(SOON)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> joined.readiness().reasons().isEmpty());
            assertThat(indexes.statuses()).singleElement().matches(it -> it.isReady());

            joined.indexRebuilds().measureBy(_ -> OptionalDouble.of(0.5));
            client.call("FT.CREATE", "new", "SCHEMA", "t", "TAG");
            await().atMost(SOON).until(() -> indexes.statuses().size() == 2);
            assertThat(get(1, "/readyz")).startsWith("200");
        }
    }
}
