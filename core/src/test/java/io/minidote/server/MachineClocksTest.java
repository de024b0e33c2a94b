package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.ClockComparison;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.time.MachineClocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Clocks that are wrong, and are corrected.
class MachineClocksTest {

    private static final Bytes BUCKET = Bytes.of("b");
    private static final Bytes KEY = Bytes.of("k");

    private static final Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            REGISTER = new Key<>(BUCKET, KEY, LastWriterWinsRegister.TYPE);

    private static final Key<Expiry, Expiry.Operation, Expiry.Operation> EXPIRY =
            new Key<>(BUCKET, KEY, Expiry.TYPE);

    private static Change<?, ?, ?> assign(String value) {
        return new Change<>(REGISTER, new LastWriterWinsRegister.Operation.Assign(Bytes.of(value)));
    }

    /// Assigns a value that lives for some seconds by the time that this replica goes by.
    private static void assignFor(int seconds, Machine at) {
        at.update(
                VectorClock.EMPTY,
                writing -> {
                    var until = writing.time().millis() + seconds * 1_000L;
                    return Change.all(
                                    List.of(
                                            assign("on"),
                                            new Change<>(
                                                    EXPIRY, new Expiry.Operation.ExpireAt(until))))
                            .on(writing);
                });
    }

    private static void pass(Cluster cluster, int seconds) {
        for (var i = 0; i < 10 * seconds; i++) {
            cluster.pass(100);
        }
    }

    private static boolean isThere(Machine at) {
        return !at.view.types(BUCKET, KEY).isEmpty();
    }

    private static Duration aheadOf(Cluster cluster, Machine at) {
        return Duration.between(cluster.now, at.view.time().instant());
    }

    @Test
    void clockThatWasAheadLeavesNothingBehind() {
        var cluster = new Cluster("a");
        var a = cluster.machine("a");
        a.ahead = Duration.ofSeconds(40);
        cluster.settle();
        a.update(assign("early"));
        a.ahead = Duration.ZERO;
        pass(cluster, 2);
        var due = cluster.now.plusSeconds(20).toEpochMilli();
        a.update(assign("on"), new Change<>(EXPIRY, new Expiry.Operation.ExpireAt(due)));
        assertThat(isThere(a)).isTrue();
        assertThat(aheadOf(cluster, a)).isLessThan(Duration.ofSeconds(1));
        pass(cluster, 20);
        assertThat(isThere(a)).isFalse();
    }

    @Test
    void laterWriteWinsOverOneOfANodeWhoseClockWasAhead() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.ahead = Duration.ofSeconds(40);
        cluster.settle();
        a.update(assign("early"));
        a.ahead = Duration.ZERO;
        cluster.settle();
        pass(cluster, 10);
        cluster.cut("a", "b");
        a.update(assign("older"));
        a.update(new Change<>(EXPIRY, new Expiry.Operation.Persist()));
        pass(cluster, 1);
        cluster.machine("b").update(assign("newer"));
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(a.value(REGISTER)).isEqualTo(Bytes.of("newer"));
        assertThat(cluster.machine("b").value(REGISTER)).isEqualTo(Bytes.of("newer"));
    }

    @Test
    void lifeIsEquallyLongAtEveryReplicaWhicheverClockIsWrong() {
        for (var names : new String[][] {{"a", "b"}, {"a", "b", "c"}}) {
            for (var wrong : new int[] {600, -600}) {
                var cluster = Cluster.running(names);
                cluster.machine("b").ahead = Duration.ofSeconds(wrong);
                pass(cluster, 12);
                for (var name : names) {
                    assignFor(5, cluster.machine(name));
                    pass(cluster, 3);
                    assertThat(cluster.machines.values())
                            .as("at %s", name)
                            .allMatch(MachineClocksTest::isThere);
                    pass(cluster, 3);
                    assertThat(cluster.machines.values())
                            .as("at %s", name)
                            .noneMatch(MachineClocksTest::isThere);
                }
            }
        }
    }

    @Test
    void majorityShowsWhichClockIsWrong() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.machine("b").ahead = Duration.ofSeconds(600);
        pass(cluster, 12);
        for (var machine : cluster.machines.values()) {
            assertThat(clocks(machine).trouble()).contains("the clock of b#2 is 600 s ahead");
            assertThat(clocks(machine).isWrong(cluster.machine("b").id)).isTrue();
        }
        cluster.machine("b").ahead = Duration.ZERO;
        pass(cluster, 12);
        assertThat(clocks(cluster.machine("a")).trouble()).isEmpty();
    }

    @Test
    void twoClocksThatDifferAreBothNamed() {
        var cluster = Cluster.running("a", "b");
        cluster.machine("b").ahead = Duration.ofSeconds(600);
        pass(cluster, 12);
        assertThat(clocks(cluster.machine("a")).trouble())
                .contains(
                        "the clocks of a#1 and b#2 differ by 600 s, and no majority shows which is"
                                + " right");
    }

    private static ClockComparison clocks(Machine at) {
        return at.ask(Input.Inspect::new) instanceof Response.Inspected(var status)
                ? status.clocks()
                : ClockComparison.NONE;
    }

    @Test
    void machineThatSleptGoesByItsOwnClockAgain() {
        var cluster = Cluster.running("a", "b");
        pass(cluster, 2);
        cluster.isolate("a");
        cluster.machine("a").step(new Input.Slept(Duration.ofHours(1)));
        cluster.machine("a").ahead = Duration.ofHours(1);
        pass(cluster, 12);
        cluster.machine("a").update(assign("awake"));
        assertThat(aheadOf(cluster, cluster.machine("a"))).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void clockThatIsBehindIsShownAlsoAfterARestart() {
        var cluster = Cluster.running("a", "b", "c");
        var b = cluster.machine("b");
        b.ahead = Duration.ofSeconds(-30);
        cluster.machine("a").restart();
        pass(cluster, 7);
        for (var machine : cluster.machines.values()) {
            assertThat(clocks(machine).ahead()).containsEntry(b.id, b.ahead);
        }
    }

    @Test
    void reportsThatWaitedForARestartCauseNoWarning() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var waiting = reportsDuringAbsence(cluster, "a");
        a.restart();
        for (var report : waiting) {
            a.step(report);
            cluster.pass(50);
            assertThat(clocks(a).ahead().values()).noneMatch(MachineClocks::isFar);
        }
        cluster.heal("a");
        pass(cluster, 2);
        assertThat(clocks(a).ahead().values()).hasSize(3).noneMatch(MachineClocks::isFar);
    }

    @Test
    void reportsThatWaitedDuringACutDoNotSetTheTimeBack() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        for (var report : reportsDuringAbsence(cluster, "a")) {
            a.step(report);
            assertThat(clocks(a).trouble()).isEmpty();
            assertThat(a.replica.correction()).isZero();
        }
    }

    /// Isolates a replica for 90 s, and returns the first reports that a link would queue for it.
    private static List<Input> reportsDuringAbsence(Cluster cluster, String name) {
        var reports = new ArrayList<Input>();
        for (var machine : cluster.machines.values()) {
            machine.onAction =
                    action -> {
                        if (action instanceof Action.Send(var to, var envelope)
                                && to.equals(name)
                                && envelope.message() instanceof PeerMessage.TimeOfDay) {
                            reports.add(new Input.Received(envelope));
                        }
                    };
        }
        cluster.isolate(name);
        pass(cluster, 90);
        return List.copyOf(reports.subList(0, 100));
    }
}
