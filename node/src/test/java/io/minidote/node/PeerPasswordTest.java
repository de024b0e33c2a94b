package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.link.Place;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with a password and without TLS admits only peers that prove that password.
@Tag("slow")
class PeerPasswordTest {

    @TempDir private Path folder;

    private final Place first = new Place("127.0.0.1", Ports.free());

    private Configuration node(String name) {
        var isFirst = name.equals("a");
        return Configuration.defaults()
                .with(Setting.NODE_NAME, name)
                .with(Setting.PEER_PORT, isFirst ? first.port() : Ports.free())
                .with(Setting.JOIN, isFirst ? List.of() : List.of(first))
                .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                .with(Setting.DATA_DIR, folder.resolve(name));
    }

    private static void assertRefused(Configuration settings, String why) throws IOException {
        try (var node = Node.open(settings)) {
            await().atMost(LONG)
                    .until(() -> node.hasLoaded() || node.serving().toString().contains(why));
            assertThat(node.view().membership().members()).isEmpty();
        }
    }

    private static void assertJoins(Configuration settings) throws IOException {
        try (var node = Node.open(settings)) {
            Nodes.awaitServing(node);
            assertThat(elements(node)).containsExactly("token");
        }
    }

    @Test
    void onlyANodeWithThePasswordJoins() throws IOException {
        var file = Files.writeString(folder.resolve("password"), "s3cret\n");
        try (var a = Node.open(node("a").with(Setting.REDIS_PASSWORD_FILE, Optional.of(file)))) {
            Nodes.awaitServing(a);
            added(a, "token");

            assertRefused(node("none"), "only peers that prove its password");
            assertRefused(node("wrong").with(Setting.REDIS_PASSWORD, "guess"), "another password");
            assertThat(told(a, "members")).doesNotContain("none", "wrong");
            assertJoins(node("b").with(Setting.REDIS_PASSWORD, "s3cret"));

            Files.writeString(file, "next\n");
            assertRefused(node("old").with(Setting.REDIS_PASSWORD, "s3cret"), "another password");
            assertJoins(
                    node("c")
                            .with(Setting.REDIS_PASSWORD, "own")
                            .with(Setting.PEER_PASSWORD, "next"));
        }
    }

    @Test
    void aNodeWithAPasswordJoinsNoClusterWithoutOne() throws IOException {
        try (var a = Node.open(node("a"))) {
            Nodes.awaitServing(a);
            assertRefused(node("b").with(Setting.REDIS_PASSWORD, "s3cret"), "has no password");
        }
    }
}
