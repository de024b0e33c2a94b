package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Asked;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactions, requests and removals continue while a state is transferred.
@Tag("slow")
class TransferMeanwhileTest extends TransferScenario {

    @Test
    void nothingOfAStateIsSeenBeforeItIsOnDisk() {
        var cluster = behind();
        var b = cluster.machine("b");
        var before = b.view.clock();
        b.wanted.clear();
        b.holdDisk = true;
        var adopted = new AtomicBoolean();
        cluster.machine("b").onAction =
                action -> {
                    if (action instanceof Action.Adopt) {
                        assertThat(b.view.clock()).isEqualTo(before);
                        adopted.set(true);
                    }
                    if (action instanceof Action.Publish(var view) && !adopted.get()) {
                        assertThat(view.clock()).isEqualTo(before);
                    }
                    if (action instanceof Action.Send(_, var envelope)
                            && envelope.message() instanceof PeerMessage.Delivered report
                            && !adopted.get()) {
                        assertThat(report.clock()).isEqualTo(before);
                    }
                };
        heal(cluster);
        assertThat(adopted).isTrue();
        assertThat(b.view.clock()).isEqualTo(cluster.machine("a").view.clock());
    }

    /// Requests for chunks go to a name, so the successor answers those for its predecessor.
    @Test
    void aChunkOfTheDonorsSuccessorEndsTheTransfer() {
        var cluster = behind();
        var b = cluster.machine("b");
        var chunks = new ArrayList<PeerMessage>();
        cluster.fate =
                message ->
                        isChunk(message) && chunks.add(message.content()) && chunks.size() > 1
                                ? List.of()
                                : List.of(message);
        mend(cluster);
        for (var i = 0; i < 100 && chunks.isEmpty(); i++) {
            cluster.pass(100);
        }
        assertThat(status(b).states().fetching()).isPresent();

        var successor = new ReplicaId("a", 77);
        b.step(
                new Input.Received(
                        new Envelope(successor, b.view.membership().cluster(), chunks.getFirst())));
        assertThat(status(b).states().fetching()).isEmpty();
    }

    @Test
    void ownTransactionsThatNoPeerHasAreKeptAndSentAfterwards() {
        var cluster = behind();
        var b = cluster.machine("b");
        b.update(increment(10));
        b.holdDisk = true;
        b.update(increment(100));
        heal(cluster);
        assertThat(b.value(COUNTER)).isEqualTo(111L);
        b.holdDisk = false;
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(111L);
    }

