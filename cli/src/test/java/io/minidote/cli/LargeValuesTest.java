package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// Values far larger than a message between nodes, without a setting.
@Timeout(120)
@Tag("slow")
class LargeValuesTest {

    private static final int SIZE = 20_000_000;
    private static final int SECONDS = 60;

    @TempDir private Path folder;

    private Server open(String name, String nodes) throws IOException {
        return Server.open(
                Configuration.load(
                        folder,
                        Optional.empty(),
                        Map.of(),
                        Map.of(
                                Setting.NODE_NAME.key(),
                                name,
                                Setting.NODES.key(),
                                nodes,
                                Setting.DATA_DIR.key(),
                                folder.resolve(name).toString(),
                                Setting.PEER_NEAR.key(),
                                "off",
                                Setting.REDIS_PORT.key(),
                                "0")));
    }

    private static Jedis client(Server server) {
        var client = new Jedis("127.0.0.1", server.redis().getPort(), SECONDS * 1_000);
        await().atMost(Duration.ofSeconds(SECONDS))
                .ignoreExceptions()
                .until(() -> client.dbSize() >= 0);
        return client;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void aValueOfTwentyMegabytesReachesTheOtherNodeAndCanBeChangedThere() throws IOException {
        var ports = FreePorts.find(2);
        var nodes = "a@127.0.0.1:%d,b@127.0.0.1:%d".formatted(ports.get(0), ports.get(1));
        var value = new byte[SIZE];
        Arrays.fill(value, (byte) 'x');
        try (var serverA = open("a", nodes);
                var serverB = open("b", nodes);
                var a = client(serverA);
                var b = client(serverB)) {
            assertThat(a.set(bytes("large"), value)).isEqualTo("OK");
            await().atMost(Duration.ofSeconds(SECONDS)).until(() -> b.strlen("large") == SIZE);
            assertThat(Arrays.equals(b.get(bytes("large")), value)).isTrue();

            assertThat(b.append("large", "end")).isEqualTo(SIZE + 3);
            assertThat(b.setrange("large", SIZE - 1, "!")).isEqualTo(SIZE + 3);
            await().atMost(Duration.ofSeconds(SECONDS))
                    .until(() -> a.getrange("large", SIZE - 2, -1).equals("x!end"));

            assertThat(a.configGet("proto-max-bulk-len").get("proto-max-bulk-len"))
                    .isEqualTo(Integer.toString(30 << 20));
            assertThatThrownBy(() -> a.configSet("proto-max-bulk-len", "512mb"))
                    .hasMessageContaining("limit.value");
            assertThat(a.configSet("proto-max-bulk-len", "16mb")).isEqualTo("OK");
            assertThatThrownBy(() -> a.set(bytes("large"), value))
                    .hasMessageContaining("a value of 20000000 bytes");
            assertThatThrownBy(() -> a.append("large", "."))
                    .hasMessageContaining("proto-max-bulk-len");
            assertThat(a.ping()).isEqualTo("PONG");
        }
    }
}
