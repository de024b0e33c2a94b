package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of expired keys while a member is away: new ones do not pile up, and those that it
/// may still use wait for it.
class ExpiringWhileSilentTest {

    private static final Bytes BUCKET = Bytes.of("0");
    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            MAP = new Key<>(BUCKET, Bytes.of("map"), RecursiveResetMap.TYPE);
    private static final int SESSIONS = 50;

    /// The room that a frame takes in the log beside its bytes.
    private static final int FRAME_OVERHEAD = 192;

    private Cluster cluster;
    private Machine a;
    private Machine b;
    private Machine c;

    @BeforeEach
    void run() {
        cluster = Cluster.marking("a", "b", "c");
        a = cluster.machine("a");
        b = cluster.machine("b");
        c = cluster.machine("c");
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> string(String key) {
        return new Key<>(BUCKET, Bytes.of(key), StringValue.TYPE);
    }

    private static Change<?, ?, ?> set(String key, String value) {
        return new Change<>(string(key), new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> delete(String key) {
        return new Change<>(string(key), new StringValue.Operation.Reset());
    }

    private Change<?, ?, ?> expireIn(String key, long millis) {
        return new Change<>(
                new Key<>(BUCKET, Bytes.of(key), Expiry.TYPE),
                new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis));
    }

    /// The removal and the new value each fit into some of these logs, but not both.
    @ParameterizedTest
    @ValueSource(ints = {200, 250, 300, 350, 400, 450})
    void newValueWaitsUntilTheLogAlsoHasRoomToRemoveTheExpiredOne(int room) {
        var set = new Key<>(BUCKET, Bytes.of("k"), AddWinsSet.TYPE);
        cluster.cutOff("b");
        a.update(
                new Change<>(set, new AddWinsSet.Operation.Add(List.of(Bytes.of("old")))),
                expireIn("k", 100));
        cluster.pass(1_000);
        b.update(new Change<>(set, new AddWinsSet.Operation.Add(List.of(Bytes.of("new")))));
        a.room = room;
        a.onAction =
                action -> {
                    if (action instanceof Action.Append(var frame)) {
                        a.room -= frame.bytes().length() + FRAME_OVERHEAD;
                    }
                };
        cluster.heal("a", "b");
        cluster.pass(3_000);
        assertThat(a.room).isNotNegative();

        a.room = 1 << 30;
        cluster.heal("b");
        cluster.settle();
        assertThat(List.of(a, b, c))
                .allSatisfy(it -> assertThat(it.value(set)).hasToString("[new]"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"increment", "assign", "keep"})
    void aValueBehindAWinningDeletionDoesNotGetTheDeletedLife(String write) {
        var life = new Key<>(BUCKET, Bytes.of("k"), Expiry.TYPE);
        var delete =
                new Change<>(
                        new Key<>(BUCKET, life.key(), Deletions.TYPE), Deletions.Operation.DELETE);
        a.update(increment("k"), expireIn("k", 100_000));
        part();
        pass(1_000);
        switch (write) {
            case "increment" -> a.update(delete, increment("k"));
            case "assign" -> a.update(delete, increment("k"), set("k", "1"));
            default -> a.update(delete, set("k", "1"), new Change<>(life, Expiry.KEEP));
        }
        assertThat(a.value(string("k"))).hasToString("1");
        assertThat(a.view.read(life).value()).isEqualTo(Expiry.NEVER);
    }

    private static Change<?, ?, ?> inMap(String field, Field.Change<?, ?, ?> change) {
        return new Change<>(MAP, new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> setField(String field) {
        return inMap(
                field,
                new Field<>(Bytes.of(field), StringValue.TYPE)
                        .change(new StringValue.Operation.Assign(Bytes.of("v"))));
    }

    private Change<?, ?, ?> expireFieldIn(String field, long millis) {
        return inMap(
                field,
                new Field<>(Bytes.of(field), Expiry.TYPE)
                        .change(
                                new Expiry.Operation.ExpireAt(
                                        cluster.now.toEpochMilli() + millis)));
    }

    private static Change<?, ?, ?> increment(String key) {
        return new Change<>(string(key), new StringValue.Operation.Increment(1));
    }

    private static Change<?, ?, ?> incrementField(String field) {
        return inMap(
                field,
                new Field<>(Bytes.of(field), StringValue.TYPE)
                        .change(new StringValue.Operation.Increment(1)));
    }

    private static Change<?, ?, ?> deleteField(String field) {
        return new Change<>(
                MAP,
                new RecursiveResetMap.Operation.Remove(
                        List.of(new Field<>(Bytes.of(field), StringValue.TYPE))));
    }

    private static boolean hasField(Machine machine, String field) {
        return machine.view.read(MAP).get(new Field<>(Bytes.of(field), StringValue.TYPE)).exists();
    }

    private void pass(long millis) {
        for (var left = millis; left > 0; left -= 100) {
            cluster.pass(Math.min(100, left));
        }
    }

    /// The others notice at once that c is gone.
    private void part() {
        cluster.isolate("c");
        a.step(new Input.Disconnected("c"));
        b.step(new Input.Disconnected("c"));
    }

    private void join() {
        cluster.cut.clear();
        pass(3_000);
    }

    private static int keys(Machine machine) {
        return machine.view.objects().size(BUCKET);
    }

    private static String value(Machine machine, String key) {
        return machine.value(string(key)).toString();
    }

    private void everybodySees(String key, String value) {
        for (var machine : cluster.machines.values()) {
            assertThat(value(machine, key)).as("at " + machine.id).isEqualTo(value);
        }
    }

    /// After the clock was set back, the time of views leaps to that of the latest update.
    @Test
    void aKeptKeyIsHiddenAndNotCountedAfterALeapOfTheTime() {
        cluster.expiring = new ExpirySettings(Duration.ofMillis(200), 1_000);
        a.restart();
        a.update(set("old", "v"), expireIn("old", 13_000));
        pass(2_000);
        cluster.isolate("a");
        pass(6_000);
        for (var ahead : List.of(Duration.ofSeconds(5), Duration.ZERO)) {
            a.ahead = ahead;
            pass(1_200);
            a.update(set("lasting", "v"));
        }
        assertThat(a.view.read(string("old")).exists()).isTrue();

        pass(3_000);

        assertThat(a.view.read(string("old")).exists()).isFalse();
        assertThat(a.view.objects().count(BUCKET).keys()).isOne();
    }

    @Test
    void newSessionsDoNotPileUpWhileAMemberIsAway() {
        part();
        for (var round = 0; round < 5; round++) {
            for (var i = 0; i < SESSIONS; i++) {
                var machine = i % 2 == 0 ? a : b;
                machine.update(set(round + ":" + i, "new"), expireIn(round + ":" + i, 3_000));
            }
            pass(1_000);
            for (var i = 0; i < SESSIONS; i += 5) {
                b.update(set(round + ":" + i, "newer"), expireIn(round + ":" + i, 3_000));
                a.update(delete(round + ":" + (i + 1)));
            }
            pass(15_000);
            assertThat(keys(a)).as("round " + round).isZero();
            assertThat(keys(b)).as("round " + round).isZero();
        }
        join();
        cluster.settle();
        assertThat(keys(c)).isZero();
        assertThat(a.view.clock()).isEqualTo(c.view.clock());
    }

    @Test
    void neitherDoFieldsOfAMapThatWasThereBefore() {
        a.update(setField("old"));
        pass(500);
        part();
        var weight = a.view.objects().weight();
        for (var round = 0; round < 5; round++) {
            for (var i = 0; i < SESSIONS; i++) {
                var field = round + ":" + i;
                (i % 2 == 0 ? a : b).update(setField(field), expireFieldIn(field, 3_000));
            }
            pass(15_000);
            assertThat(a.view.objects().weight()).as("round " + round).isEqualTo(weight);
        }
    }

    @Test
    void aUserActiveAtTheSilentSideStaysLoggedIn() {
        a.update(set("touched", "x"), expireIn("touched", 10_000));
        a.update(set("written", "x"), expireIn("written", 10_000));
        a.update(set("idle", "x"), expireIn("idle", 10_000));
        pass(1_000);
        cluster.isolate("c");
        pass(1_000);
        a.update(set("written", "at a"), expireIn("written", 5_000));
        for (var i = 0; i < 20; i++) {
            c.update(expireIn("touched", 10_000));
            c.update(expireIn("written", 10_000));
            pass(5_000);
        }
        assertThat(value(a, "touched")).isEmpty();
        assertThat(keys(a)).isEqualTo(3);
        join();
        everybodySees("touched", "x");
        everybodySees("written", "at a");
        everybodySees("idle", "");
        pass(20_000);
        assertThat(keys(a)).isZero();
        assertThat(keys(c)).isZero();
    }

    @Test
    void theSameHoldsForAFieldOfAMap() {
        a.update(setField("session"), expireFieldIn("session", 10_000));
        pass(1_000);
        cluster.isolate("c");
        c.update(expireFieldIn("session", 100_000));
        pass(50_000);
        join();
        assertThat(a.view.read(MAP).size()).isEqualTo(1);
        assertThat(c.view.read(MAP).size()).isEqualTo(1);
    }

    /// Found by seed 13008029.
    @Test
    void aFieldThatIsRemovedAndWrittenAgainIsNotNew() {
        a.update(incrementField("visits"), expireFieldIn("visits", 100_000));
        pass(1_000);
        part();
        c.update(incrementField("visits"));
        pass(10_000);
        a.update(deleteField("visits"));
        pass(10_000);
        a.update(incrementField("visits"), expireFieldIn("visits", 3_000));
        pass(20_000);
        join();
        pass(100_000);

        assertThat(hasField(a, "visits")).isFalse();
        assertThat(hasField(c, "visits")).isFalse();
    }

    /// A returning member receives the creation before the deletion, and may write in between. Its
    /// write needs the life that the deletion has left.
    @Test
    void theLifeOfADeletedKeyStaysUntilItsEnd() {
        part();
        a.update(increment("visits"), expireIn("visits", 60_000));
        pass(1_000);
        a.update(delete("visits"));
        pass(30_000);
        assertThat(a.view.objects().get(new Location(BUCKET, Bytes.of("visits")).expiry()).due())
                .isPresent();

        pass(45_000);
        assertThat(a.view.objects().weight()).isZero();
    }

    @Test
    void theLifeOfADeletedFieldStaysUntilItsEnd() {
        a.update(setField("old"));
        pass(500);
        part();
        var weight = a.view.objects().weight();
        a.update(incrementField("visits"), expireFieldIn("visits", 60_000));
        pass(1_000);
        a.update(deleteField("visits"));
        pass(30_000);
        assertThat(
                        a.view.objects()
                                .get(MAP)
                                .get(new Field<>(Bytes.of("visits"), Expiry.TYPE))
                                .due())
                .isPresent();

        pass(45_000);
        assertThat(a.view.objects().weight()).isEqualTo(weight);
    }

    /// What a sends to c after the cut may have arrived, as far as a can tell.
    @Test
    void whatMayHaveArrivedWaits() {
        cluster.cut.add("ca");
        cluster.cut.add("cb");
        a.update(set("k", "x"), expireIn("k", 10_000));
        pass(1_000);
        assertThat(value(c, "k")).isEqualTo("x");
        cluster.isolate("c");
        c.update(expireIn("k", 100_000));
        pass(50_000);
        assertThat(value(a, "k")).isEmpty();
        join();
        everybodySees("k", "x");
    }

    /// While one member hears both sides, no member is silent.
    @Test
    void aMemberInBetweenTakesAwayWhatHasExpired() {
        cluster.cut("a", "c");
        for (var round = 0; round < 3; round++) {
            for (var i = 0; i < SESSIONS; i++) {
                a.update(set(round + ":" + i, "new"), expireIn(round + ":" + i, 3_000));
            }
            pass(25_000);
            assertThat(keys(a)).as("round " + round).isZero();
            assertThat(keys(c)).as("round " + round).isZero();
        }
    }

    @Test
    void whatWasThereWhenAReplicaStartedWaits() {
        cluster.isolate("c");
        pass(10_000);
        a.update(set("before", "x"), expireIn("before", 3_000));
        pass(500);
        a.restart();
        pass(10_000);
        a.update(set("after", "x"), expireIn("after", 3_000));
        pass(20_000);
        assertThat(keys(a)).isEqualTo(1);
        join();
        cluster.settle();
        assertThat(keys(a)).isZero();
    }

    /// Its clock is late: were it given the session at once, it would see it alive.
    @Test
    void aReturningReplicaWithALateClockShowsNothingExpired() {
        cluster.isolate("c");
        c.ahead = Duration.ofSeconds(-20);
        pass(10_000);
        a.update(set("k", "x"), expireIn("k", 3_000));
        pass(8_000);
        var seen = new ArrayList<String>();
        c.onAction =
                action -> {
                    if (action instanceof Action.Publish(var view)) {
                        seen.add(view.read(string("k")).value().toString());
                    }
                };
        cluster.cut.clear();
        pass(10_000);
        assertThat(seen).isNotEmpty().containsOnly("");
        assertThat(c.view.clock()).isEqualTo(a.view.clock());
    }

    @Test
    void countersLeaveOnlyTheirTotals() {
        part();
        var weights = new ArrayList<Long>();
        for (var round = 0; round < 3; round++) {
            for (var i = 0; i < SESSIONS; i++) {
                var key = round + ":" + i;
                a.update(
                        new Change<>(
                                new Key<>(BUCKET, Bytes.of(key), ResettableCounter.TYPE),
                                new ResettableCounter.Operation.Increment(1)),
                        expireIn(key, 3_000));
            }
            pass(20_000);
            weights.add(a.view.objects().weight());
        }
        assertThat(weights).isEqualTo(List.of(0L, 0L, 0L));
    }

    @Test
    void otherTypesLeaveNothing() {
        part();
        a.update(
                new Change<>(
                        new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE),
                        new AddWinsSet.Operation.Add(List.of(Bytes.of("x")))),
                expireIn("set", 3_000));
        pass(20_000);
        assertThat(keys(a)).isZero();
    }
}
