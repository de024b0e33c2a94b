package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.node.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The patterns of strong keys travel with a backup.
@Tag("slow")
class StrongBackupTest {
    private static final List<String> PATTERNS = List.of("0/0/größe?", "0/lock:*", "jobs/mail/*");

    @TempDir private Path folder;

    private static Said run(int port, String... words) {
        var args = new ArrayList<>(List.of(words));
        args.add("--at=" + port);
        return Said.by(args.toArray(String[]::new));
    }

    private static Said succeeds(int port, String... words) {
        var said = run(port, words);
        assertThat(said.exitCode()).as("%s", said).isZero();
        return said;
    }

    private static List<String> patterns(Node node) {
        return node.view().strong().rules().stream().map(fact -> fact.rule().toString()).toList();
    }

    @Test
    void aRestoreWithoutAQuorumDeletesNothing() throws IOException {
        var file = folder.resolve("empty.backup").toString();
        try (var nodes = ShardsInTest.serving(folder, 1, 2, Map.of())) {
            var port = nodes.port(0, 0);
            succeeds(port, "backup", file);
            succeeds(port, "strong", "add", "lock:*");
            ShardsInTest.eventually(
                    () -> assertThat(run(port, "strong", "list").out()).contains("2 of 2"));
            nodes.call(0, 0, "SET", "causal", "v");
            nodes.stop(0, 1);

            assertThat(run(port, "restore", "--flush", file).err())
                    .contains("nothing was deleted", "quorum");
            assertThat(nodes.call(0, 0, "EXISTS", "causal").number()).isOne();
        }
    }

    @Test
    void patternsReachEveryShardOfANewDatabaseAndComeBackFromThere() throws IOException {
        var file = folder.resolve("one.backup").toString();
        var sharded = folder.resolve("two.backup").toString();
        try (var node = NodeInTest.serving(folder.resolve("n"), Map.of());
                var client = node.connect();
                var shards = ShardsInTest.serving(folder, 2, 1, Map.of())) {
            var port = node.port();
            succeeds(port, "strong", "add", "0/lock:*");
            succeeds(port, "strong", "add", "0/0/größe?", "--literal");
            succeeds(port, "strong", "add", "mail/*", "--database", "jobs");
            client.call("INCR", "lock:fence");
            client.call("RPUSH", "lock:queue", "a", "b");
            var moment = client.call("MINIDOTE.CLOCK").text();
            assertThat(succeeds(port, "backup", file).out()).contains("saved 2 keys");

            assertThat(succeeds(shards.port(0, 0), "restore", file).out())
                    .contains("restored 2 keys", "restored 3 patterns", "fencing numbers");
            assertThat(patterns(shards.node(0, 0))).isEqualTo(PATTERNS);
            assertThat(patterns(shards.node(1, 0))).isEqualTo(PATTERNS);
            succeeds(shards.port(1, 0), "strong", "remove", "lock:*", "--one-shard");
            assertThat(succeeds(shards.port(1, 0), "backup", sharded).err())
                    .isEqualToIgnoringNewLines(
                            "0/lock:* is strong only at some shards; a restore adds it at all");

            client.call("INCR", "lock:fence");
            client.call("RPUSH", "lock:queue", "c");
            client.call("SET", "lock:later", "x");
            succeeds(port, "strong", "remove", "jobs/mail/*");
            succeeds(port, "restore", "--flush", sharded);
            assertThat(patterns(node.server().node())).isEqualTo(PATTERNS);
            assertThat(client.call("INCR", "lock:fence").number()).isEqualTo(2);
            assertThat(client.call("LRANGE", "lock:queue", "0", "-1").texts())
                    .containsExactly("a", "b");
            assertThat(client.call("EXISTS", "lock:later").number()).isZero();

            succeeds(port, "strong", "remove", "lock:*");
            succeeds(port, "restore", "--moment", moment);
            assertThat(patterns(node.server().node())).isEqualTo(PATTERNS);

            succeeds(port, "strong", "remove", "lock:*");
            client.call("ACL SETUSER default -minidote.admin".split(" "));
            assertThat(succeeds(port, "backup", sharded).err()).isEmpty();
            assertThat(succeeds(port, "restore", sharded).out()).contains("restored 2 patterns");
            assertThat(run(port, "restore", "--flush", file).err())
                    .contains("nothing was deleted", "MINIDOTE.ADMIN");
            var refused = run(port, "restore", file);
            assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED.number());
            assertThat(refused.err()).contains("not in force: 1 patterns", "0/lock:*: NOPERM");
        }
    }
}
