package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.transaction.Transaction;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two sides that forced each other out come together, and updates of the losing side are reissued.
@Tag("slow")
class ForcedSidesTest extends RemovalScenario {

    private static final Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            REGISTER = new Key<>(BUCKET, Bytes.of("register"), LastWriterWinsRegister.TYPE);

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> register(String value) {
        return new Change<>(REGISTER, new LastWriterWinsRegister.Operation.Assign(Bytes.of(value)));
    }

    /// The disk of `name` is set aside.
    ///
    /// @return the updates that only it has, for its successor to reissue
    private static List<Tagged<Transaction>> comeBack(
            Cluster cluster, String name, long incarnation) {
        var old = cluster.machine(name);
        assertThat(old.startOver).isTrue();
        cluster.wipe(name, incarnation);
        cluster.settle();
        return unshared(old, membership(cluster.machine(name)).retired().get(old.id).at());
    }

    @Test
    void twoSidesThatForcedEachOtherOutComeTogetherAndNothingIsLost() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("c").update(add("gone"));
        cluster.settle();
        cluster.cutOff("c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        forget(a, "c");
        forceOut(c, "a", "b");
        a.update(increment(1), add("of a"));
        c.update(increment(10), add("of c"), remove("gone"));
        c.update(increment(100));
        cluster.settle();
        assertThat(membership(c).members()).containsExactly(C);
        cluster.heal("c");
        cluster.settle();
        assertThat(a.startOver || cluster.machine("b").startOver).isFalse();
        var unshared = comeBack(cluster, "c", 33);
        var back = cluster.machine("c");
        for (var each : unshared) {
            if (each.payload().effects().isEmpty()) {
                continue;
            }
            Successor.mustReissue(back, each);
            Successor.mustReissue(back, each);
        }
        assertGoesOnWithout(cluster, C);
        assertThat(a.value(COUNTER)).isEqualTo(111L);
        assertThat(a.value(SET)).hasToString("[of a, of c]");
    }

    /// Neither side can fetch what the other has, and neither has a member that could end the
    /// other.
    @Test
    void oneSideGoesOnIfTheNodesOfBothHaveLostTheirReplicas() {
        var cluster = Cluster.running("a", "b").cutOff("b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        forceOut(a, "b");
        forceOut(b, "a");
        a.update(increment(1));
        b.update(increment(10));
        cluster.settle();
        a.restartAs(new ReplicaId("a", 11));
        b.restartAs(new ReplicaId("b", 22));

        cluster.heal("b");
        cluster.settle();

        assertThat(membership(a).members()).contains(a.id);
        assertThat(a.startOver).isFalse();
        assertThat(b.startOver).isTrue();
    }

    /// b never received c's updates, and continues without c, whose successor reissues them there.
    /// a and d have them from c itself, continue without b and c, and remain in the end.
    @Test
    void whatOneSideDidAgainIsNotDoneTwiceWhereItCameInTime() {
        var cluster = reissuedWithoutAAndD();
        var last = comeTogether(cluster);
        var back = cluster.machine("c");
        for (var each : last) {
            Successor.mustReissue(back, each);
        }
        cluster.settle();
        assertThat(back.value(COUNTER)).isEqualTo(11L);
    }

    /// As above, but b also continues without the successor, before it has received the reissued
    /// updates. The next successor reissues them once more.
    @Test
    void whatWasDoneAgainOnceMoreIsNotDoneTwiceWhereItCameInTime() {
        var cluster = reissuedWithoutAAndD();
        cluster.settle();
        cluster.machine("b").forgetByForce("c");
        cluster.settle();
        cluster.heal("b", "c");
        cluster.settle();
        var again = comeBack(cluster, "c", 34);
        cluster.cut("b", "c");
        again.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(1L);
        var last = comeTogether(cluster);
        last.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        cluster.settle();
        last.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(11L);
    }

    /// b and c are cut off from all, and c has reissued what a and d have from its predecessor.
    private static Cluster reissuedWithoutAAndD() {
        var cluster = Cluster.running("a", "b", "c", "d").cutOff("b");
        cluster.machine("c").update(increment(1));
        cluster.settle();
        cluster.cutOff("c");
        var b = cluster.machine("b");
        List.of("a", "c", "d").forEach(b::forgetByForce);
        cluster.heal("b", "c");
        cluster.settle();
        var unshared = comeBack(cluster, "c", 33);
        cluster.cut("b", "c");
        unshared.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(1L);
        return cluster;
    }

    /// a and d force b and c out, and come together with them.
    ///
    /// @return what c did that they have not
    private static List<Tagged<Transaction>> comeTogether(Cluster cluster) {
        var a = cluster.machine("a");
        a.update(increment(10));
        List.of("b", "c").forEach(a::forgetByForce);
        cluster.settle();
        cluster.cut.clear();
        cluster.settle();
        assertThat(cluster.machine("b").startOver).isTrue();
        cluster.wipe("b", 66);
        cluster.settle();
        var old = cluster.machine("c");
        assertThat(old.startOver).isTrue();
        cluster.wipe("c", 99);
        cluster.settle();
        return unshared(old, 0);
    }

    /// The earlier replica is unknown here: it may have been a member of another side, which
    /// reissued the updates that it lacked.
    private static Response order(Machine machine, String answer) {
        var request = RequestId.of("order 17");
        var intent = Change.all(List.of(increment(1))).once(request, _ -> Bytes.of(answer));
        return machine.update(VectorClock.EMPTY, intent);
    }

    /// c has done what a client asked for, and the others go on without it and that.
    private static List<Tagged<Transaction>> orderedAtTheForgotten(Cluster cluster) {
        cluster.cutOff("c");
        forget(cluster.machine("a"), "c");
        order(cluster.machine("c"), "of the forgotten");
        cluster.settle();
        cluster.heal("c");
        cluster.settle();
        return comeBack(cluster, "c", 33);
    }

    @Test
    void whatIsDoneAgainIsKnownByTheRequestThatItAnswered() {
        var cluster = Cluster.running("a", "b", "c");
        var unshared = orderedAtTheForgotten(cluster);
        unshared.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            assertThat(order(machine, "again"))
                    .isInstanceOfSatisfying(
                            Response.Updated.class,
                            updated ->
                                    assertThat(updated.result())
                                            .isEqualTo(Bytes.of("of the forgotten")));
            assertThat(machine.value(COUNTER)).isEqualTo(1L);
        }
    }

