package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member that leaves gives away everything first.
class LeavingTest extends RemovalScenario {

    @Test
    void aLeavingReplicaHandsOverAllItsDataFirst() {
        var cluster = Cluster.running("a", "b", "c");
        var c = cluster.machine("c");
        cluster.isolate("c");
        c.update(increment(5));
        cluster.heal("c");
        c.step(new Input.Leave(new Asked("leave"), cluster.now.plusSeconds(10)));
        assertThat(refusal(c.update(increment(1)))).contains("leaving");
        cluster.settle();
        assertThat(c.answer("leave")).isEqualTo(new Response.Left());
        assertThat(c.startOver).isFalse();
        assertGoesOnWithout(cluster, C);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(5L);
        c.restart();
        assertThat(c.startOver).isTrue();
    }

    @Test
    void aReplicaThatCannotHandOverItsDataInTimeStays() {
        var cluster = Cluster.running("a", "b", "c");
        var c = cluster.machine("c");
        cluster.isolate("c");
        c.update(increment(5));
        c.step(new Input.Leave(new Asked("leave"), cluster.now.plusSeconds(2)));
        cluster.settle();
        assertThat(refusal(c.answer("leave")))
                .contains("stays", "not everything is yet with a#1, b#2");
        assertThat(c.update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.heal("c");
        cluster.settle();
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(6L);
    }

    @Test
    void aReplicaThatMayNotHaveHandedOverItsDataReturns() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        b.update(increment(5));
        cluster.settle();
        b.step(new Input.Leave(new Asked("leave"), cluster.now.plusSeconds(2)));
        runUntil(cluster, () -> membership(b).isForgotten(b.id));
        cluster.isolate("b");
        assertThat(b.replies).doesNotContainKey(new Asked("leave"));
        cluster.settle();
        assertThat(refusal(b.answer("leave")))
                .isEqualTo("this replica comes back as a new one: not everything is yet with a#1");
        assertThat(b.renew).isTrue();
        b.restartAs(new ReplicaId("b", 9));
        cluster.heal("b");
        assertGoesOnWithout(cluster, new ReplicaId("b", 2));
        assertThat(b.value(COUNTER)).isEqualTo(5L);
    }

    /// No member may ever get the last event, and all would then refuse a clock that has it.
    @Test
    void aReplicaThatHasAnnouncedItsLeaveGivesOutNoClock() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        var deadline = cluster.now.plusSeconds(2);
        b.step(new Input.Leave(new Asked("leave"), deadline));
        b.holdDisk = true;
        var written = ((Response.Updated) cluster.machine("a").update(increment(1))).clock();
        b.step(new Input.Await(new Asked("before"), written, deadline));
        runUntil(cluster, () -> b.replica.status().membership().isForgotten(b.id));
        assertThat(b.replica.status().delivered().covers(written)).isTrue();
        cluster.isolate("b");
        b.holdDisk = false;
        b.persist();
        assertThat(membership(b).isForgotten(b.id)).isTrue();
        b.step(new Input.Await(new Asked("read"), VectorClock.EMPTY, deadline));
        b.step(new Input.Open(new Asked("begin"), VectorClock.EMPTY, deadline));
        assertThat(b.answer("read")).isEqualTo(new Response.Loading("leaving the cluster"));
        assertThat(b.answer("begin")).isInstanceOf(Response.Loading.class);
        assertThat(b.replies).doesNotContainKey(new Asked("before"));
    }

    private static void crash(Cluster cluster, String name) {
        cluster.isolate(name);
        cluster.machines.values().stream()
                .filter(machine -> !machine.id.name().equals(name))
                .forEach(machine -> machine.step(new Input.Disconnected(name)));
    }

    private static void depart(Cluster cluster, String name, boolean rebuilds) {
        var id = new Asked("leave");
        var deadline = cluster.now.plusSeconds(300);
        cluster.machine(name)
                .step(rebuilds ? new Input.Rebuild(id, deadline) : new Input.Leave(id, deadline));
    }

    @Test
    void aRebuildIsRefusedRightAfterTheCrashOfTheOnlyDonor() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        crash(cluster, "a");

        depart(cluster, "b", true);

        assertThat(refusal(b.answer("leave"))).contains("needs another member");
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aReplicaThatLosesItsLastPeerStaysLongBeforeTheDeadline(boolean rebuilds, boolean closes) {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        depart(cluster, "b", rebuilds);

        if (closes) {
            crash(cluster, "a");
        } else {
            cluster.isolate("a");
        }
        cluster.settle();
        cluster.pass(500);

        assertThat(refusal(b.answer("leave"))).contains("stays", "no other member is heard");
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);

        cluster.heal("a");
        cluster.settle();
        depart(cluster, "a", false);
        cluster.settle();
        assertThat(cluster.machine("a").answer("leave")).isEqualTo(new Response.Left());
    }

    @Test
    void aLeaveOutlastsAShortLossOfTheConnection() {
        var cluster = Cluster.running("a", "b");
        depart(cluster, "b", false);
        crash(cluster, "a");
        cluster.pass(3_000);

        cluster.heal("a");
        cluster.settle();

        assertThat(cluster.machine("b").answer("leave")).isEqualTo(new Response.Left());
    }

    /// c waits for a until a is absent. By then b has confirmed and crashed, and is still heard.
    @Test
    void aLeaveIsNotAnnouncedOnTheReportOfACrashedMember() {
        var cluster = Cluster.running("a", "b", "c");
        var c = cluster.machine("c");
        crash(cluster, "a");
        depart(cluster, "c", false);
        for (var i = 0; i < 30; i++) {
            cluster.pass(100);
        }

        crash(cluster, "b");
        cluster.settle();

        assertThat(membership(c).remains(c.id)).isTrue();
        assertThat(refusal(c.answer("leave"))).contains("stays");
        assertThat(c.update(increment(1))).isInstanceOf(Response.Updated.class);
    }
}
