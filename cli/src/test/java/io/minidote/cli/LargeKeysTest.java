package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A key that is several times as large as a segment of the log can be removed and copied.
@Timeout(120)
@Tag("slow")
class LargeKeysTest {

    private static NodeInTest node;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        node =
                NodeInTest.serving(
                        folder,
                        Map.of(
                                "limit.value",
                                "16KiB",
                                "limit.transaction",
                                "32KiB",
                                "log.segment.bytes",
                                "64KiB",
                                "log.sync",
                                "os"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "HSET k # v, DEL k, DBSIZE, 0",
        "HINCRBY k # 1, SET k v, STRLEN k, 1",
        "HINCRBY k # 1, FLUSHALL, DBSIZE, 0",
        "HSET k # v, RENAME k to, HLEN to, 300",
        "HSET k # v, MOVE k 1, DBSIZE, 0",
        "SET # v, SWAPDB 0 1, DBSIZE, 0",
        "SADD k #, SUNIONSTORE to k none, SCARD to, 300",
        "SADD k #, SORT k ALPHA STORE to, LLEN to, 300",
        "SADD k #, SPOP k 299, SCARD k, 1",
        "ZADD k 1 #, ZREMRANGEBYSCORE k 0 1, DBSIZE, 0",
        "ZINCRBY k 1 #, ZREMRANGEBYRANK k 2 -4, ZCOUNT k 1 1, 5",
        "ZADD k 1 #, ZREMRANGEBYRANK k 0 199, ZCARD k, 100",
        "ZINCRBY k 1 #, ZUNIONSTORE k 1 k WEIGHTS 2, ZCOUNT k 2 2, 300",
        "ZADD k 1 #, ZRANGESTORE to k 1 -1, ZCARD to, 299",
        "RPUSH k #, COPY k to, LLEN to, 300",
        "XADD k * f #, RENAME k to, XLEN to, 300"
    })
    void aCommandTakesTheWholeKey(String add, String command, String count, long expected)
            throws IOException {
        try (var connection = node.connect()) {
            connection.call("FLUSHALL");
            for (var i = 0; i < 300; i++) {
                connection.send(add.replace("#", "e".repeat(1_000) + i).split(" "));
            }
            connection.flush();
            for (var i = 0; i < 300; i++) {
                assertThat(connection.receive()).matches(reply -> !reply.failsWith(""));
            }
            assertThat(connection.call(command.split(" "))).matches(reply -> !reply.failsWith(""));
            assertThat(connection.call(count.split(" ")).number()).isEqualTo(expected);
        }
    }
}
