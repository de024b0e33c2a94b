package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.budget.HeapFull;
import io.minidote.budget.MemoryBudget;
import io.minidote.doors.heap.Charges;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    private void collect(boolean helps) {
        collectors.add(Thread.currentThread().getName());
        begun.release();
        ended.acquireUninterruptibly();
        used = helps ? 0 : HEAP;
    }
}
