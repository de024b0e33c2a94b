package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Stability;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members that reach only a hub, and visit it in turns.
class VisitsTest extends RemovalScenario {

    private final Cluster cluster = new Cluster("a", "b", "c", "d");
    private Machine hub = cluster.machine("b");

    private void begin() {
        cluster.machines.values().forEach(Machine::restart);
        cluster.settle();
        visit(1);
    }

    private void visit(int seconds, String... present) {
        cluster.machines.keySet().forEach(cluster::isolate);
        for (var name : present) {
            cluster.heal(hub.id.name(), name);
            cluster.introduce(hub.id.name(), name);
        }
        for (var i = 0; i < 4 * seconds; i++) {
            cluster.pass(250);
        }
    }

    private long stores(Machine machine) {
        return machine.wanted.stream().filter(Action.StoreReports.class::isInstance).count();
    }

    /// The lowest name retires, so each place of the hub in the order is another case.
    @ParameterizedTest
    @ValueSource(strings = {"abcd", "bacd", "dabc", "bcda"})
    void removalsEndAlthoughAMemberIsReplacedBeforeEachVisit(String roles) {
        hub = cluster.machine(roles.substring(0, 1));
        var spare = roles.substring(3);
        begin();
        var clocks = new ArrayList<VectorClock>();
        for (var turn = 0; turn < 8; turn++) {
            var visitor = roles.substring(1 + turn % 2, 2 + turn % 2);
            hub.update(increment(1));
            clocks.add(hub.view.clock());
            cluster.wipe(spare, 100 + turn);
            visit(6, visitor, spare);
            assertThat(membership(hub).leaving()).hasSizeLessThanOrEqualTo(2);
            if (turn >= 3) {
                for (var name : List.of(hub.id.name(), visitor, spare)) {
                    var stable = status(cluster.machine(name)).stable();
                    assertThat(stable.covers(clocks.get(turn - 3))).as(name).isTrue();
                }
            }
            visit(3);
            hub.restart();
        }
        assertThat(cluster.machines.values()).noneMatch(machine -> machine.startOver);
    }

    /// a gets an update of d from c, but not the update of b that it depends on. Then c is lost.
    @Test
    void aReportDropsTheWaitingFramesOfEarlierLeavers() {
        var a = cluster.machine("a");
        var d = cluster.machine("d");
        cluster.settle();
        cluster.cutOff("a");
        cluster.machine("b").update(increment(1));
        cluster.settle();
        cluster.cut("b", "d");
        cluster.cut("b", "c");
        d.update(increment(10));
        cluster.settle();
        cluster.isolate("d");
        forceOut(a, "d");
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.Updates updates
                                        && !updates.origin().equals(d.id)
                                ? List.of()
                                : List.of(message);
        cluster.heal("a", "c");
        cluster.settle();
        assertThat(status(a).waitingTransactions()).isPositive();

        cluster.cutOff("c");
        forceOut(a, "c");
        cluster.fate = List::of;
        assertThat(status(a).waitingTransactions()).isZero();
        cluster.heal("a", "b");
        assertGoesOnWithout(cluster, C, d.id);
        assertThat(a.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void twoRoundsOfShortVisitsMakeAnUpdateStableEverywhereDespiteRestarts() {
        begin();
        hub.update(increment(1));
        var clock = hub.view.clock();
        for (var round = 0; round < 2; round++) {
            for (var name : List.of("a", "c", "d")) {
                hub.restart();
                cluster.machine(name).restart();
                visit(3, name);
                assertThat(status(cluster.machine(name)).stable().covers(clock))
                        .as("%s in round %d", name, round)
                        .isEqualTo(round == 1 || name.equals("d"));
            }
        }
    }

    @Test
    void aStoredReportBeyondTheLogNeverCounts() {
        begin();
        var ahead = hub.view.clock().with(hub.id, hub.view.clock().get(hub.id) + 1);
        hub.reports = new TreeMap<>();
        for (var machine : cluster.machines.values()) {
            hub.reports.put(machine.id, new Stability.Report(ahead, ahead, HybridTime.ZERO));
        }
        hub.restart();
        hub.update(increment(1));
        visit(1);
        assertThat(hub.view.clock().covers(ahead)).isTrue();
        assertThat(status(hub).stable().covers(ahead)).isFalse();
    }

    @Test
    void aSuccessorOnTheSameDataCountsTheReportOfItsPredecessor() {
        cluster.settle();
        hub.update(increment(1));
        cluster.settle();
        var clock = hub.view.clock();
        hub.step(new Input.Drain(new Cluster.Asked("stop"), Instant.MAX));
        cluster.isolate("b");
        hub.restartAs(new ReplicaId("b", 22));
        assertThat(status(hub).stable()).isEqualTo(clock);
    }

    @Test
    void aSteadyClusterStoresOnceAMinuteAndAnIdleOneNever() {
        cluster.settle();
        var counts = new ArrayList<Long>();
        for (var second = 0; second < 300; second++) {
            if (second % 60 == 0) {
                counts.add(stores(hub));
            }
            if (second < 120) {
                hub.update(increment(1));
            }
            cluster.pass(1_000);
        }
        assertThat(counts.get(2) - counts.get(1)).isOne();
        assertThat(stores(hub)).isEqualTo(counts.get(4));
    }

    @Test
    void aPeerIsAskedSeldomAboutMembersThatItDoesNotHear() {
        begin();
        visit(10, "a");
        var asked = new ArrayList<Cluster.Message>();
        cluster.fate =
                message -> {
                    if (message.from().equals("a")
                            && message.content() instanceof PeerMessage.AskToRelay) {
                        asked.add(message);
                    }
                    return List.of(message);
                };
        visit(30, "a");
        assertThat(asked).hasSizeBetween(2, 3);
    }
}
