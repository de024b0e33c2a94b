package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.local.FreePorts;
import io.minidote.migration.backup.BackupFile;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A restore into a cluster whose other member has less room than the node that is asked.
@Tag("slow")
class ClusterRestoreTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Of 100,000 bytes each.
    private static final int LARGE_KEYS = 60;

    @TempDir private Path folder;

    private List<Integer> ports;
    private Server large;
    private RespConnection atLarge;

    @BeforeEach
    void start() throws IOException {
        ports = FreePorts.find(2);
        large = open("large", 0, Map.of());
        atLarge = connect(large);
    }

    @AfterEach
    void stop() {
        atLarge.close();
        large.close();
    }

    private Server open(String name, int port, Map<Setting<?>, String> more) throws IOException {
        var settings = new HashMap<String, String>();
        settings.put(Setting.NODE_NAME.key(), name);
        settings.put(Setting.DATA_DIR.key(), folder.resolve(name).toString());
        settings.put(Setting.REDIS_PORT.key(), "0");
        settings.put(Setting.PEER_PORT.key(), ports.get(port).toString());
        if (port > 0) {
            settings.put(Setting.JOIN.key(), "127.0.0.1:" + ports.getFirst());
        }
        more.forEach((setting, value) -> settings.put(setting.key(), value));
        return Server.open(NodeInTest.configuration(folder, settings));
    }

    private static RespConnection connect(Server server) throws IOException {
        var connection = RespConnection.open("127.0.0.1", server.redis().getPort(), PATIENCE);
        await().atMost(PATIENCE).until(() -> !connection.call("GET", "k").failsWith("LOADING"));
        return connection;
    }

    /// A backup of keys that all have this data.
    private Path backup(String data) throws IOException {
        var file = folder.resolve("large.backup");
        try (var backup = new BackupFile.Writer(file, "0 OPEN")) {
            for (var i = 0; i < LARGE_KEYS; i++) {
                backup.add(new BackupFile.Entry("0", "large" + i, 0, data));
            }
            backup.complete();
        }
        return file;
    }

    private Said restore(Path file) {
        return Said.by(
                "restore",
                "--flush",
                "--at",
                Integer.toString(large.redis().getPort()),
                file.toString());
    }

    @Test
    void nothingIsDeletedForABackupThatExceedsTheMemoryOfAnotherMember() throws IOException {
        refusesBecauseOf(Map.of(Setting.MEMORY_MAX, "2MB"), "memory.max allows 2,097,152 at small");
    }

    @Test
    void nothingIsDeletedForABackupThatExceedsTheDiskOfAnotherMember() throws Exception {
        try (var disk = SmallDisk.mount(folder.resolve("disk"), "12m")) {
            refusesBecauseOf(BackupTest.onSmallDisk(disk), "on disk", "small has room for");
        }
    }

    /// A restore is refused while a member with these settings is reachable, and succeeds without
    /// it.
    private void refusesBecauseOf(Map<Setting<?>, String> settings, String... reasons)
            throws IOException {
        var file = backup(export("x".repeat(100_000)));
        atLarge.call("SET", "own", "stays");
        try (var small = open("small", 1, settings);
                var _ = connect(small)) {
            await().atMost(PATIENCE).until(this::isOtherReachable);
            var refused = restore(file);
            assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(refused.err()).contains("nothing was deleted").contains(reasons);
            assertThat(atLarge.call("GET", "own").text()).isEqualTo("stays");
        }
        await().atMost(PATIENCE).until(() -> !isOtherReachable());
        assertThat(restore(file).out()).contains("restored %d keys".formatted(LARGE_KEYS));
        assertThat(atLarge.call("EXISTS", "own").number()).isZero();
    }

    private boolean isOtherReachable() throws IOException {
        return atLarge.call("INFO", "replication")
                .text()
                .lines()
                .anyMatch(line -> line.contains("connected=true") && line.contains("state=member"));
    }

    /// What an export has of a string.
    private String export(String value) throws IOException {
        try (var connection = connect(large).inBytes()) {
            connection.call("SET", "sample", value);
            connection.call("MINIDOTE.EXPORT", "BEGIN");
            var data = connection.call("MINIDOTE.EXPORT", "NEXT").many().get(3).text();
            connection.call("DEL", "sample");
            return data;
        }
    }
}
