package io.minidote.cli;

import static io.minidote.cli.ShardedSearchTest.call;
import static io.minidote.cli.ShardedSearchTest.createAtOneShard;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.LocalCluster;
import io.minidote.local.NodeProcess;
import io.minidote.local.Surroundings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shard of the last release works beside an upgraded one.
@Tag("slow")
class MixedShardsTest {

    @Test
    void eachSearchesAndEditsTheOther(@TempDir Path folder) throws Exception {
        var build =
                new Surroundings(
                        List.of("env", "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1"),
                        Optional.of(Released.requireJar().toString()));
        try (var shards = new ShardsInTest(folder, 2, 1, Map.of())) {
            var place =
                    LocalCluster.place(folder, "s2-a", shards.port(1, 0), shards.peerPort(1, 0));
            var process =
                    NodeProcess.start(
                            place,
                            build,
                            4,
                            List.of(
                                    "--http-port=off",
                                    "--shard-name=s2",
                                    "--shard-map=" + shards.map(shard -> shards.port(shard, 0))));
            try {
                shards.start(0, 0, Map.of());
                shards.awaitServing();
                process.awaitServing(ShardsInTest.PATIENCE);
                try (var upgraded = shards.connect(0, 0);
                        var earlier = shards.connect(1, 0)) {
                    for (var at : List.of(upgraded, earlier)) {
                        assertThat(call(upgraded, "HSET k2 t x")).isEqualTo("1");
                        assertThat(call(earlier, "HSET k1 t x")).isEqualTo("1");
                        assertThat(call(at, "FT.CREATE i SCHEMA t TAG")).isEqualTo("OK");
                        assertThat(call(at, "FT.SEARCH i * NOCONTENT")).isEqualTo("[2 k1 k2]");
                        assertThat(call(at, "FT.DROPINDEX i DD")).isEqualTo("OK");
                    }
                    assertThat(call(earlier, "HSET k1 t x")).isEqualTo("1");
                    createAtOneShard(upgraded, "j PREFIX 1 mine: SCHEMA t TAG");
                    createAtOneShard(earlier, "j SCHEMA t TAG");
                    assertThat(call(upgraded, "FT.DROPINDEX j DD"))
                            .contains("differs between shards");
                    assertThat(call(upgraded, "FT.DROPINDEX j")).isEqualTo("OK");
                    assertThat(call(earlier, "EXISTS k1")).isEqualTo("1");
                }
            } finally {
                process.kill();
            }
        }
    }
}
