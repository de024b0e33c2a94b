package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.Membership;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Replicas found a cluster, converge, and answer requests in causal order.
class ReplicaTest extends ReplicaScenario {

    @Test
    void threeFreshReplicasFoundOneClusterByThemselves() {
        var cluster = Cluster.running("a", "b", "c");
        assertThat(cluster.machine("c").view.membership().members())
                .containsExactly(
                        new ReplicaId("a", 1), new ReplicaId("b", 2), new ReplicaId("c", 3));
        assertThat(clocks(cluster)).hasSize(1);
    }

    @Test
    void aReplicaWithoutPeersFoundsAtOnce() {
        var cluster = new Cluster("alone");
        cluster.machine("alone").step();
        assertThat(cluster.machine("alone").update(increment(1)))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void noReplicaFoundsWhileAPeerIsSilent() {
        var cluster = new Cluster("a", "b", "c");
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        cluster.settle();
        assertThat(cluster.machine("a").view.membership()).isEqualTo(Membership.NONE);
        assertThat(cluster.machine("a").notes).contains("waiting to hear from c");
        assertThat(cluster.machine("a").update(increment(1))).isInstanceOf(Response.Loading.class);
    }

    @Test
    void theOperatorCanStateThatNoOtherNodeHasData() {
        var cluster = new Cluster("a", "b");
        cluster.cut("a", "b");
        cluster.settle();
        cluster.machine("b").step(new Input.FoundCluster());
        cluster.settle();
        assertThat(cluster.machine("b").update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.cut.clear();
        cluster.settle();
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void concurrentUpdatesConverge() {
        var cluster = Cluster.running("a", "b", "c");
        for (var machine : cluster.machines.values()) {
            assertThat(machine.update(increment(5), add(machine.id.name())))
                    .isInstanceOf(Response.Updated.class);
        }
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.value(COUNTER)).isEqualTo(15L);
            assertThat(machine.value(SET)).hasToString("[a, b, c]");
        }
        assertThat(clocks(cluster)).hasSize(1);
    }

    @Test
    void anUpdateOfSeveralObjectsIsSeenWholeOrNotAtAll() {
        var cluster = Cluster.running("a", "b");
        for (var i = 0; i < 20; i++) {
            cluster.machine("a").update(increment(1), add("element " + i));
        }
        cluster.settle();
        for (var view : cluster.machine("b").published) {
            var elements = ((Set<?>) view.read(SET).value()).size();
            assertThat(view.read(COUNTER).value()).isEqualTo((long) elements);
        }
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(20L);
    }

    @Test
    void oneRefusedOperationAndNoneOfThemHappens() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(assign("text"));
        var log = a.log.size();
        assertThat(a.update(increment(1), incrementString(), add("x")))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).contains("string", "not an integer"));
        assertThat(a.value(COUNTER)).isEqualTo(0L);
        assertThat(a.log).hasSize(log);
        assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void operationsOfOneUpdateHappenFromLeftToRight() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("a").update(assign("41"), incrementString());
        cluster.settle();
        assertThat(cluster.machine("b").value(STRING)).isEqualTo(Bytes.of("42"));
    }

    @Test
    void updatesTravelThroughAThirdReplica() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "c");
        cluster.machine("a").update(increment(1));
        cluster.machine("c").update(increment(2));
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(3L);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(3L);
    }

    /// b has seen more of a than c has when a disappears: b's own news depends on what c lacks.
    @Test
    void aPartialPartitionDoesNotStallTheConnected() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "c");
        cluster.machine("a").update(increment(1));
        cluster.deliverAll();
        cluster.cut("a", "b");
        cluster.machine("b").update(increment(10));
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(11L);
    }

    @Test
    void bothSidesOfAPartitionGoOnAndComeTogether() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        for (var i = 0; i < 300; i++) {
            assertThat(cluster.machine("a").update(increment(1), add("a" + i)))
                    .isInstanceOf(Response.Updated.class);
            cluster.machine("b").update(increment(1), add("b" + i));
        }
        cluster.settle();
        cluster.cut.clear();
        cluster.settle();
        assertThat(cluster.machines.values())
                .extracting(machine -> machine.value(COUNTER))
                .containsOnly(600L);
        assertThat(clocks(cluster)).hasSize(1);
    }

    @Test
    void aRequestThatWaitsForItsClockDelaysNoOther() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        cluster.cut("a", "b");
        var seen = clockOf(a.update(add("mine")));
        b.step(new Input.Await(new Asked("wait"), seen, cluster.now.plusSeconds(60)));
        assertThat(b.answer("wait")).isSameAs(Cluster.NOT_YET);
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.cut.clear();
        cluster.settle();
        assertThat(b.answer("wait"))
                .isInstanceOfSatisfying(
                        Response.Covered.class,
                        covered -> assertThat(covered.view().clock().covers(seen)).isTrue());
    }

    @Test
    void aConcurrentClockIsNotSatisfied() {
        var cluster = Cluster.running("a", "b");
        cluster.cut("a", "b");
        var ofA = clockOf(cluster.machine("a").update(increment(1)));
        var b = cluster.machine("b");
        for (var i = 0; i < 5; i++) {
            b.update(increment(1));
        }
        b.step(new Input.Await(new Asked("wait"), ofA, cluster.now.plusSeconds(2)));
        cluster.settle();
        assertThat(b.answer("wait"))
                .isInstanceOfSatisfying(
                        Response.Late.class,
                        late -> assertThat(late.lacking()).isEqualTo(b.view.clock().lacking(ofA)));
    }

    @Test
    void anUpdateOnAClockHappensAfterWhatTheClockCovers() {
        var cluster = Cluster.running("a", "b");
        cluster.cut("a", "b");
        var seen = clockOf(cluster.machine("a").update(assign("41")));
        var b = cluster.machine("b");
        b.step(
                new Input.Update(
                        new Asked("late"),
                        seen,
                        cluster.now.plusSeconds(60),
                        Change.all(List.of(incrementString()))));
        cluster.cut.clear();
        cluster.settle();
        assertThat(b.answer("late")).isInstanceOf(Response.Updated.class);
        assertThat(b.value(STRING)).isEqualTo(Bytes.of("42"));
    }

    @Test
    void aClockWithEventsThisReplicaNeverGaveOutIsRefusedAtOnce() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        assertThat(
                        a.update(
                                VectorClock.EMPTY.with(a.id, 1_000_000),
                                Change.all(List.of(increment(1)))))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused ->
                                assertThat(refused.why())
                                        .contains("a#1:1000000", "given out only"));
        assertThat(a.view.clock().get(a.id)).isLessThan(1_000);
    }

    @Test
    void aFloodOfLostMessagesIsMadeGood() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        cluster.cut("a", "b");
        a.update(increment(1));
        cluster.deliverAll();
        cluster.cut.clear();
        a.update(increment(10));
        cluster.settle();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(11L);
    }

    @Test
    void requestsBeyondTheirLimitAreToldSo() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var future = VectorClock.EMPTY.with(new ReplicaId("b", 2), 1_000_000);
        for (var i = 0; i < 10_001; i++) {
            a.step(new Input.Await(new Asked("wait " + i), future, cluster.now.plusSeconds(60)));
        }
        assertThat(a.answer("wait 10000"))
                .isInstanceOfSatisfying(
                        Response.Busy.class,
                        busy -> assertThat(busy.limit()).isEqualTo("limit.waiting-requests"));
        assertThat(a.answer("wait 9999")).isSameAs(Cluster.NOT_YET);
    }
}
