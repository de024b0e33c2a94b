package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.execution.UnstableObjects;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Full disks, limits, open transactions and what waits for stability.
@Tag("slow")
class ReplicaLimitsTest extends ReplicaScenario {

    @Test
    void anObjectAwaitsStabilityOnceHoweverOftenItChanges() {
        var unstable = new UnstableObjects();
        for (var counter = 1; counter < 100; counter++) {
            unstable.await(Optional.of(new Dot(new ReplicaId("a", 1), counter)), COUNTER);
        }
        assertThat(unstable.size()).isEqualTo(1);
        assertThat(unstable.due(VectorClock.EMPTY.with(new ReplicaId("a", 1), 98), 1)).isEmpty();
        assertThat(unstable.due(VectorClock.EMPTY.with(new ReplicaId("a", 1), 99), 1))
                .containsExactly(COUNTER);
        assertThat(unstable.size()).isZero();
    }

    /// The log can take less in one step than between two: it begins a new segment then.
    @Test
    void whatMayNotFitBehindTheRestOfAStepWaitsUntilThatIsAppended() {
        assertThat(secondOfTwoWithRoomForOne(1 << 30)).isInstanceOf(Response.Updated.class);
        assertThat(secondOfTwoWithRoomForOne(10)).isInstanceOf(Response.NoRoom.class);
    }

    /// @param afterwards how much room there is once the first has been appended
    private static Response secondOfTwoWithRoomForOne(long afterwards) {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        a.room = afterwards;
        var intent = Change.all(List.of(increment(1)));
        var deadline = cluster.now.plusSeconds(5);
        a.step(
                new Input.Room(300),
                new Input.Update(new Asked("first"), VectorClock.EMPTY, deadline, intent),
                new Input.Update(new Asked("second"), VectorClock.EMPTY, deadline, intent));
        assertThat(a.answer("first")).isInstanceOf(Response.Updated.class);
        return a.answer("second");
    }

    @Test
    void soDoUpdatesThatComeTogether() {
        var a = Cluster.running("a").machine("a");
        var intent = Change.all(List.of(increment(1)));
        var deadline = Instant.MAX;
        a.step(
                new Input.Room(300),
                new Input.Update(new Asked("first"), VectorClock.EMPTY, deadline, intent),
                new Input.Updates(
                        new Asked("others"),
                        VectorClock.EMPTY,
                        deadline,
                        Batch.of(List.of(intent, intent))));
        assertThat(a.answer("others"))
                .isEqualTo(new Response.UpdatedEach(a.view.clock(), List.of(1, 1)));
    }

    @Test
    void anUpdateThatHasWaitedForItsClockWaitsForRoomToo() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var clock = clockOf(cluster.machine("b").update(increment(100)));
        a.room = 300;
        a.step(
                new Input.Update(
                        new Asked("behind"),
                        clock,
                        Instant.MAX,
                        Change.all(List.of(increment(1)))));
        assertThat(a.answer("behind")).isEqualTo(Cluster.NOT_YET);

        cluster.deliverAll();

