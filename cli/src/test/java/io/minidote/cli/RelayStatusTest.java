package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.local.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The status names the peer that relays updates around a cut link.
@Tag("slow")
class RelayStatusTest {

    @TempDir private Path folder;

    /// Only `a` knows of the cut. The connection of `c` stays open, and is silent.
    @Test
    void bothEndsOfACutLinkNameTheRelayUntilItHeals() throws Exception {
        var port = FreePorts.find(1).getFirst();
        var first = Map.of("node.name", "a", "test.faults", "true", "peer.port", "" + port);
        try (var nodeA = NodeInTest.serving(folder.resolve("a"), first);
                var _ = join("b", port);
                var nodeC = join("c", port);
                var a = Peer.at(nodeA.port());
                var c = Peer.at(nodeC.port())) {
            Peer.until(() -> isLinked(a, "c") && isLinked(c, "a"));
            a.run("MINIDOTE.ADMIN cut c");

            write(a, c);
            assertThat(status(c)).contains("direct: b; through b: a");
            write(c, a);
            assertThat(status(a)).contains("direct: b; through b: c");

            a.run("MINIDOTE.ADMIN heal all");
            Peer.until(() -> !status(a).contains("through") && !status(c).contains("through"));
        }
    }

    private NodeInTest join(String name, int port) throws IOException {
        return NodeInTest.serving(
                folder.resolve(name), Map.of("node.name", name, "join", "127.0.0.1:" + port));
    }

    private static boolean isLinked(Peer at, String name) throws IOException {
        return status(at).lines().anyMatch(it -> it.matches(name + "#\\w+ +member +up .*"));
    }

    private static void write(Peer origin, Peer reader) throws IOException {
        var clock = origin.run("INCR n;MINIDOTE.CLOCK").text();
        reader.run("MINIDOTE.AFTER " + clock + " 30000");
    }

    private static String status(Peer at) throws IOException {
        return at.run("MINIDOTE.ADMIN status").text();
    }
}
