package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.ExchangeLimits;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Description;
import io.minidote.execution.PointInTimeReplay;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.state.Location;
import io.minidote.state.LogTimes;
import io.minidote.state.PointInTime;
import io.minidote.state.SavedState;
import io.minidote.state.Scope;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Copies and removals may exceed `limit.transaction`, and still happen as a whole.
@Tag("slow")
class PartsTest {

    private static final int FIELDS = 100;
    private static final Location FROM = new Location(Bytes.of("0"), Bytes.of("from"));
    private static final Location TO = new Location(Bytes.of("0"), Bytes.of("to"));

    private final Cluster cluster = new Cluster("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    /// A removal must name each counter.
    @BeforeEach
    void buildAHashOfCounters() {
        var usual = ExchangeLimits.DEFAULT;
        cluster.limits =
                new ExchangeLimits(
                        2_048,
                        2_048,
                        usual.waitingBytes(),
                        usual.windowBytes(),
                        usual.tailBytes(),
                        1_024,
                        usual.transfers(),
                        usual.reportEvery(),
                        usual.helloEvery(),
                        usual.retryAfter());
        for (var machine : List.of(a, b)) {
            machine.growth = 1 << 30;
            machine.restart();
        }
        cluster.settle();
        for (var i = 0; i < FIELDS; i++) {
            a.update(increment(i));
        }
        cluster.settle();
    }

    private static Change<?, ?, ?> increment(int field) {
        return new Change<>(
                FROM.map(),
                new RecursiveResetMap.Operation.Update(
                        new Field<>(Bytes.of("f".repeat(100) + field), StringValue.TYPE)
                                .change(new StringValue.Operation.Increment(1))));
    }

    /// @param weight the declared one; 0 for changes that a client has sent
    private Response rename(long weight) {
        return a.update(
                VectorClock.EMPTY,
                writing -> {
                    if (weight > 0) {
                        writing.copies(weight);
                    }
                    for (var operation :
                            Description.copy(FROM.map().type(), writing.read(FROM.map()), 0)
                                    .orElseThrow()) {
                        var _ = writing.update(TO.map(), operation);
                    }
                    var _ = writing.update(FROM.map(), new RecursiveResetMap.Operation.Reset());
                    return new Intent.Outcome.Done("renamed");
                });
    }

    private void bothHave(int from, int to) {
        cluster.settle();
        assertThat(Digest.of(a.view, a.view.clock())).isEqualTo(Digest.of(b.view, b.view.clock()));
        assertThat(b.view.read(FROM.map()).size()).isEqualTo(from);
        assertThat(b.view.read(TO.map()).size()).isEqualTo(to);
        assertThat(b.view.objects().entries(Upgrade.BUCKET))
                .noneMatch(entry -> entry.key().type() == StringValue.TYPE);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 1 << 30})
    void aRenameIsSeenWholeAndKeepsConcurrentUpdates(long weight) {
        b.update(increment(0));
        assertThat(rename(weight)).isInstanceOf(Response.Updated.class);
        bothHave(1, FIELDS);
        assertThat(b.published)
                .extracting(view -> view.read(TO.map()).size())
                .containsOnly(0, FIELDS);
        a.restart();
        bothHave(1, FIELDS);
        var earlier =
                new PointInTimeReplay(
                        SavedState.NOTHING,
                        new PointInTime.Had(a.view.clock()),
                        Scope.of(Set.of(TO.key())),
                        LogTimes.NONE);
        a.log.forEach(earlier::accept);
        assertThat(earlier.view().read(TO.map()).size()).isEqualTo(FIELDS);
    }

    @Test
    void aSnapshotBetweenThePartsKeepsThem() {
        rename(1);
        for (var i = 0; i < 100 && b.view.objects().size(Upgrade.BUCKET) < 4; i++) {
            cluster.deliver(1);
        }
        assertThat(b.view.read(TO.map()).size()).isZero();
        assertThat(b.view.objects().size(Upgrade.BUCKET)).isGreaterThan(3);
        b.prune();
        bothHave(0, FIELDS);
    }

    @Test
    void aCrashBetweenThePartsLeavesNothing() {
        a.holdDisk = true;
        rename(1);
        a.synced += 3;
        a.holdDisk = false;
        a.restart();
        bothHave(FIELDS, 0);
    }

    @Test
    void anExpiredKeyIsFreed() {
        a.update(
                new Change<>(
                        FROM.expiry(),
                        new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 1)));
        cluster.settle();
        bothHave(0, 0);
        assertThat(a.view.objects().weight()).isZero();
    }

    @Test
    void theLimitHoldsForDataThatAClientSends() {
        assertThat(rename(0).toString()).contains("limit.transaction");
        bothHave(FIELDS, 0);
    }

    @Test
    void partsNeedRoomOnTheDisk() {
        a.growth = 10_000;
        assertThat(rename(1)).isInstanceOf(Response.NoRoom.class);
        bothHave(FIELDS, 0);
    }

    /// Without peers the removal is as short as a winning deletion.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaAloneNamesNoCounter(boolean expires) {
        var single = Cluster.running("alone");
        var alone = single.machine("alone");
        alone.update(
                IntStream.range(0, 10_000)
                        .mapToObj(PartsTest::increment)
                        .toArray(Change<?, ?, ?>[]::new));
        alone.update(
                expires
                        ? new Change<>(
                                FROM.expiry(),
                                new Expiry.Operation.ExpireAt(single.now.toEpochMilli() + 1))
                        : new Change<>(FROM.map(), new RecursiveResetMap.Operation.Reset()));
        single.settle();
        assertThat(alone.view.objects().weight()).isZero();
        assertThat(alone.log.getLast().bytes().length()).isLessThan(100);
    }

    @Test
    void theSuccessorOfAForgottenReplicaReissuesACopy() {
        cluster.cutOff("a");
        rename(1);
        RemovalScenario.forceOut(b, "a");
        cluster.settle();
        cluster.wipe("a", 33);
        cluster.heal("a");
        var successor = cluster.machine("a");
        successor.growth = 1 << 30;
        cluster.settle();
        var whole = RemovalScenario.unshared(a, 0).getLast();

        for (var i = 0; i < 2; i++) {
            Successor.mustReissue(successor, whole);
        }
        successor.restart();
        cluster.settle();

        assertThat(b.view.read(FROM.map()).exists()).isFalse();
        assertThat(b.view.read(TO.map()).value())
                .hasSize(FIELDS)
                .isEqualTo(a.view.read(TO.map()).value());
        assertThat(Digest.of(successor.view, b.view.clock()))
                .isEqualTo(Digest.of(b.view, b.view.clock()));
    }
}
