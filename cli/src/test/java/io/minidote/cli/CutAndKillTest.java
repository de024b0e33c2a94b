package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/// The packaged program among the quick tests: three processes, a partition and a crash.
class CutAndKillTest {

    @Test
    void writesOfANodeThatWasCutOffAndKilledReachAllReplicas(@TempDir Path folder)
            throws Exception {
        var ports = FreePorts.find(6);
        var places = LocalCluster.places(folder, ports.subList(0, 3), ports.subList(3, 6));
        try (var cluster =
                LocalCluster.start(
                        places, List.of("--test-faults", NodeProcess.NOT_NEAR), () -> {})) {
            cluster.awaitServing();
            try (var near = connect(cluster, 0);
                    var far = connect(cluster, 2)) {
                near.sadd("cart", "milk", "bread");
                assertThat(near.waitReplicas(2, 30_000)).isEqualTo(2);
                for (var peer : List.of("n1", "n2")) {
                    far.sendCommand(() -> SafeEncoder.encode("MINIDOTE.ADMIN"), "cut", peer);
                }
                assertThat(near.incrBy("visits", 1)).isEqualTo(1);
                assertThat(near.srem("cart", "milk", "bread")).isEqualTo(2);
                assertThat(far.incrBy("visits", 100)).isEqualTo(100);
                far.sadd("cart", "milk");
                cluster.node(2).kill();
                assertThat(near.get("visits")).isEqualTo("1");
            }

            cluster.restart(2);
            cluster.awaitServing();

            for (var node = 0; node < 3; node++) {
                try (var client = connect(cluster, node)) {
                    await().atMost(Duration.ofMinutes(1))
                            .untilAsserted(() -> {
                                assertThat(client.get("visits")).isEqualTo("101");
                                assertThat(client.smembers("cart")).containsExactly("milk");
                            });
                }
            }
        }
    }

    private static Jedis connect(LocalCluster cluster, int node) {
        return new Jedis("127.0.0.1", cluster.node(node).place().redisPort(), 60_000);
    }
}