    /// c's news reaches b before what it depends on, all of which was pruned.
    @Test
    void whatWaitedForAPrunedTransactionIsDeliveredAfterTheMerge() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.cut("a", "b");
        cluster.cut("b", "c");
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.machine("a").prune();
        cluster.machine("c").update(increment(5));
        cluster.machine("c").prune();
        cluster.machine("c").update(increment(7));
        mend(cluster);
        cluster.cut("a", "b");
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("b").value(COUNTER)).isEqualTo(12L);
    }

    @Test
    void anInteractiveTransactionStaysOpenAcrossAMerge() {
        var cluster = behind();
        var b = cluster.machine("b");
        b.update(add("old"));
        b.step(new Input.Open(new Asked("open"), VectorClock.EMPTY, cluster.now.plusSeconds(60)));
        var opened = (Response.Opened) b.answer("open");
        heal(cluster);
        assertThat(b.value(SET)).hasToString("[of a, old]");
        b.step(
                new Input.Commit(
                        new Asked("commit"),
                        opened.transaction(),
                        Change.all(
                                List.of(
                                        new Change<>(SET, new AddWinsSet.Operation.Reset()),
                                        add("new")))));
        cluster.settle();
        assertThat(b.answer("commit")).isInstanceOf(Response.Updated.class);
        assertThat(b.value(SET)).hasToString("[new, of a]");
        assertConverged(cluster);
    }

    @Test
    void aRequestThatWaitsForItsClockIsAnsweredAfterTheMerge() {
        var cluster = behind();
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var deadline = cluster.now.plusSeconds(60);
        b.step(
                new Input.Update(
                        new Asked("update"),
                        a.view.clock(),
                        deadline,
                        Change.all(List.of(increment(1)))),
                new Input.Await(new Asked("await"), a.view.clock(), deadline));
        assertThat(b.answer("update")).isSameAs(Cluster.NOT_YET);
        heal(cluster);
        assertThat(b.answer("update")).isInstanceOf(Response.Updated.class);
        assertThat(b.answer("await")).isInstanceOf(Response.Covered.class);
        assertConverged(cluster);
    }

    @Test
    void aReplicaThatLostTheEndOfItsLogCatchesUpWithWhatWasPruned() {
        var cluster = behind();
        var b = cluster.machine("b");
        b.update(increment(10));
        b.restartAs(new ReplicaId("b", 60));
        heal(cluster);
        assertThat(b.update(increment(100))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertConverged(cluster);
        assertThat(cluster.machine("a").value(COUNTER)).isEqualTo(111L);
    }

    /// All lost the end of their logs at once, so none is complete, and each has pruned what the
    /// other lacks.
    @Test
    void withoutACompleteReplicaStatesAreSentBothWays() {
        var cluster = behind();
        fill(cluster.machine("b"), "b");
        cluster.machine("b").prune();
        cluster.machine("a").restartAs(new ReplicaId("a", 60));
        cluster.machine("b").restartAs(new ReplicaId("b", 61));
        heal(cluster);
        for (var machine : cluster.machines.values()) {
            assertThat(machine.update(increment(1))).isInstanceOf(Response.Updated.class);
        }
        cluster.settle();
        assertConverged(cluster);
    }

    @Test
    void thatAMemberIsBeingForgottenComesWithAState() {
        var cluster = Cluster.running("a", "b", "c", "d");
        cluster.isolate("c");
        cluster.cutOff("d");
        assertThat(cluster.machine("a").forgetByForce("d")).isInstanceOf(Response.Forgotten.class);
        fill(cluster.machine("a"), "a");
        cluster.settle();
        cluster.machine("a").prune();
        cluster.machine("b").prune();
        cluster.deliverAll();
        cluster.heal("c");
        cluster.cutOff("d");
        var d = new ReplicaId("d", 4);
        for (var name : List.of("a", "b", "c")) {
            assertThat(cluster.machine(name).view.membership().retired()).containsKey(d);
            assertThat(cluster.machine(name).view.membership().contains(d)).isFalse();
        }
        assertThat(cluster.machine("c").view.clock()).isEqualTo(cluster.machine("a").view.clock());
    }

    /// What c alone has of d is not lost: c has a say in the cut, and gives it in its state.
    @Test
    void whatOneThatRemainsHasOfAForgottenOneComesWithItsState() {
        var cluster = Cluster.running("a", "b", "c", "d");
        cluster.cut("a", "c");
        cluster.cut("a", "d");
        cluster.cut("b", "c");
        cluster.cut("b", "d");
        fill(cluster.machine("d"), "d");
        cluster.settle();
        cluster.machine("c").prune();
        cluster.cutOff("d");
        assertThat(cluster.machine("a").forgetByForce("d")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        cluster.heal("c");
        cluster.cutOff("d");
        cluster.settle();
        for (var name : List.of("a", "b", "c")) {
            var machine = cluster.machine(name);
            assertThat(machine.view.objects().size(BUCKET)).isEqualTo(200);
            assertThat(machine.view.membership().retired()).containsKey(new ReplicaId("d", 4));
        }
    }

    /// Any operations of any types, any pairs of replicas apart, anything pruned at any time.
    @Test
    void allConvergeAfterAnyPruning() {
        for (var seed = 1; seed <= 20; seed++) {
            var random = new Random(seed);
            var cluster = Cluster.running("a", "b", "c");
            cluster.chunkBytes = 200;
            var machines = List.copyOf(cluster.machines.values());
            for (var i = 0; i < 120; i++) {
                var machine = machines.get(random.nextInt(3));
                switch (random.nextInt(12)) {
                    case 0 -> {
                        var other = machines.get(random.nextInt(3));
                        cluster.cut(machine.id.name(), other.id.name());
                    }
                    case 1 -> mend(cluster);
                    case 2 -> cluster.pass(100);
                    case 3 -> machine.prune();
                    default -> machine.update(anything(random));
                }
            }
            heal(cluster);
            assertConverged(cluster);
        }
    }

    private static Change<?, ?, ?> anything(Random random) {
        var key = Bytes.of("key" + random.nextInt(4));
        var element = Bytes.of("e" + random.nextInt(3));
        return switch (random.nextInt(9)) {
            case 0 -> add("e" + random.nextInt(3));
            case 1 -> remove("e" + random.nextInt(3));
            case 2 -> increment(random.nextInt(9));
            case 3 ->
                    new Change<>(
                            new Key<>(BUCKET, key, ResettableCounter.TYPE),
                            random.nextInt(3) > 0
                                    ? new ResettableCounter.Operation.Increment(1)
                                    : new ResettableCounter.Operation.Reset());
            case 4 ->
                    new Change<>(
                            new Key<>(BUCKET, key, LastWriterWinsRegister.TYPE),
                            new LastWriterWinsRegister.Operation.Assign(element));
            case 5 ->
                    new Change<>(
                            new Key<>(BUCKET, key, MultiValueRegister.TYPE),
                            new MultiValueRegister.Operation.Assign(element));
            case 6 ->
                    new Change<>(
                            new Key<>(BUCKET, key, EnableWinsFlag.TYPE),
                            random.nextBoolean()
                                    ? new EnableWinsFlag.Operation.Enable()
                                    : new EnableWinsFlag.Operation.Disable());
            case 7 ->
                    new Change<>(
                            new Key<>(BUCKET, key, TwoPhaseSet.TYPE),
                            random.nextBoolean()
                                    ? new TwoPhaseSet.Operation.Add(List.of(element))
                                    : new TwoPhaseSet.Operation.Remove(List.of(element)));
            default ->
                    new Change<>(
                            new Key<>(BUCKET, key, StringValue.TYPE),
                            random.nextInt(3) > 0
                                    ? new StringValue.Operation.Increment(1)
                                    : new StringValue.Operation.Assign(Bytes.of(7)));
        };
    }
}
