package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.server.Cluster.Machine;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A large state is merged in slices, between which clients write.
class SlicedMergeTest extends TransferScenario {

    private static final int KEYS = 1_000;
    private static final Bytes LONG = Bytes.of("v".repeat(10_000));

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> key(int number) {
        return new Key<>(BUCKET, Bytes.of(number), StringValue.TYPE);
    }

    private static void assign(Machine machine, int number) {
        machine.update(new Change<>(key(number), new StringValue.Operation.Assign(LONG)));
    }

    @Test
    void updatesContinueAndReadersSeeAllOrNothing() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        cluster.cut("a", "b");
        for (var i = 0; i < KEYS; i++) {
            assign(a, i);
        }
        a.update(increment(1_000));
        a.prune();
        b.wanted.clear();
        var slices = new AtomicInteger();
        cluster.betweenSlices =
                () -> {
                    if (!adopted(b)) {
                        b.update(increment(1));
                        assertThat(b.view.read(COUNTER).value())
                                .hasToString(Integer.toString(slices.incrementAndGet()));
                    }
                };

        heal(cluster);

        assertThat(adopted(b)).isTrue();

        assertThat(slices.get()).isGreaterThan(3);
        assertThat(b.wanted)
                .noneMatch(action ->
                        action instanceof Action.Draft draft && draft.objects().size() > KEYS / 4);
        assertThat(b.published)
                .extracting(view -> view.objects().count(BUCKET).keys())
                .containsOnly(0, 1, KEYS + 1);
        assertThat(b.view.read(COUNTER).value())
                .hasToString(Integer.toString(1_000 + slices.get()));
        assertConverged(cluster);
    }

    /// The first slice has copied some of them to the result, and the donor has none.
    @Test
    void ownKeysThatAreDeletedDuringTheMergeStayDeleted() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        cluster.cut("a", "b");
        cluster.machine("a").update(increment(1));
        cluster.machine("a").prune();
        for (var i = 0; i < KEYS; i++) {
            assign(b, i);
        }
        b.wanted.clear();
        var deleted = new AtomicInteger();
        var reset = new StringValue.Operation.Reset();
        cluster.betweenSlices =
                () -> {
                    while (!adopted(b) && deleted.get() < KEYS) {
                        b.update(new Change<>(key(deleted.getAndIncrement()), reset));
                    }
                };

        heal(cluster);

        assertThat(adopted(b)).isTrue();
        assertThat(deleted).hasValue(KEYS);
        assertThat(b.view.objects().count(BUCKET).keys()).isOne();
        assertConverged(cluster);
    }

    /// The donor repeats during the merge that it has pruned the updates that its state contains.
    @Test
    void updatesDuringALongMergeComeFromTheLogOfTheDonor() {
        var cluster = Cluster.running("a", "b", "c");
        var c = cluster.machine("c");
        cluster.cutOff("c");
        for (var i = 0; i < 3 * KEYS / 2; i++) {
            assign(cluster.machine(i % 2 == 0 ? "a" : "b"), i);
        }
        cluster.settle();
        cluster.machine("a").prune();
        cluster.machine("b").prune();
        cluster.settle();
        c.wanted.clear();
        var donors = new LinkedHashSet<String>();
        cluster.fate =
                message -> {
                    if (message.content() instanceof PeerMessage.AskForState) {
                        donors.add(message.to());
                    }
                    return List.of(message);
                };
        var slices = new AtomicInteger();
        cluster.betweenSlices =
                () -> {
                    if (adopted(c)) {
                        return;
                    }
                    if (slices.getAndIncrement() == 0) {
                        var third = cluster.machine(donors.contains("a") ? "b" : "a");
                        third.update(increment(1));
                        cluster.pass(100);
                        third.prune();
                    }
                    cluster.pass(100);
                    cluster.pass(100);
                };

        cluster.deliverAll();
        cluster.cut.clear();
        cluster.introduce("a", "b", "c");
        cluster.settle();

        assertThat(slices.get()).isGreaterThan(5);
        assertThat(donors).hasSize(1);
        assertConverged(cluster);
    }

    @Test
    void aReplicaWithoutDataWritesTheStateAsItArrives() {
        var cluster = Cluster.running("a", "b");
        cluster.releases.putAll(Map.of("a", Release.ANNOUNCED, "b", Release.ANNOUNCED));
        cluster.machines.values().forEach(Machine::restart);
        cluster.settle();
        for (var i = 0; i < 30; i++) {
            assign(cluster.machine("a"), i);
        }
        cluster.wipe("b", 77);
        cluster.introduce("a", "b");
        cluster.settle();

        var wanted = cluster.machine("b").wanted;
        assertThat(wanted)
                .contains(new Action.KeepState())
                .doesNotContain(new Action.DropState(), new Action.DropDraft());
    }
}
