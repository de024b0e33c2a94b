package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.turn.Mail;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacingTest {
    private static final long MILLI = 1_000_000;
    private static final ReplicaId PEER = new ReplicaId("b", 1);
    private static final Mail REQUEST =
            new Mail.Request(new Input.Inspect(new CallId() {}), 1, true);
    private static final Frame FRAME = new Frame(new Dot(PEER, 1), 1, Bytes.EMPTY);
    private static final PeerMessage UPDATES = new PeerMessage.Updates(PEER, List.of(FRAME), false);
    private static final PeerMessage COLLECTED =
            new PeerMessage.Updates(PEER, Collections.nCopies(5, FRAME), false);

    private long now;

    private final Pacing pacing = new Pacing(0);

    /// Takes turns for 200 ms, each with some requests and one message.
    private void turns(long every, long duration, int requests, PeerMessage message) {
        var mails = new ArrayList<>(Collections.nCopies(requests, REQUEST));
        mails.add(mail(message));
        for (var until = now + 200 * MILLI; now < until; ) {
            now += every;
            pacing.count(now - duration, now, mails);
        }
    }

    private long pause(Mail... mails) {
        return pacing.pauseNanos(now, List.of(mails));
    }

    private void noteDistance(long millis) {
        pacing.notePeers(Duration.ofMillis(millis));
    }

    private static Mail mail(PeerMessage message) {
        return new Mail.Message(new Input.Received(new Envelope(PEER, 1, message)), 1, 0, false);
    }

    private void assertNothingWaits() {
        assertThat(pause()).isZero();
        assertThat(pacing.expectsClients(now)).isFalse();
    }

    @Test
    void aPrimaryCollectsOnlyASteadyStreamForWhichNoClientWaits() {
        turns(20 * MILLI, MILLI / 8, 1, UPDATES);
        assertThat(pacing.pauseOfPrimaryNanos(now, List.of())).isZero();

        turns(MILLI, MILLI / 8, 1, UPDATES);
        assertThat(pacing.pauseOfPrimaryNanos(now, List.of())).isEqualTo(10 * MILLI);

        pacing.hurry(now);
        assertThat(pacing.pauseOfPrimaryNanos(now, List.of())).isZero();
    }

    @Test
    void busyReplicasSendEightTurnsTogether() {
        turns(MILLI / 4, MILLI / 8, 10, UPDATES);
        assertThat(pause()).isEqualTo(2 * MILLI);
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
        assertThat(pause()).isEqualTo(20 * MILLI);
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
        noteDistance(40);
        turns(MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 4)).isFalse();
        assertThat(pacing.defersMessages(now)).isTrue();
        assertThat(isUrgent(UPDATES, 100, 5)).isTrue();
        assertThat(isUrgent(UPDATES, 10_000, 0)).isTrue();
        assertThat(isUrgent(new PeerMessage.AskForClock(1), 10, 0)).isTrue();
        assertThat(pause()).isZero();
    }

    @Test
    void updatesDoNotWaitIfTheyAreNearRareOrAwaited() {
        noteDistance(19);
        turns(MILLI / 10, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
        noteDistance(80);
        turns(10 * MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
        pacing.hurry(now + 200 * MILLI);
        turns(MILLI, 0, 0, UPDATES);
        assertThat(isUrgent(UPDATES, 100, 0)).isTrue();
    }

    @Test
    void steadyUpdatesForDistantPeersAreCollectedForAnEighthOfTheRoundTrip() {
        noteDistance(40);
        turns(2 * MILLI, 0, 1, UPDATES);
        assertThat(pause(REQUEST)).isEqualTo(5 * MILLI);
        assertThat(pacing.expectsClients(now)).isFalse();

        noteDistance(300);
        assertThat(pause(REQUEST)).isEqualTo(10 * MILLI);
        turns(10 * MILLI, 0, 0, UPDATES);
        assertNothingWaits();
    }

    @Test
    void theSenderDoesNotWaitWithRareUpdatesOrANearPeer() {
        noteDistance(80);
        turns(10 * MILLI, 0, 1, UPDATES);
        assertNothingWaits();
        noteDistance(19);
        turns(MILLI, 0, 1, UPDATES);
        assertNothingWaits();
    }

    @Test
    void awaitedUpdatesLeaveInTheTurnThatLearnsOfTheWait() {
        noteDistance(80);
        for (var awaiting :
                List.of(
                        mail(new PeerMessage.AskForClock(1)),
                        mail(new PeerMessage.AskForReport(VectorClock.EMPTY)),
                        mail(new PeerMessage.AskForRights(Bytes.EMPTY, Bytes.EMPTY, 1, 0)),
                        mail(new PeerMessage.Strong(PEER, Bytes.EMPTY)),
                        new Mail.Request(new Input.Drain(new CallId() {}, Instant.MAX), 1, false),
                        new Mail.Event(1, new Input.ClientsHeld(Instant.MAX)))) {
            turns(2 * MILLI, 0, 1, UPDATES);
            assertThat(pause(REQUEST)).isPositive();
            assertThat(pause(REQUEST, awaiting)).as("%s", awaiting).isZero();
            pacing.count(now, now, List.of(awaiting));
            assertThat(pause(REQUEST)).as("after %s", awaiting).isZero();
        }
    }

    @Test
    void collectedUpdatesWaitOnlyForSteadyClientsOfTheReceiver() {
        noteDistance(80);
        turns(5 * MILLI, 0, 0, COLLECTED);
        assertThat(isUrgent(COLLECTED, 500, 0)).isTrue();
        turns(2 * MILLI, 0, 1, COLLECTED);
        assertThat(isUrgent(COLLECTED, 500, 0)).isFalse();

        pacing.count(now, now, List.of(mail(new PeerMessage.ShownClock(1, VectorClock.EMPTY))));
        assertThat(isUrgent(COLLECTED, 500, 0)).isTrue();
    }
}
