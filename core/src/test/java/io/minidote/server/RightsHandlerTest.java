package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.PeerCodec;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.BoundedCounter.Operation;
import io.minidote.crdt.Key;
import io.minidote.membership.Membership;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.Cluster.Message;
import io.minidote.server.data.RightsDemand;
import io.minidote.server.duties.RightsHandler;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rights go where they are wanted, and are never spent twice.
class RightsHandlerTest {

    private static final Key<BoundedCounter, Operation, BoundedCounter.Effect> TICKETS =
            new Key<>(Bytes.of("shop"), Bytes.of("tickets"), BoundedCounter.TYPE);

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);
    private static final ReplicaId C = new ReplicaId("c", 3);

    private static Response add(Machine machine, long n) {
        return machine.update(new Change<>(TICKETS, new Operation.Increment(n)));
    }

    private static Response sell(Machine machine, long n) {
        return machine.update(new Change<>(TICKETS, new Operation.Decrement(n)));
    }

    private static void assertSold(Response response) {
        assertThat(response).isInstanceOf(Response.Updated.class);
    }

    private static void assertRefused(Response response) {
        assertThat(response).isInstanceOf(Response.Refused.class);
    }

    private static Map<ReplicaId, Object> rights(Machine machine) {
        return new TreeMap<>(machine.view.read(TICKETS).rights());
    }

    private static Map<ReplicaId, Object> rights(Object... each) {
        var rights = new TreeMap<ReplicaId, Object>();
        for (var i = 0; i < each.length; i += 2) {
            rights.put((ReplicaId) each[i], each[i + 1]);
        }
        return rights;
    }

    // --- asking

    @Test
    void aRefusedClientIsAnsweredAtOnceAndSucceedsLater() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        add(cluster.machine("a"), 10);
        cluster.pass(100);
        assertThat(sell(b, 3))
                .hasToString(
                        "Refused[why=%s: 3 is more than the 0 that b#2 may spend; others may spend: a#1 10]"
                                .formatted(TICKETS));
        cluster.deliverAll();
        assertThat(rights(b)).isEqualTo(rights(A, 5L, B, 5L));
        assertSold(sell(b, 3));
        cluster.settle();
        assertThat(rights(b)).as("no more is wanted").isEqualTo(rights(A, 5L, B, 2L));
    }

    @Test
    void asMuchAsIsLackingComesFromSeveralWhereNoneHasEnough() {
        var cluster = Cluster.running("a", "b", "c");
        add(cluster.machine("a"), 4);
        add(cluster.machine("b"), 5);
        add(cluster.machine("c"), 1);
        cluster.pass(100);
        var c = cluster.machine("c");
        assertRefused(sell(c, 10));
        cluster.deliverAll();
        assertSold(sell(c, 10));
        assertThat(c.value(TICKETS)).isEqualTo(0L);
    }

    @Test
    void whereAllTogetherHaveTooFewEverybodyKeepsHisOwn() {
        var cluster = Cluster.running("a", "b", "c");
        add(cluster.machine("a"), 4);
        add(cluster.machine("b"), 5);
        cluster.pass(100);
        assertRefused(sell(cluster.machine("c"), 10));
        cluster.settle();
        assertThat(rights(cluster.machine("c"))).isEqualTo(rights(A, 4L, B, 5L));
    }

    /// Both would have to have both rights, and ask for them again and again.
    @Test
    void twoThatWantTheSameDoNotPassItToAndFro() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        add(a, 1);
        add(b, 1);
        cluster.pass(100);
        var before = a.log.size() + b.log.size();
        assertRefused(sell(a, 2));
        assertRefused(sell(b, 2));
        for (var i = 0; i < 20; i++) {
            cluster.pass(100);
            assertRefused(sell(b, 2));
        }
        assertThat(rights(b)).isEqualTo(rights(A, 2L));
        assertThat(a.log.size() + b.log.size())
                .as("one transfer, in two logs")
                .isEqualTo(before + 2);
        assertSold(sell(a, 2));
    }

    /// The client at a does not return; another one at b does not want to wait for it for ever.
    @Test
    void rightsForAClientThatDoesNotReturnBecomeFree() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        add(b, 2);
        cluster.pass(100);
        assertRefused(sell(cluster.machine("a"), 2));
        cluster.pass(100);
        assertThat(rights(b)).isEqualTo(rights(A, 2L));
        var tries = 0;
        while (sell(b, 2) instanceof Response.Refused) {
            cluster.pass(100);
            tries++;
        }
        assertThat(tries).as("tries in ten times as many seconds").isBetween(40, 70);
    }

    @Test
    void aQuestionThatIsLostIsAskedAgainAndOneThatIsRepeatedIsAnsweredOnce() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        add(cluster.machine("a"), 100);
        cluster.pass(100);
        var asked = new ArrayList<Message>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.AskForRights) {
                        asked.add(message);
                        return asked.size() == 1 ? List.of() : List.of(message, message, message);
                    }
                    return List.of(message);
                };
        assertRefused(sell(b, 1));
        for (var i = 0; i < 9; i++) {
            cluster.pass(100);
            assertRefused(sell(b, 1));
        }
        assertThat(asked).hasSize(1);
        cluster.pass(100);
        cluster.pass(100);
        assertThat(asked).hasSize(2);
        assertThat(rights(b)).isEqualTo(rights(A, 50L, B, 50L));
        cluster.fate = List::of;
        cluster.machine("a").step(received(asked.getLast()));
        cluster.settle();
        assertThat(rights(b)).isEqualTo(rights(A, 50L, B, 50L));
    }

    private static Input received(Message message) {
        return new Input.Received(
                ((Decoded.Value<Envelope>) PeerCodec.read(message.bytes())).value());
    }

    @Test
    void theNextHolderIsAskedIfOneDoesNotAnswer() {
        var cluster = Cluster.running("a", "b", "c");
        add(cluster.machine("a"), 10);
        add(cluster.machine("b"), 5);
        cluster.pass(100);
        cluster.cut("a", "c");
        var c = cluster.machine("c");
        assertRefused(sell(c, 1));
        cluster.pass(100);
        assertRefused(sell(c, 1));
        cluster.pass(1_000);
        assertSold(sell(c, 1));
        assertThat(rights(c)).containsEntry(A, 10L);
    }

    @Test
    void aReplicaWithoutRequestsIssuesNothing() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        add(a, 10);
        cluster.settle();
        var before = a.log.size();
        cluster.settle();
        assertThat(a.log).hasSize(before);
    }

    @Test
    void halfOfWhatIsNotWantedHereIsGivenOrAllThatIsLacking() {
        assertThat(RightsHandler.share(100, 0, 1, false)).isEqualTo(50);
        assertThat(RightsHandler.share(100, 0, 70, false)).isEqualTo(70);
        assertThat(RightsHandler.share(100, 60, 70, false)).isEqualTo(40);
        assertThat(RightsHandler.share(1, 0, 1, false)).isEqualTo(1);
        assertThat(RightsHandler.share(1, 2, 1, false)).isZero();
        assertThat(RightsHandler.share(5, 6, 1, true)).isEqualTo(1);
        assertThat(RightsHandler.share(0, 0, 1, true)).isZero();
    }

    @Test
    void whatIsWantedHasALimit() {
        var wanted = new RightsDemand(Duration.ofSeconds(1));
        for (var i = 0; i < RightsDemand.MOST + 5; i++) {
            wanted.add(new Location(Bytes.EMPTY, Bytes.of(i)), 1, Instant.EPOCH);
        }
        assertThat(wanted.all()).hasSize(RightsDemand.MOST);
        wanted.pass(Instant.EPOCH.plusSeconds(5));
        assertThat(wanted.isEmpty()).isTrue();
    }

    // --- leaving

    /// As soon as others hear that it goes, they have what it had.
    @Test
    void aLeavingReplicaHandsOverItsRights() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        add(c, 11);
        c.step(new Input.Leave(new Cluster.Asked("leave"), cluster.now.plusSeconds(60)));
        for (var i = 0; i < 100 && !a.view.membership().isForgotten(C); i++) {
            cluster.pass(10);
        }
        assertThat(a.view.membership().leaving()).containsKey(C);
        assertThat(rights(a)).isEqualTo(rights(A, 6L, B, 5L));
        cluster.settle();
        assertThat(c.answer("leave")).isEqualTo(new Response.Left());
    }

    /// It comes when the one that leaves cannot hand it on any more.
    @Test
    void whatIsGivenToOneThatHasLeftIsHandedOnByItsHeir() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        add(a, 10);
        cluster.settle();
        var c = cluster.machine("c");
        c.step(new Input.Leave(new Cluster.Asked("leave"), cluster.now.plusSeconds(60)));
        RemovalScenario.runUntil(cluster, () -> c.view.membership().isForgotten(C));
        cluster.isolate("a");
        cluster.deliverAll();
        a.update(new Change<>(TICKETS, new Operation.Transfer(4, "c")));
        cluster.deliverAll();
        cluster.heal("a", "b");
        cluster.cutOff("c");
        assertThat(a.view.membership().retired()).containsKey(C);
        assertThat(rights(a)).isEqualTo(rights(A, 8L, B, 2L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void manyCountersAreHandedOverInShortSteps(boolean leaves) {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        var keys =
                IntStream.range(0, leaves ? 7_000 : 3_000)
                        .mapToObj(i -> new Key<>(Bytes.of(i % 2), Bytes.of(i), BoundedCounter.TYPE))
                        .toList();
        c.update(
                keys.stream()
                        .map(key -> new Change<>(key, new Operation.Increment(2)))
                        .toArray(Change<?, ?, ?>[]::new));
        cluster.settle();
        if (leaves) {
            c.step(new Input.Leave(new Cluster.Asked("leave"), cluster.now.plusSeconds(60)));
        } else {
            cluster.cutOff("c");
            destroyed(a, "c", false);
        }
        var giver = leaves ? c : a;
        var remaining = new TreeSet<Long>();
        for (var i = 0; i < 200 && !remaining.contains(0L); i++) {
            remaining.add(
                    keys.stream().filter(key -> giver.view.read(key).spendable(C) > 0).count());
            assertThat(leaves && a.view.membership().isForgotten(C) && !remaining.contains(0L))
                    .as("it has left with rights")
                    .isFalse();
            cluster.pass(100);
        }
        cluster.settle();

        assertThat(remaining).contains(0L).anyMatch(count -> count > 0 && count < keys.size());
        assertThat(keys).allMatch(key -> a.view.read(key).rights().equals(rights(A, 1L, B, 1L)));
        assertThat(a.view.membership().retired()).containsKey(C);
    }

    // --- what the forgotten have left

    private static Cluster withoutC(String... names) {
        var cluster = Cluster.running(names);
        add(cluster.machine("c"), 11);
        cluster.settle();
        cluster.cutOff("c");
        return cluster;
    }

    private static Response destroyed(Machine machine, String whom, boolean force) {
        return machine.ask(id -> new Input.Forget(id, whom, force, true));
    }

    @Test
    void theRightsOfAForgottenReplicaStayBlockedUntilItsDiskIsDestroyed() {
        var cluster = withoutC("a", "b", "c");
        var a = cluster.machine("a");
        assertThat(a.forget("c")).isEqualTo(new Response.Forgotten(C));
        cluster.settle();
        assertThat(rights(a)).isEqualTo(rights(C, 11L));
        assertRefused(sell(a, 1));
        cluster.settle();
        assertRefused(sell(a, 1));

        assertThat(destroyed(cluster.machine("b"), "c", false))
                .isEqualTo(new Response.Forgotten(C));
        cluster.settle();
        assertThat(rights(a)).isEqualTo(rights(A, 6L, B, 5L));
        assertThat(a.value(TICKETS)).isEqualTo(11L);
    }

    @Test
    void aFullHeirNamesTheCauseOnceAndContinuesWithMoreMemory() {
        var cluster = withoutC("a", "b", "c");
        var a = cluster.machine("a");
        cluster.memory.put("a", new MemoryLimit(1, 1 << 20));
        a.restart();
        cluster.settle();
        destroyed(a, "c", false);
        cluster.settle();
        assertThat(rights(a)).isEqualTo(rights(C, 11L));
        assertThat(a.notes).filteredOn(note -> note.contains("the rights of")).hasSize(1);

        cluster.memory.clear();
        a.restart();
        cluster.settle();
        assertThat(rights(a)).isEqualTo(rights(A, 6L, B, 5L));
    }

    @Test
    void longNamesShortenTheStepsOfAnHeir() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var keys =
                IntStream.range(0, 20)
                        .mapToObj(i -> Bytes.of(i + "n".repeat(100_000)))
                        .map(name -> new Key<>(TICKETS.bucket(), name, BoundedCounter.TYPE))
                        .toList();
        keys.forEach(
                key -> cluster.machine("c").update(new Change<>(key, new Operation.Increment(2))));
        cluster.settle();
        cluster.cutOff("c");
        destroyed(a, "c", false);
        var remaining = new TreeSet<Long>();
        for (var i = 0; i < 1_000 && !remaining.contains(0L); i++) {
            cluster.pass(20);
            remaining.add(keys.stream().filter(key -> a.view.read(key).spendable(C) > 0).count());
        }
        assertThat(remaining).contains(0L).anyMatch(count -> count > 0 && count < keys.size());
    }

    /// All report it at the same time, and again, and restart in between, from log and from state.
    @Test
    void theyAreSharedOutOnce() {
        var cluster = withoutC("a", "b", "c", "d");
        var machines = List.of("a", "b", "d").stream().map(cluster::machine).toList();
        for (var machine : machines) {
            machine.step(new Input.Forget(new Cluster.Asked(machine.id + "!"), "c", false, true));
        }
        for (var i = 0; i < 100; i++) {
            cluster.pass(100);
            if (i % 10 == 5) {
                var machine = machines.get(i / 10 % 3);
                destroyed(machine, "c#3", false);
                machine.restart();
            }
        }
        cluster.settle(); // each restart delays the end of the forgetting
        cluster.pruneAll();
        cluster.wipe("d", 44);
        cluster.settle();
        assertThat(destroyed(cluster.machine("a"), "c", false))
                .isEqualTo(new Response.Forgotten(C));
        cluster.settle();
        var d = new ReplicaId("d", 4);
        assertThat(rights(cluster.machine("a"))).isEqualTo(rights(A, 4L, B, 4L, d, 3L));
        assertThat(rights(cluster.machine("d"))).isEqualTo(rights(A, 4L, B, 4L, d, 3L));
    }

    /// a ended the forgetting of c, and is lost before it could hand on what c had.
    @Test
    void whatTheHeirHadGoesToItsOwnHeir() {
        var cluster = withoutC("a", "b", "c", "d");
        var a = cluster.machine("a");
        a.forget("c");
        cluster.settle();
        var heir = a.view.membership().retired().get(C).by().replica();
        assertThat(heir).isEqualTo(A);
        cluster.cutOff("a");
        var b = cluster.machine("b");
        destroyed(b, "c", false);
        cluster.settle();
        assertThat(rights(b)).as("its heir is not here").isEqualTo(rights(C, 11L));
        assertThat(b.forget("a")).isEqualTo(new Response.Forgotten(A));
        cluster.settle();
        assertThat(rights(b)).as("the heir may have spent it").isEqualTo(rights(C, 11L));
        destroyed(b, "a", false);
        cluster.settle();
        assertThat(rights(b)).isEqualTo(rights(B, 6L, new ReplicaId("d", 4), 5L));
    }

    /// Both a and b have ended the forgetting of c, and b does not know that of a yet.
    @Test
    void thereIsNoHeirBeforeAllCandidatesAreKnown() {
        var membership =
                Membership.NONE
                        .founded(1, A)
                        .joined(B, A)
                        .joined(C, A)
                        .forgotten(C)
                        .ended(C)
                        .retired(C, 5, new Dot(B, 7));
        var stable = VectorClock.EMPTY.with(A, 9).with(B, 6);
        assertThat(membership.heir(C, stable)).isEmpty();
        assertThat(membership.heir(C, stable.with(B, 7))).contains(B);
        assertThat(membership.retired(C, 5, new Dot(A, 9)).heir(C, stable)).contains(A);
    }

    @Test
    void aReachableReplicaIsNotDestroyed() {
        var cluster = withoutC("a", "b", "c");
        var a = cluster.machine("a");
        a.forget("c");
        cluster.settle();
        cluster.heal("c");
        cluster.pass(1_000);
        assertThat(destroyed(a, "c", false)).asString().contains("c#3 is alive");
    }

    /// Both sides have forgotten the other by force, and c, which is destroyed. Only one may go on
    /// with what c had; where they are as many as the others, neither does.
    @Test
    void ofTwoSidesOneAtMostSharesOut() {
        var cluster = withoutC("a", "b", "c", "d", "e");
        for (var one : List.of("a", "b")) {
            for (var other : List.of("d", "e")) {
                cluster.cut(one, other);
            }
        }
        cluster.settle();
        var a = cluster.machine("a");
        var d = cluster.machine("d");
        destroyed(a, "c", true);
        destroyed(d, "c", true);
        for (var other : List.of("d", "e")) {
            a.forgetByForce(other);
        }
        for (var other : List.of("a", "b")) {
            d.forgetByForce(other);
        }
        cluster.settle();
        assertThat(a.view.membership().retired()).containsKey(C);
        assertThat(d.view.membership().retired()).containsKey(C);
        assertThat(rights(a)).isEqualTo(rights(C, 11L));
        assertThat(rights(d)).isEqualTo(rights(C, 11L));

        destroyed(a, "d", true);
        cluster.settle();
        assertThat(rights(a)).isEqualTo(rights(A, 6L, B, 5L));
    }

    /// The statement was wrong: c sold while it was isolated. Those sales are listed for the
    /// operator; the counter itself is never below zero.
    @Test
    void aReplicaThatReturnsAfterAllHasNoRightsLeft() {
        var cluster = withoutC("a", "b", "c");
        var c = cluster.machine("c");
        assertSold(sell(c, 11));
        destroyed(cluster.machine("a"), "c", false);
        cluster.settle();
        assertSold(sell(cluster.machine("a"), 6));
        assertSold(sell(cluster.machine("b"), 5));
        cluster.settle();
        cluster.heal("c");
        cluster.settle();
        assertThat(c.startOver).isTrue();
        assertThat(cluster.machine("a").value(TICKETS)).isEqualTo(0L);
        cluster.wipe("c", 33);
        cluster.settle();
        assertThat(cluster.machine("c").value(TICKETS)).isEqualTo(0L);
        assertRefused(sell(cluster.machine("c"), 1));
    }
}