        assertThat(a.answer("behind")).isInstanceOf(Response.Updated.class);
        assertThat(a.value(COUNTER)).isEqualTo(101L);
    }

    @Test
    void aBlockedUpdateWaitsForRoomToo() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var then = Change.all(List.of(increment(1)));
        Intent blocks =
                _ -> new Intent.Outcome.Expects(List.of(SET), Duration.ofDays(1), "late", then);
        a.step(new Input.Update(new Asked("blocked"), VectorClock.EMPTY, Instant.MAX, blocks));
        a.room = 300;

        cluster.machine("b").update(add("element"));
        cluster.deliverAll();

        assertThat(a.answer("blocked")).isInstanceOf(Response.Updated.class);
        assertThat(a.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void anInterruptedBatchKeepsItsResultsIfTheReplicaEnds() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var intent = Change.all(List.of(increment(1)));
        var forgotten = new PeerMessage.YouAreForgotten(a.id, new TreeSet<>(List.of(b.id)));
        var removal = new PeerMessage.Removal(a.id, false, 0, VectorClock.EMPTY);

        a.step(
                new Input.Room(300),
                new Input.Updates(
                        new Asked("batch"),
                        VectorClock.EMPTY,
                        Instant.MAX,
                        Batch.of(List.of(intent, intent))),
                new Input.Received(new Envelope(b.id, b.view.membership().cluster(), forgotten)),
                new Input.Received(new Envelope(b.id, b.view.membership().cluster(), removal)));

        var results = ((Response.UpdatedEach) a.answer("batch")).results();
        assertThat(results.getFirst()).isEqualTo(1);
        assertThat(results.getLast()).isInstanceOf(Response.Loading.class);
    }

    @Test
    void aFullDiskRefusesUpdatesAndGoesOnReading() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(1));
        a.room = 10;
        assertThat(a.update(increment(1))).isInstanceOf(Response.NoRoom.class);
        cluster.machine("b").update(increment(100));
        cluster.settle();
        assertThat(a.value(COUNTER)).isEqualTo(1L);
        a.room = 1 << 20;
        assertThat(a.update(increment(1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(a.value(COUNTER)).isEqualTo(102L);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(102L);
    }

    @Test
    void theLastRoomOfAFullDiskIsForRemovals() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        a.update(add("old"));
        var remove = new AddWinsSet.Operation.Remove(List.of(Bytes.of("old")));
        var deadline = cluster.now.plusSeconds(5);
        a.step(
                new Input.Room(1000, 900),
                new Input.Update(
                        new Asked("add"),
                        VectorClock.EMPTY,
                        deadline,
                        Change.all(List.of(add("new")))),
                new Input.Update(
                        new Asked("remove"),
                        VectorClock.EMPTY,
                        deadline,
                        Change.all(List.of(new Change<>(SET, remove)))));
        assertThat(a.answer("add")).isInstanceOf(Response.NoRoom.class);
        assertThat(a.answer("remove")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void whatWaitsForOthersLeavesRoomForUpdates() {
        var cluster = Cluster.running("a", "b", "c");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var large = "x".repeat(7 << 20);
        a.room = 32 << 20;
        cluster.cut("a", "c");
        cluster.machine("c").update(increment(1));
        cluster.deliverAll();
        for (var i = 0; i < 4; i++) {
            b.update(assign(large));
        }
        cluster.deliverAll();
        assertThat(a.replica.waitingBytes()).isBetween(1L, 16L << 20);
        a.step(
                new Input.Update(
                        new Asked("one"),
                        VectorClock.EMPTY,
                        cluster.now.plusSeconds(5),
                        Change.all(List.of(assign(large)))),
                new Input.Update(
                        new Asked("two"),
                        VectorClock.EMPTY,
                        cluster.now.plusSeconds(5),
                        Change.all(List.of(assign(large)))));
        assertThat(a.answer("one")).isInstanceOf(Response.Updated.class);
        assertThat(a.answer("two")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void aTransactionOverItsLimitIsRefusedWithBothNumbers() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        assertThat(a.update(increment(1), assign("x".repeat(9 << 20))))
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused ->
                                assertThat(refused.why()).contains("limit.transaction is 8388608"));
        assertThat(a.value(COUNTER)).isEqualTo(0L);
    }

    @Test
    void anInteractiveTransactionKeepsItsViewAndCommitsOnIt() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(5));
        a.step(new Input.Open(new Asked("open"), VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        var opened = (Response.Opened) a.answer("open");
        a.update(increment(100));
        assertThat(opened.view().read(COUNTER).value()).isEqualTo(5L);
        a.step(
                new Input.Commit(
                        new Asked("commit"),
                        opened.transaction(),
                        Change.all(
                                List.of(
                                        new Change<>(
                                                COUNTER,
                                                new ResettableCounter.Operation.Reset())))));
        assertThat(a.answer("commit")).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(100L);
        a.step(new Input.Abort(new Asked("abort"), opened.transaction()));
        assertThat(a.answer("abort")).isInstanceOf(Response.Refused.class);
    }

    /// A node that starts over or starts again does so in the same process, and its clients stay.
    @Test
    void aTransactionOpenedBeforeAStartIsNotOneOpenedAfterIt() {
        var cluster = Cluster.running("a");
        var a = cluster.machine("a");
        a.step(new Input.Open(new Asked("before"), VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        var before = (Response.Opened) a.answer("before");
        a.restart();
        a.step(new Input.Open(new Asked("after"), VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        var after = (Response.Opened) a.answer("after");
        var intent = Change.all(List.of(increment(1)));
        a.step(new Input.Commit(new Asked("lost"), before.transaction(), intent));
        assertThat(a.answer("lost")).isInstanceOf(Response.Refused.class);
        a.step(new Input.Commit(new Asked("commit"), after.transaction(), intent));
        assertThat(a.answer("commit")).isInstanceOf(Response.Updated.class);
    }

    @Test
    void anOpenTransactionHoldsStabilityAndItsTimeoutLetsGo() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.step(new Input.Open(new Asked("open"), VectorClock.EMPTY, cluster.now.plusSeconds(5)));
        var held = a.view.clock();
        a.update(increment(1));
        cluster.pass(1_000);
        cluster.pass(1_000);
        assertThat(stable(a)).isEqualTo(held);
        cluster.pass(60_000);
        cluster.settle();
        assertThat(stable(a)).isEqualTo(a.view.clock());
    }

    @Test
    void aResetCounterCostsNothingOnceThatIsStable() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        a.update(increment(5));
        a.update(new Change<>(COUNTER, new ResettableCounter.Operation.Reset()));
        assertThat(a.view.objects().size(BUCKET)).isEqualTo(1);
        cluster.settle();
        assertThat(a.view.objects().buckets()).isEmpty();
        assertThat(cluster.machine("b").view.objects().buckets()).isEmpty();
    }

    private static VectorClock stable(Cluster.Machine machine) {
        machine.step(new Input.Inspect(new Asked("status")));
        return ((Response.Inspected) machine.answer("status")).status().stable();
    }

    @Test
    void messagesOfAnotherClusterAreIgnoredAndNotedOnce() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var stranger = new ReplicaId("b", 666);
        for (var i = 0; i < 3; i++) {
            a.step(
                    new Input.Received(
                            new Envelope(
                                    stranger,
                                    0xBAD,
                                    new PeerMessage.AskToJoin(VectorClock.EMPTY))));
        }
        assertThat(a.view.membership().contains(stranger)).isFalse();
        assertThat(a.notes).filteredOn(note -> note.contains("0bad")).hasSize(1);
    }
}
