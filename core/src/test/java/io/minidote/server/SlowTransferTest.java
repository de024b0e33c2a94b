package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A state crosses a link that is slow, but loses nothing.
class SlowTransferTest extends TransferScenario {

    private final Cluster cluster = behind();

    /// The chunks and probes from a to b that have not arrived. Other messages overtake them.
    private final Deque<Message> queue = new ArrayDeque<>();

    private final long surplusBefore = surplus();

    /// The bytes of states that a has sent, and b has not taken.
    private long surplus() {
        return status(cluster.machine("a")).states().bytesGiven()
                - status(cluster.machine("b")).states().bytesFetched();
    }

    private void begin() {
        cluster.fate =
                message -> {
                    if (isChunk(message)
                            || message.content() instanceof PeerMessage.Probe
                                    && !queue.isEmpty()
                                    && message.from().equals("a")) {
                        queue.add(message);
                        return List.of();
                    }
                    return List.of(message);
                };
        mend(cluster);
        for (var i = 0; i < 100 && queue.isEmpty(); i++) {
            cluster.pass(100);
        }
        assertThat(queue).isNotEmpty();
    }

    private void arrive(int messages) {
        for (var i = 0; i < messages && !queue.isEmpty(); i++) {
            var message = queue.remove();
            cluster.machine("b")
                    .step(
                            new Input.Received(
                                    new Envelope(
                                            cluster.machine("a").id, 0xC1, message.content())));
            cluster.deliverAll();
        }
    }

    private void assertEachChunkWasSentOnce() {
        arrive(10_000);
        cluster.fate = List::of;
        cluster.settle();
        assertConverged(cluster);
        assertThat(surplus()).isEqualTo(surplusBefore);
    }

    private void receivePiecesFor(int seconds) {
        for (var i = 0; i < 2 * seconds; i++) {
            cluster.machine("b").step(new Input.Arriving("a"));
            cluster.pass(500);
        }
    }

    @Test
    void chunksWaitBehindALargeMessageAtTheBeginningAndInTheMiddle() {
        begin();
        receivePiecesFor(80);
        arrive(5);
        receivePiecesFor(80);
        assertEachChunkWasSentOnce();
    }

    @Test
    void aTransferContinuesAfterAStall() {
        begin();
        arrive(5);
        cluster.cut("a", "b");
        for (var second = 0; second < 5; second++) {
            cluster.pass(1_000);
        }
        mend(cluster);
        assertEachChunkWasSentOnce();
    }

    /// Each chunk takes three connections. The link keeps it, and drops the others.
    @Test
    void aTransferOverBreakingConnectionsRepeatsNoBegunChunk() {
        begin();
        arrive(1);
        for (var chunks = 0; chunks < 5; chunks++) {
            var begun = queue.element();
            for (var breaks = 0; breaks < 3; breaks++) {
                queue.clear();
                queue.add(begun);
                cluster.machine("a").step(new Input.Interrupted("b"));
                cluster.machine("a").step(new Input.Disconnected("b"));
                cluster.machine("b").step(new Input.Disconnected("a"));
                cluster.machine("a").step(new Input.Connected("b"));
                cluster.machine("b").step(new Input.Connected("a"));
                receivePiecesFor(3);
                assertThat(queue.stream().filter(TransferScenario::isChunk)).hasSize(1);
            }
            arrive(queue.size());
            assertThat(index(queue.element())).isEqualTo(index(begun) + 1);
        }
    }

    private static int index(Message chunk) {
        return ((PeerMessage.State) chunk.content()).index();
    }

    @Test
    void theWindowGrowsWithTheAcknowledgements() {
        cluster.chunkBytes = 50;
        begin();
        var first = queue.size();
        arrive(first);
        assertThat(queue).hasSize(first + first / 2);
    }

    @Test
    void aWideWindowIsReadInFewTurns() {
        cluster.chunkBytes = 5;
        begin();
        for (var round = 0; round < 3; round++) {
            arrive(queue.size());
        }
        var last = (PeerMessage.State) List.copyOf(queue).getLast().content();
        var donor = cluster.machine("a");
        donor.wanted.clear();
        queue.clear();

        var ask = new PeerMessage.AskForState(last.transfer(), last.index() + 1);
        donor.step(new Input.Received(new Envelope(cluster.machine("b").id, 0xC1, ask)));
        cluster.deliverAll();

        assertThat(queue).hasSizeGreaterThan(64);
        assertThat(donor.wanted)
                .filteredOn(Action.ReadState.class::isInstance)
                .hasSizeBetween(2, 3);
    }
}
