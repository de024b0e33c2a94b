package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Member;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.members.RemovalDecision;
import io.minidote.server.peers.NoInflow;
import io.minidote.server.peers.Peers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that are gone for good are forgotten, while others write and join.
class RemovalDecisionTest extends RemovalScenario {

    @Test
    void aDeadMemberIsForgottenWhileOthersWrite() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("c").update(increment(1));
        cluster.settle();
        cluster.cutOff("c");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        a.update(increment(10));
        cluster.settle();
        assertThat(status(a).stable()).isNotEqualTo(a.view.clock());
        assertThat(a.forget("c")).isEqualTo(new Response.Forgotten(C));
        for (var i = 0; i < 50; i++) {
            assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);
            assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
            cluster.pass(50);
        }
        assertGoesOnWithout(cluster, C);
        assertThat(a.value(COUNTER)).isEqualTo(111L);
    }

    @Test
    void whatOnlyOneOfTheOthersHadOfTheDeadComesToAllBeforeItIsRetired() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.isolate("a");
        for (var i = 0; i < 8; i++) {
            cluster.machine("c").update(increment(1));
        }
        cluster.settle();
        cluster.isolate("c");
        forceOut(cluster.machine("a"), "c");
        cluster.settle();
        assertThat(membership(cluster.machine("a")).leaving()).containsKey(C);
        cluster.heal("a", "b");
        assertGoesOnWithout(cluster, C);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(8L);
        assertThat(membership(cluster.machine("a")).retired().get(C).at())
                .isEqualTo(cluster.machine("c").view.clock().get(C));
    }

    @Test
    void twoMembersAreForgottenAtOnceByTwoOthers() {
        var cluster = Cluster.running("a", "b", "c", "d", "e");
        cluster.isolate("e");
        cluster.machine("d").update(increment(1));
        cluster.settle();
        cluster.isolate("d");
        cluster.machine("e").update(increment(100));
        cluster.settle();
        assertThat(cluster.machine("a").ask(id -> new Input.Forget(id, "d", false)))
                .isInstanceOf(Response.Forgotten.class);
        assertThat(cluster.machine("b").ask(id -> new Input.Forget(id, "e#5", false)))
                .isInstanceOf(Response.Forgotten.class);
        assertGoesOnWithout(cluster, new ReplicaId("d", 4), new ReplicaId("e", 5));
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(1L);
    }

    /// b relays what it has of e to a, and is itself forgotten before it has said up to where.
    @Test
    void eventsRelayedByAMemberThatIsThenForgottenCount() {
        var cluster = Cluster.running("a", "b", "c", "d", "e");
        cluster.isolate("a");
        cluster.isolate("c");
        cluster.isolate("d");
        cluster.machine("e").update(increment(7));
        cluster.settle();
        cluster.isolate("e");
        cluster.heal("c", "d");
        cluster.settle();
        forceOut(cluster.machine("c"), "e");
        cluster.settle();
        cluster.heal("b", "a");
        cluster.settle();
        cluster.isolate("b");
        cluster.heal("a", "c");
        cluster.heal("a", "d");
        cluster.settle();
        forget(cluster.machine("d"), "b");
        assertGoesOnWithout(cluster, new ReplicaId("b", 2), new ReplicaId("e", 5));
        assertThat(cluster.machine("d").value(COUNTER)).isEqualTo(7L);
    }

    @Test
    void nothingIsRetiredOrStablePastAMemberThatIsAway() {
        var cluster = Cluster.running("a", "b", "c", "d", "e");
        cluster.isolate("d");
        cluster.cutOff("e");
        var away = cluster.machine("d").view.clock();
        var a = cluster.machine("a");
        a.update(increment(1));
        forget(a, "e");
        cluster.settle();
        assertThat(membership(a).retired()).isEmpty();
        assertThat(away.covers(status(a).stable())).isTrue();
        assertThat(status(a).members())
                .filteredOn(member -> member.standing() == Member.Standing.LEAVING)
                .singleElement()
                .satisfies(member -> {
                    assertThat(member.ceased()).hasSize(3);
                    assertThat(member.cut()).isEmpty();
                });
        cluster.heal("d");
        cluster.isolate("e");
        assertGoesOnWithout(cluster, new ReplicaId("e", 5));
    }

    @Test
    void clocksThatLeaveDoNotNameTheRetired() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("c").update(increment(1));
        cluster.settle();
        cluster.cutOff("c");
        var a = cluster.machine("a");
        a.forget("c");
        cluster.settle();
        assertThat(((Response.Updated) a.update(increment(1))).clock().get(C)).isZero();
        assertThat(a.view.clock().get(C)).isPositive();
        cluster.pass(1_000);
        cluster.pass(1_000);
        assertThat(a.sent.get("b"))
                .isInstanceOfSatisfying(
                        PeerMessage.Delivered.class,
                        report -> {
                            assertThat(report.clock().get(C)).isZero();
                            assertThat(report.stable().get(C)).isZero();
                        });
        var b = cluster.machine("b");
        b.update(increment(1));
        cluster.settle();
        assertThat(status(a).stable()).isEqualTo(a.view.clock());
    }

    @Test
    void aClockOfWhatWasCutOffIsRefused() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.isolate("c");
        var lost = ((Response.Updated) cluster.machine("c").update(increment(1))).clock();
        cluster.settle();
        cluster.machine("a").forget("c");
        cluster.settle();
        assertThat(refusal(cluster.machine("b").update(lost, Change.all(List.of(increment(1))))))
                .contains("c#3:" + lost.get(C), "forgotten");
    }

    @Test
    void aMemberThatCrashesWhileItHearsOfAForgettingCeasesAfterwards() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        var b = cluster.machine("b");
        b.holdDisk = true;
        cluster.machine("a").forget("c");
        cluster.pass(100);
        b.restart();
        b.holdDisk = false;
        assertGoesOnWithout(cluster, C);
    }

    @Test
    void aMemberRestartedBetweenTheForgettingAndItsWordStillGivesIt() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        var b = cluster.machine("b");
        b.room = 300; // enough for what comes in, not for more
        cluster.machine("a").forget("c");
        cluster.pass(100);
        b.restart();
        b.room = 1 << 20;
        assertGoesOnWithout(cluster, C);
    }

    @Test
    void aReplicaForgetsNeitherItselfNorAStrangerNorALivingMember() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        assertThat(refusal(a.forget("a"))).contains("a#1", "leave");
        assertThat(refusal(a.forget("x"))).contains("'x' is no member", "a#1, b#2, c#3");
        assertThat(refusal(a.forget("c"))).contains("c#3 is alive: it was heard here");
        cluster.cut("a", "c");
        cluster.settle();
        assertThat(refusal(a.forget("c"))).contains("c#3 is alive: it was heard by b#2");
        assertThat(refusal(a.forgetByForce("c"))).contains("is alive");
    }

    @Test
    void forgettingNeedsAMajorityOrForce() {
        var cluster = Cluster.running("a", "b", "c").cutOff("a");
        var a = cluster.machine("a");
        assertThat(refusal(a.forget("c"))).contains("3 members", "b#2, c#3", "force");
        forceOut(a, "c", "b");
        cluster.settle();
        assertThat(membership(a).members()).containsExactly(a.id);
        assertThat(refusal(a.forgetByForce("a"))).contains("leave");
        assertThat(refusal(a.ask(id -> new Input.Leave(id, cluster.now.plusSeconds(5)))))
                .contains("a#1 is the last member");
    }

    @Test
    void aMemberThatHasJustCrashedCountsForNoMajority() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        var a = cluster.machine("a");
        cluster.isolate("b");
        a.step(new Input.Disconnected("b"));

        assertThat(List.of(a.forget("c"), a.ask(id -> new Input.Expel(id, "c", false))))
                .allSatisfy(answer -> assertThat(refusal(answer)).contains("more than half"));
    }

    @Test
    void aReplicaThatHasJustStartedForgetsNoMember() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("a").restart();
        assertThat(refusal(cluster.machine("a").forgetByForce("c"))).contains("try again in");
    }

    /// a, b and c have founded the cluster; d, which belongs to it, has not joined yet.
    private static Cluster foundedWithoutD() {
        var cluster = new Cluster("a", "b", "c", "d").cutOff("d");
        cluster.machine("a").step(new Input.FoundCluster());
        cluster.settle();
        return cluster;
    }

    @Test
    void aJoinAndAForgettingPassEachOther() {
        var cluster = foundedWithoutD();
        cluster.isolate("a");
        cluster.isolate("c");
        cluster.machine("c").update(increment(1_000));
        cluster.settle();
        forceOut(cluster.machine("a"), "c");
        cluster.heal("b", "d");
        cluster.settle();
        assertThat(cluster.machine("d").update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.heal("a");
        cluster.cut("a", "c");
        assertGoesOnWithout(cluster, C);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(1L);
    }

    /// d is let in by c, which a and b have forgotten: they will never hear of d's join.
    @Test
    void aReplicaThatJoinedThroughAForgottenOneStartsOver() {
        var cluster = foundedWithoutD();
        cluster.cutOff("c");
        cluster.heal("c", "d");
        cluster.settle();
        assertThat(cluster.machine("d").update(increment(1))).isInstanceOf(Response.Updated.class);
        forget(cluster.machine("a"), "c");
        cluster.settle();
        cluster.cut.clear();
        cluster.settle();

        assertThat(cluster.machine("d").startOver).isTrue();
        assertThat(cluster.machine("d").update(increment(1))).isInstanceOf(Response.Loading.class);
        // A node stops its ended replica. Until then the greetings of d vouch for c.
        cluster.cutOff("d");
        assertThat(cluster.machine("c").startOver).isTrue();
        cluster.wipe("c", 30);
        cluster.wipe("d", 40);
        cluster.heal("d");
        cluster.settle();
        var unheardOf = new ReplicaId("d", 4);
        assertThat(refusal(cluster.machine("a").forget("d#4"))).contains("is no member");
        assertThat(cluster.machine("d").forget("d#4")).isEqualTo(new Response.Forgotten(unheardOf));
        assertGoesOnWithout(cluster, C, unheardOf);
    }

    /// What b had of c, and then told d, is nowhere else when a comes back. a has not heard of d's
    /// join, which it can only deliver after that.
    @Test
    void aReturningMemberAcceptsWhatItNeedsFromAnUnknownReplica() {
        var cluster = foundedWithoutD();
        cluster.isolate("a");
        cluster.machine("c").update(increment(7));
        cluster.settle();
        cluster.cutOff("c");
        forceOut(cluster.machine("b"), "c");
        cluster.heal("b", "d");
        cluster.settle();
        assertThat(cluster.machine("d").update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.isolate("b");
        cluster.heal("a", "d");
        cluster.settle();
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(8L);
        forget(cluster.machine("a"), "b");
        assertGoesOnWithout(cluster, new ReplicaId("b", 2), C);
    }

    @Test
    void aNameUsedAgainForgetsItsEarlierReplica() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("c").update(increment(5));
        cluster.settle();
        cluster.wipe("c", 30);
        cluster.pass(500);
        cluster.wipe("c", 31);
        cluster.settle();
        cluster.machine("c").update(increment(1));
        assertGoesOnWithout(cluster, C);
        assertThat(membership(cluster.machine("a")).members())
                .containsExactly(
                        new ReplicaId("a", 1), new ReplicaId("b", 2), new ReplicaId("c", 31));
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(6L);
    }

    @Test
    void aSecondNodeWithTheNameOfALiveOneIsKeptOut() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var second = new ReplicaId("c", 99);
        for (var i = 0; i < 3; i++) {
            a.step(
                    new Input.Received(
                            new Envelope(
                                    second,
                                    0xC1,
                                    new PeerMessage.Hello(
                                            Phase.EMPTY, List.of("a"), VectorClock.EMPTY))));
            cluster.pass(1_000);
            a.step(
                    new Input.Received(
                            new Envelope(
                                    second, 0xC1, new PeerMessage.AskToJoin(VectorClock.EMPTY))));
            assertThat(a.sent.get("c"))
                    .isInstanceOfSatisfying(
                            PeerMessage.Refused.class,
                            refused ->
                                    assertThat(refused.why())
                                            .contains("the name c is in use: c#3 was heard here"));
        }
        assertThat(membership(a).members()).hasSize(3);
    }

    @Test
    void aLateReportOfTheDeadReplicaDoesNotKeepItsSuccessorOut() {

        var members = membership(Cluster.running("a", "b", "c").machine("a"));
        var self = new ReplicaId("a", 1);
        var peers =
                new Peers(self, Role.HUB, ExchangeLimits.DEFAULT, () -> members, NoInflow.INSTANCE);
        var decision = new RemovalDecision(self, ExchangeLimits.DEFAULT, peers);
        var other = new ReplicaId("b", 2);
        var second = new ReplicaId("c", 99);
        peers.pass(Instant.EPOCH);
        peers.heard(second);
        peers.heard(other);
        var isKeptOut = new ArrayList<Boolean>();
        for (var reported : List.of(C, second, C, second)) {
            peers.pass(Instant.ofEpochSecond(1L + isKeptOut.size()));
            peers.reported(other, new TreeSet<>(List.of(reported)));
            isKeptOut.add(
                    decision.keepsOut(second, VectorClock.EMPTY, members, VectorClock.EMPTY)
                            .isPresent());
        }
        assertThat(isKeptOut)
                .as("the third report shows that both are alive")
                .containsExactly(true, false, true, true);
    }

    @Test
    void aNodeWithAnEmptyDiskGetsTheStateWithoutRepeatingItsRequest() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("a").update(increment(7));
        cluster.settle();

        var requests = new AtomicInteger();
        cluster.fate =
                message ->
                        switch (message.content()) {
                            case PeerMessage.AskToJoin _ when requests.get() == 0 -> List.of();
                            case PeerMessage.AskForState ask
                                    when ask.transfer() == 0 && requests.incrementAndGet() > 1 ->
                                    List.of();
                            default -> List.of(message);
                        };
        cluster.wipe("c", 30);
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(7L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorJoinsThroughAMemberThatHasMissedTheRemoval(boolean isForgottenToo) {
        var cluster = Cluster.running("a", "b", "c").cutOff("a");
        var b = cluster.machine("b");
        cluster.machine("c").update(increment(1));
        cluster.settle();
        cluster.cutOff("c");
        forceOut(b, isForgottenToo ? new String[] {"a", "c"} : new String[] {"c"});
        cluster.settle();
        cluster.heal("b", "c");
        cluster.settle();
        assertThat(cluster.machine("c").startOver).isTrue();

        cluster.cut("b", "c");
        cluster.heal("a", "c");
        cluster.wipe("c", 9);
        cluster.settle();

        var successor = cluster.machine("c");
        assertThat(membership(successor).remains(successor.id)).isTrue();
        assertThat(membership(cluster.machine("a")).isForgotten(C)).isTrue();
        assertThat(successor.update(increment(1))).isInstanceOf(Response.Updated.class);
    }
}
