package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Members that do not know all others, because the replica that let these join is gone.
@InEachLayout
@Tag("slow")
class OldViewTest {

    private static final Key<DisableWinsFlag, DisableWinsFlag.Operation, DisableWinsFlag.Operation>
            FLAG = new Key<>(Bytes.of("b"), Bytes.of("flag"), DisableWinsFlag.TYPE);

    private static final Change<?, ?, ?> ENABLE =
            new Change<>(FLAG, new DisableWinsFlag.Operation.Enable());
    private static final Change<?, ?, ?> DISABLE =
            new Change<>(FLAG, new DisableWinsFlag.Operation.Disable());

    /// c lets d join while a and b do not hear the two, and is then forgotten. b knows that a has
    /// all that it has itself, but not that there is d, so it must remember the disable for d's
    /// sake.
    @Test
    void nothingIsForgottenBeforeTheForgottenReplicaIsRetired() {
        var cluster = new Cluster("a", "b", "c", "d");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var d = cluster.machine("d");
        cluster.cutOff("d");
        a.step(new Input.FoundCluster());
        cluster.settle();
        cluster.isolate("c");
        cluster.heal("c", "d");
        cluster.settle();
        a.update(DISABLE);
        d.update(ENABLE);
        cluster.settle();
        d.prune();
        cluster.isolate("c");
        cluster.cut.add("ba"); // a does not learn that b is ready, and does not retire c
        assertThat(a.forget("c")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        assertThat(b.view.membership().cut(new ReplicaId("c", 3))).isPresent();

        cluster.heal("b", "d");
        cluster.settle();
        cluster.cut.clear();
        cluster.cutOff("c");
        for (var machine : cluster.machines.values()) {
            if (!machine.id.name().equals("c")) {
                assertThat(machine.startOver).isFalse();
                assertThat(machine.view.clock()).isEqualTo(a.view.clock());
                assertThat(machine.value(FLAG)).as(machine.id.name()).isEqualTo(false);
            }
        }
    }

    /// a and b have been away while c let d join. c's disk is lost, and all meet at the same time.
    /// c's successor joins through a, which does not know d yet.
    @Test
    void aMemberThatTheOthersDoNotKnowYetIsNotCutOff() {
        var cluster = new Cluster("a", "b", "c", "d");
        var a = cluster.machine("a");
        var d = cluster.machine("d");
        cluster.cutOff("d");
        a.step(new Input.FoundCluster());
        cluster.settle();
        cluster.isolate("c");
        cluster.heal("c", "d");
        cluster.settle();
        d.update(ENABLE);
        cluster.settle();
        cluster.cutOff("c");

        cluster.wipe("c", 30);
        cluster.cut.clear();
        cluster.settle();
        assertThat(d.startOver).isFalse();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.clock()).isEqualTo(d.view.clock());
            assertThat(machine.value(FLAG)).as(machine.id.name()).isEqualTo(true);
        }
    }

    /// The same, but an operator forgets c as soon as all hear each other again.
    @Test
    void aForgettingEndsOnlyAfterAllThatAreHeardAreKnown() {
        var cluster = unknownMember("a", "b", "c", "d");
        cluster.cut.clear();
        cluster.isolate("c");
        cluster.pass(100);
        assertThat(cluster.machine("a").forget("c")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        assertAllAgree(cluster);
    }

    /// a and b have long said up to where they have c's updates when they hear d, and wait for e.
    @Test
    void aMemberIsFoundAfterTheOthersHaveCeasedToAccept() {
        var cluster = unknownMember("a", "b", "c", "d", "e");
        cluster.cut.clear();
        cluster.isolate("c");
        cluster.isolate("d");
        cluster.isolate("e");
        cluster.settle();
        assertThat(cluster.machine("a").forgetByForce("c")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        cluster.heal("a", "d");
        cluster.heal("a", "e");
        cluster.settle();
        assertAllAgree(cluster);
    }

    /// c lets d's successor join, which has d's data and c's log from then on. So nothing is
    /// missing in that log, but no other member accepts single events of c from the successor.
    @Test
    void aSuccessorWithDataIsFoundThoughNoMemberKnowsIt() {
        var cluster = Cluster.running("a", "b", "c", "d");
        cluster.isolate("c");
        cluster.heal("c", "d");
        cluster.isolate("d");
        cluster.heal("c", "d");
        cluster.machine("d").restartAs(new ReplicaId("d", 40));
        cluster.settle();
        assertThat(cluster.machine("d").update(ENABLE)).isInstanceOf(Response.Updated.class);
        cluster.settle();
        cluster.cutOff("c");
        assertThat(cluster.machine("a").forgetByForce("c")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        cluster.cut.clear();
        cluster.isolate("c");
        cluster.settle();
        assertAllAgree(cluster);
    }

    /// A cluster in which c has let d join, and no other member has been told before c was cut off
    /// for good.
    private static Cluster unknownMember(String... names) {
        var cluster = new Cluster(names);
        cluster.cutOff("d");
        cluster.machine("a").step(new Input.FoundCluster());
        cluster.settle();
        cluster.isolate("c");
        cluster.heal("c", "d");
        cluster.settle();
        cluster.machine("d").update(ENABLE);
        cluster.settle();
        return cluster.cutOff("c");
    }

    private static void assertAllAgree(Cluster cluster) {
        var d = cluster.machine("d");
        for (var machine : cluster.machines.values()) {
            if (!machine.id.name().equals("c")) {
                assertThat(machine.startOver).as(machine.id.name()).isFalse();
                assertThat(machine.view.clock()).isEqualTo(d.view.clock());
                assertThat(machine.view.membership().leaving()).isEmpty();
                assertThat(machine.value(FLAG)).as(machine.id.name()).isEqualTo(true);
            }
        }
    }
}
