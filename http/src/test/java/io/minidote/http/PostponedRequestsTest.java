package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.budget.Claim;
import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.clock.VectorClock;
import io.minidote.doors.heap.Charges;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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
            Charges.use(new MemoryBudget(HEAP, () -> used, () -> collect(helps)));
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

    /// The core asks for a large reset in this way, also for an update by HTTP.
    @Test
    void aQuestionOfTheCoreLeavesItsCollectionToAnotherThread() throws Exception {
        var usual = Charges.budget();
        try (var node = new NodeWithRedis()) {
            ended.release();
            Charges.use(new MemoryBudget(HEAP, () -> used, () -> collect(true)));
            Intent asking =
                    ReplicaRequests.postponable(_ ->
                            new Intent.Outcome.Done(Charges.budget().fits(Claim.MERGE, HEAP / 2)));
            var response =
                    ReplicaRequests.ask(answer -> {
                        node.replica()
                                .update(
                                        VectorClock.EMPTY,
                                        Instant.now().plusSeconds(600),
                                        asking,
                                        answer);
                        node.replica().flush();
                    });
            assertThat(((Response.Updated) response).result()).isEqualTo(true);
            assertThat(collectors).containsExactly("minidote-relief");
        } finally {
            Charges.use(usual);
        }
    }

    /// The read of a cursor can't be undone, so a second run would skip its rows.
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
            node.call("SETRANGE large 2000000 x");
            for (var i = 1; i <= 4; i++) {
                node.call("HSET k%d w row%d".formatted(i, i));
            }
            node.call("FT.CREATE i SCHEMA w TAG");
            var opening = "FT.AGGREGATE i * LOAD 1 w SORTBY 1 @w WITHCURSOR COUNT 1";
            var first =
                    await().forever().until(() -> all(node, opening), it -> it.contains("row1"));
            var cursor = first.substring(first.lastIndexOf(':') + 1).lines().findFirst();
            Charges.use(new MemoryBudget(HEAP, () -> used, () -> used = 0));

            assertThat(all(node, request.replace("$c", cursor.orElseThrow()))).contains("row2");
            assertThat(used).isZero();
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
