package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Forgotten and restored replicas that come back find the side that continues.
class ReturningMemberTest extends RemovalScenario {

    @Test
    void theSuccessorOfAMemberThatIsAskedInVainIsNotKeptOutForEver() {
        var cluster = Cluster.running("a", "b", "c", "d");
        cluster.isolate("c");
        cluster.heal("b", "c");
        cluster.machine("c").update(increment(5));
        cluster.pass(1_000);
        cluster.cutOff("b");
        var a = cluster.machine("a");
        forceOut(a, "c");
        var b = cluster.machine("b");
        assertThat(b.value(COUNTER)).isEqualTo(5L);
        b.restartAs(new ReplicaId("b", 60));
        cluster.heal("a", "b");
        cluster.heal("d", "b");
        cluster.settle();
        assertThat(membership(a).retired()).containsKey(C);
        assertThat(b.startOver).isTrue();
    }

    @Test
    void aRestoredReplicaWithoutItsSideJoinsTheOtherSide() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        var c = cluster.machine("c");
        forceOut(c, "a", "b");
        c.restartAs(new ReplicaId("c", 60));
        cluster.settle();
        assertThat(c.startOver).isFalse();
        cluster.heal("c");
        cluster.settle();
        assertThat(c.startOver).isTrue();
    }

    /// b continues without a and c, and they without b. Then a is cut off, and c's successor joins
    /// b.
    private static Cluster successorAtTheOtherSide() {
        var cluster = Cluster.running("a", "b", "c").cutOff("b");
        forget(cluster.machine("a"), "b");
        forceOut(cluster.machine("b"), "a", "c");
        cluster.machine("a").update(increment(1));
        cluster.settle();
        cluster.isolate("a");
        cluster.heal("b", "c");
        cluster.wipe("c", 60);
        cluster.settle();
        return cluster;
    }

    @Test
    void aRestoredReplicaJoinsTheSideOfItsPeersSuccessors() {
        var cluster = successorAtTheOtherSide();
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        assertThat(membership(b).remaining()).contains(new ReplicaId("c", 60));
        a.restartAs(new ReplicaId("a", 61));
        cluster.settle();
        assertThat(a.startOver).isFalse();
        cluster.heal("a");
        cluster.settle();
        assertThat(a.startOver).isTrue();
        assertThat(b.startOver || cluster.machine("c").startOver).isFalse();
    }

    /// The same where c's successor alone is there to say so.
    @Test
    void aRestoredReplicaIsToldByASuccessor() {
        var cluster = successorAtTheOtherSide();
        var a = cluster.machine("a");
        cluster.isolate("b");
        a.restartAs(new ReplicaId("a", 61));
        cluster.heal("a", "c");
        cluster.settle();
        assertThat(a.startOver).isTrue();
        assertThat(cluster.machine("c").startOver).isFalse();
    }

    /// a and b are cut off from c and d.
    private static Cluster inTwoHalves() {
        var cluster = Cluster.running("a", "b", "c", "d");
        for (var here : List.of("a", "b")) {
            cluster.cut(here, "c");
            cluster.cut(here, "d");
        }
        cluster.settle();
        return cluster;
    }

    /// a and b continue without c and d, and they without a and b. Then b is gone for good, and a
    /// is restored: a does not wait for the members of its side because they once were as many.
    @Test
    void aRestoredReplicaWhosePeersAreLostJoinsTheOtherSide() {
        var cluster = inTwoHalves();
        var a = cluster.machine("a");
        var c = cluster.machine("c");
        forceOut(a, "c", "d");
        forceOut(c, "a", "b");
        cluster.settle();
        cluster.isolate("b");
        a.restartAs(new ReplicaId("a", 60));
        cluster.settle();
        assertThat(a.startOver).isFalse();
        cluster.heal("a", "c");
        cluster.heal("a", "d");
        cluster.settle();
        assertThat(a.startOver).isTrue();
        assertThat(c.startOver || cluster.machine("d").startOver).isFalse();
    }

    /// The same where a and b went on without the others, and they know nothing of that.
    @Test
    void aRestoredReplicaJoinsTheOtherSideWithoutBeingTold() {
        var cluster = inTwoHalves();
        var a = cluster.machine("a");
        forceOut(a, "c", "d");
        cluster.settle();
        cluster.isolate("b");
        a.restartAs(new ReplicaId("a", 60));
        cluster.heal("a", "c");
        cluster.heal("a", "d");
        cluster.settle();
        assertThat(a.startOver).isTrue();
    }

    /// c was admitted and forgotten before it had received anything, a has lost its disk, and b is
    /// restored: no replica is complete.
    @Test
    void aReplicaWithDataContinuesBesideAForgottenPeer() {
        var cluster = Cluster.running("a", "b", "c").cutOff("c");
        forget(cluster.machine("a"), "c");
        assertGoesOnWithout(cluster, C);
        cluster.isolate("a");
        var b = cluster.machine("b");
        b.restartAs(new ReplicaId("b", 60));
        cluster.wipe("a", 61);
        cluster.machines.put("c", cluster.new Machine(C));
        cluster.heal("a");
        cluster.heal("c");
        cluster.settle();
        assertThat(membership(b).remaining())
                .containsExactly(new ReplicaId("a", 61), new ReplicaId("b", 60));
        assertThat(cluster.machine("c").startOver).isTrue();
    }
}
