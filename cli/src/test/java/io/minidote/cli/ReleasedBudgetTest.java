package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import io.minidote.programs.Cases;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The snapshot of a full node of the last release opens with the memory in which it was written.
@Tag("slow")
class ReleasedBudgetTest extends BudgetScenario {

    @BeforeEach
    @Override
    void start() throws Exception {
        var launcher = Released.requireJar().resolveSibling("../bin/minidote");
        // The shell replaces the launcher of this build.
        var released =
                List.of(
                        "env",
                        "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=512m -XX:TieredStopAtLevel=1",
                        "sh",
                        "-c",
                        "shift; exec \"$0\" \"$@\"",
                        launcher.toString());
        node =
                NodeProcess.start(
                        place("n1"),
                        new Surroundings(released),
                        1,
                        List.of("--snapshot-log-bytes=4GiB"));
        node.awaitServing(PATIENCE);
    }

    @ParameterizedTest
    @MethodSource
    void oneKeyOpens(String add, String count) throws Exception {
        try (var client = node.connect(PATIENCE)) {
            Reply reply = new Reply.Number(0);
            for (var first = 0; first < 1_000_000 && reply instanceof Reply.Number; first += 500) {
                var words = new ArrayList<>(List.of(add, "large"));
                for (var i = first; i < first + 500; i++) {
                    words.addAll(List.of("" + i, i + "v".repeat(500)));
                }
                reply = client.call(words);
            }
            assertThat(reply).matches(it -> it.failsWith("OOM"));
            client.call("BGSAVE", "SCHEDULE").orFail();
        }
        await().atMost(PATIENCE)
                .failFast(() -> !node.isAlive())
                .until(() -> Files.readString(node.place().log()).contains("wrote a snapshot"));
        var elements = node.probe(count, "large").number();
        kill();
        super.start();
        assertThat(node.probe(count, "large").number()).isEqualTo(elements);
        assertThat(node.place().log()).content().doesNotContain("passed over");
        assertWithinBudget();
    }

    static List<Arguments> oneKeyOpens() {
        return Cases.first(
                1,
                Arguments.of("HSET", "HLEN"),
                Arguments.of("RPUSH", "LLEN"),
                Arguments.of("SADD", "SCARD"),
                Arguments.of("ZADD", "ZCARD"));
    }
}
