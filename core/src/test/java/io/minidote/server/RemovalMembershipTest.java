package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.members.RemovalDecision;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// What the membership itself remembers of removed members.
class RemovalMembershipTest extends RemovalScenario {

    @Test
    void aReplicaThatAcceptedTooMuchMustStartOver() {
        var excused = new TreeSet<>(List.of(C));
        assertThat(
                        RemovalDecision.tookTooMuch(
                                excused,
                                VectorClock.EMPTY.with(C, 5),
                                VectorClock.EMPTY.with(C, 9)))
                .hasValueSatisfying(why -> assertThat(why).contains("9 updates of c#3", "after 5"));
        assertThat(
                        RemovalDecision.tookTooMuch(
                                excused,
                                VectorClock.EMPTY.with(C, 5),
                                VectorClock.EMPTY.with(C, 5)))
                .isEmpty();
    }

    @Test
    void retiredIsStrongerThanLeavingAndLeavingStrongerThanBeingAMember() {
        var a = new ReplicaId("a", 1);
        var member = Membership.NONE.founded(1, a).joined(C, a);
        var ceased = new TreeMap<ReplicaId, Long>();
        ceased.put(C, 7L);
        var leaving = member.forgotten(C).ceased(a, ceased);
        var retired = leaving.retired(C, 7, new Dot(a, 9));
        assertThat(member.merge(leaving)).isEqualTo(leaving);
        assertThat(leaving.merge(member)).isEqualTo(leaving);
        assertThat(retired.merge(leaving)).isEqualTo(retired);
        assertThat(member.merge(retired)).isEqualTo(retired);
        assertThat(leaving.cut(C)).contains(7L);
        assertThat(retired.joined(C, a)).isEqualTo(retired);
    }

    @Test
    void aClockComesBackAsItWas() {
        var a = new ReplicaId("a", 1);
        var b = new ReplicaId("b", 2);
        var membership =
                Membership.NONE
                        .founded(1, a)
                        .joined(b, a)
                        .joined(C, a)
                        .retired(C, 7, new Dot(b, 9))
                        .retired(b, 20, new Dot(a, 30));
        var clock = VectorClock.EMPTY.with(a, 40).with(b, 20).with(C, 7);
        var abridged = membership.abridged(clock);
        assertThat(abridged).isEqualTo(VectorClock.EMPTY.with(a, 40));
        assertThat(membership.completed(abridged)).isEqualTo(clock);
        for (var other :
                List.of(
                        VectorClock.EMPTY,
                        VectorClock.EMPTY.with(a, 29).with(b, 20).with(C, 7),
                        VectorClock.EMPTY.with(a, 29).with(b, 8).with(C, 7),
                        VectorClock.EMPTY.with(a, 29).with(b, 8).with(C, 3))) {
            assertThat(membership.completed(membership.abridged(other))).isEqualTo(other);
        }
        assertThat(membership.abridged(clock, VectorClock.EMPTY)).isEqualTo(clock);
    }

    @Test
    void aReplicaForgottenBeforeItHasDataStartsOver() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var joiner = cluster.new Machine(C);
        joiner.step(received(a, new PeerMessage.Hello(Phase.COMPLETE, List.of(), a.view.clock())));
        joiner.step(received(a, new PeerMessage.YouAreForgotten(C, membership(a).remaining())));
        assertThat(joiner.startOver).isTrue();
    }

    /// What was meant for the one before it came late, to the same name.
    @Test
    void aSuccessorIgnoresTheMessageForItsPredecessor() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.wipe("c", 33);
        assertGoesOnWithout(cluster, C);
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        a.sent.clear();
        a.step(
                received(
                        C,
                        membership(a).cluster(),
                        new PeerMessage.Hello(Phase.COMPLETE, List.of(), VectorClock.EMPTY)));
        assertThat(a.sent.get("c"))
                .isEqualTo(new PeerMessage.YouAreForgotten(C, membership(a).remaining()));
        cluster.deliverAll();
        assertThat(c.startOver).isFalse();
    }

    @Test
    void anUnknownReplicaWithEventsBeyondTheCutIsToldSo() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        forget(cluster.machine("a"), "c");
        assertGoesOnWithout(cluster, C);
        var a = cluster.machine("a");
        var beyond = membership(a).retired().get(C).at() + 1;
        var stranger = new ReplicaId("d", 4);
        var clock = a.view.clock().with(C, beyond).with(stranger, 1);
        a.sent.clear();
        a.step(
                received(
                        stranger,
                        membership(a).cluster(),
                        new PeerMessage.Delivered(
                                clock, clock, clock, HybridTime.ZERO, new TreeSet<>())));
        assertThat(a.sent.get("d")).isInstanceOf(PeerMessage.YouAreForgotten.class);
    }

    private static Input received(Machine from, PeerMessage message) {
        return received(from.id, membership(from).cluster(), message);
    }

    private static Input received(ReplicaId from, long cluster, PeerMessage message) {
        return new Input.Received(new Envelope(from, cluster, message));
    }
}
