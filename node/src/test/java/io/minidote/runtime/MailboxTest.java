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
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.turn.Mail;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {

    private static final int KIB = 1 << 10;
    private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

    private final Mailbox mailbox = new Mailbox(10, 1_000 * KIB);

    @Test
    void aFloodLeavesRoomForOtherSenders() {
        for (var i = 0; i < 2_000; i++) {
            mailbox.offer(from("flood"), KIB);
        }
        assertThat(mailbox.bytes()).isEqualTo(500 * KIB);
        assertThat(mailbox.dropped()).isEqualTo(1_500);

        for (var i = 0; i < 200; i++) {
            mailbox.offer(from("modest"), KIB);
        }
        assertThat(mailbox.bytes()).isEqualTo(700 * KIB);
        assertThat(mailbox.dropped()).isEqualTo(1_500);
    }

    @Test
    void oneMessageMayHaveAllOfIt() {
        mailbox.offer(from("a"), 1_000 * KIB);
        mailbox.offer(from("b"), 1);
        assertThat(mailbox.bytes()).isEqualTo(1_000 * KIB);
        assertThat(mailbox.dropped()).isEqualTo(1);
    }

    @Test
    void whatWasTakenMakesRoom() {
        for (var round = 0; round < 10; round++) {
            for (var i = 0; i < 500; i++) {
                mailbox.offer(from("a"), KIB);
            }
            assertThat(mailbox.dropped()).isZero();
            assertThat(mailbox.take(1_000, Long.MAX_VALUE)).hasSize(500);
            assertThat(mailbox.bytes()).isZero();
        }
    }

    /// The thread of a connection takes them, and must not be given a script that never ends.
    @Test
    void briefRequestsAreNotTakenAlongWithALastingOne() {
        mailbox.offer(update(true));
        assertThat(mailbox.hasOnlyFewAndBrief()).isTrue();
        mailbox.offer(update(false));
        assertThat(mailbox.takeFewAndBrief()).isEmpty();
        assertThat(mailbox.take(10, 0)).hasSize(2);

        mailbox.offer(update(true));
        assertThat(mailbox.takeFewAndBrief()).hasSize(1);
        assertThat(mailbox.isUrgent()).isFalse();
    }

    @Test
    void afterManyRequestsTheNextTakesAreLeftToTheLoop() {
        var large = new Mailbox(1_000, 1_000);
        for (var i = 0; i < 300; i++) {
            large.offer(update(true));
        }
        assertThat(large.take(300, 0)).hasSize(300);
        for (var i = 0; i < Mailbox.AFTER_MANY; i++) {
            large.offer(update(true));
            assertThat(large.takeFewAndBrief()).isEmpty();
            assertThat(large.take(10, 0)).hasSize(1);
        }
        large.offer(update(true));
        assertThat(large.takeFewAndBrief()).hasSize(1);
    }

    /// Idle members send nothing else: a turn for each would cost most of what they use.
    @Test
    void repeatedReportsWaitForTheNextTurn() {
        mailbox.offerRepeated(from("a"), 1);
        mailbox.offer(timeOfDay(NOON), 1);
        assertThat(mailbox.isUrgent()).isFalse();

        mailbox.offer(update(true));
        assertThat(mailbox.isUrgent()).isTrue();
        assertThat(mailbox.takeFewAndBrief()).hasSize(3);
        mailbox.offer(from("a"), 1);
        assertThat(mailbox.isUrgent()).isTrue();
    }

    @Test
    void theClockOfAPeerGoesOnWhileItsMessageWaits() {
        var before = System.nanoTime() - 2_000_000;
        var message = new Mail.Message(timeOfDay(NOON), 1, before, true);
        assertThat(message.asOf(System.nanoTime()).envelope().message())
                .isInstanceOfSatisfying(
                        PeerMessage.TimeOfDay.class,
                        time -> assertThat(time.clock()).isAfterOrEqualTo(NOON.plusMillis(2)));
    }

    @Test
    void namesThePeersWhoseMessagesWaitInABacklog() {
        var large = new Mailbox(10, 8 << 20);
        large.offer(from("a"), 1);
        assertThat(large.backlogged()).isEmpty();
        large.offer(from("b"), 2 << 20);
        assertThat(large.backlogged()).containsExactly("a", "b");
        assertThat(large.take(10, 8 << 20)).hasSize(2);
        assertThat(large.backlogged()).isEmpty();
    }

    private static Input.Received timeOfDay(Instant clock) {
        return new Input.Received(
                new Envelope(
                        new ReplicaId("a", 1),
                        1,
                        new PeerMessage.TimeOfDay(clock, Optional.empty())));
    }

    /// They share a sync of the log.
    @Test
    void manyBriefRequestsAreTakenAtATime() {
        var mailbox = new Mailbox(1_000, KIB);
        for (var i = 0; i < 100; i++) {
            mailbox.offer(update(true));
        }
        assertThat(mailbox.take(10, 0)).hasSize(80);
        assertThat(mailbox.requests()).isEqualTo(20);
        mailbox.drain();
        for (var i = 0; i < 100; i++) {
            mailbox.offer(update(false));
        }
        assertThat(mailbox.take(10, 0)).hasSize(10);
    }

    /// Updates at a node that had just started waited for eleven seconds, while it caught up.
    @Test
    void requestsPassABacklogOfMessages() {
        for (var name : List.of("a", "b", "c", "d")) {
            mailbox.offer(from(name), KIB);
        }
        mailbox.put(1, new Input.Disconnected("d"));
        mailbox.offer(from("e"), 1);
        mailbox.put(1, new Input.Notify(true));
        mailbox.offer(update(true));
        assertThat(turn()).containsExactly("a", "Notify", "request");

        mailbox.offer(update(true));
        assertThat(turn()).containsExactly("b", "request");
        assertThat(turn()).containsExactly("c");
        assertThat(turn()).containsExactly("d", "Disconnected", "e");
        assertThat(mailbox.bytes()).isZero();
    }

    private List<String> turn() {
        return mailbox.take(100, KIB + 1).stream().map(MailboxTest::name).toList();
    }

    private static String name(Mail mail) {
        return switch (mail) {
            case Mail.Message message -> message.input().envelope().from().name();
            case Mail.Request _ -> "request";
            case Mail.Event(_, var input) -> input.getClass().getSimpleName();
        };
    }

    @Test
    void urgentMessagesPassABacklogAndRaftFindsRoomBesideIt() {
        var large = new Mailbox(10, 4_000 * KIB);
        var busy = new ReplicaId("busy", 1);
        var updates = new PeerMessage.Updates(busy, List.of(), false);
        for (var i = 0; i < 2_000; i++) {
            large.offer(new Input.Received(new Envelope(busy, 1, updates)), KIB);
        }
        var raft =
                new Input.Received(new Envelope(busy, 1, new PeerMessage.Consensus(Bytes.EMPTY)));
        large.offer(raft, 100);
        large.put(1, new Input.Connected("new"));
        large.offer(from("new"), 100);
        large.offer(from("other"), 100);

        var first = large.take(100, KIB);
        assertThat(first).map(MailboxTest::name).containsExactly("busy", "other");
        assertThat(((Mail.Message) first.getFirst()).input()).isEqualTo(raft);
        assertThat(large.drain()).map(MailboxTest::name).endsWith("busy", "Connected", "new");
        assertThat(large.dropped()).isZero();
    }

    @Test
    void aLargeMessageIsTakenInParts() {
        var origin = new ReplicaId("a", 1);
        var frames =
                IntStream.rangeClosed(1, 40)
                        .mapToObj(
                                i -> new Frame(new Dot(origin, i), 1, Bytes.owning(new byte[KIB])))
                        .toList();
        mailbox.offer(
                new Input.Received(
                        new Envelope(origin, 1, new PeerMessage.Updates(origin, frames, true))),
                41 * KIB);

        var parts = new ArrayList<PeerMessage>();
        for (var mail : mailbox.drain()) {
            parts.add(((Mail.Message) mail).input().envelope().message());
        }
        assertThat(parts)
                .containsExactly(
                        new PeerMessage.Updates(origin, frames.subList(0, 16), false),
                        new PeerMessage.Updates(origin, frames.subList(16, 32), false),
                        new PeerMessage.Updates(origin, frames.subList(32, 40), true));
    }

    private static Input.Update update(boolean isBrief) {
        var intent =
                new Intent() {
                    @Override
                    public Outcome on(Writing writing) {
                        throw new AssertionError("is not carried out");
                    }

                    @Override
                    public Facts facts() {
                        return new Facts() {
                            @Override
                            public boolean isBrief() {
                                return isBrief;
                            }
                        };
                    }
                };
        return new Input.Update(new CallId() {}, VectorClock.EMPTY, Instant.MAX, intent);
    }

    private static Input.Received from(String name) {
        var replica = new ReplicaId(name, 1);
        return new Input.Received(new Envelope(replica, 1, new PeerMessage.Pull(replica, 1)));
    }
}
