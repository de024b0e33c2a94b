package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import io.minidote.state.Digest;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica continues after a restart, and is a new one where its disk has lost anything.
class RestartedReplicaTest extends ReplicaScenario {

    @Test
    void nothingLeavesBeforeItIsOnDisk() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.holdDisk = true;
        assertThat(a.update(increment(7))).isSameAs(Cluster.NOT_YET);
        cluster.settle();
        assertThat(a.value(COUNTER)).isEqualTo(0L);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(0L);
        a.holdDisk = false;
        a.persist();
        assertThat(a.value(COUNTER)).isEqualTo(7L);
        cluster.settle();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(7L);
    }

    @Test
    void whatWasNotPersistedIsGoneEverywhereAndItsDotsAreGivenOutOnce() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(1));
        a.holdDisk = true;
        a.update(increment(100));
        a.restart();
        a.holdDisk = false;
        a.update(increment(10));
        cluster.settle();
        assertThat(a.value(COUNTER)).isEqualTo(11L);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(11L);
        assertThat(clocks(cluster)).hasSize(1);
    }

    @Test
    void replayGivesTheSameStateAsBefore() {
        var cluster = Cluster.running("a", "b", "c");
        for (var machine : cluster.machines.values()) {
            machine.update(increment(3), add("of " + machine.id.name()), assign("1"));
            machine.update(incrementString());
        }
        cluster.settle();
        var b = cluster.machine("b");
        var before = Digest.of(b.view, b.view.clock());
        b.restart();
        assertThat(Digest.of(b.view, b.view.clock())).isEqualTo(before);
        assertThat(Digest.of(cluster.machine("a").view, b.view.clock())).isEqualTo(before);
    }

    @Test
    void aSnapshotAndTheRestOfTheLogGiveTheSameStateAsTheWholeLog() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(3), add("x"));
        a.step(new Input.Capture());
        assertThat(a.saved.appends()).isEqualTo(a.log.size());
        a.update(increment(4), add("y"));
        cluster.settle();
        var before = a.view;
        a.restart();
        assertThat(a.view.clock()).isEqualTo(before.clock());
        assertThat(a.value(COUNTER)).isEqualTo(7L);
        assertThat(Digest.of(a.view, a.view.clock())).isEqualTo(Digest.of(before, before.clock()));
    }

    @Test
    void remoteEffectsSurviveARestartOfTheirReceiver() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("a").update(increment(9));
        cluster.settle();
        cluster.cut("a", "b");
        cluster.machine("b").restart();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(9L);
    }

    @Test
    void aWipedReplicaIsANewOneAndServesOnlyWhenItHasEverything() {
        var cluster = Cluster.running("a", "b", "c");
        for (var i = 0; i < 250; i++) {
            cluster.machine("b").update(increment(1));
        }
        cluster.settle();
        cluster.wipe("b", 77);
        var b = cluster.machine("b");
        for (var i = 0; i < 100; i++) {
            cluster.pass(100);
            if (b.update(VectorClock.EMPTY, _ -> new Intent.Outcome.Done("served"))
                    instanceof Response.Updated) {
                assertThat(b.value(COUNTER)).isEqualTo(250L);
            }
        }
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(251L);
        assertThat(cluster.machine("a").view.membership().members())
                .contains(new ReplicaId("b", 77))
                .doesNotContain(new ReplicaId("b", 2));
    }

    @Test
    void aReplicaSetBackByItsDiskNeverGivesOutADotAgain() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(1));
        var old = List.copyOf(a.log);
        a.update(increment(10));
        cluster.settle();
        a.log.clear();
        a.log.addAll(old);
        a.synced = old.size();
        a.restart();
        cluster.settle();
        assertThat(a.renew).isTrue();
        assertThat(a.update(increment(100))).isInstanceOf(Response.Loading.class);
        a.restartAs(new ReplicaId("a", 99));
        cluster.settle();
        a.update(increment(100));
        cluster.settle();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(111L);
        assertThat(a.value(COUNTER)).isEqualTo(111L);
    }

    @Test
    void whenAllLoseTheirLastWordsTheLowestNameGoesOn() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("b").update(increment(5));
        cluster.settle();
        var incarnation = 100;
        for (var machine : cluster.machines.values()) {
            machine.restartAs(new ReplicaId(machine.id.name(), incarnation++));
        }
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.update(increment(1))).isInstanceOf(Response.Updated.class);
        }
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(8L);
    }

    /// a has lost its disk, b the end of its log. a is the lowest name and as good as new: were it
    /// to found, b's data would be in a cluster without members.
    @Test
    void noReplicaFoundsBesideOneWithData() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("b").update(increment(5));
        cluster.settle();
        cluster.wipe("a", 50);
        cluster.machine("b").restartAs(new ReplicaId("b", 60));
        cluster.settle();
        assertThat(cluster.machine("a").update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(6L);
        assertThat(cluster.machine("a").view.membership())
                .isEqualTo(cluster.machine("b").view.membership());
    }

    @Test
    void aReplicaThatLostTheJoinsOfOthersDoesNotGoOnAlone() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("b").update(increment(5));
        cluster.settle();
        var a = cluster.machine("a");
        a.log.subList(1, a.log.size()).clear();
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        a.restartAs(new ReplicaId("a", 60));
        cluster.settle();
        assertThat(a.update(increment(1))).isInstanceOf(Response.Loading.class);
        cluster.cut.clear();
        cluster.settle();
        assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(a.value(COUNTER)).isEqualTo(6L);
    }

    @Test
    void noDotIsGivenOutOnceItIsKnownThatItWasGivenOutBefore() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        cluster.cut("a", "b");
        var b = cluster.machine("b");
        var later = clockOf(b.update(increment(1)));
        var news = b.log.getLast();
        a.step(
                new Input.Update(
                        new Asked("waits"),
                        later,
                        cluster.now.plusSeconds(60),
                        Change.all(List.of(increment(1)))));
        var log = a.log.size();
        var future = a.view.clock().with(a.id, 50);
        a.step(
                new Input.Received(
                        new Envelope(
                                b.id,
                                0xC1,
                                new PeerMessage.Delivered(
                                        future,
                                        future,
                                        VectorClock.EMPTY,
                                        HybridTime.ZERO,
                                        Collections.emptySortedSet()))),
                new Input.Received(
                        new Envelope(
                                b.id, 0xC1, new PeerMessage.Updates(b.id, List.of(news), false))));
        assertThat(a.renew).isTrue();
        assertThat(a.log.subList(log, a.log.size())).containsExactly(news);
        assertThat(a.answer("waits")).isSameAs(Cluster.NOT_YET);
    }

    @Test
    void aClusterWithoutCompleteMembersIsNotWaitedForForEver() {
        var cluster = new Cluster("a", "b");
        cluster.machine("b")
                .step(
                        new Input.Received(
                                new Envelope(
                                        new ReplicaId("a", 77),
                                        0xAAA,
                                        new PeerMessage.Hello(
                                                PeerMessage.Phase.COMPLETE,
                                                List.of("a", "b"),
                                                VectorClock.EMPTY))));
        cluster.settle();
        assertThat(cluster.machine("b").update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(cluster.machine("b").view.membership().cluster()).isEqualTo(0xC1);
    }

    @Test
    void aSecondFoundingMeansNothing() {
        var founded = Membership.NONE.founded(1, new ReplicaId("a", 1));
        assertThat(founded.founded(2, new ReplicaId("b", 2))).isEqualTo(founded);
    }
}
