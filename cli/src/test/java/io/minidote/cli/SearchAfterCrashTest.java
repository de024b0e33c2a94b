package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SearchAfterCrashTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// The clean stop commits the first tags. The killed node has indexed later ones without a
    /// commit. Its next start also turns the vector instructions on.
    @Test
    void theFirstAnswerAfterAKillHasAllAcknowledgedWrites(@TempDir Path folder) throws Exception {
        var ports = FreePorts.find(2);
        try (var cluster =
                LocalCluster.start(
                        LocalCluster.places(folder, ports.subList(0, 1), ports.subList(1, 2)),
                        List.of(),
                        () -> {})) {
            cluster.awaitServing();
            try (var client = cluster.node(0).connect(PATIENCE)) {
                client.call("FT.CREATE", "i", "SCHEMA", "t", "TAG").orFail();
                tag(client, 1_000, "old");
                assertThat(count(client, "old")).isEqualTo(1_000);
            }
            cluster.node(0).stop(PATIENCE);
            cluster.restart(0).awaitServing(PATIENCE);
            try (var client = cluster.node(0).connect(PATIENCE)) {
                tag(client, 600, "new");
                assertThat(count(client, "new")).isEqualTo(600);
                assertThat(status(client)).doesNotContain("vector instructions");
                client.call(
                                "FT.CREATE v SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"
                                        .split(" "))
                        .orFail();
                client.call("FT.SEARCH", "v", "*").orFail();
                assertThat(status(client)).contains("vector instructions are off");
                client.call("DEL", "k1", "k1000").orFail();
                cluster.node(0).kill();
            }
            cluster.restart(0).awaitServing(PATIENCE);
            try (var client = cluster.node(0).connect(PATIENCE)) {
                assertThat(count(client, "old")).isEqualTo(399);
                assertThat(count(client, "new")).isEqualTo(599);
                assertThat(status(client).contains("vector instructions are off"))
                        .isNotEqualTo(OS.LINUX.isCurrentOs());
            }
        }
    }

    private static String status(RespConnection client) throws IOException {
        return client.call("MINIDOTE.ADMIN", "status", "--json").text();
    }

    private static void tag(RespConnection client, int keys, String tag) throws IOException {
        client.call(
                        "EVAL",
                        "for i = 1, " + keys + " do redis.call('HSET', 'k' .. i, 't', ARGV[1]) end",
                        "0",
                        tag)
                .orFail();
    }

    private static long count(RespConnection client, String tag) {
        Reply first =
                await().atMost(PATIENCE)
                        .until(
                                () -> client.call("FT.SEARCH", "i", "@t:{" + tag + "}"),
                                reply -> !reply.failsWith("TRYAGAIN"));
        return first.many().getFirst().number();
    }
}
