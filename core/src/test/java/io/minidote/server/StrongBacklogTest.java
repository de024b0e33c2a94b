package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The updates of the leader are stuck on slow links, while its other messages pass them.
class StrongBacklogTest extends StrongScenario {

    @BeforeEach
    void holdUpdatesOfTheLeader() {
        cluster.fate =
                message ->
                        message.from().equals("a")
                                        && (message.content() instanceof PeerMessage.Updates
                                                || message.content() instanceof PeerMessage.Probe)
                                ? List.of()
                                : List.of(message);
        update(a, count("bulk"));
        pass(500);
    }

    private void assertAllEqualAfterTheBacklog() {
        cluster.fate = List::of;
        pass(4_000);
        TransferScenario.assertConverged(cluster);
        assertThat(status(a).stable().get(a.id)).isEqualTo(a.view.clock().get(a.id));
    }

    @Test
    void callsOfOtherNodesPassIt() {
        var first = send(b, "s:lock");
        pass(1_200);
        assertThat(first.get()).isEqualTo("1");
        update(c, count("own"));
        pass(100);
        var second = send(c, "s:lock");
        pass(200);
        assertThat(second.get()).isEqualTo("2");
        assertThat(b.view.read(string("own")).exists()).as("seen by the caller").isTrue();
        assertThat(b.view.read(string("bulk")).exists()).isFalse();
        assertAllEqualAfterTheBacklog();
    }

    @Test
    void aCallOfTheLeaderWaitsForItWithoutHoldingUpOthers() {
        var own = send(a, "s:lock");
        var other = send(b, "s:lock");
        pass(1_500);
        assertThat(other.get()).isEqualTo("1");
        assertThat(own.get()).isEqualTo("waits");
        assertAllEqualAfterTheBacklog();
        assertThat(own.get()).isEqualTo("2");
    }

    @Test
    void aCallThatReadsAKeyOfTheBacklogWaits() {
        assertWaits(
                writing -> {
                    var _ = count("s:lock").on(writing);
                    return count("bulk").on(writing);
                },
                "2");
    }

    @Test
    void aCallThatLooksAtAllKeysWaits() {
        assertWaits(
                writing -> {
                    var _ = count("s:lock").on(writing);
                    return new Intent.Outcome.Done(Bytes.of(writing.bucket(BUCKET).count()));
                },
                "2");
    }

    @Test
    void aLongCallIsSentAgainOnlyAfterALoss() {
        assertAllEqualAfterTheBacklog();
        var copies = new AtomicInteger();
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Strong
                                        && message.bytes().length() > 20_000
                                        && copies.incrementAndGet() == 1
                                ? List.of()
                                : List.of(message);
        var call = send(b, "s:" + "x".repeat(20_000));
        pass(3_000);
        assertThat(copies).hasValue(1);
        b.step(new Input.Lost("a"));
        pass(200);
        assertThat(call.get()).isEqualTo("1");
    }

    private void assertWaits(Intent intent, String result) {
        a.step(new Input.Evaluate(_ -> intent));
        var call = send(b, "any");
        pass(1_500);
        assertThat(call.get()).isEqualTo("waits");
        assertAllEqualAfterTheBacklog();
        assertThat(call.get()).isEqualTo(result);
    }
}
