package io.minidote.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfiguredNodeTest {

    /// Without settings, a command would also try the usual ports, and could reach another node.
    @Test
    void theFileThatTheEnvironmentNamesDescribesTheNode(@TempDir Path folder) throws IOException {
        var file = Files.writeString(folder.resolve("node.toml"), "redis.port = 7123");
        var environment = Map.of("MINIDOTE_DEFAULT_CONFIG", file.toString());
        assertThat(ConfiguredNode.hasSettings(environment)).isTrue();
        assertThat(ConfiguredNode.demand(environment).port()).isEqualTo(7123);
    }
}
