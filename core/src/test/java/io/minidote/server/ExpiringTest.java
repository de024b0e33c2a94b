package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Intent;
import io.minidote.server.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What has expired is not seen, and goes once no member can extend its life.
class ExpiringTest extends ExpiringScenario {

    private static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> GROWING =
            new Key<>(BUCKET, KEY, GrowOnlySet.TYPE);

    private static final Key<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect>
            RIGHTS = new Key<>(BUCKET, KEY, BoundedCounter.TYPE);

    private static final Change<?, ?, ?> PERSIST =
            new Change<>(EXPIRY, new Expiry.Operation.Persist());

    @Test
    void whatHasExpiredIsNotSeen() {
        a.update(add("x"), increment(7), expireIn(1_000));
        pass(900);
        everybodySees(SET, "[x]");
        everybodySees(COUNTER, "7");
        pass(100);
        everybodySees(SET, "[]");
        everybodySees(COUNTER, "0");
        everybodySees(EXPIRY, "-1");
        assertThat(c.view.types(BUCKET, KEY)).isEmpty();
    }

    @Test
    void aViewStaysAsItIs() {
        a.update(add("x"), expireIn(1_000));
        var before = a.view;
        pass(2_000);
        assertThat(before.read(SET).value()).hasToString("[x]");
        assertThat(a.view.read(SET).value()).hasToString("[]");
    }

    @Test
    void aTransactionSeesNothingOfWhatHasExpired() {
        a.update(add("x"), expireIn(1_000));
        pass(1_000);
        a.update(
                VectorClock.EMPTY,
                writing -> {
                    assertThat(writing.types(BUCKET, KEY)).isEmpty();
                    assertThat(writing.read(SET).value()).isEmpty();
                    assertThat(writing.read(EXPIRY).value()).isEqualTo(Expiry.NEVER);
                    return new Intent.Outcome.Done(0);
                });
    }

    @Test
    void whatOnlyGrowsDoesNotExpire() {
        a.update(
                new Change<>(GROWING, new GrowOnlySet.Operation.Add(List.of(Bytes.of("g")))),
                add("x"),
                expireIn(1_000));
        pass(1_000);
        everybodySees(SET, "[]");
        everybodySees(GROWING, "[g]");
        assertThat(a.view.types(BUCKET, KEY)).containsExactly(GrowOnlySet.TYPE);
        cluster.settle();
        everybodySees(GROWING, "[g]");
        assertThat(objects(a)).hasSize(1);
    }

    /// A replica that removed it could do so with its own rights only, and the others' would
    /// return.
    @Test
    void whatBelongsToSeveralDoesNotExpire() {
        a.update(new Change<>(RIGHTS, new BoundedCounter.Operation.Increment(5)), add("x"));
        b.update(new Change<>(RIGHTS, new BoundedCounter.Operation.Increment(7)));
        pass(200);
        a.update(expireIn(1_000));
        pass(1_000);
        everybodySees(SET, "[]");
        everybodySees(RIGHTS, "12");
        cluster.settle();
        everybodySees(RIGHTS, "12");
    }

    @Test
    void aTransferOfRightsLeavesExpiredContentThatMayReturn() {
        var grant = new Change<>(RIGHTS, new BoundedCounter.Operation.Increment(4));
        a.update(grant, add("x"), expireIn(1_000));
        pass(500);
        cluster.isolate("b");
        b.update(expireIn(100_000));
        pass(2_000);
        c.update(new Change<>(RIGHTS, new BoundedCounter.Operation.Decrement(1)));
        pass(500);
        assertThat(c.view.read(RIGHTS).spendable(c.id)).isPositive();
        join();
        everybodySees(SET, "[x]");
        pass(100_000);
        everybodySees(SET, "[]");
    }

    @Test
    void noMoreIsPublishedForWhatDoesNotExpire() {
        a.update(add("x"));
        cluster.settle();
        var published = a.published.size();
        cluster.settle();
        assertThat(a.published).hasSize(published);
    }

    @Test
    void theLongestLifeWinsAndToPersistIsLongest() {
        a.update(add("x"));
        pass(200);
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        a.update(expireIn(60_000));
        b.update(expireIn(90_000));
        var latest = cluster.now.toEpochMilli() + 90_000;
        join();
        everybodySees(EXPIRY, Long.toString(latest));
        cluster.isolate("c");
        a.update(expireIn(500_000));
        c.update(PERSIST);
        join();
        everybodySees(EXPIRY, "-1");
        everybodySees(SET, "[x]");
    }

    @Test
    void aLongerLifeThatWasGivenBeforeBringsBackWhatHasExpired() {
        a.update(add("x"), increment(5), expireIn(1_000));
        pass(500);
        cluster.isolate("b");
        b.update(expireIn(100_000));
        pass(30_000);
        assertThat(a.value(SET)).hasToString("[]");
        assertThat(b.value(SET)).hasToString("[x]");
        join();
        everybodySees(SET, "[x]");
        everybodySees(COUNTER, "5");
        pass(80_000);
        everybodySees(SET, "[]");
    }

    @Test
    void whatPersistsElsewhereComesBackAndCostsNothingMore() {
        a.update(add("x"), expireIn(1_000));
        pass(500);
        cluster.isolate("b");
        b.update(PERSIST);
        pass(30_000);
        join();
        everybodySees(SET, "[x]");
        cluster.settle();
        assertThat(types(c)).containsExactly("set_aw");
    }

