package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.link.MemoryNetwork;
import io.minidote.node.Amount;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.search.service.Cursors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SearchLimitsTest {

    private Site site;

    @BeforeEach
    void start() throws IOException {
        var database =
                Minidote.over(
                        Node.inMemory(
                                Configuration.defaults()
                                        .with(Setting.SEARCH_MEMORY, new Amount.Fixed(4 << 20)),
                                new MemoryNetwork()));
        database.awaitServing(Duration.ofMinutes(1));
        site = new Site(database);
        site.call("FT.CREATE i SCHEMA n NUMERIC w TEXT");
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private void fill(int keys) throws IOException {
        assertThat(
                        site.call(
                                "EVAL `for i = 1, %d do redis.call('HSET', 'k' .. i, 'n', i) end` 0"
                                        .formatted(keys)))
                .isEqualTo("nil");
    }

    @Test
    void deepAndLongQueriesAreRefusedWithTheirPosition() throws IOException {
        for (var part : List.of("(", "-", "~", "@w:", "x|", "x ")) {
            assertThat(site.call("FT.SEARCH i `" + part.repeat(20_000) + "x`"))
                    .matches("-Syntax error at offset \\d+ near .*: a query has at most .*");
        }
        for (var part : List.of("(", "-", "!", "abs(", "2^", "1+")) {
            assertThat(site.call("FT.AGGREGATE i * FILTER " + part.repeat(20_000) + "1"))
                    .matches("-Syntax error at offset \\d+ near .*: an expression has at most .*");
        }
    }

    /// The changed keys exceed their memory too, so a repair finds them.
    @Test
    void aSearchBeyondTimeOrMemoryFailsAsAWhole() throws IOException {
        assertThat(site.call("FT.SEARCH i *")).isEqualTo("[0]");
        fill(12_000);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> site.call("FT.INFO i").contains("percent_indexed 1 "));
        assertThat(site.call("FT.SEARCH i * LIMIT 0 12000 TIMEOUT 0"))
                .startsWith("-The results exceed search.memory");
        var sum = "FT.AGGREGATE i * GROUPBY 0 REDUCE SUM 1 n AS sum TIMEOUT ";
        assertThat(site.call(sum + 1)).isEqualTo("-Timeout limit was reached");
        assertThat(site.call(sum + 0)).isEqualTo("[1 [sum 72006000]]");
    }

    @Test
    void aCursorKeepsItsViewAndItsUser() throws IOException {
        fill(3);
        var aggregation = "FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 2";
        var first = site.call(aggregation);
        assertThat(first).startsWith("[[3 [n 1] [n 2]] ");
        var read = "FT.CURSOR READ i " + first.replaceAll(".* |]", "");
        site.call("DEL k3");
        site.call("ACL SETUSER ann on nopass +@all ~k1");
        try (var other = site.connect()) {
            other.call("AUTH ann any");
            assertThat(other.call(read)).startsWith("-Cursor not found");
        }
        assertThat(site.call(read)).isEqualTo("[[3 [n 3]] 0]");
        assertThat(site.call(read)).startsWith("-Cursor not found");
        for (var i = 0; i < Cursors.MOST; i++) {
            assertThat(site.call(aggregation)).startsWith("[[2");
        }
        assertThat(site.call(aggregation)).startsWith("-Too many cursors");
    }

    @Test
    void aSearchInAPipelineRunsBetweenItsNeighbours() throws IOException {
        try (var client = site.connect()) {
            for (var i = 1; i <= 100; i++) {
                client.send("HSET k" + i + " n 1");
                client.send("FT.SEARCH i * LIMIT 0 0");
            }
            for (var i = 1; i <= 100; i++) {
                assertThat(client.receive() + client.receive()).isEqualTo("1[" + i + "]");
            }
        }
    }

    @Test
    void overloadDelaysOnlyUpdatesOfIndexedKeys() throws IOException {
        var isOverloaded = new AtomicBoolean(true);
        var asked = new AtomicInteger();
        site.door.throttle(
                isOverloaded::get,
                (_, key) -> key.text().equals("k") && asked.incrementAndGet() > 0);
        try (var client = site.connect()) {
            client.send("HSET k n 1");
            await().atMost(Duration.ofMinutes(1)).until(() -> asked.get() > 3);
            assertThat(site.call("SET other 1") + site.call("EXISTS k")).isEqualTo("OK0");
            isOverloaded.set(false);
            assertThat(client.receive()).isEqualTo("1");
        }
    }

    @Test
    void theThreadsEndWithTheLastIndex() throws IOException {
        Callable<Boolean> indexes =
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .anyMatch(thread -> thread.getName().startsWith("minidote-index"));
        await().atMost(Duration.ofMinutes(1)).until(indexes);
        site.call("FT.DROPINDEX i");
        await().atMost(Duration.ofMinutes(1)).until(() -> !indexes.call());
        fill(2);
        site.call("FT.CREATE j SCHEMA n NUMERIC");
        await().atMost(Duration.ofMinutes(1)).until(indexes);
        assertThat(site.call("FT.SEARCH j * LIMIT 0 0")).isEqualTo("[2]");
    }

    @Test
    void longParametersAndTextsAreRefused() throws IOException {
        assertThat(site.call("FT.SEARCH i $p|$p DIALECT 2 PARAMS 2 p " + "x".repeat(600_000)))
                .startsWith("-Syntax error at offset 3 near p: a query has at most 1 MiB");
        site.call("HSET k w " + "x".repeat(5 << 20));
        assertThat(site.call("FT.INFO i")).contains("num_docs 0 ", "at most 4 MiB of indexed text");
    }
}
