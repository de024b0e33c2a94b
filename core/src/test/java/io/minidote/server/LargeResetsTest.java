package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.execution.InteractiveTransaction;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.store.Layout;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Removals of keys with many named elements at members without free memory, beside concurrent
/// updates.
@Tag("slow")
class LargeResetsTest {

    private static final int ELEMENTS = 52_000;

    /// The number of fields that get random updates.
    private static final int BUSY = 12;

    private static final Bytes NAME = Bytes.of("large");
    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            HASH = new Key<>(NAME, NAME, RecursiveResetMap.TYPE);
    private static final Key<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SCORES =
            new Key<>(NAME, NAME, ScoredSet.TYPE);

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    LargeResetsTest() {
        cluster.layout = Layout.TINY.within(_ -> false);
        a.restart();
        b.restart();
        cluster.settle();
    }

    private void fill(IntFunction<Change<?, ?, ?>> element) {
        fill(ELEMENTS, element);
    }

    private void fill(int count, IntFunction<Change<?, ?, ?>> element) {
        for (var from = 0; from < count; from += 4_000) {
            assertThat(
                            a.update(
                                    IntStream.range(from, from + 4_000)
                                            .mapToObj(element)
                                            .toArray(Change<?, ?, ?>[]::new)))
                    .isInstanceOf(Response.Updated.class);
        }
        cluster.settle();
    }

    private static Change<?, ?, ?> string(int field, StringValue.Operation operation) {
        return new Change<>(
                HASH,
                new RecursiveResetMap.Operation.Update(
                        new Field<>(Bytes.of(field), StringValue.TYPE).change(operation)));
    }

    private static Change<?, ?, ?> life(int field) {
        return new Change<>(
                HASH,
                new RecursiveResetMap.Operation.Update(
                        new Field<>(Bytes.of(field), Expiry.TYPE)
                                .change(new Expiry.Operation.ExpireAt(Expiry.LATEST))));
    }

    private static Change<?, ?, ?> increase(int member) {
        return new Change<>(SCORES, new ScoredSet.Operation.Increase(Bytes.of(member), 1));
    }

    private void heal() {
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(Digest.of(b.view, a.view.clock())).isEqualTo(Digest.of(a.view, a.view.clock()));
    }

    @Test
    void concurrentWritesSurviveTheDeletionOfExpiringFields() {
        var assign = new StringValue.Operation.Assign(Bytes.of(10));
        fill(i -> string(i, assign));
        fill(LargeResetsTest::life);
        a.update(string(1, new StringValue.Operation.Increment(5)));
        cluster.settle();
        cluster.cut("a", "b");
        b.update(
                string(1, new StringValue.Operation.Increment(2)),
                string(2, assign),
                life(2),
                life(3));

        assertThat(a.update(new Change<>(HASH, new RecursiveResetMap.Operation.Reset())))
                .isInstanceOf(Response.Updated.class);
        assertThat(a.log.getLast().bytes().length()).isLessThan(200);
        assertThat(a.view.read(HASH).weight()).isLessThan(2_000);
        heal();
        assertThat(a.view.read(HASH).value().values())
                .containsExactlyInAnyOrder(Bytes.of(2), Bytes.of(10), Expiry.LATEST);
    }

