package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.turn.Mail;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacingTest {
    private static final long MILLI = 1_000_000;
    private static final ReplicaId PEER = new ReplicaId("b", 1);
    private static final Mail REQUEST =
            new Mail.Request(new Input.Inspect(new CallId() {}), 1, true);
    private static final PeerMessage UPDATES =
            new PeerMessage.Updates(
                    PEER, List.of(new Frame(new Dot(PEER, 1), 1, Bytes.EMPTY)), false);

    private long now;

    private final Pacing pacing = new Pacing(0);

    /// Takes turns for 200 ms, each with some requests and one message.
    private void turns(long every, long duration, int requests, PeerMessage message) {
        var mails = new ArrayList<>(Collections.nCopies(requests, REQUEST));
        mails.add(
                new Mail.Message(new Input.Received(new Envelope(PEER, 1, message)), 1, 0, false));
        for (var until = now + 200 * MILLI; now < until; ) {
            now += every;
            pacing.count(now - duration, now, mails);
        }
    }

    private void assertNothingWaits() {
        assertThat(pacing.pauseNanos()).isZero();
        assertThat(pacing.expectsClients(now)).isFalse();
    }

    @Test
    void busyReplicasSendEightTurnsTogether() {
        turns(MILLI / 4, MILLI / 8, 10, UPDATES);
        assertThat(pacing.pauseNanos()).isEqualTo(2 * MILLI);
        assertThat(pacing.expectsClients(now + MILLI)).isTrue();
        assertThat(pacing.expectsClients(now + 2 * MILLI)).isFalse();
    }

    @Test
    void messagesOfPeersNeedNoTurnWhileClientsAreExpected() {
        turns(MILLI / 4, MILLI / 8, 10, UPDATES);
        var mailbox = new Mailbox(100, 100);
        mailbox.offer(new Input.Received(new Envelope(PEER, 1, UPDATES)), 1);
        assertThat(pacing.isUrgent(mailbox, now)).isFalse();
        assertThat(pacing.isUrgent(mailbox, now + 2 * MILLI)).isTrue();

        mailbox.offer(new Input.Inspect(new CallId() {}));
        assertThat(pacing.isUrgent(mailbox, now)).isTrue();
    }

    @Test
    void thePauseHasALimitOnSlowDisks() {
        turns(20 * MILLI, 20 * MILLI, 10, UPDATES);
        assertThat(pacing.pauseNanos()).isEqualTo(20 * MILLI);
    }

    @Test
    void nothingWaitsWithTimeToSpare() {
        turns(MILLI, MILLI / 5, 10, UPDATES);
        assertNothingWaits();
    }

    @Test
    void nothingWaitsWithFewClients() {
        turns(MILLI, MILLI, 3, UPDATES);
        assertNothingWaits();
    }

    @Test
    void nothingWaitsIfPeersDoNotWrite() {
        turns(MILLI, MILLI, 10, new PeerMessage.Pull(PEER, 1));
        assertNothingWaits();
    }

    @Test
    void nothingWaitsAfterTheClientsHaveStopped() {
        turns(MILLI, MILLI, 10, UPDATES);
        turns(MILLI, MILLI, 0, UPDATES);
        assertNothingWaits();
    }

    private boolean isUrgent(PeerMessage message, int bytes, long afterMillis) {
        var mailbox = new Mailbox(100, 1 << 20);
        mailbox.offer(new Input.Received(new Envelope(PEER, 1, message)), bytes);
        return pacing.isUrgent(mailbox, now + afterMillis * MILLI);
    }

    @Test
    void steadyUpdatesOfDistantPeersShareTurns() {
        pacing.noteDistance(Duration.ofMillis(40));
        turns(MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 4)).isFalse();
        assertThat(pacing.defersMessages(now)).isTrue();
        assertThat(isUrgent(UPDATES, 100, 5)).isTrue();
        assertThat(isUrgent(UPDATES, 10_000, 0)).isTrue();
        assertThat(isUrgent(new PeerMessage.AskForClock(1), 10, 0)).isTrue();
        assertThat(pacing.pauseNanos()).isZero();
    }

    @Test
    void updatesDoNotWaitIfTheyAreNearRareOrAwaited() {
        pacing.noteDistance(Duration.ofMillis(19));
        turns(MILLI / 10, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
        pacing.noteDistance(Duration.ofMillis(80));
        turns(10 * MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
        pacing.hurry(now + 200 * MILLI);
        turns(MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
    }
}
