package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A clock that was a day wrong leaves nothing behind once it is right.
class CorrectedClocksTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final Bytes BUCKET = Bytes.of("b");
    private static final Field<StringValue, StringValue.Operation, StringValue.Effect> FIELD =
            new Field<>(Bytes.of("f"), StringValue.TYPE);

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");

    private static Location at(String key) {
        return new Location(BUCKET, Bytes.of(key));
    }

    private static Change<?, ?, ?> set(String key, String value) {
        return new Change<>(at(key).string(), new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> setField(String key) {
        return inMap(key, FIELD.change(new StringValue.Operation.Assign(Bytes.of("v"))));
    }

    private static Change<?, ?, ?> inMap(String key, Field.Change<?, ?, ?> change) {
        return new Change<>(at(key).map(), new RecursiveResetMap.Operation.Update(change));
    }

    private Expiry.Operation in(int seconds) {
        return new Expiry.Operation.ExpireAt(cluster.now.plusSeconds(seconds).toEpochMilli());
    }

    private Change<?, ?, ?> expire(String key, int seconds) {
        return new Change<>(at(key).expiry(), in(seconds));
    }

    private Change<?, ?, ?> expireField(String key, int seconds) {
        return inMap(key, new Field<>(FIELD.key(), Expiry.TYPE).change(in(seconds)));
    }

    private void pass(int seconds) {
        for (var i = 0; i < 5 * seconds; i++) {
            cluster.pass(200);
        }
    }

    private void bootCutOff(Duration error) {
        cluster.isolate("c");
        c.ahead = error;
        c.restart();
    }

    private void correctAndRejoin() {
        c.ahead = Duration.ZERO;
        pass(1);
        cluster.heal("c");
        pass(3);
    }

    private static List<String> keys(Machine at) {
        var keys = new ArrayList<String>();
        at.view.forEachKey(BUCKET, key -> keys.add(key.text()));
        assertThat(at.view.bucket(BUCKET).count()).as("count of %s", keys).isEqualTo(keys.size());
        return keys;
    }

    private void everyReplicaHas(String key, String value) {
        for (var machine : cluster.machines.values()) {
            assertThat(machine.value(at(key).string())).isEqualTo(Bytes.of(value));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "restart", "snapshot", "new replica"})
    void laterOfTwoConcurrentWritesWins(String afterwards) {
        bootCutOff(DAY);
        c.update(set("early", "of tomorrow"));
        c.step(new Input.Capture());
        correctAndRejoin();
        switch (afterwards) {
            case "restart" -> c.restart();
            case "snapshot" -> c.prune();
            case "new replica" -> c.restartAs(new ReplicaId("c", 9));
            default -> {}
        }
        pass(10);
        for (var key : List.of("fresh", "early")) {
            for (var order : List.of(List.of(c, a), List.of(a, c))) {
                cluster.isolate("c");
                for (var writer : order) {
                    writer.update(set(key, writer.id.name()));
                    pass(1);
                }
                cluster.heal("c");
                pass(3);
                everyReplicaHas(key, order.getLast().id.name());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void timeToLiveCountsForAValueFromTheFuture(String giver) {
        bootCutOff(DAY);
        c.update(set("string", "1"), setField("hash"));
        correctAndRejoin();
        cluster.machine(giver).update(expire("string", 3), expireField("hash", 3));
        c.update(set("other", "v"));
        pass(1);
        c.update(new Change<>(at("string").string(), new StringValue.Operation.Increment(1)));
        c.update(setField("hash"));
        assertThat(keys(b)).hasSize(3);
        pass(3);
        for (var machine : cluster.machines.values()) {
            assertThat(keys(machine)).containsExactly("other");
        }
    }

    @Test
    void timeToLiveCountsAtANodeThatIsBehind() {
        a.update(set("string", "1"));
        pass(1);
        bootCutOff(DAY.negated());
        c.update(expire("string", 6));
        correctAndRejoin();
        assertThat(keys(a)).hasSize(1);
        pass(3);
        assertThat(keys(a)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12})
    void keysAreCountedAgainAndExpireInTime(int wrongSeconds) {
        a.update(set("lasting", "v"), set("string", "v"), expire("string", 25));
        a.update(setField("hash"), expireField("hash", 25));
        pass(1);
        bootCutOff(DAY);
        c.step(new Input.Notify(true));
        pass(wrongSeconds);
        assertThat(keys(c)).containsExactly("lasting");
        c.ahead = Duration.ZERO;
        pass(1);
        assertThat(keys(c)).hasSize(3);
        assertThat(c.view.objects().count(BUCKET)).isEqualTo(a.view.objects().count(BUCKET));
        pass(25 - wrongSeconds);
        assertThat(keys(c)).containsExactly("lasting");
        assertThat(c.notices).contains(new KeyChange.Expired(BUCKET, Bytes.of("string")));
    }

    @Test
    void keysThatWereKeptForASilentMemberAreCountedAgain() {
        a.update(set("string", "v"), expire("string", 40), setField("h"), expireField("h", 40));
        pass(1);
        pass(6);
        bootCutOff(Duration.ofSeconds(50));
        pass(12);
        assertThat(keys(c)).isEmpty();
        c.ahead = Duration.ZERO;
        pass(1);
        assertThat(keys(c)).hasSize(2);
        pass(21);
        assertThat(keys(c)).isEmpty();
    }

    @Test
    void keyIsCountedAfterAllExpiringKeysAreGone() {
        var alone = Cluster.running("a");
        var node = alone.machine("a");
        node.update(set("old", "v"), expire("old", 60));
        node.ahead = DAY;
        alone.settle();
        node.ahead = Duration.ZERO;
        node.update(set("new", "v"), expire("new", 60));
        assertThat(keys(node)).containsExactly("new");
    }

    @Test
    void changesAreReportedAfterAViewOfTheWrongTimeWasSkipped() {
        a.update(set("string", "v"), expire("string", 60));
        cluster.isolate("a");
        pass(12);
        a.step(new Input.Notify(true));
        a.holdDisk = true;
        a.update(set("first", "v"));
        a.ahead = DAY;
        a.step();
        a.ahead = Duration.ZERO;
        a.step();
        a.holdDisk = false;
        a.persist();
        a.notices.clear();
        a.update(set("second", "v"));
        assertThat(a.notices).hasSize(1);
    }

    @Test
    void reportFromTheFutureDoesNotAllowTheRemovalOfAKeyThatWasExtended() {
        a.update(set("session", "v"), expire("session", 20));
        pass(1);
        c.ahead = DAY;
        c.restart();
        correctAndRejoin();
        pass(6);
        cluster.isolate("c");
        c.update(expire("session", 600));
        pass(25);
        cluster.heal("c");
        pass(3);
        everyReplicaHas("session", "v");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void silenceEndsALaterTimeOfMembersButMovesNoTimeForward(int days) {
        a.update(set("string", "v"), expire("string", 600));
        // With reports of their progress, a would remove the key.
        cluster.fate =
                message ->
                        message.content() instanceof PeerMessage.TimeOfDay
                                ? List.of(message)
                                : List.of();
        b.ahead = DAY.multipliedBy(days);
        c.ahead = b.ahead;
        pass(8);
        assertThat(a.replica.correction()).isEqualTo(b.ahead);
        cluster.isolate("a");
        pass(7);
        assertThat(a.replica.correction()).isEqualTo(days > 0 ? Duration.ZERO : b.ahead);
        assertThat(a.replica.status().clocks().trouble().isPresent()).isEqualTo(days < 0);
        assertThat(a.replica.status().clocks().isWrong(a.id)).isFalse();
        assertThat(keys(a)).containsExactly("string");
    }

    @Test
    void oneMemberThatReturnsDoesNotBringTheWrongTimeBack() {
        b.ahead = DAY;
        c.ahead = DAY;
        pass(8);
        cluster.isolate("b");
        cluster.isolate("c");
        pass(7);
        b.restart();
        cluster.heal("a", "b");
        pass(4);
        assertThat(a.replica.correction()).isZero();
    }

    /// The first reports of a starting node are often late.
    @Test
    void lateReportsOfCorrectedMembersDoNotBringTheWrongTimeBack() {
        b.ahead = DAY;
        c.ahead = DAY;
        pass(8);
        cluster.isolate("b");
        cluster.isolate("c");
        pass(7);
        for (var returning : List.of(b, c)) {
            returning.ahead = Duration.ofSeconds(-3);
            returning.restart();
            cluster.heal("a", returning.id.name());
        }
        for (var i = 0; i < 8; i++) {
            cluster.pass(200);
            assertThat(a.replica.correction()).isZero();
            assertThat(a.replica.status().clocks().trouble()).isEmpty();
        }
    }

    /// A link keeps reports while it is down.
    @Test
    void queuedReportsOfCorrectedClocksHideNoKey() {
        a.update(set("string", "v"), expire("string", 600));
        pass(1);
        var queued = new ArrayList<Cluster.Message>();
        cluster.fate =
                message -> {
                    queued.add(message);
                    return List.of();
                };
        b.ahead = DAY;
        c.ahead = DAY;
        pass(8);
        b.ahead = Duration.ZERO;
        c.ahead = Duration.ZERO;
        pass(2);
        cluster.fate =
                message -> {
                    queued.add(message);
                    var all = List.copyOf(queued);
                    queued.clear();
                    return all;
                };
        for (var i = 0; i < 8; i++) {
            pass(1);
            assertThat(keys(a)).containsExactly("string");
        }
    }

    @Test
    void nodeThatWasFrozenKeepsTheTimeOfItsPeers() {
        c.ahead = DAY;
        pass(3);
        cluster.tickAll(20_000);
        assertThat(c.replica.correction()).isEqualTo(DAY.negated());
    }
}
