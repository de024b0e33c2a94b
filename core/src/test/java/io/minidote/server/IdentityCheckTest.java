package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.integrity.IdentityCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityCheckTest {

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(Bytes.of("b"), Bytes.of("set"), AddWinsSet.TYPE);

    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private Cluster cluster;
    private Cluster.Machine a;

    @BeforeEach
    void setUp() {
        cluster = Cluster.running("a", "b", "c");
        a = cluster.machine("a");
    }

    private static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    private void restartAndCheck() {
        a.restart();
        a.step(new Input.CheckIdentity(PATIENCE));
    }

    @Test
    void aHeldWriteIsRefusedAtItsDeadlineBehindOneWithALaterDeadline() {
        cluster.cutOff("a");
        restartAndCheck();
        assertThat(a.update(add("patient"))).isEqualTo(Cluster.NOT_YET);
        a.step(
                new Input.Update(
                        new Cluster.Asked("hasty"),
                        VectorClock.EMPTY,
                        cluster.now.plusMillis(100),
                        Change.all(List.of(add("hasty")))));

        cluster.pass(200);

        assertThat(a.answer("hasty"))
                .isInstanceOf(Response.Loading.class)
                .isNotEqualTo(Cluster.NOT_YET);
        cluster.settle();
        assertThat(a.view.read(SET).value()).containsExactly(Bytes.of("patient"));
    }

    @Test
    void aRestoredDiskIsNoticedBeforeTheFirstWrite() {
        a.update(add("on the disk"));
        cluster.settle();
        a.update(add("lost"));
        cluster.settle();
        a.log.removeLast();
        a.synced--;
        restartAndCheck();
        assertThat(a.update(add("too early"))).isEqualTo(Cluster.NOT_YET);
        cluster.settle();
        assertThat(a.renew).isTrue();
    }

    /// That state has the updates that the disk lacks, so it would hide them from the comparison.
    @Test
    void aRestoredDiskIsNoticedAlthoughAStateArrivesBeforeTheComparison() {
        restartAndSettle();
        var disk = List.copyOf(a.log);
        a.update(add("lost"));
        cluster.machine("b").update(add("pruned"));
        cluster.settle();
        cluster.machine("b").prune();
        cluster.machine("c").prune();
        cluster.settle();
        a.log.clear();
        a.log.addAll(disk);
        a.synced = disk.size();
        cluster.fate =
                it -> it.content() instanceof PeerMessage.RunsKnown ? List.of() : List.of(it);
        a.restart();
        a.step(new Input.CheckIdentity(PATIENCE.multipliedBy(2)));
        for (var i = 0; i < 30; i++) {
            cluster.pass(100);
        }
        assertThat(a.replica.status().states().fetched()).isPositive();
        cluster.fate = List::of;
        cluster.settle();
        assertThat(a.renew).isTrue();
    }

    /// Lets a run after an ordinary restart, which the others hear of.
    private void restartAndSettle() {
        restartAndCheck();
        cluster.settle();
        assertThat(a.replica.serves()).isTrue();
    }

    /// a's disk is copied. The original does some updates; then the copy starts, cut off from the
    /// others, and does some, too.
    private void goApart(int original, int copy) {
        restartAndSettle();
        a.update(add("common"));
        cluster.settle();
        var disk = List.copyOf(a.log);
        for (var i = 0; i < original; i++) {
            a.update(add("of the original " + i));
        }
        cluster.settle();
        a.log.clear();
        a.log.addAll(disk);
        a.synced = disk.size();
        cluster.isolate("a");
        restartAndCheck();
        run(PATIENCE);
        for (var i = 0; i < copy; i++) {
            assertThat(a.update(add("of the copy " + i))).isInstanceOf(Response.Updated.class);
        }
        cluster.deliverAll();
        cluster.cut.clear();
    }

    @Test
    void aCopyThatHasGoneOnAsFarAsItsOriginalIsNoticed() {
        for (var copy : List.of(1, 3, 9)) {
            setUp();
            goApart(4, copy);
            cluster.settle();
            assertThat(a.startOver).as(copy + " updates").isTrue();
            assertThat(cluster.machine("b").view.read(SET).value()).hasSize(5);
        }
    }

    @Test
    void aCopyThatHasGoneOnIsNoticedBeforeItWritesMore() {
        goApart(4, 9);
        restartAndCheck();
        assertThat(a.update(add("too early"))).isEqualTo(Cluster.NOT_YET);
        cluster.settle();
        assertThat(a.startOver).isTrue();
    }

    @Test
    void aCopyWhoseOriginalDidNothingMoreGoesOnInItsPlace() {
        goApart(0, 3);
        cluster.settle();
        assertThat(a.startOver || a.renew).isFalse();
        assertThat(cluster.machine("b").view.read(SET).value()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 16, 17, 60})
    void aCrashLoopWithoutALinkIsNoCopy(int starts) {
        restartAndSettle();
        a.update(add("common"));
        cluster.settle();
        crashLoop(starts);
        cluster.cut.clear();
        pass(15_000);
        assertThat(a.startOver || a.renew).isFalse();
        assertThat(cluster.machine("b").view.read(SET).value()).hasSize(1 + starts);
        assertThat(a.view.read(RunRecords.key(a.id)).size())
                .as("the records of runs, once they are stable")
                .isLessThanOrEqualTo(RunHistory.MOST);
    }

    @Test
    void aCopyIsNoticedAfterACrashLoop() {
        goApart(4, 1);
        crashLoop(40);
        cluster.cut.clear();
        cluster.settle();
        assertThat(a.startOver).isTrue();
    }

    private void crashLoop(int starts) {
        cluster.isolate("a");
        for (var i = 0; i < starts; i++) {
            restartAndCheck();
            run(PATIENCE);
            assertThat(a.update(add("start " + i))).isInstanceOf(Response.Updated.class);
        }
        cluster.deliverAll();
    }

    /// Rolls a's disk back behind an update of b that has become stable.
    private void rollBackAfterReceiving() {
        restartAndSettle();
        var disk = List.copyOf(a.log);
        cluster.machine("b").update(add("received"));
        pass(2_000);
        a.log.clear();
        a.log.addAll(disk);
        a.synced = disk.size();
    }

    @Test
    void aRolledBackDiskThatHadOnlyReceivedIsNoticedBeforeTheFirstWrite() {
        rollBackAfterReceiving();
        restartAndCheck();
        cluster.settle();
        assertThat(a.renew).isTrue();
        assertThat(a.startOver).isFalse();
    }

    @Test
    void aDiskFromTheFirstRunIsNoticedToo() {
        var disk = List.copyOf(a.log);
        cluster.machine("b").update(add("received"));
        pass(2_000);
        a.log.clear();
        a.log.addAll(disk);
        a.synced = disk.size();
        restartAndCheck();
        cluster.settle();
        assertThat(a.renew).isTrue();
        assertThat(a.startOver).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void itsWritesWithoutALinkAreAFork(int starts) {
        rollBackAfterReceiving();
        crashLoop(starts);
        cluster.cut.clear();
        cluster.settle();
        assertThat(a.startOver).isTrue();
        assertThat(cluster.machine("b").view.read(SET).value()).hasSize(1);
    }

    @Test
    void aMemberThatHasJoinedSinceTheCopyGetsNoUpdateOfIt() {
        restartAndSettle();
        var disk = List.copyOf(a.log);
        cluster.machine("b").update(add("received"));
        cluster.wipe("d", 4);
        cluster.introduce("a", "b", "c", "d");
        pass(4_000);
        a.log.clear();
        a.log.addAll(disk);
        a.synced = disk.size();
        crashLoop(1);
        cluster.heal("a", "d");
        cluster.introduce("a", "d");
        pass(9_000);
        assertThat(cluster.machine("d").view.read(SET).value()).hasSize(1);
        assertThat(a.startOver).isTrue();
    }

    /// a admits d, but d receives no state. The others don't reach d.
    private Cluster.Machine admitWithoutState() {
        restartAndSettle();
        a.update(add("one"));
        cluster.wipe("d", 4);
        cluster.isolate("d");
        cluster.heal("a", "d");
        cluster.fate =
                it -> it.content() instanceof PeerMessage.AskForState ? List.of() : List.of(it);
        cluster.introduce("a", "d");
        pass(1_000);
        var d = cluster.machine("d");
        assertThat(a.view.membership().contains(d.id)).isTrue();
        assertThat(d.view.clock().isEmpty()).isTrue();
        cluster.fate = List::of;
        return d;
    }

    @Test
    void aMemberWithoutDataGetsTheStateAfterALostConnection() {
        var d = admitWithoutState();
        a.step(new Input.Disconnected("d"), new Input.Connected("d"));
        pass(3_000);
        assertThat(d.view.read(SET).value()).hasSize(1);
    }

    @Test
    void aMemberWithoutDataGetsTheStateAfterARestartOfItsDonor() {
        var d = admitWithoutState();
        restartAndCheck();
        pass(4_000);
        assertThat(d.view.read(SET).value()).hasSize(1);
    }

    @Test
    void aMemberWithoutDataNeitherShortensTheCheckNorGetsTheStateDuringIt() {
        var d = admitWithoutState();
        cluster.isolate("a");
        restartAndCheck();
        pass(PATIENCE.toMillis() - 500);
        assertThat(a.replica.serves()).isFalse();
        assertThat(d.view.clock().isEmpty()).isTrue();
    }

    @Test
    void aMemberThatLacksTheJoinOfAReplicaGetsItsUpdates() {
        cluster.isolate("c");
        cluster.wipe("d", 4);
        cluster.cut("c", "d");
        cluster.introduce("a", "d");
        cluster.settle();
        var d = cluster.machine("d");
        d.restart();
        d.step(new Input.CheckIdentity(PATIENCE));
        cluster.settle();
        d.update(add("one"));
        cluster.heal("c", "d");
        cluster.introduce("c", "d");
        pass(4_000);
        assertThat(cluster.machine("c").view.read(SET).value()).hasSize(1);
    }

    private void pass(long millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            cluster.pass(100);
        }
    }

    @Test
    void aReplicaCanBeReadWhileTheOthersCompare() {
        a.update(add("one"));
        cluster.settle();
        restartAndCheck();
        assertThat(a.replica.isReadable()).isTrue();
        assertThat(a.update(add("two"))).isEqualTo(Cluster.NOT_YET);
        cluster.settle();
        assertThat(a.view.read(SET).value()).hasSize(2);
    }

    @Test
    void anOrdinaryRestartKeepsTheIdentityAndServesOnceTheOthersHaveGreeted() {
        a.update(add("one"));
        cluster.settle();
        restartAndCheck();
        assertThat(a.replica.serves()).isFalse();
        cluster.pass(1000);
        cluster.pass(1);
        assertThat(a.renew).isFalse();
        assertThat(a.update(add("two"))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aReplicaThatIsCutOffWaitsNoLongerThanItIsTold() {
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        restartAndCheck();
        assertThat(a.update(add("too early"))).isEqualTo(Cluster.NOT_YET);
        run(PATIENCE);
        assertThat(a.update(add("alone"))).isInstanceOf(Response.Updated.class);
        assertThat(a.view.read(SET).value()).hasSize(2);
    }

    @Test
    void aReplicaThatNeverHadOtherMembersWritesAtOnce() {
        cluster = new Cluster("a");
        cluster.settle();
        a = cluster.machine("a");
        restartAndCheck();
        assertThat(a.update(add("at once"))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aReplicaWhoseOtherMembersAreForgottenWritesAtOnce() {
        cluster.cutOff("a");
        a.forgetByForce("b");
        a.forgetByForce("c");
        cluster.settle();
        restartAndCheck();
        assertThat(a.update(add("at once"))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aCopyBesideItsOriginalWritesNothing() {
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        restartAndCheck();
        a.step(new Input.NameInUse(true));
        run(PATIENCE.multipliedBy(10));
        assertThat(a.update(add("twice")))
                .isInstanceOfSatisfying(
                        Response.Loading.class,
                        loading -> assertThat(loading.progress()).contains("another node runs"));
        a.step(new Input.NameInUse(false));
        a.step();
        assertThat(a.update(add("once"))).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aLongFirstTurnLeavesTheMembersTimeToConnect() {
        var check = new IdentityCheck();
        check.begin(List.of(new ReplicaId("b", 1)), _ -> true, PATIENCE, Instant.EPOCH);
        for (var millis = 3_600; millis < 5_600; millis += 100) {
            check.tick(Instant.ofEpochMilli(millis));
            assertThat(check.isPassed()).as("after %d ms", millis).isFalse();
        }
        check.tick(Instant.ofEpochMilli(5_600));
        assertThat(check.isPassed()).isTrue();
    }

    /// Lets time pass at a, without a pause.
    private void run(Duration time) {
        for (var i = 0; i < time.toSeconds(); i++) {
            cluster.now = cluster.now.plusSeconds(1);
            a.step();
        }
    }
}
