package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The only hub is lost, and a new one gets its backup.
@Tag("slow")
class LostHubsTest {

    @TempDir private Path folder;

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(check);
    }

    private static Said at(NodeInTest node, String command, String... words) {
        var all = new String[words.length + 3];
        all[0] = command;
        all[1] = "--at";
        all[2] = "" + node.port();
        System.arraycopy(words, 0, all, 3, words.length);
        return Said.by(all);
    }

    @Test
    void edgeHandsInTheWritesThatTheBackupLacks() throws Exception {
        var port = FreePorts.find(1).getFirst().toString();
        var ofHub = Map.of("node.name", "a", "peer.port", port, "found", "true");
        var ofEdge = Map.of("node.name", "x", "node.role", "edge", "nodes", "a@127.0.0.1:" + port);
        var backup = folder.resolve("backup").toString();
        var lost = NodeInTest.serving(folder.resolve("lost"), ofHub);
        eventually(() ->
                assertThat(at(lost, "grant", "set", "x", "--write", "x:*").exitCode()).isZero());
        try (var edge = NodeInTest.serving(folder.resolve("x"), ofEdge);
                var till = new InlineClient(edge.port())) {
            try (lost) {
                till.check(
                        "INCRBY x:sales 5; SET x:state open; HSET x:cart tea 1 rice 2; SADD x:tags a b; SET x:gone 1",
                        ":5; +OK; :2; :2; +OK");
                till.check("RPUSH x:jobs one; WAIT 1 30000", ":1; :1");
                assertThat(at(lost, "backup", backup).exitCode()).isZero();
                till.check("INCRBY x:sales 2; SET x:state busy; WAIT 1 30000", ":7; +OK; :1");
            }
            till.check(
                    "INCRBY x:sales 3; SET x:state closed; HSET x:cart tea 3; HDEL x:cart rice; SREM x:tags a",
                    ":10; +OK; :0; :1; :1");
            till.check("DEL x:gone; RPUSH x:jobs two; SET x:new 1", ":1; :2; +OK");

            try (var hub = NodeInTest.serving(folder.resolve("new"), ofHub);
                    var office = new InlineClient(hub.port())) {
                eventually(() -> assertThat(at(edge, "status").out()).contains("restore --edges"));
                var restored = at(hub, "restore", "--edges", backup);
                assertThat(restored.out()).as(restored.err()).contains("the grants of 1 edges");
                var clocks = restored.out().split("'", -1);
                assertThat(at(edge, "admin", "rejoin", clocks[3], clocks[1]).err()).isNotEmpty();
                var said = at(edge, "admin", "rejoin", clocks[1], clocks[3]);
                assertThat(said.out()).as(said.err()).contains("joins the restored cluster");

                eventually(() -> assertThat(office.ask("GET x:new")).isEqualTo("1"));
                office.check(
                        "GET x:sales; GET x:state; HGET x:cart tea; HLEN x:cart; SCARD x:tags; EXISTS x:gone; LINDEX x:jobs 1",
                        "10; closed; 3; :1; :1; :0; two");
                eventually(() ->
                        assertThat(at(edge, "admin", "rejoin", clocks[1], clocks[3]).err())
                                .contains("belongs to the restored cluster already"));
            }
        }
    }
}