    private void expire() {
        a.update(
                new Change<>(
                        new Key<>(NAME, NAME, Expiry.TYPE),
                        new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 50)));
    }

    @Test
    void anExpiredKeyTakesWritesWhileAMemberIsAway() {
        fill(LargeResetsTest::increase);
        var weight = a.view.objects().weight();
        cluster.cut("a", "b");
        b.update(increase(7));
        expire();
        cluster.pass(100);

        assertThat(a.update(increase(8))).isInstanceOf(Response.Updated.class);
        assertThat(a.view.objects().weight()).isLessThan(weight);
        a.restart();
        cluster.settle();
        assertThat(a.update(increase(8))).isInstanceOf(Response.Updated.class);
        assertThat(a.view.objects().weight()).isLessThan(weight);
        heal();
        assertThat(b.view.read(SCORES).value())
                .isEqualTo(Map.of(Bytes.of(7), 1.0, Bytes.of(8), 2.0));
        assertThat(b.view.objects().weight()).isLessThan(10_000);
    }

    /// Each member resets the key, and then receives the reset of the other.
    @Test
    void anExpiredKeyTakesWritesAtBothMembers() {
        fill(4_000, LargeResetsTest::increase);
        expire();
        cluster.deliverAll();
        cluster.cut("a", "b");
        cluster.pass(100);

        assertThat(a.update(increase(7))).isInstanceOf(Response.Updated.class);
        assertThat(b.update(increase(7))).isInstanceOf(Response.Updated.class);
        heal();
        assertThat(a.view.read(SCORES).value()).isEqualTo(Map.of(Bytes.of(7), 2.0));
    }

    @Test
    void aDeletionOfCountersReachesAnAbsentMemberInAState() {
        fill(4_000, i -> string(i, new StringValue.Operation.Increment(1)));
        cluster.cut("a", "b");
        b.update(string(7, new StringValue.Operation.Increment(5)));

        assertThat(
                        new InteractiveTransaction(a.id, a.view, a.view.time(), _ -> false)
                                .update(HASH, new RecursiveResetMap.Operation.Reset()))
                .isInstanceOf(Prepared.Effect.class);
        assertThat(a.update(new Change<>(HASH, new RecursiveResetMap.Operation.Reset())))
                .isInstanceOf(Response.Updated.class);
        a.prune();
        cluster.layout = Layout.TINY;
        b.restart();
        heal();
        assertThat(b.view.read(HASH).value().values()).containsExactly(Bytes.of(5));
    }

    @Test
    void withoutRoomForTheNamesMembersAreNotDeletedAtOnceButExpireInPortions() {
        var prefix = "m".repeat(170);
        fill(i -> new Change<>(SCORES, new ScoredSet.Operation.Increase(Bytes.of(prefix + i), 1)));
        assertThat(a.update(new Change<>(SCORES, new ScoredSet.Operation.Reset())).toString())
                .contains("in portions", "MINIDOTE.DEL");
        assertThat(
                        new InteractiveTransaction(a.id, a.view, a.view.time(), _ -> false)
                                .update(SCORES, new ScoredSet.Operation.Reset()))
                .isInstanceOf(Prepared.Refused.class);

        expire();
        var frames = a.log.size();
        for (var i = 0; i < 200 && a.log.size() < frames + 5; i++) {
            cluster.pass(100);
            assertThat(a.view.read(SCORES).size()).isZero();
        }
        assertThat(a.view.objects().get(SCORES).size()).isBetween(1, ELEMENTS - 1);
        cluster.cut("a", "b");
        assertThat(b.update(increase(-1))).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(a.view.objects().get(SCORES).size()).isZero();
        heal();
        assertThat(a.view.read(SCORES).value()).containsOnlyKeys(Bytes.of(-1));
    }

    /// A reset drops the lives unnamed, by a deletion or by the first write of the expired key.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void replicasConvergeAfterResetsOfExpiringFields(int seed) {
        var random = new Random(seed);
        var assign = new StringValue.Operation.Assign(Bytes.of(10));
        var fields = Crdt.SOME + 100;
        a.update(
                IntStream.range(0, 2 * fields)
                        .mapToObj(i -> i % 2 == 0 ? string(i / 2, assign) : life(i / 2))
                        .toArray(Change<?, ?, ?>[]::new));
        disturb(random);
        cluster.settle();
        cluster.cut("a", "b");
        disturb(random);
        if (seed % 2 == 0) {
            a.update(new Change<>(HASH, new RecursiveResetMap.Operation.ResetWithLives()));
        } else {
            expire();
            cluster.pass(100);
            a.update(string(0, assign));
        }
        assertThat(a.log.getLast().bytes().length())
                .as("the lives have no names")
                .isLessThan(1_000);
        assertThat(a.view.read(HASH).size()).isEqualTo(seed % 2);
        disturb(random);
        b.update(string(BUSY, assign), life(BUSY));
        if (seed % 4 >= 2) {
            a.restart();
        }
        if (seed >= 4) {
            a.prune();
        }
        heal();
        var hash = b.view.read(HASH);
        assertThat(IntStream.range(BUSY, fields).filter(i -> hash.holdsString(Bytes.of(i))))
                .containsExactly(BUSY);
        assertThat(hash.get(new Field<>(Bytes.of(BUSY), Expiry.TYPE)).due())
                .hasValue(Expiry.LATEST);
    }

    private void disturb(Random random) {
        for (var i = 0; i < 30; i++) {
            var field = random.nextInt(BUSY);
            var name = Bytes.of(field);
            Change<?, ?, ?> change =
                    switch (random.nextInt(5)) {
                        case 0 -> string(field, new StringValue.Operation.Assign(name));
                        case 1 -> string(field, new StringValue.Operation.Increment(1));
                        case 2 -> life(field);
                        case 3 ->
                                new Change<>(
                                        HASH,
                                        new RecursiveResetMap.Operation.Delete(List.of(name)));
                        default ->
                                new Change<>(
                                        HASH,
                                        new RecursiveResetMap.Operation.Remove(
                                                List.of(new Field<>(name, StringValue.TYPE))));
                    };
            (random.nextBoolean() ? a : b).update(change);
        }
    }
}
