package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.ScriptOutputType;
import io.minidote.local.FreePorts;
import io.minidote.local.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A script that does not end keeps others from writing only until one of them stops it.
@Tag("slow")
class BusyScriptTest {

    @Test
    void othersCanStopAScriptThatDoesNotEnd(@TempDir Path folder) throws Exception {
        var ports = FreePorts.find(2);
        try (var cluster =
                        LocalCluster.start(
                                LocalCluster.places(
                                        folder, ports.subList(0, 1), ports.subList(1, 2)),
                                List.of(),
                                () -> {});
                var client =
                        RedisClient.create(
                                "redis://127.0.0.1:" + cluster.node(0).place().redisPort())) {
            cluster.awaitServing();
            var endless = client.connect().async();
            var other = client.connect().sync();
            var pipeline = client.connect();
            pipeline.setAutoFlushCommands(false);
            var batch = Stream.of("a", "b", "c").map(pipeline.async()::incr).toList();
            var queued = cluster.node(0).connect(Duration.ofMinutes(1));
            var _ = queued.call("MULTI");
            var _ = queued.call("INCR", "a");
            other.configSet("lua-time-limit", "100");

            var script =
                    "redis.call('SET', 'k', 1) redis.log(redis.LOG_WARNING, 'runs') while true do end";
            var answer = endless.eval(script, ScriptOutputType.VALUE);
            // The script has begun, but does not count as busy yet.
            var log = cluster.node(0).place().log();
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("a script says: runs"));
            pipeline.flushCommands();
            assertThatThrownBy(() -> other.set("other", "1")).hasMessageStartingWith("BUSY ");
            assertThat(other.get("k")).isNull();
            for (var reply : batch) {
                assertThatThrownBy(reply::get).cause().hasMessageStartingWith("BUSY ");
            }
            assertThat(queued.call("EXEC").toString()).containsPattern("EXECABORT .*BUSY ");
            var _ = queued.call("MULTI");
            assertThat(queued.call("INCR", "a").toString()).contains("BUSY ");
            assertThat(queued.call("EXEC").toString())
                    .as("after a refused command")
                    .containsPattern("EXECABORT .*BUSY ");
            queued.close();
            assertThat(other.scriptKill()).isEqualTo("OK");

            assertThatThrownBy(answer::get)
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(RedisCommandExecutionException.class)
                    .hasMessageContaining("Script killed by user");
            assertThat(other.set("other", "1")).isEqualTo("OK");
            assertThat(other.exists("a", "b", "c")).isZero();
            assertThat(other.get("k")).isNull();
        }
    }
}
