package io.minidote.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.state.Digest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three hubs with up to 97 edges. With `minidote.long` the runs are longer, and print figures.
@Tag("slow")
class ManyEdgesTest {
    private static final boolean IS_LONG = Boolean.getBoolean("minidote.long");
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DAY = Duration.ofDays(1);

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> SALES =
            new Key<>(Bytes.of("0"), Bytes.of("sales"), StringValue.TYPE);
    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> OPEN =
            new Key<>(Bytes.of("0"), Bytes.of("open"), AddWinsSet.TYPE);
    private static final Change<?, ?, ?> SALE =
            new Change<>(SALES, new StringValue.Operation.Increment(1));
    private static final Change<?, ?, ?> ORDER =
            new Change<>(
                    new Key<>(Bytes.of("0"), Bytes.of("orders"), StringValue.TYPE),
                    new StringValue.Operation.Increment(1));

    private long sales;

    /// Each edge visits any hub once a day, and sells in between. One never returns. Greetings are
    /// two minutes apart, or the idle hubs would take most of the time. The short form has two
    /// days.
    @Test
    void ninetySevenEdgesVisitForAMonth() {
        var days = IS_LONG ? 30 : 1;
        var greeting = Duration.ofMinutes(2);
        var fleet = new Fleet(greeting, DAY.multipliedBy(days).plusHours(IS_LONG ? 0 : 12));
        for (var i = 0; i < 97; i++) {
            fleet.enrol().disconnect();
        }
        var lost = fleet.edges.getFirst();
        var present = new ArrayList<>(fleet.edges.subList(1, 97));
        for (var day = 0; day <= days; day++) {
            for (var edge : present) {
                sell(edge, day);
                sell(fleet.chance.pick(fleet.hubs), day);
                visit(fleet, edge, DAY.dividedBy(present.size()), greeting);
            }
        }

        present.forEach(edge -> edge.connect(fleet.chance.pick(fleet.hubs)));
        present.addAll(fleet.hubs);
        var hub = fleet.hubs.getFirst();
        fleet.pass(greeting.multipliedBy(5));
        fleet.await(
                "stability",
                () -> present.stream().allMatch(it -> it.stable().equals(hub.published.clock())));
        assertThat(hub.published.membership().retired()).containsOnlyKeys(lost.self);
        assertThat(hub.published.read(SALES).value()).hasToString(sales + "");
        assertThat(hub.published.read(OPEN).size()).isEqualTo(present.size());
        var clock = hub.published.clock();
        assertThat(present.stream().map(it -> Digest.of(it.published, clock)).distinct())
                .hasSize(1);
    }

    private void sell(Fleet.Node node, int day) {
        sales++;
        var name = node.self.name() + " ";
        node.update(
                SALE,
                new Change<>(OPEN, new AddWinsSet.Operation.Add(List.of(Bytes.of(name + day)))),
                new Change<>(
                        OPEN,
                        new AddWinsSet.Operation.Remove(List.of(Bytes.of(name + (day - 1))))));
    }

    /// The edge must have exchanged all updates within two greetings.
    private static void visit(Fleet fleet, Fleet.Node edge, Duration slot, Duration greeting) {
        fleet.pass(slot.minus(greeting.multipliedBy(2)));
        var hub = fleet.chance.pick(fleet.hubs);
        var both = hub.published.clock().join(edge.published.clock());
        edge.connect(hub);
        fleet.pass(greeting.multipliedBy(2));
        edge.disconnect();
        assertThat(edge.published.clock().covers(both)).as("%s has %s", edge.self, both).isTrue();
        assertThat(fleet.hubs).allMatch(it -> it.published.clock().covers(both));
    }

    /// The hubs' own work is that of a cluster with one edge. Processor time is only printed.
    @Test
    void anIdleEdgeCostsTheSameAmongTenAndAmongNinety() {
        var seconds = 25 * (IS_LONG ? 100 : 2);
        var fleet = new Fleet(SECOND, DAY);
        if (IS_LONG) {
            var _ = idleWork(new Fleet(SECOND, DAY), 30, seconds); // for the compiler
        }
        var one = idleWork(fleet, 1, seconds);
        var ten = idleWork(fleet, 10, seconds).since(one);
        var ninety = idleWork(fleet, 90, seconds).since(one);
        print("10 idle edges, each further one", ten, 9.0 * seconds);
        print("90 idle edges, each further one", ninety, 89.0 * seconds);

        assertThat(ninety.uplinkBytes()).isPositive().isLessThan(5L * 89 * seconds);
        assertThat((ninety.uplinkBytes() + ninety.hubBytes()) / 89.0)
                .isLessThan(1.5 * (ten.uplinkBytes() + ten.hubBytes()) / 9);
        assertThat(ninety.allocated() / 89.0).isLessThan(1.5 * ten.allocated() / 9);
    }

    private Fleet.Work idleWork(Fleet fleet, int edges, int seconds) {
        while (fleet.edges.size() < edges) {
            fleet.enrol();
        }
        fleet.edges.forEach(edge -> edge.update(SALE));
        fleet.pass(SECOND.multipliedBy(15));
        return measure(fleet, () -> fleet.pass(SECOND.multipliedBy(seconds)));
    }

    @Test
    void absentEdgesAddLittleToTheWritesOfHubs() {
        var writes = IS_LONG ? 200_000 : 2_000;
        var fleet = new Fleet(SECOND, DAY);
        var without = workOfWrites(fleet, SALE, writes);
        addAbsentEdges(fleet, 1);
        var withOne = workOfWrites(fleet, SALE, writes);
        addAbsentEdges(fleet, 29);
        var with = workOfWrites(fleet, SALE, writes);
        var apart = workOfWrites(fleet, ORDER, writes);
        print("a write without edges", without, writes);
        print("a write with 1 absent edge", withOne, writes);
        print("a write with 30 absent edges", with, writes);
        print("the same to a counter that no edge has changed", apart, writes);

        assertThat(with.uplinkBytes()).isZero();
        assertThat((double) with.hubBytes()).isLessThan(1.2 * without.hubBytes());
        assertThat((double) with.allocated()).isLessThan(1.5 * without.allocated());
    }

    private static void addAbsentEdges(Fleet fleet, int edges) {
        for (var i = 0; i < edges; i++) {
            fleet.enrol().update(SALE);
            fleet.pass(SECOND);
        }
        fleet.edges.forEach(Fleet.Node::disconnect);
        fleet.pass(SECOND.multipliedBy(10));
    }

    private static Fleet.Work workOfWrites(Fleet fleet, Change<?, ?, ?> change, int writes) {
        Runnable work =
                () -> {
                    for (var i = 0; i < writes; i++) {
                        fleet.hubs.getFirst().update(change);
                        fleet.pass(Duration.ofNanos(200_000));
                    }
                };
        work.run(); // for the compiler
        return measure(fleet, work);
    }

    private static Fleet.Work measure(Fleet fleet, Runnable work) {
        var before = fleet.work();
        fleet.measuresTime = true;
        work.run();
        fleet.measuresTime = false;
        return fleet.work().since(before);
    }

    private static void print(String what, Fleet.Work work, double units) {
        if (IS_LONG) {
            System.out.printf(
                    "%s: %.1f B on uplinks, %.1f B between hubs, %.1f us, %.0f B allocated%n",
                    what,
                    work.uplinkBytes() / units,
                    work.hubBytes() / units,
                    work.nanos() / units / 1_000,
                    work.allocated() / units);
        }
    }
}
