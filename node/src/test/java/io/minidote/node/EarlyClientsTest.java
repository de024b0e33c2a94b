package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.clock.VectorClock;
import io.minidote.replica.KeyChange;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients that ask a node before it has read its data.
@Tag("slow")
class EarlyClientsTest {

    @TempDir private Path folder;

    private Configuration configuration() {
        return Configuration.defaults()
                .with(Setting.LOG_SEGMENT_BYTES, 16L << 20)
                .with(Setting.DATA_DIR, folder.resolve("data"));
    }

    @Test
    void requestsAreAnsweredLoadingUntilTheDataIsRead() throws IOException {
        try (var node = new Node()) {
            assertThat(node.serving()).isInstanceOf(Serving.NotYet.class);
            assertThat(node.view().clock()).isEqualTo(VectorClock.EMPTY);
            assertThat(Nodes.update(node, VectorClock.EMPTY, Nodes.add("x")))
                    .isInstanceOf(Response.Loading.class);
            var earlier = new CompletableFuture<Response>();
            node.earlier(
                    new PointInTime.At(Instant.now(), true),
                    Scope.ALL,
                    Instant.now().plus(Nodes.LONG),
                    earlier::complete);
            assertThat(Nodes.join(earlier)).isInstanceOf(Response.Loading.class);
            assertThat(node.status()).isEmpty();
            assertThatThrownBy(node::configuration).isInstanceOf(IllegalStateException.class);

            node.start(configuration());
            Nodes.awaitServing(node);
            Nodes.added(node, "x");
            assertThat(Nodes.elements(node)).containsExactly("x");
        }
    }

    @Test
    void earlyListenersHearOfLaterChangesUnlessTheyHaveEnded() throws IOException {
        var heard = new CopyOnWriteArrayList<KeyChange>();
        var ended = new CopyOnWriteArrayList<KeyChange>();
        try (var node = new Node()) {
            var end = node.notice(heard::add);
            node.notice(ended::add).run();
            node.start(configuration());
            Nodes.awaitServing(node);
            Nodes.added(node, "x");
            await().atMost(Nodes.LONG).until(() -> !heard.isEmpty());
            end.run();
            Nodes.added(node, "y");
            assertThat(ended).isEmpty();
        }
    }

    @Test
    void aNodeThatCouldNotStartMayBeStartedElsewhere() throws IOException {
        var file = Files.writeString(folder.resolve("file"), "no folder");
        try (var node = new Node()) {
            assertThatThrownBy(() -> node.start(configuration().with(Setting.DATA_DIR, file)))
                    .isInstanceOf(IOException.class);
            assertThat(node.isStarted()).isFalse();
            node.start(configuration());
            Nodes.awaitServing(node);
            Nodes.added(node, "x");
        }
    }
}
