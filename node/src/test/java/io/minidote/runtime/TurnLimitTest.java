package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Batch;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import io.minidote.turn.TurnLimit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnLimitTest {
    private final Mailbox mailbox = new Mailbox(16, 1_000);
    private final List<Response> responses = new ArrayList<>();
    private long now;

    private Input.Updates offer(String client, int size) {
        var call = new PendingCall(new ClientCallback(client, responses::add), 100, 0);
        Intent intent = _ -> Intent.Outcome.DROPPED;
        var updates =
                new Input.Updates(
                        call,
                        VectorClock.EMPTY,
                        Instant.MAX,
                        Batch.of(Collections.nCopies(size, intent)));
        assertThat(mailbox.offer(updates)).isEqualTo(Mailbox.Offer.TAKEN);
        return updates;
    }

    /// A turn in which each mail takes all the time of requests.
    private List<Input> turn() {
        var mails = mailbox.take(100, 1_000);
        var limit = new TurnLimit(mails, 0, 0, () -> now);
        for (var i = 0; i < mails.size(); i++) {
            now += limit.admits(i, false) ? TurnLimit.LEAST_NANOS : 0;
        }
        mailbox.putBack(limit.left, limit.handled);
        return limit.handled.stream().map(TurnLimitTest::input).toList();
    }

    private static Input input(Mail mail) {
        return switch (mail) {
            case Mail.Request request -> request.input();
            case Mail.Message message -> message.input();
            case Mail.Event event -> event.input();
        };
    }

    @Test
    void aPausedClientKeepsItsOrderAndHoldsAFenceButNoOtherClient() {
        var first = offer("a", 1);
        var second = offer("a", 1);
        var other = offer("b", 1);
        var mail = new Mail.Request(first, 1, false);
        mailbox.pause(mail, true);
        assertThat(turn()).containsExactly(other);

        var fence = new Input.Settle(new PendingCall(responses::add));
        assertThat(mailbox.offer(fence)).isEqualTo(Mailbox.Offer.TAKEN);
        assertThat(turn()).isEmpty();
        assertThat(mailbox.isUrgent()).isFalse();

        mailbox.pause(mail, false);
        for (var next : List.of(first, second, fence)) {
            assertThat(turn()).containsExactly(next);
        }
    }

    @Test
    void aPauseEndsWhenItsClientGivesUp() {
        var first = offer("a", 1);
        mailbox.pause(new Mail.Request(first, 1, false), true);
        assertThat(turn()).isEmpty();
        mailbox.put(1, new Input.GiveUp(first.id()));
        var reconnected = offer("b", 1);
        for (var next : List.of(first, new Input.GiveUp(first.id()), reconnected)) {
            assertThat(turn()).containsExactly(next);
        }
    }

    @Test
    void shortRequestsKeepTheirOrderWhenAClientGivesUp() {
        for (var i = 0; i < 7; i++) {
            offer("pipeline", 1);
        }
        var first = offer("a", 1);
        var second = offer("b", 1);
        mailbox.put(1, new Input.GiveUp(first.id()));
        var handled = new ArrayList<Input>();
        for (var i = 0; i < 10; i++) {
            handled.addAll(turn());
        }
        assertThat(handled).containsSubsequence(first, second);
    }

    @Test
    void peersAndClientsHaveTheirOwnTime() {
        var first = offer("a", 1);
        var second = offer("a", 1);
        var peer = new ReplicaId("b", 1);
        var message = new Input.Received(new Envelope(peer, 1, new PeerMessage.Pull(peer, 1)));
        for (var i = 0; i <= TurnLimit.FOR_PEERS; i++) {
            mailbox.offer(message, 10);
        }
        mailbox.put(1, new Input.Disconnected("b"));
        mailbox.put(1, new Input.Notify(true));

        assertThat(turn())
                .containsExactly(message, message, message, new Input.Notify(true), first);
        assertThat(mailbox.bytes()).isEqualTo(10);
        assertThat(turn()).containsExactly(message, new Input.Disconnected("b"), second);
        assertThat(mailbox.isUrgent()).isFalse();
    }

    @Test
    void aCancellationStaysBetweenItsRequestAndLaterOnes() {
        var first = offer("a", 1);
        var second = offer("a", 1);
        mailbox.put(1, new Input.GiveUp(second.id()));
        var third = offer("a", 1);
        var other = offer("b", 1);
        for (var next : List.of(first, second, new Input.GiveUp(second.id()), other, third)) {
            assertThat(turn()).containsExactly(next);
        }
    }

    @Test
    void aFenceFollowsTheEarlierRequestsOfAllClients() {
        var first = offer("a", 1);
        var second = offer("a", 5);
        var running = mailbox.take(100, 0);
        var other = offer("b", 5);
        var fence = new Input.Settle(new PendingCall(_ -> {}));
        assertThat(mailbox.offer(fence)).isEqualTo(Mailbox.Offer.TAKEN);
        mailbox.putBack(running.subList(1, 2), running.subList(0, 1));
        assertThat(input(running.getFirst())).isEqualTo(first);

        var later = offer("c", 1);
        assertThat(turn()).containsExactly(later);
        assertThat(turn()).containsExactly(other);
        var last = offer("a", 1);
        for (var next : List.of(second, fence, last)) {
            assertThat(turn()).containsExactly(next);
        }
        assertThat(mailbox.requests()).isZero();
    }

    @Test
    void aFenceFollowsTheRestOfADividedBatch() {
        var updates = offer("a", 8);
        var fence = new Input.Drain(new PendingCall(_ -> {}), Instant.MAX);
        assertThat(mailbox.offer(fence)).isEqualTo(Mailbox.Offer.TAKEN);
        var limit = new TurnLimit(mailbox.take(100, 0), 0, 0, () -> now);
        assertThat(limit.admits(0, false) && limit.cuts(updates, 1, true)).isTrue();
        mailbox.putBack(limit.left, limit.handled);

        assertThat(mailbox.drain())
                .map(TurnLimitTest::input)
                .containsExactly(input(limit.left.getFirst()), fence);
    }

    @Test
    void returnedUpdatesLeaveRoomForQuestions() {
        offer("a", 13);
        var taken = mailbox.take(100, 0);
        assertThat(mailbox.isCrowded()).isTrue();
        offer("b", 13);
        mailbox.putBack(taken, List.of());
        assertThat(mailbox.offer(new Input.Inspect(new PendingCall(_ -> {}))))
                .isEqualTo(Mailbox.Offer.TAKEN);
    }

    @Test
    void theRefusalOfARestKeepsTheResultsBeforeIt() {
        var waited = offer("a", 3);
        var updates = offer("a", 3);
        var limit = new TurnLimit(mailbox.take(100, 0), 0, 0, () -> now);
        assertThat(limit.admits(0, false) && limit.admits(1, false)).isTrue();
        assertThat(limit.cuts(updates, 1, false)).isFalse();
        assertThat(limit.cuts(waited, 1, true)).isFalse();
        assertThat(limit.cuts(updates, 2, true)).isTrue();

        var first = (PendingCall) updates.id();
        var rest = (PendingCall) ((Mail.Request) limit.left.getFirst()).input().id();
        assertThat(first.bytes() + rest.bytes()).isEqualTo(100);
        var clock = VectorClock.EMPTY.with(new ReplicaId("a", 1), 2);
        var refusal = new Response.Loading("merging");
        rest.answer(refusal);
        first.answer(new Response.UpdatedEach(clock, List.of(1, 2)));
        assertThat(responses)
                .containsExactly(new Response.UpdatedEach(clock, List.of(1, 2, refusal)));
    }

    @Test
    void shortRequestsAndPipelinesAlternate() {
        var a = offer("a", 1);
        var b = offer("b", 5);
        offer("a", 5);
        var early = offer("c", 1);
        assertThat(turn()).containsExactly(a);
        assertThat(turn()).containsExactly(early);
        offer("d", 1);
        assertThat(turn()).containsExactly(b);
    }

    @Test
    void deliveriesHaveTheirOwnTimeInAllStepsOfATurn() {
        var limit = new TurnLimit(List.of(), 0, 0, () -> now);
        now += 100 * TurnLimit.LEAST_NANOS;
        assertThat(limit.admitsDelivery()).isTrue();
        now += TurnLimit.LEAST_NANOS;
        assertThat(limit.admitsDelivery()).isTrue();
        limit.endMail();
        now += TurnLimit.FOR_PEERS * TurnLimit.LEAST_NANOS;
        assertThat(limit.admitsDelivery()).isFalse();
        assertThat(limit.hasInterrupted()).isTrue();
    }

    @Test
    void anEndedClientPassesOnlyServedOnes() {
        var first = offer("a", 1);
        var pipeline = offer("a", 5);
        var earlier = offer("b", 5);
        var ended = offer("c", 1);
        mailbox.put(1, new Input.GiveUp(ended.id()));
        var later = offer("d", 1);
        for (var next :
                List.of(first, earlier, ended, new Input.GiveUp(ended.id()), later, pipeline)) {
            assertThat(turn()).containsExactly(next);
        }
    }
}