    @Test
    void whatItsClientHasAskedForAgainElsewhereIsNotDoneAgainBesides() {
        var cluster = Cluster.running("a", "b", "c");
        var unshared = orderedAtTheForgotten(cluster);
        order(cluster.machine("a"), "elsewhere");
        cluster.settle();
        for (var times = 0; times < 2; times++) {
            unshared.forEach(each -> Successor.mustReissue(cluster.machine("c"), each));
        }
        assertGoesOnWithout(cluster, C);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void nothingIsDoneAgainBeforeItIsCertainHereWhatIsLost() {
        var cluster = Cluster.running("a", "b", "c");
        var c = cluster.machine("c");
        c.update(increment(1));
        var unshared = unshared(c, 0);
        cluster.wipe("c", 33);
        cluster.settle();
        var unknown = new ReplicaId("c", 77);
        var back = cluster.machine("c");
        var again =
                new Tagged<>(
                        new Dot(unknown, 1),
                        1,
                        VectorClock.EMPTY,
                        VectorClock.EMPTY,
                        unshared.getFirst().time(),
                        unshared.getFirst().payload());
        assertThat(new Successor(back).reissue(again)).isInstanceOf(Response.Loading.class);
        cluster.settle();
        assertThat(membership(back).retired()).containsKey(unknown);
        Successor.mustReissue(back, again);
    }

    /// The successor of c reissues its updates, and only a hears of it. Then it is forgotten as
    /// well, and the next one is let in by b, which has never heard of it.
    @Test
    void nothingIsDoneAgainBeforeItIsCertainWhatThoseInBetweenDidAgain() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        cluster.cutOff("c");
        cluster.machine("c").update(increment(1));
        a.forget("c");
        assertGoesOnWithout(cluster, C);
        cluster.isolate("b");
        cluster.heal("a", "c");
        cluster.settle();
        var between = new ReplicaId("c", 33);
        var unshared = comeBack(cluster, "c", between.incarnation());
        unshared.forEach(each -> new Successor(cluster.machine("c")).reissue(each));
        assertThat(a.value(COUNTER)).isEqualTo(1L);
        cluster.isolate("c");
        cluster.wipe("c", 99);
        cluster.heal("b", "c");
        cluster.settle();
        var back = cluster.machine("c");
        assertThat(membership(back).contains(between)).isFalse();
        for (var each : unshared) {
            assertThat(new Successor(back).reissue(each, between))
                    .isInstanceOf(Response.Loading.class);
        }
        cluster.cut.clear();
        assertGoesOnWithout(cluster, C, between);
        for (var each : unshared) {
            Successor.mustReissue(back, each, between);
        }
        cluster.settle();
        assertThat(back.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void ofTwoEqualSidesThatForcedEachOtherOutTheLaterNameStartsOver() {
        var cluster = Cluster.running("a", "b").cutOff("a");
        cluster.machine("a").forgetByForce("b");
        cluster.machine("b").forgetByForce("a");
        cluster.settle();
        cluster.heal("a");
        cluster.settle();
        assertThat(cluster.machine("a").startOver).isFalse();
        assertThat(cluster.machine("b").startOver).isTrue();
    }

    /// a and c are on both sides: they go on, and tell b, which forgot d as d forgot b.
    @Test
    void aMemberOfBothSidesDecidesBetweenThem() {
        var cluster = Cluster.running("a", "b", "c", "d").cutOff("b");
        cluster.cutOff("d");
        cluster.machine("b").update(increment(1));
        forceOut(cluster.machine("b"), "d");
        cluster.heal("d");
        cluster.cutOff("b");
        forget(cluster.machine("d"), "b");
        cluster.settle();
        cluster.heal("b");
        cluster.settle();
        assertThat(cluster.machine("b").startOver).isTrue();
        assertThat(cluster.machine("d").startOver).isFalse();
        assertGoesOnWithout(cluster, new ReplicaId("b", 2));
    }

    /// a and b have forgotten each other, and both still count c as their member.
    @Test
    void aReplicaThatTheOtherSideAccusesIsNoWitnessForAMemberOfBothSides() {
        var cluster = Cluster.running("a", "b", "c").cutOff("b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        forceOut(a, "b");
        forceOut(b, "a");
        var claim = new PeerMessage.YouAreForgotten(a.id, membership(b).remaining());
        for (var i = 0; i < 4; i++) {
            a.step(new Input.Received(new Envelope(b.id, membership(b).cluster(), claim)));
            cluster.pass(1_000);
        }

        assertThat(a.startOver).isFalse();
        assertThat(a.wanted)
                .anyMatch(action ->
                        action instanceof Action.Send(var to, var envelope)
                                && to.equals("c")
                                && envelope.message() instanceof PeerMessage.Accused);
    }

    /// A copy of a's disk has admitted the edge.
    @Test
    void theClaimOfAnUnknownEdgeEndsNoHub() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        var edge = new ReplicaId("shop", 7);
        var claim = new PeerMessage.YouAreForgotten(a.id, membership(a).remaining());
        for (var i = 0; i < 4; i++) {
            a.step(new Input.Received(new Envelope(edge, membership(a).cluster(), claim)));
            cluster.pass(1_000);
        }

        assertThat(a.startOver).isFalse();
    }

    /// a and b each admit a successor of c. Later the disk of a is restored, and only b is left.
    @Test
    void aRestoredReplicaCountsTwoLostReplicasOfOneNameAsOne() {
        var cluster = Cluster.running("a", "b", "c").cutOff("b");
        var a = cluster.machine("a");
        cluster.wipe("c", 33);
        cluster.settle();
        cluster.isolate("c");
        cluster.wipe("c", 34);
        cluster.heal("b", "c");
        cluster.settle();
        cluster.isolate("c");
        cluster.heal("a", "b");
        cluster.settle();
        cluster.cutOff("b");
        forceOut(a, "b");
        assertThat(membership(a).remaining())
                .extracting(ReplicaId::name)
                .containsExactly("a", "c", "c");

        a.restartAs(new ReplicaId("a", 11));
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(a.startOver).isTrue();
    }

    @Test
    void aReturningForgottenReplicaIsToldAndServesNoClient() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        cluster.machine("a").forget("c");
        cluster.settle();
        var c = cluster.machine("c");
        assertThat(c.update(increment(1))).isInstanceOf(Response.Updated.class);
        c.restart();
        cluster.heal("c");
        cluster.settle();
        assertThat(c.startOver).isTrue();
        assertThat(c.update(increment(1)))
                .isInstanceOfSatisfying(
                        Response.Loading.class,
                        loading -> assertThat(loading.progress()).contains("starting over"));
        assertGoesOnWithout(cluster, C);
    }

    @Test
    void ofWhatIsDoneAgainTheNewestValueWinsAndWhatItHadSeenGivesWay() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        c.update(values("first"));
        cluster.settle();
        cluster.cutOff("c");
        c.update(register("old"), values("second"));
        c.update(values("third"));
        cluster.pass(1_000);
        a.forget("c");
        a.update(register("new"));
        cluster.settle();
        cluster.heal("c");
        cluster.settle();
        var unshared = comeBack(cluster, "c", 33);
        var back = cluster.machine("c");
        var successor = new Successor(back);
        unshared.forEach(successor::reissue);
        assertThat(successor.listed).isEmpty();
        assertThat(successor.notes)
                .extracting(Successor.Note::text)
                .containsExactly("it has lost against a concurrent assignment");
        cluster.settle();
        assertThat(a.value(REGISTER)).isEqualTo(Bytes.of("new"));
        assertThat(a.value(VALUES)).isEqualTo(List.of(Bytes.of("third")));
    }

    /// See [DeparturesTrial]; a seed that fails tells its story.
    @Test
    void whomeverOperatorsForgetAllComeTogetherAndNothingIsLost() {
        var forgotten = 0;
        var startedOver = 0;
        for (var seed = 0; seed < 30; seed++) {
            var trial = new DeparturesTrial(seed);
            trial.run();
            forgotten += trial.forgotten;
            startedOver += trial.startedOver;
        }
        assertThat(forgotten).isGreaterThan(20);
        assertThat(startedOver).isGreaterThan(15);
    }
}
