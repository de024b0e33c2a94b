package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.replica.Change;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The moments at which a replica drops the metadata of stable updates.
class StabilizationTest {

    private static final int MANY = 100;

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");

    private static Key<Sequence, Sequence.Operation, Sequence.Effect> list(int number) {
        return new Key<>(Bytes.of("b"), Bytes.of(number), Sequence.TYPE);
    }

    private void push(int from, int to) {
        var push = Sequence.Operation.Insert.elements(0, List.of(Bytes.of("x")));
        IntStream.range(from, to).forEach(i -> a.update(new Change<>(list(i), push)));
    }

    private long unstable(int count) {
        return IntStream.range(0, count).filter(i -> a.view.read(list(i)).isUnstable()).count();
    }

    /// Lets time pass, while a always has an update that b lacks.
    private void keepBusy(int millis) {
        for (var passed = 0; passed < millis; passed += 100) {
            push(MANY, MANY + 1);
            cluster.tickAll(100);
            push(MANY, MANY + 1);
            cluster.deliverAll();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, MANY})
    void aCalmReplicaDropsAllAtOnce(int count) {
        push(0, count);
        assertThat(unstable(count)).isEqualTo(count);
        for (var i = 0; i < 10 && !a.view.stable().covers(a.view.clock()); i++) {
            cluster.pass(50);
        }
        assertThat(unstable(count)).isZero();
    }

    @Test
    void aBusyReplicaSweepsManyKeysAfterASecond() {
        push(0, MANY);
        var written = a.view.clock();

        keepBusy(700);
        assertThat(a.view.stable().covers(written)).isTrue();
        assertThat(unstable(MANY)).isEqualTo(MANY);

        keepBusy(400);
        assertThat(unstable(MANY)).isZero();
    }

    @Test
    void aBusyReplicaSweepsFewKeysAtOnce() {
        push(0, 3);
        keepBusy(700);
        assertThat(unstable(3)).isZero();
    }

    @Test
    void metadataThatWaitsForAnAbsentMemberIsPacked() {
        cluster.isolate("b");
        var visitors = new Key<>(Bytes.of("b"), Bytes.of("visitors"), HyperLogLog.TYPE);
        for (var i = 0; i < 2_000; i++) {
            push(0, 1);
            a.update(new Change<>(list(0), new Sequence.Operation.Delete(1, 1)));
            a.update(new Change<>(visitors, new HyperLogLog.Operation.Add(List.of(Bytes.of(1)))));
        }
        var queue = a.view.read(list(0));
        var counted = a.view.read(visitors);
        cluster.pass(2_000);
        assertThat(a.view.read(list(0))).isEqualTo(queue);
        assertThat(a.view.read(list(0)).weight()).isLessThan(queue.weight() / 4);
        assertThat(a.view.read(visitors)).isEqualTo(counted);
        assertThat(a.view.read(visitors).weight()).isLessThan(counted.weight() / 100);
    }

    @Test
    void keysWaitForAnAbsentMemberAlsoIfTheyChangeAgain() {
        cluster.isolate("b");
        push(0, MANY);
        cluster.pass(2_000);
        push(0, MANY / 2);
        cluster.pass(2_000);
        assertThat(unstable(MANY)).isEqualTo(MANY);

        cluster.heal("b");
        cluster.settle();
        assertThat(unstable(MANY)).isZero();
    }
}
