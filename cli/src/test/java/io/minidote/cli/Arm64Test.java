package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.local.NodeProcess;
import io.minidote.programs.Child;
import io.minidote.programs.OnlyLong;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node on an emulated ARM64, beside one of this machine. The emulator shows no faults in the
/// order of memory accesses.
@Tag("slow")
@OnlyLong
class Arm64Test {

    private static final Path JAVA = Path.of("..", "target", "arm64", "java").toAbsolutePath();
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /// The name of the node whose data the sample has.
    private static final String ARM = "minidote";

    @TempDir private Path folder;
    private final List<Process> nodes = new ArrayList<>();
    private List<Integer> ports;
    private Secrets secrets;

    @AfterEach
    void kill() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }

    @Test
    void nodeOpensTheDataOfX86AndReplicatesWithIt() throws Exception {
        if (!Files.isExecutable(JAVA.resolve("bin/java"))) {
            Program.skip("an emulated Java for ARM64", ".ci/arm64");
        }
        ports = FreePorts.find(4);
        secrets = Secrets.make(folder, ARM, "x86");
        var data = Released.LAST.unpack("killed", folder.resolve("sample"));
        var emulated =
                Map.of(
                        "MINIDOTE_JAVA_HOME",
                        JAVA.toString(),
                        // Without this module, the node would restart its JVM past the emulator.
                        "MINIDOTE_JAVA_OPTS",
                        "-XX:MaxRAM=2g -XX:TieredStopAtLevel=1 --add-modules=jdk.incubator.vector");
        var process = serve(ARM, data, 0, emulated);
        try (var arm = logIn(ARM, 0)) {
            assertThat(arm.call("INFO", "server").text())
                    .contains("aarch64")
                    .containsPattern("multiplexing_api:(epoll|io_uring)");
            assertThat(arm.call("INCRBY", "both", "1").toString()).contains("1");
            serve("x86", folder.resolve("x86-data"), 2, Map.of("MINIDOTE_JOIN", peer(0)));
            try (var x86 = logIn("x86", 2)) {
                x86.call("INCRBY", "both", "10");
                for (var each : List.of(arm, x86)) {
                    await().atMost(PATIENCE)
                            .until(() -> each.call("GET", "both").text().equals("11"));
                }
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(arm.call("DEBUG", "DIGEST").text())
                                        .isEqualTo(x86.call("DEBUG", "DIGEST").text()));
            }
        }
        assertThat(Path.of("/proc/" + process.pid(), "maps"))
                .content()
                .contains("netty_tcnative_linux_aarch_64", "zstd-jni");
        process.toHandle().destroy();
        assertThat(process.waitFor(PATIENCE)).isTrue();
        assertThat(process.exitValue()).isZero();
    }

    private String peer(int first) {
        return "127.0.0.1:" + ports.get(first + 1);
    }

    /// @param first the index of its Redis port; its port for peers follows
    private Process serve(String name, Path data, int first, Map<String, String> variables)
            throws IOException {
        var environment = new HashMap<>(Secrets.environment(secrets.settings(name)));
        environment.putAll(variables);
        var node =
                Child.minidote("serve", NodeProcess.STOP_WITH_PARENT, "--node-name", name)
                        .and("--data-dir", data.toString(), "--http-port", "off")
                        .and("--redis-port", "" + ports.get(first), "--peer-compression", "on")
                        .and("--peer-port", "" + ports.get(first + 1))
                        .with(environment)
                        .in(folder)
                        .start(folder.resolve(name + ".log"));
        nodes.add(node);
        return node;
    }

    /// Returns when the node serves.
    private RespConnection logIn(String name, int first) throws IOException {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() ->
                        assertThat(nodes.getLast().isAlive())
                                .as(Files.readString(folder.resolve(name + ".log")))
                                .isTrue())
                .ignoreExceptions()
                .until(() -> {
                    try (var client = Secrets.logIn(ports.get(first), secrets.tls(name))) {
                        return client.call("PING").text().equals("PONG");
                    }
                });
        return Secrets.logIn(ports.get(first), secrets.tls(name));
    }
}
