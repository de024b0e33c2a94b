package io.minidote.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.server.peers.Peers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class AntiEntropyTest {

    private static final ReplicaId SELF = new ReplicaId("self", 1);
    private static final ReplicaId PEER = new ReplicaId("peer", 2);
    private static final ReplicaId OTHER = new ReplicaId("other", 3);
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final ExchangeLimits LIMITS =
            new ExchangeLimits(
                    1_024,
                    1_024,
                    10_240,
                    4_096,
                    11_000,
                    2_100,
                    2,
                    ExchangeLimits.DEFAULT.reportEvery(),
                    ExchangeLimits.DEFAULT.helloEvery(),
                    ExchangeLimits.DEFAULT.retryAfter());

    private final List<String> out = new ArrayList<>();
    private final List<AntiEntropy.Fetch> fetches = new ArrayList<>();
    private final Set<ReplicaId> waiting = new HashSet<>();

    /// The numbers of the probes so far.
    private final List<Long> probes = new ArrayList<>();

    private final Transit transit =
            new Transit(
                    7,
                    LIMITS.retryAfter(),
                    this::lastContact,
                    (_, probe) -> probes.add(((PeerMessage.Probe) probe).number()));
    private final Peers peers = new Peers(SELF, Role.HUB, LIMITS, () -> Membership.NONE, transit);
    private final AntiEntropy antiEntropy = exchange(LIMITS);

    private Instant lastContact(String name) {
        return peers.lastExchange(name);
    }

    private void hear(ReplicaId from) {
        antiEntropy.heard(peers.exchanged(from));
    }

    private AntiEntropy exchange(ExchangeLimits limits) {
        return new AntiEntropy(
                SELF,
                0,
                limits,
                new SentBounds(VectorClock.EMPTY, _ -> true, _ -> false),
                transit,
                waiting::contains,
                new AntiEntropy.Out() {
                    @Override
                    public boolean gives(ReplicaId peer, ReplicaId origin) {
                        return true;
                    }

                    @Override
                    public boolean takes(ReplicaId peer, ReplicaId origin) {
                        return true;
                    }

                    @Override
                    public int runAt(ReplicaId origin, long counter) {
                        return PeerMessage.NO_RUN;
                    }

                    @Override
                    public void send(String peer, PeerMessage message) {
                        out.add(peer + ": " + describe(message));
                    }

                    @Override
                    public void fetch(AntiEntropy.Fetch fetch) {
                        fetches.add(fetch);
                    }
                });
    }

    private static String describe(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates(var origin, var frames, var end, _, _) ->
                    "%s %d..%d%s"
                            .formatted(
                                    origin.name(),
                                    frames.isEmpty() ? 0 : frames.getFirst().first().counter(),
                                    frames.isEmpty() ? 0 : frames.getLast().last(),
                                    end ? " end" : "");
            case PeerMessage.Pull(var origin, var from) ->
                    "pull %s %d".formatted(origin.name(), from);
            case PeerMessage other -> message.toString();
        };
    }

    private static Frame frame(ReplicaId origin, long counter) {
        return new Frame(new Dot(origin, counter), 1, Bytes.owning(new byte[1_000]));
    }

    private void own(int from, int to) {
        for (var counter = from; counter <= to; counter++) {
            antiEntropy.persisted(OwnFrame.of(frame(SELF, counter)));
        }
        antiEntropy.pump();
    }

    private void acknowledge(ReplicaId from, VectorClock clock) {
        acknowledge(from, clock, Collections.emptySortedSet());
    }

    private void acknowledge(ReplicaId from, VectorClock clock, SortedSet<ReplicaId> hears) {
        hear(from);
        peers.reported(from, hears);
        antiEntropy.acknowledged(from, clock, Optional.empty());
    }

    private static VectorClock clock(long self, long other) {
        return VectorClock.EMPTY.with(SELF, self).with(OTHER, other);
    }

    private void tick(long millis, VectorClock taken) {
        transit.tick(START.plusMillis(millis));
        peers.pass(START.plusMillis(millis));
        antiEntropy.tick(START.plusMillis(millis), taken, true);
    }

    private void echo(ReplicaId from) {
        transit.echoed(from.name(), probes.getLast());
    }

    @Test
    void nothingIsSentBeforeAPeerHasSaidWhatItHas() {
        hear(PEER);
        own(1, 2);
        assertThat(out).isEmpty();
        acknowledge(PEER, clock(1, 0));
        assertThat(out).containsExactly("peer: self 2..2");
    }

    @Test
    void aWindowBoundsWhatIsUnderWay() {
        acknowledge(PEER, clock(0, 0));
        own(1, 8);
        assertThat(out).containsExactly("peer: self 1..2", "peer: self 3..4", "peer: self 5..5");
        out.clear();
        acknowledge(PEER, clock(3, 0));
        assertThat(out).containsExactly("peer: self 6..7", "peer: self 8..8");
    }

    @Test
    void theBacklogBeyondTheWindowIsEstimated() {
        acknowledge(PEER, clock(0, 0));
        own(1, 8);

        var peer = antiEntropy.peers().getFirst();
        assertThat(peer.unsent()).isEqualTo(3_000);
    }

    @Test
    void aTransactionIsNotSentAgainWhileItIsOnItsWay() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 1);
        for (var second = 1; second <= 80; second++) {
            tick(second * 1_000L, clock(1, 0));
            antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        }
        assertThat(out).containsExactly("peer: self 1..1");
        assertThat(fetches).isEmpty();
        assertThat(probes).hasSize(80);
    }

    @Test
    void anAnswerIsNotRepeatedWhileItIsOnItsWay() {
        var pull = new PeerMessage.Pull(OTHER, 2);
        tick(0, VectorClock.EMPTY);
        acknowledge(PEER, clock(0, 0));
        antiEntropy.pulled(PEER, new PeerMessage.Pull(OTHER, 1));
        antiEntropy.fetched(fetches.getFirst(), List.of(frame(OTHER, 1), frame(OTHER, 2)), 1);
        tick(600_000, VectorClock.EMPTY);
        antiEntropy.pulled(PEER, pull);
        assertThat(fetches).hasSize(1);

        antiEntropy.pulled(PEER, new PeerMessage.Pull(OTHER, 3));
        assertThat(fetches).as("it has arrived").hasSize(2);
        antiEntropy.fetched(fetches.getLast(), List.of(), 1);
        echo(PEER);
        antiEntropy.pulled(PEER, pull);
        assertThat(fetches).as("it is lost").hasSize(3);
    }

    private void breakConnection() {
        antiEntropy.interrupted(PEER.name());
        transit.disconnected(PEER.name());
        antiEntropy.disconnected(PEER.name());
        peers.lost(PEER.name());
        out.clear();
        acknowledge(PEER, clock(0, 0));
    }

    @Test
    void anInterruptedPushWaitsForTheBegunMessageOverManyConnections() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 4);
        for (var second = 1; second <= 5; second++) {
            breakConnection();
            tick(second * 1_000L, clock(4, 0));
            antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
            assertThat(out).isEmpty();
        }
        transit.echoed(PEER.name(), probes.getFirst());
        antiEntropy.pump();
        assertThat(out).as("after the echo of an earlier connection").isEmpty();

        acknowledge(PEER, clock(2, 0));
        echo(PEER);
        antiEntropy.pump();
        assertThat(out).containsExactly("peer: self 3..4");
    }

    @Test
    void anInterruptedPushSkipsTransactionsThatWaitAtThePeer() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 4);
        breakConnection();

        antiEntropy.takenBy(PEER, clock(3, 0));
        echo(PEER);
        antiEntropy.pump();
        assertThat(out).containsExactly("peer: self 4..4");

        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        tick(5_000, clock(4, 0));
        echo(PEER);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        assertThat(out).as("the peer has dropped them").contains("peer: self 1..2");
    }

    @Test
    void anInterruptedAnswerIsRepeatedOnlyAfterAnEcho() {
        var pull = new PeerMessage.Pull(OTHER, 1);
        tick(0, VectorClock.EMPTY);
        acknowledge(PEER, clock(0, 0));
        antiEntropy.pulled(PEER, pull);
        antiEntropy.fetched(fetches.getFirst(), List.of(frame(OTHER, 1)), 1);
        breakConnection();

        antiEntropy.pulled(PEER, pull);
        assertThat(fetches).hasSize(1);
        echo(PEER);
        antiEntropy.pulled(PEER, pull);
        assertThat(fetches).hasSize(2);
    }

    @Test
    void aPeerFarBehindIsServedFromTheLogUntilItIsNear() {
        own(1, 12);
        acknowledge(PEER, clock(0, 0));
        assertThat(out).isEmpty();
        assertThat(fetches).containsExactly(new AntiEntropy.Fetch(PEER, SELF, 1, 4_096, false));
        antiEntropy.fetched(fetches.getFirst(), List.of(frame(SELF, 1), frame(SELF, 2)), 1);
        assertThat(out).startsWith("peer: self 1..2");
        assertThat(fetches).hasSize(2);
    }

    @Test
    void whatEveryPeerHasIsKeptInTheLogOnly() {
        acknowledge(PEER, clock(0, 0));
        own(1, 3);
        acknowledge(PEER, clock(3, 0));
        acknowledge(OTHER, clock(0, 0));
        assertThat(fetches).containsExactly(new AntiEntropy.Fetch(OTHER, SELF, 1, 4_096, false));
    }

    @Test
    void whatOnePeerLacksIsStillAtHand() {
        acknowledge(PEER, clock(0, 0));
        acknowledge(OTHER, clock(0, 0));
        own(1, 3);
        acknowledge(PEER, clock(3, 0));
        out.clear();
        tick(0, clock(3, 0));
        tick(1_000, clock(3, 0));
        echo(OTHER);
        antiEntropy.pulled(OTHER, new PeerMessage.Pull(SELF, 1));
        assertThat(out).contains("other: self 1..2");
        assertThat(fetches).isEmpty();
    }

    @Test
    void aTransactionIsSentAgainIfThePeerRequestsItAfterAProbe() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 1);
        tick(999, clock(1, 0));
        assertThat(probes).isEmpty();
        tick(1_000, clock(1, 0));
        echo(PEER);
        tick(1_100, clock(1, 0));
        assertThat(out).as("it may wait there for others").hasSize(1);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        assertThat(out).containsExactly("peer: self 1..1", "peer: self 1..1");
    }

    @Test
    void anEchoSaysNothingAboutLaterTransactions() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 1);
        tick(1_000, clock(1, 0));
        own(2, 2);
        echo(PEER);
        transit.echoed(PEER.name(), probes.getLast() + 1);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 2));
        assertThat(out).containsExactly("peer: self 1..1", "peer: self 2..2");
    }

    @Test
    void aLossOfTheLinkRepeatsOnlyTheMissingTransactions() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 3);
        out.clear();
        transit.lost(PEER.name());
        echo(PEER);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 3));
        assertThat(out).containsExactly("peer: self 3..3");
    }

    @Test
    void afterALossLittleIsSentAgainAndMoreWithEachAnswer() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 8);
        out.clear();
        tick(1_000, clock(8, 0));
        echo(PEER);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 1));
        assertThat(out).containsExactly("peer: self 1..2", "peer: self 3..3");
        out.clear();
        acknowledge(PEER, clock(1, 0));
        assertThat(out).containsExactly("peer: self 4..5", "peer: self 6..6");
        out.clear();
        acknowledge(PEER, clock(2, 0));
        assertThat(out).containsExactly("peer: self 7..7");
    }

    @Test
    void aPeerThatOnlyAnswersLateIsNotSentAgainWhatItHas() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 0));
        own(1, 8);
        out.clear();
        tick(1_000, clock(8, 0));
        acknowledge(PEER, clock(5, 0));
        assertThat(out).containsExactly("peer: self 6..7", "peer: self 8..8");
    }

    /// Its log was not synced when the machine lost power.
    @Test
    void aPeerThatHasLostAcknowledgedTransactionsGetsThemFromTheLog() {
        acknowledge(PEER, clock(0, 0));
        own(1, 3);
        acknowledge(PEER, clock(3, 0));
        antiEntropy.pulled(PEER, new PeerMessage.Pull(SELF, 2));
        assertThat(fetches).containsExactly(new AntiEntropy.Fetch(PEER, SELF, 2, 2_048, true));
    }

    @Test
    void aProbeIsAnsweredWithARequestForTheMissingTransactions() {
        tick(0, VectorClock.EMPTY);
        acknowledge(PEER, VectorClock.EMPTY.with(PEER, 5));
        antiEntropy.puller().probed(PEER, VectorClock.EMPTY.with(PEER, 5));
        assertThat(out).isEmpty();
        antiEntropy.puller().probed(PEER, VectorClock.EMPTY.with(PEER, 3));
        assertThat(out).containsExactly("peer: pull peer 4");
    }

    @Test
    void nothingIsPulledWhileBytesOfTheOriginArrive() {
        tick(0, clock(0, 0));
        hear(OTHER);
        acknowledge(PEER, clock(0, 9));
        for (var millis = 0; millis <= 80_000; millis += 500) {
            tick(millis, clock(0, 4));
            transit.arriving(OTHER.name());
        }
        assertThat(out).isEmpty();
        tick(81_000, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void transactionsOfTheGroupArePulledOnlyIfItsLeaderDoesNotSendThem() {
        tick(0, clock(0, 0));
        hear(PEER);
        antiEntropy.routes().led(new SiteRoutes.Group(OTHER, PEER, PEER::equals));
        tick(5_000, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        tick(5_010, clock(0, 4));
        tick(5_900, clock(0, 4));
        assertThat(out).isEmpty();
        tick(6_100, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void nothingIsPulledOfAConnectedOriginWhoseTransactionsWait() {
        tick(0, clock(0, 0));
        acknowledge(OTHER, clock(0, 9));
        waiting.add(OTHER);
        tick(10, clock(0, 4));
        tick(9_000, clock(0, 4));
        antiEntropy.puller().probed(OTHER, clock(0, 4));
        waiting.clear();
        tick(9_500, clock(0, 4));
        assertThat(out).isEmpty();
        tick(10_000, clock(0, 4));
        assertThat(out).containsExactly("other: pull other 5");
    }

    @Test
    void afterAnOutageTheOriginIsGivenTimeToConnect() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9), new TreeSet<>(List.of(OTHER)));
        tick(900, clock(0, 4));
        assertThat(out).isEmpty();
        tick(1_000, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void aPullStaysWithItsPeerWhileBytesOfItArrive() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        acknowledge(new ReplicaId("third", 4), clock(0, 9));
        for (var millis = 0; millis <= 5_000; millis += 500) {
            tick(millis, clock(0, 4));
            transit.arriving(PEER.name());
        }
        assertThat(out).containsOnly("peer: pull other 5");
    }

    @Test
    void theTimeoutOfAPullFollowsTheRoundTrip() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        tick(0, clock(0, 4));
        tick(600, clock(0, 4));
        echo(PEER);
        antiEntropy.received(PEER, OTHER, true, true, clock(0, 5));
        out.clear();
        tick(2_100, clock(0, 5));
        assertThat(out).isEmpty();
        tick(2_200, clock(0, 5));
        assertThat(out).containsExactly("peer: pull other 6");
    }

    @Test
    void transactionsOfAnAbsentOriginArePulledFromAnotherPeer() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        tick(10, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void aConnectedOriginIsGivenTimeToBringIt() {
        tick(0, clock(0, 0));
        hear(OTHER);
        acknowledge(PEER, clock(0, 9));
        tick(10, clock(0, 4));
        assertThat(out).isEmpty();
        tick(1_020, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void theNextPartIsPulledAsSoonAsOneHasCome() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        tick(10, clock(0, 4));
        out.clear();
        antiEntropy.received(PEER, OTHER, true, true, clock(0, 5));
        assertThat(out).containsExactly("peer: pull other 6");
    }

    @Test
    void aPullThatIsNotAnsweredIsTriedWithAnother() {
        var third = new ReplicaId("third", 4);
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        acknowledge(third, clock(0, 9));
        tick(10, clock(0, 4));
        tick(1_010, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5", "third: pull other 5");
    }

    /// A disk without room takes nothing in: asking on and on would only keep the other's disk
    /// busy.
    @Test
    void everythingPulledIsTriedWithEverybodyHoweverMuchIsLackingAtOnce() {
        var theirs = VectorClock.EMPTY.with(PEER, 3).with(OTHER, 3);
        tick(0, VectorClock.EMPTY);
        acknowledge(PEER, theirs);
        acknowledge(OTHER, theirs);
        for (var millis = 1_000; millis <= 6_000; millis += 1_000) {
            tick(millis, VectorClock.EMPTY);
        }
        assertThat(out)
                .contains(
                        "peer: pull peer 1",
                        "peer: pull other 1",
                        "other: pull peer 1",
                        "other: pull other 1");
    }

    @Test
    void anAnswerWithoutNewsIsNotAskedForAgainAtOnce() {
        tick(0, clock(0, 0));
        acknowledge(PEER, clock(0, 9));
        tick(10, clock(0, 4));
        out.clear();
        antiEntropy.received(PEER, OTHER, true, false, clock(0, 4));
        tick(500, clock(0, 4));
        assertThat(out).isEmpty();
        tick(1_010, clock(0, 4));
        assertThat(out).containsExactly("peer: pull other 5");
    }

    @Test
    void aPeerPullsOnlySoManyOriginsAtATime() {
        hear(PEER);
        for (var i = 0; i < 10; i++) {
            antiEntropy.pulled(PEER, new PeerMessage.Pull(new ReplicaId("origin", i), 1));
        }
        assertThat(fetches).hasSize(4);
    }

    @Test
    void aPeerThatPullsTwiceIsServedOnce() {
        hear(PEER);
        antiEntropy.pulled(PEER, new PeerMessage.Pull(OTHER, 5));
        antiEntropy.pulled(PEER, new PeerMessage.Pull(OTHER, 5));
        assertThat(fetches).hasSize(1);
        antiEntropy.fetched(fetches.getFirst(), List.of(), 1);
        assertThat(out).containsExactly("peer: other 0..0 end");
    }

    @Test
    void aNameOnAFreshDiskTakesThePlaceOfItsEarlierReplica() {
        acknowledge(PEER, clock(0, 0));
        hear(new ReplicaId("peer", 99));
        assertThat(antiEntropy.peers())
                .extracting(peer -> peer.replica().incarnation())
                .containsExactly(99L);
    }

    @Test
    void withoutMemoryALaggingPeerIsServedFromTheLog() {
        acknowledge(PEER, clock(0, 0));
        own(1, 5);
        own(6, 9);
        assertThat(antiEntropy.tailBytes()).isGreaterThan(7_000);

        antiEntropy.saveMemory(true);
        antiEntropy.pump();
        assertThat(antiEntropy.tailBytes()).isLessThanOrEqualTo(LIMITS.messageBytes());
        acknowledge(PEER, clock(5, 0));
        assertThat(fetches).extracting(AntiEntropy.Fetch::from).containsExactly(6L);
    }

    @Test
    void withoutMemoryACurrentPeerNeedsNoReadOfTheLog() {
        antiEntropy.saveMemory(true);
        acknowledge(PEER, clock(0, 0));
        own(1, 4);
        assertThat(out).containsExactly("peer: self 1..2", "peer: self 3..4");
        assertThat(fetches).isEmpty();
    }
}
