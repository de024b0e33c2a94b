package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.execution.StateMerge;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Folds;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.server.Cluster.Asked;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.Cluster.Message;
import io.minidote.state.Digest;
import io.minidote.state.MemoryLimit;
import io.minidote.state.View;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Replicas that send each other whole states, and helpers that several tests of that share.
abstract class TransferScenario {

    static final Bytes BUCKET = Bytes.of("b");

    static final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, Bytes.of("counter"), ResettableCounter.TYPE);

    static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    /// Enough small objects for many chunks of a few hundred bytes.
    static void fill(Machine machine, String prefix) {
        for (var i = 0; i < 200; i++) {
            var key = new Key<>(BUCKET, Bytes.of(prefix + i), AddWinsSet.TYPE);
            machine.update(
                    new Change<>(key, new AddWinsSet.Operation.Add(List.of(Bytes.of("x" + i)))));
        }
    }

    static boolean isChunk(Message message) {
        return message.content() instanceof PeerMessage.State;
    }

    static boolean adopted(Machine machine) {
        return machine.wanted.stream().anyMatch(Action.Adopt.class::isInstance);
    }

    /// Objects in tables are equal only to themselves, so their digests are compared.
    static void assertSameContent(View actual, View expected) {
        assertThat(actual).usingRecursiveComparison().ignoringFields("objects").isEqualTo(expected);
        assertThat(Digest.of(actual, actual.stable()))
                .isEqualTo(Digest.of(expected, expected.stable()));
    }

    /// All have the same, and none has anything that the others lack.
    static void assertConverged(Cluster cluster) {
        var stable = VectorClock.EMPTY;
        for (var machine : cluster.machines.values()) {
            stable = stable.join(machine.view.stable());
        }
        var first = cluster.machines.values().iterator().next();
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.clock()).isEqualTo(first.view.clock());
            assertThat(Digest.of(machine.view, stable)).isEqualTo(Digest.of(first.view, stable));
            assertThat(machine.view.membership()).isEqualTo(first.view.membership());
        }
        assertThat(cluster.malformed).isEmpty();
    }

    /// a and b were apart, and a has pruned what b missed.
    static Cluster behind() {
        var cluster = Cluster.running("a", "b");
        cluster.chunkBytes = 100;
        cluster.cut("a", "b");
        fill(cluster.machine("a"), "a");
        cluster.machine("a").update(increment(1), add("of a"));
        cluster.machine("a").prune();
        return cluster;
    }

    /// What was sent into a cut is lost.
    static void mend(Cluster cluster) {
        cluster.deliverAll();
        cluster.cut.clear();
    }

    static void heal(Cluster cluster) {
        mend(cluster);
        cluster.settle();
    }

    static Status status(Machine machine) {
        var id = new Asked("how far");
        machine.step(new Input.Inspect(id));
        return ((Response.Inspected) machine.replies.get(id)).status();
    }

    /// Lets the first chunks through, until `then` is done.
    static void after(Cluster cluster, int chunks, Runnable then) {
        var left = new AtomicInteger(chunks);
        cluster.fate =
                message -> {
                    if (isChunk(message) && left.decrementAndGet() == 0) {
                        then.run();
                    }
                    return List.of(message);
                };
    }

    static void merge(WorkingState state, VectorClock mine, View theirs) {
        var merge = new StateMerge(state, theirs, null, () -> Folds.OfMerge.NONE);
        assertThat(merge.slice(mine, Long.MAX_VALUE, _ -> {})).isTrue();
        assertThat(merge.finish(MemoryLimit.NONE)).isEmpty();
    }
}
