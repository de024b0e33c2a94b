package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.budget.HeapFull;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.SafeEncoder;

/// Short Redis requests that would take many times the heap get an error, and change nothing.
@Tag("slow")
class SmallHeapTest {

    private static final String REFUSED = "not enough memory";

    private static NodeProcess node;
    private static Jedis client;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var ports = FreePorts.find(2);
        node =
                NodeProcess.start(
                        LocalCluster.place(folder, "n1", ports.get(0), ports.get(1)),
                        new Surroundings(
                                List.of(
                                        "env",
                                        "JAVA_TOOL_OPTIONS=-Xmx128m -XX:TieredStopAtLevel=1")),
                        1,
                        List.of("--limit-value", "4 MiB"));
        node.awaitServing(Duration.ofSeconds(60));
        client = new Jedis("127.0.0.1", ports.get(0), 60_000);
        client.set("large", "x".repeat(2_000_000));

        client.hset("hash", Map.of("a", "x".repeat(1_500), "b", "y".repeat(1_500)));
        client.rpush("list", Collections.nCopies(10_000, "x").toArray(String[]::new));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        client.close();
        node.stop(Duration.ofSeconds(60));
    }

    @AfterEach
    void nothingHasChanged() {
        assertThat(client.del("written")).isZero();
    }

    /// Sends a pipeline, and returns its errors.
    private static String errors(Stream<String> requests) {
        try (var pipeline = client.pipelined()) {
            requests.map(request -> request.split(" "))
                    .forEach(words ->
                            pipeline.sendCommand(
                                    () -> SafeEncoder.encode(words[0]),
                                    Arrays.copyOfRange(words, 1, words.length)));
            return pipeline.syncAndReturnAll().stream()
                    .filter(Exception.class::isInstance)
                    .toList()
                    .toString();
        }
    }

    private static Stream<String> transaction(String first, String repeated, int times) {
        return Stream.of(
                        Stream.of("MULTI", first),
                        IntStream.range(0, times).mapToObj(repeated::formatted),
                        Stream.of("EXEC"))
                .flatMap(part -> part);
    }

    @ParameterizedTest
    @CsvSource({
        "SORT_RO list ALPHA, GET #, 10000",
        "SORT list ALPHA STORE written, GET #, 10000",
        "HMGET hash, a b, 60000",
        "MSET written 1, k v, 330000",
        "MSET written 1, k v, 350000",
        "MSET written 1, k v, 500000",
        "BLPOP, 1, 250000"
    })
    void commands(String begin, String repeated, int times) {
        assertThat(errors(Stream.of(begin + (" " + repeated).repeat(times)))).contains(REFUSED);
    }

    @ParameterizedTest
    @CsvSource({"GET written, GETRANGE large 1 -1", "SET written 1, GETRANGE large 1 -1"})
    void transactions(String first, String repeated) {
        assertThat(errors(transaction(first, repeated, 1_000))).contains(REFUSED);
    }

    @Test
    void theCopiesOfATransactionCountTogether() {
        assertThat(errors(transaction("SET written 1", "COPY large k%d", 20)))
                .contains(HeapFull.WHY);
    }

    @Test
    void repliesOfAPipeline() {
        var connection = client.getConnection();
        connection.sendCommand(Protocol.Command.CLIENT, "REPLY", "OFF");
        // Behind a slow script the writer makes all replies in one turn.
        connection.sendCommand(Protocol.Command.EVAL, "for i = 1, 3e6 do end", "0");
        for (var i = 0; i < 150; i++) {
            connection.sendCommand(Protocol.Command.GETRANGE, "large", "1", "-1");
        }
        connection.sendCommand(Protocol.Command.CLIENT, "REPLY", "ON");
        assertThat(connection.getStatusCodeReply()).isEqualTo("OK");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = ('x'):rep(1e6) for i = 1, 1e4 do redis.call('SET', i, s) end",
                "local t = {} for i = 1, 1e4 do t[i] = redis.call('GET', 'large') end",
                "local function f() return {('x'):rep(1e6), f()} end coroutine.wrap(f)()",
                "local s, t = ('x'):rep(1e6), {} for i = 1, 1e4 do t[i] = {ok = s} end return t",
                "return ('x'):rep(1e6):gsub('.+', ('%0'):rep(1e3))"
            })
    void scripts(String script) {
        assertThatThrownBy(() -> client.eval("redis.call('SET', 'written', 1) " + script))
                .hasMessageContaining(REFUSED);
    }
}
