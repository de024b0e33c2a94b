package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.budget.PlainHeap;
import io.minidote.budget.ScarceMemory;
import io.minidote.doors.heap.Charges;
import io.minidote.memory.ProcessMemory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A request that needs a collection delays only its own connection.
@Isolated
@Timeout(120)
class PostponedRequestsTest {

    private static final long HEAP = 1 << 30;

    private final Semaphore begun = new Semaphore(0);
    private final Semaphore ended = new Semaphore(0);
    private final List<String> collectors = new CopyOnWriteArrayList<>();
    private volatile long used = HEAP;

    @ParameterizedTest
    @CsvSource({
        "COPY large copy, 0, true",
        "COPY large copy, 2, true",
        "COPY large copy, 2, false",
        "MINIDOTE.ONCE id COPY large copy, 1, true",
        "'EVAL \"return redis.call(ARGV[1], ARGV[2], ARGV[3])\" 0 COPY large copy', 1, true"
    })
    void theWriterServesOthersMeanwhile(String large, int earlier, boolean helps) throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis();
                var socket = new Socket(InetAddress.getLoopbackAddress(), node.redisPort())) {
            node.call("SETRANGE large 2000000 x");
            Charges.use(new MemoryBudget(new PlainHeap(HEAP, () -> used, () -> collect(helps))));
            var pipeline = "INCR n\r\n".repeat(earlier) + large + "\r\n" + "INCR n\r\n".repeat(100);
            socket.getOutputStream().write(pipeline.getBytes(StandardCharsets.UTF_8));

            begun.acquire();
            assertThat(node.call("INCRBY n 1000")).isEqualTo(":" + (1000 + earlier));
            ended.release(Integer.MAX_VALUE / 2);

            var replies =
                    new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            for (var i = 1; i <= earlier; i++) {
                assertThat(replies.readLine()).isEqualTo(":" + i);
            }
            assertThat(replies.readLine()).isEqualTo(helps ? ":1" : "-ERR " + HeapFull.WHY);
            for (var i = 1; i <= 100; i++) {
                assertThat(replies.readLine()).isEqualTo(":" + (1000 + earlier + i));
            }
            assertThat(collectors).containsExactly("minidote-relief");
            assertThat(Charges.budget().reserved()).isZero();
        } finally {
            ended.release();
            Charges.use(usual);
        }
    }

    /// The core asks for the memory of a long call on a strong key.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpdateByHttpRunsAgain(boolean helps) throws Exception {
        var path = "/v1/objects/0/string/large";
        var body = "{\"assign\": \"%s\"}".formatted("x".repeat(5_000_000));
        try (var web = Web.of("a")) {
            web.node(0).makeStrong("0", "large");
            try (var memory = new ScarceMemory(ProcessMemory.BUDGET, helps)) {
                var reply =
                        CompletableFuture.supplyAsync(
                                () -> web.post(0, path, body, "Prefer", "return=minimal"));
                memory.awaitCollection();
                assertThat(
                                web.post(0, "/v1/objects/0/string/other", "{\"assign\": \"x\"}")
                                        .status())
                        .isEqualTo(200);
                memory.endCollection();

                var got = reply.join();
                assertThat(got.status()).isEqualTo(helps ? 200 : 507);
                assertThat(got.json().path("type").asString())
                        .isEqualTo(helps ? "" : "/problems/full");
                assertThat(got.json().path("limit").asString()).isEqualTo(helps ? "" : "heap");
            }
            assertThat(web.get(0, path).response().body().contains("xxx")).isEqualTo(helps);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'COPY large copy', 'COPY', true",
        "'COPY large copy', 'COPY', false",
        "'MINIDOTE.ONCE id COPY large copy', 'COPY', true",
        "'MULTI;INCR n;GET n;COPY large copy;DECR n;EXEC', 'MULTI INCR GET COPY DECR EXEC', true",
        "'EVAL \"redis.call([[INCR]], [[n]]) return redis.call([[COPY]], [[large]], [[copy]])\" 0', 'EVAL INCR COPY', true"
    })
    void aPostponedRequestIsShownAndCountedOnce(String requests, String names, boolean helps)
            throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis();
                var monitor = new Socket(InetAddress.getLoopbackAddress(), node.redisPort())) {
            node.call("SETRANGE large 2000000 x");
            var lines =
                    new BufferedReader(
                            new InputStreamReader(
                                    monitor.getInputStream(), StandardCharsets.UTF_8));
            monitor.getOutputStream().write("MONITOR\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(lines.readLine()).isEqualTo("+OK");
            ended.release(Integer.MAX_VALUE / 2);
            Charges.use(new MemoryBudget(new PlainHeap(HEAP, () -> used, () -> collect(helps))));
            var _ = all(node, requests.replace(";", "\r\n"));
            Charges.use(usual);
            node.call("ECHO end");

            assertThat(collectors).containsExactly("minidote-relief");
            assertThat(
                            lines.lines()
                                    .map(line -> line.split("\"", 3)[1])
                                    .takeWhile(name -> !name.equals("ECHO"))
                                    .filter(name -> !name.matches("QUIT|MINIDOTE.ONCE")))
                    .containsExactly(names.split(" "));
            var statistics = all(node, "INFO commandstats errorstats");
            for (var name : names.split(" ")) {
                if (!names.startsWith("EVAL") || name.equals("EVAL")) {
                    assertThat(statistics)
                            .containsPattern(
                                    "cmdstat_%s:calls=1,.*failed_calls=%d"
                                            .formatted(
                                                    name.toLowerCase(Locale.ROOT), helps ? 0 : 1));
                }
            }
            assertThat(statistics.contains("errorstat_")).isEqualTo(!helps);
        } finally {
            Charges.use(usual);
        }
    }

    /// The first run of the transaction has read the cursor, and the second one fails.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 9})
    void aTransactionThatFailsLeavesTheRowsInItsCursor(int count) throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis()) {
            var read = "FT.CURSOR READ i %s COUNT ".formatted(openCursor(node));
            var transaction =
                    "WATCH watched\r\nMULTI\r\n%s1\r\n%s\r\nCOPY large copy\r\nEXEC"
                            .formatted(read, read + count);
            Charges.use(new MemoryBudget(new PlainHeap(HEAP, () -> used, () -> collect(true))));
            var replies = new FutureTask<>(() -> all(node, transaction));
            Thread.ofVirtual().start(replies);
            begun.acquire();
            node.call("SET watched v");
            ended.release();

            assertThat(replies.get()).doesNotContain("row");
            assertThat(all(node, read + 2))
                    .containsSubsequence("row2", "row3")
                    .doesNotContain("row4");
            assertThat(all(node, read + 2)).containsOnlyOnce("row").contains("row4", ":0\r\n");
            assertThat(all(node, read + 2)).contains("Cursor not found");
        } finally {
            ended.release();
            Charges.use(usual);
        }
    }

    @Test
    void aTransactionThatLacksMemoryLeavesTheRowsInItsCursor() throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis()) {
            var read = "FT.CURSOR READ i " + openCursor(node);
            ended.release(Integer.MAX_VALUE / 2);
            Charges.use(new MemoryBudget(new PlainHeap(HEAP, () -> used, () -> collect(false))));
            var transaction =
                    "MULTI\r\n%s\r\nSET k v\r\n%sEXEC"
                            .formatted(read, "GET large\r\nCOPY large copy\r\n".repeat(3));
            assertThat(all(node, transaction)).doesNotContain("row2");
            Charges.use(usual);

            assertThat(all(node, read)).contains("row2");
        } finally {
            Charges.use(usual);
        }
    }

    /// Returns the id of a cursor with the rows 2 to 4.
    private static String openCursor(NodeWithRedis node) throws IOException {
        node.call("SETRANGE large 2000000 x");
        for (var i = 1; i <= 4; i++) {
            node.call("HSET k%d w row%d".formatted(i, i));
        }
        node.call("FT.CREATE i SCHEMA w TAG");
        var opening = "FT.AGGREGATE i * LOAD 1 w SORTBY 1 @w WITHCURSOR COUNT 1";
        var first = await().forever().until(() -> all(node, opening), it -> it.contains("row1"));
        return first.substring(first.lastIndexOf(':') + 1).lines().findFirst().orElseThrow();
    }

    /// A second run must not read the cursor again, which would skip rows.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "MULTI\r\nFT.CURSOR READ i $c\r\nCOPY large copy\r\nEXEC",
                "EVAL \"local rows = redis.call('FT.CURSOR', 'READ', 'i', $c)"
                        + " redis.call('COPY', 'large', 'copy') return rows\" 0"
            })
    void aRequestReadsItsCursorOnce(String request) throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis()) {
            var cursor = openCursor(node);
            ended.release();
            Charges.use(new MemoryBudget(new PlainHeap(HEAP, () -> used, () -> collect(true))));

            assertThat(all(node, request.replace("$c", cursor))).contains("row2");
            assertThat(used).isZero();
            assertThat(collectors).containsExactly("minidote-relief");
            assertThat(node.call("EXISTS copy")).isEqualTo(":1");
        } finally {
            Charges.use(usual);
        }
    }

    private static String all(NodeWithRedis node, String requests) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.redisPort())) {
            socket.getOutputStream()
                    .write((requests + "\r\nQUIT\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void collect(boolean helps) {
        collectors.add(Thread.currentThread().getName());
        begun.release();
        ended.acquireUninterruptibly();
        used = helps ? 0 : HEAP;
    }
}
