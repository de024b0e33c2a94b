package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.cli.server.Serve;
import io.minidote.local.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// [Serve#parse] reads a command line as picocli does, or leaves it to picocli.
class ServeArgumentsTest {

    private static void assertReadAlike(String line) throws IOException {
        var printed = Said.by((line + " --print-config").split(" "));
        assertThat(printed.exitCode()).as(printed.err()).isZero();
        var serve = Serve.parse(line.split(" ")).orElseThrow();
        assertThat(serve.configuration(Path.of(""), Map.of()).print()).isEqualTo(printed.out());
        assertThat(serve.stopWithParent()).isEqualTo(line.contains(NodeProcess.STOP_WITH_PARENT));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serve",
                "serve --redis-port 7000 --data-dir a=b",
                "serve --test-faults",
                "serve --test-faults --node-name serve",
                "serve --test-faults false " + NodeProcess.STOP_WITH_PARENT
            })
    void ordinaryLinesGiveTheSameConfiguration(String line) throws IOException {
        assertReadAlike(line);
    }

    @Test
    void aConfigurationFileIsRead(@TempDir Path folder) throws IOException {
        var file = Files.writeString(folder.resolve("a.toml"), "redis.port = 7001\n");
        assertReadAlike("serve --config " + file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "--debug serve",
                "serve --help",
                "serve -h",
                "serve --test-faults -h",
                "serve --debug",
                "serve --print-config",
                "serve --config",
                "serve --redis-port",
                "serve --redis-port=7000",
                "serve --redis-port 1 --redis-port 2",
                "serve --redis-port 1 2",
                "serve --redis-port @file",
                "serve --redis-port --test-faults",
                "serve --unknown 1",
                "serve " + NodeProcess.STOP_WITH_PARENT + " false"
            })
    void otherLinesAreLeftToPicocli(String line) {
        assertThat(Serve.parse(line.split(" "))).isEmpty();
    }
}
