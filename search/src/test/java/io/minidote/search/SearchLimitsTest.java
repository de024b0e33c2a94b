package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.link.MemoryNetwork;
import io.minidote.memory.MemoryUse;
import io.minidote.node.Amount;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.search.service.Cursors;
import io.minidote.search.service.SearchService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
        for (var part : List.of("(", "-", "~", "@w:")) {
            assertThat(site.call("FT.SEARCH i `" + part.repeat(20_000) + "x`"))
                    .matches("-Syntax error at offset \\d+ near .*: a query has at most .*");
        }
        for (var part : List.of("(", "-", "!", "abs(", "2^", "1+")) {
            assertThat(site.call("FT.AGGREGATE i * FILTER " + part.repeat(20_000) + "1"))
                    .matches("-Syntax error at offset \\d+ near .*: an expression has at most .*");
        }
    }

    private String count(String query) throws IOException {
        return site.call("FT.SEARCH i `" + query + "` NOCONTENT LIMIT 0 1 DIALECT 2 TIMEOUT 20000");
    }

    private static String list(int size, IntFunction<String> part) {
        return IntStream.range(0, size).mapToObj(part).collect(Collectors.joining("|"));
    }

    @Test
    void deepQueriesAndLongListsAreAnswered() throws IOException {
        site.call("FT.ALTER i SCHEMA ADD t TAG");
        site.call("HSET a w `x y w4999` t t4999 n 4999");
        site.call("HSET b w x t other n 7.7");
        for (var level :
                List.of("(@t:{u}|", "(x ", "-(", "(z|x ", "-@w:(", "(@n:[1 2]|@n:[0 inf] ")) {
            assertThat(count(level.repeat(256) + "y" + ")".repeat(256)))
                    .as(level)
                    .isEqualTo("[1 a]");
        }
        assertThat(
                        site.call(
                                "FT.AGGREGATE i y FILTER "
                                        + "(0||".repeat(256)
                                        + "1"
                                        + ")".repeat(256)))
                .isEqualTo("[1 []]");
        assertThat(count("@t:{" + list(15_000, i -> "t" + i) + "}")).isEqualTo("[1 a]");
        for (var part : List.of("@t:{t#}", "@n:[# #.5]", "w#")) {
            assertThat(count(list(5_000, i -> part.replace("#", "" + i))))
                    .as(part)
                    .isEqualTo("[1 a]");
        }
        assertThat(count("@n:[0 8]|" + list(20, i -> "@n:[%d %d]".formatted(i, i))))
                .isEqualTo("[1 b]");
        assertThat(count(list(400_000, _ -> "x"))).contains("exceed search.memory");
    }

    @Test
    void levelsWithSeveralOperatorsFitIntoTheStack() throws IOException {
        site.call("HSET a w `x y`");
        site.call("HSET b w x");
        assertThat(count("-(z|-".repeat(256) + "y" + ")".repeat(256))).isEqualTo("[1 a]");
        assertThat(count("-(z|x -".repeat(256) + "y" + ")=>{$weight: 2}".repeat(256)))
                .isEqualTo("[1 a]");
    }

    @Test
    void longListsOfExclusionsAreAnswered() throws IOException {
        site.call("FT.ALTER i SCHEMA ADD t TAG");
        site.call("HSET a t t4999 n 4999");
        site.call("HSET b t other n 7.7");
        for (var part : List.of("-@t:{t#}", "-@n:[# #.5]", "@n!=#")) {
            assertThat(count(list(5_000, i -> part.replace("#", "" + i)).replace('|', ' ')))
                    .as(part)
                    .isEqualTo("[1 b]");
        }
    }

    @Test
    void scorersCountForMemoryAndTime() throws IOException {
        fill(30_000);
        awaitIndex();
        assertThat(count(list(4_000, i -> "@n:[%d inf]".formatted(i)))).isEqualTo("[30000 k1]");
        // Both queries have the same clauses, but only one has a large set for each.
        assertThat(count(list(600, i -> "(@n:[-inf -%d]=>{$weight: 2})".formatted(i))))
                .isEqualTo("[0]");
        assertThat(count(list(600, i -> "(@n:[%d inf]=>{$weight: 2})".formatted(i))))
                .contains("exceed search.memory");
        var fruitless = list(50, i -> "(@n:[%d inf] -@n:[-%d.5 inf])".formatted(i, i));
        assertThat(site.call("FT.SEARCH i `" + fruitless + "` DIALECT 2 TIMEOUT 1"))
                .isEqualTo("-Timeout limit was reached");
    }

    private void awaitIndex() {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> site.call("FT.SEARCH i * LIMIT 0 0").startsWith("["));
    }

    private static String nextRead(String reply) {
        return "FT.CURSOR READ i "
                + reply.substring(reply.lastIndexOf(' ') + 1, reply.length() - 1);
    }

    @Test
    void aCursorStreamsMoreRowsThanFitIntoMemory() throws IOException {
        fill(20_000);
        awaitIndex();
        var export = "FT.AGGREGATE i * LOAD * FILTER @n>5 WITHCURSOR COUNT 100";
        for (var unread = 0; unread < 20; unread++) {
            assertThat(site.call(export)).startsWith("[[");
        }
        assertThat(site.call("FT.SEARCH i * LIMIT 0 1000")).startsWith("[20000 ");
        assertThat(site.call("FT.AGGREGATE i * FILTER @n>5 LIMIT 0 1 TIMEOUT 0"))
                .isEqualTo("[19995 [n 10]]");

        var reply = site.call(export);
        var rows = new StringBuilder(reply);
        site.call("FLUSHALL");
        for (var reads = 1; reads < 200; reads++) {
            reply = site.call(nextRead(reply));
            rows.append(reply);
        }
        assertThat(reply).startsWith("[[19995 ").endsWith("] 0]");
        assertThat(
                        Pattern.compile("n (\\d+)")
                                .matcher(rows)
                                .results()
                                .map(row -> Integer.valueOf(row.group(1)))
                                .sorted()
                                .toList())
                .isEqualTo(IntStream.rangeClosed(6, 20_000).boxed().toList());
    }

    @Test
    void theTimeoutAppliesToEachRead() throws IOException {
        fill(3_000);
        awaitIndex();
        var read = nextRead(site.call("FT.AGGREGATE i * LOAD * WITHCURSOR COUNT 1"));
        assertThat(site.call("EVAL `return redis.call(unpack(ARGV))` 0 " + read))
                .startsWith("[[3000 [n ");
        SearchService.of(site.database.node()).takeTimeoutFrom(() -> Duration.ofNanos(1));
        assertThat(site.call(read + " COUNT 1000")).isEqualTo("-Timeout limit was reached");
        assertThat(site.call(read)).startsWith("-Cursor not found");
    }

    @Test
    void unreadCursorsYieldToSearchesAndUpdates() throws IOException {
        fill(1_000);
        awaitIndex();
        var read = nextRead(site.call("FT.AGGREGATE i `@n:[1 500]` WITHCURSOR COUNT 1"));
        var reply = "";
        for (var i = 0; i < 30; i++) {
            reply = site.call("FT.AGGREGATE i `@n:[1 300]` SORTBY 1 @n MAX 300 WITHCURSOR COUNT 1");
        }
        assertThat(reply).startsWith("-The open cursors exceed");
        assertThat(site.call("FT.SEARCH i * LIMIT 0 500")).startsWith("[1000 ");

        var full = 1L << 30;
        site.database
                .node()
                .memoryGuard()
                .reportProcess(
                        new MemoryUse(full, full, full, full, 0, 0), false, System.nanoTime());
        await().atMost(Duration.ofSeconds(40))
                .until(() -> site.call(read).startsWith("-The cursor was closed"));
    }

    /// `LOAD *` with a filter makes the same aggregation read each document.
    @Test
    void groupsFromDocValuesEqualThoseFromDocuments() throws IOException {
        site.call("FT.CREATE h SCHEMA a TAG b TAG SORTABLE c TEXT SORTABLE d TEXT n NUMERIC");
        site.call(
                "FT.CREATE j ON JSON SCHEMA $.a AS a TAG $.a[*] AS b TAG SORTABLE $.n[*] AS c NUMERIC $.a AS d TAG NOINDEX $.n AS n NUMERIC");
        assertThat(
                        site.call(
                                """
                                EVAL `local texts = {'x', 'X', 'x, y', '', string.rep('Z', 300)}
                                local tags = {'"X"', 'true', 'false', 'null', '["b","a"]', '[]', '""'}
                                local numbers = {'1.5', '[3,2]', '[4]', 'null', '[null,5]', '-0'}
                                for i = 1, 4500 do
                                  local t = texts[i % 6]
                                  redis.call('HSET', 'h' .. i, i % 7 > 0 and 'n' or 'm', i % 5 .. '.50')
                                  if t then redis.call('HSET', 'h' .. i, 'a', t, 'b', t, 'c', t, 'd', t) end
                                  redis.call('JSON.SET', 'j' .. i, '$', i % 11 == 0 and '{}' or
                                    '{"a":' .. tags[i % 7 + 1] .. ',"n":' .. numbers[i % 6 + 1] .. '}')
                                end` 0\
                                """))
                .isEqualTo("nil");
        for (var index : List.of("h", "j")) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> site.call("FT.SEARCH " + index + " * LIMIT 0 0").equals("[4500]"));
            site.call("HSET h1 a new b New");
            for (var step :
                    List.of(
                            "5 @a @b @c @d @n",
                            "2 @a @b",
                            "1 @a REDUCE SUM 1 n",
                            "0 REDUCE MAX 1 c")) {
                var groups =
                        "FT.AGGREGATE "
                                + index
                                + " * TIMEOUT 0 %s GROUPBY "
                                + step
                                + " REDUCE COUNT 0";
                assertThat(site.call(groups.formatted("LOAD 2 b c")))
                        .startsWith("[")
                        .isEqualTo(site.call(groups.formatted("LOAD * FILTER 1")));
            }
        }
        assertThat(site.call("FT.AGGREGATE h @b:{x} TIMEOUT 0 GROUPBY 1 @b REDUCE COUNT 0 AS k"))
                .isEqualTo("[2 [b x k 1499] [b x, y k 750]]");
        assertThat(site.call("FT.AGGREGATE h * TIMEOUT 0 GROUPBY 1 @b REDUCE COUNT 0 AS k"))
                .contains("[b new k 1] [b x k 1499] [b x, y k 750]");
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

    /// The row is never held, so only its loading can notice its size.
    @Test
    void theFieldsOfOneHashCountWhileTheyAreLoaded() throws IOException {
        site.call(
                "EVAL `for i = 1, 3000 do redis.call('HSET', 'large', 'n', 1, string.rep('f', 2000) .. i, 1) end` 0");

        assertThat(site.call("FT.AGGREGATE i * TIMEOUT 0 LOAD * FILTER @n>1"))
                .startsWith("-The results exceed search.memory");
        assertThat(site.call("FT.SEARCH i * TIMEOUT 0 RETURN 1 n")).isEqualTo("[1 large [n 1]]");
    }

    @Test
    void matchesWithoutValuesDoNotExcludeADocument() throws IOException {
        site.call("FT.CREATE j ON JSON SCHEMA $[*] AS n NUMERIC");
        site.call("JSON.SET sparse $ [" + "null,[],[null],".repeat(101_000) + "7]");
        site.call("JSON.SET dense $ [null," + "7,".repeat(101_000) + "7]");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> site.call("FT.INFO j").contains("100000 indexed values"));
        assertThat(site.call("FT.SEARCH j `@n:[7 7]` NOCONTENT TIMEOUT 20000"))
                .isEqualTo("[1 sparse]");
    }
}
