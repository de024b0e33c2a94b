package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.programs.Child;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The messages of a node to its service manager. A Python program stands in for systemd.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class SystemdTest {

    private static final String LISTENER =
            """
            import socket, sys
            own = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            own.bind(sys.argv[1].replace('@', chr(0)))
            own.settimeout(300)
            print('listening')
            while True:
                print(own.recv(4096).decode())
            """;

    @TempDir private Path folder;
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (var process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void aNodeIsReadyOnlyWhenItServes() throws Exception {
        Program.REDIS_PY.require();
        var ports = FreePorts.find(4);
        var nodes = "a@127.0.0.1:%d,b@127.0.0.1:%d".formatted(ports.get(2), ports.get(3));
        var first = start("a", folder + "/socket", ports.get(0), nodes);
        awaitText(first, "waiting to hear from b");
        assertThat(first).content().contains("STATUS=").doesNotContain("READY");

        var second = start("b", "@" + folder, ports.get(1), nodes);
        awaitText(second, "\nREADY=1\n");
        try (var client = RespConnection.open("127.0.0.1", ports.get(1), Duration.ofMinutes(1))) {
            assertThat(client.call("INCR", "k").number()).isOne();
        }
        awaitText(first, "\nREADY=1\n");
    }

    @Test
    void theUnitWaitsWithoutALimit() throws IOException {
        assertThat(Files.readAllLines(Path.of("../deploy/systemd/minidote.service")))
                .contains("Type=notify", "TimeoutStartSec=infinity");
    }

    /// A target waits for each unit that it wants, unless that has no default dependencies.
    @Test
    void theBootDoesNotWaitForTheUnitButTheShutdownDoes() throws IOException {
        assertThat(Files.readAllLines(Path.of("../deploy/systemd/minidote.service")))
                .contains("DefaultDependencies=no", "After=sysinit.target basic.target")
                .contains("Conflicts=shutdown.target", "Before=shutdown.target");
    }

    /// @return the file with the node's messages
    private Path start(String name, String socket, int port, String nodes) throws IOException {
        var messages = folder.resolve(name + ".messages");
        processes.add(Child.of("/usr/bin/python3", "-uc", LISTENER, socket).start(messages));
        awaitText(messages, "listening");
        processes.add(
                Child.minidote("serve", "--node-name", name, "--nodes", nodes)
                        .and("--data-dir", name, "--redis-port", "" + port, "--http-port", "off")
                        .with(Map.of("NOTIFY_SOCKET", socket))
                        .in(folder)
                        .start(folder.resolve(name + ".log")));
        return messages;
    }

    private static void awaitText(Path file, String text) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(file).content().contains(text));
    }
}