    /// By its own clock, which is late, nothing has expired when it says that it persists. It hears
    /// of no other clock.
    @Test
    void aReplicaWithALateClockIsWaitedFor() {
        run(message ->
                message.content() instanceof PeerMessage.TimeOfDay ? List.of() : List.of(message));
        a.update(add("x"), expireIn(1_000));
        pass(200);
        c.ahead = Duration.ofMinutes(-2);
        pass(60_000);
        assertThat(a.value(SET)).hasToString("[]");
        assertThat(c.value(SET)).hasToString("[x]");
        c.update(PERSIST);
        pass(200);
        everybodySees(SET, "[x]");
    }

    @Test
    void aDeletionAfterAClockWasSetBackTakesTheLife() {
        cluster.machines.values().forEach(machine -> machine.ahead = Duration.ofSeconds(30));
        pass(2_000);
        a.update(add("x"), expireIn(34_000));
        pass(4_100);
        cluster.machines.values().forEach(machine -> machine.ahead = Duration.ZERO);
        cluster.isolate("c");
        pass(15_000);
        assertThat(a.value(SET)).hasToString("[x]");
        var deletions = new Key<>(BUCKET, KEY, Deletions.TYPE);
        a.update(new Change<>(deletions, Deletions.Operation.DELETE), add("y"));
        assertThat(a.value(SET)).hasToString("[y]");
        assertThat(a.value(EXPIRY)).hasToString("-1");
    }

    @Test
    void whatIsAddedAfterAClockWasSetBackKeepsTheLifeThatOthersHaveEnded() {
        cluster.machines.values().forEach(machine -> machine.ahead = Duration.ofSeconds(30));
        pass(2_000);
        a.update(add("x"), expireIn(34_000));
        pass(4_100);
        cluster.isolate("c");
        a.ahead = Duration.ZERO;
        b.ahead = Duration.ZERO;
        pass(15_000);
        assertThat(a.value(SET)).hasToString("[x]");
        assertThat(objects(c)).isEmpty();
        a.update(add("y"));
        c.ahead = Duration.ZERO;
        join();
        everybodySees(SET, "[y]");
        pass(30_000);
        nothingIsLeft();
    }

    @Test
    void whatHasExpiredLeavesNothing() {
        a.update(add("x"), increment(7), expireIn(1_000));
        pass(1_000);
        assertThat(objects(b)).hasSize(3);
        cluster.settle();
        nothingIsLeft();
    }

    @Test
    void nothingIsRemovedWhileItsLifeMayBeExtended() {
        a.update(add("x"), expireIn(1_000));
        pass(500);
        cluster.isolate("c");
        pass(60_000);
        assertThat(objects(a)).isNotEmpty();
        assertThat(objects(b)).isNotEmpty();
        cluster.cut.clear();
        cluster.settle();
        nothingIsLeft();
    }

    @Test
    void theFirstMemberTakesItAwayAndTheOthersFindNothingLeft() {
        var before = a.view.clock();
        a.update(add("x"), expireIn(1_000));
        pass(40_000);
        assertThat(a.view.clock().get(a.id)).isEqualTo(before.get(a.id) + 4);
        assertThat(a.view.clock().get(b.id)).isEqualTo(before.get(b.id));
        assertThat(a.view.clock().get(c.id)).isEqualTo(before.get(c.id));
        nothingIsLeft();
    }

    @Test
    void whereTheFirstDoesNotTakeItAwayTheNextOneDoes() {
        a.update(add("x"), expireIn(1_000));
        pass(500);
        a.room = 0;
        pass(8_000);
        assertThat(objects(b)).isNotEmpty();
        pass(8_000);
        assertThat(objects(b)).isEmpty();
    }

    @Test
    void aTransactionTakesAwayOnlySoMuch() {
        cluster.expiring = new ExpirySettings(Duration.ofSeconds(1), 10);
        cluster.machines.values().forEach(Machine::restart);
        var changes =
                IntStream.range(0, 25)
                        .boxed()
                        .flatMap(i ->
                                List.of(
                                        new Change<>(
                                                new Key<>(
                                                        BUCKET,
                                                        Bytes.of("k" + i),
                                                        StringValue.TYPE),
                                                new StringValue.Operation.Assign(Bytes.of("v"))),
                                        new Change<>(
                                                new Key<>(BUCKET, Bytes.of("k" + i), Expiry.TYPE),
                                                new Expiry.Operation.ExpireAt(0)))
                                        .stream())
                        .toArray(Change<?, ?, ?>[]::new);
        a.update(changes);
        pass(200);
        var log = a.log.size();
        pass(10_000);
        assertThat(a.log.size() - log).isEqualTo(3);
        nothingIsLeft();
    }

    @Test
    void whatItKnowsOfExpiriesIsThereAfterARestart() {
        a.update(add("x"), expireIn(1_000));
        pass(200);
        cluster.machines.values().forEach(Machine::restart);
        a.prune();
        everybodySees(SET, "[x]");
        pass(1_000);
        everybodySees(SET, "[]");
        cluster.settle();
        nothingIsLeft();
    }

    @Test
    void aMergedStateKeepsItsExpiries() {
        cluster.isolate("c");
        a.update(add("x"), expireIn(20_000));
        pass(1_000);
        a.prune();
        b.prune();
        cluster.cut.clear();
        pass(3_000);
        everybodySees(SET, "[x]");
        pass(20_000);
        everybodySees(SET, "[]");
        cluster.settle();
        nothingIsLeft();
    }
}
