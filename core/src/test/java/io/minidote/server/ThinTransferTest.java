package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A small state crosses a thin link with outages, and two members could send it.
class ThinTransferTest extends TransferScenario {

    private int arriving;

    @Test
    void fewBytesThatTookLongAreKeptAlthoughAnotherDonorReturnsFirst() {
        var cluster = Cluster.running("a", "b", "c");
        fill(cluster.machine("a"), "k");
        cluster.settle();
        cluster.chunkBytes = 100;
        cluster.wipe("c", 77);
        var receiver = cluster.machine("c");
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.State state
                                        && state.index() > arriving
                                ? List.of()
                                : List.of(message);
        for (; arriving < 20; arriving++) {
            cluster.pass(1_000);
        }
        var before = status(receiver).states().fetching().orElseThrow();

        cluster.cut(before.peer().name(), "c");
        for (var second = 0; second < 20; second++) {
            cluster.pass(1_000);
        }
        assertThat(status(receiver).states().fetching().orElseThrow().peer())
                .isEqualTo(before.peer());

        cluster.fate = List::of;
        heal(cluster);
        assertConverged(cluster);
        assertThat(status(receiver).states().bytesFetched()).isEqualTo(before.total());
    }
}
