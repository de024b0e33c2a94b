package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.execution.Expired;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The end of the life of strong keys. The leader is a.
class StrongExpiryTest extends StrongScenario {
    private static final Location LOCK = new Location(BUCKET, Bytes.of("s:lock"));
    private static final Location QUEUE = new Location(BUCKET, Bytes.of("s:queue"));

    /// Takes the lock for a time, unless another holder has it. Answers whether it did.
    private static Intent acquire(String holder, long millis) {
        return writing -> {
            var found = writing.read(LOCK.string());
            if (!found.exists()) {
                var _ =
                        writing.update(
                                LOCK.string(), new StringValue.Operation.Assign(Bytes.of(holder)));
            } else if (!found.value().text().equals(holder)) {
                writing.conditions().requireStrong();
                return new Intent.Outcome.Done(false);
            }
            var until = new Expiry.Operation.ExpireAt(writing.time().millis() + millis);
            var _ = writing.update(LOCK.expiry(), until);
            return new Intent.Outcome.Done(true);
        };
    }

    private String run(Cluster.Machine at, Intent intent) {
        var answer = update(at, intent);
        commitAll();
        return answer.get();
    }

    private String run(Cluster.Machine at, Change<?, ?, ?>... changes) {
        return run(at, Change.all(List.of(changes)));
    }

    private static Change<?, ?, ?> push(String element) {
        return new Change<>(
                QUEUE.object(Sequence.TYPE), Sequence.Operation.Insert.text(-1, element));
    }

    private Change<?, ?, ?> expireIn(long millis) {
        return new Change<>(
                QUEUE.expiry(), new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void aFollowerWhoseClockIsAheadDoesNotShortenALock(String rival) {
        c.ahead = Duration.ofMillis(900);
        pass(2_000);
        assertEquals("true", run(a, acquire("first", 2_000)));
        for (var passed = 0; passed < 2_000; passed += 100) {
            run(c, count("causal"));
            assertEquals("false", run(cluster.machine(rival), acquire("second", 2_000)));
            pass(100);
        }
        pass(1_000);
        assertEquals("true", run(cluster.machine(rival), acquire("second", 2_000)));
    }

    @Test
    void aLockIsNotRemovedWhileTheLeaderMayRenewIt() {
        assertEquals("true", run(a, acquire("first", 2_000)));
        c.ahead = Duration.ofMillis(900);
        pass(1_500);
        run(c, count("causal"));
        assertEquals("false", run(a, acquire("second", 2_000)));
        var _ = update(a, acquire("first", 60_000));
        cluster.settle();
        commitAll();
        assertEquals(Bytes.of("first"), b.value(LOCK.string()));
    }

    /// All members and the group have reported times far beyond the end of the lock.
    @Test
    void aRenewalInFlightKeepsTheLockAfterClocksWereFarAhead() {
        for (var ahead : List.of(Duration.ofHours(1), Duration.ZERO)) {
            cluster.machines.values().forEach(machine -> machine.ahead = ahead);
            pass(10_000);
            run(a, count("s:count"));
        }
        assertEquals("true", run(a, acquire("first", 20_000)));
        pass(19_000);
        var renewed = update(a, acquire("first", 60_000));
        for (var i = 0; i < 30; i++) {
            cluster.pass(100);
        }
        pass(500);

        assertEquals("true", renewed.get());
        assertEquals("false", run(b, acquire("second", 2_000)));
        assertEquals(Bytes.of("first"), c.value(LOCK.string()));
    }

    @Test
    void theGroupReturnsToTheRightTimeAfterClocksWereFarAhead() {
        for (var ahead : List.of(Duration.ofHours(1), Duration.ZERO)) {
            cluster.machines.values().forEach(machine -> machine.ahead = ahead);
            pass(8_000);
            run(a, count("s:count"));
        }
        a.step(new Input.Capture());
        for (var head : a.saved.heads().values()) {
            assertFalse(head.time().instant().isAfter(cluster.now), head::toString);
        }
    }

    /// The strong keys fill more than one search, ahead of the causal key.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void theLeaderRemovesExpiredAndReleasedKeysAndCountsThemOnce(boolean isOneSilent) {
        elect(b, a, b, c);
        if (isOneSilent) {
            // Idle members would not report that c is silent.
            run(b, expiring(List.of("s:old"), 5_000));
            cluster.isolate("c");
            pass(15_000);
        }
        var keys = IntStream.range(0, 1_500).mapToObj(i -> "s:" + i).toList();
        run(b, expiring(keys, 1_000));
        run(b, expiring(List.of("causal"), 2_000));
        pass(500);
        run(b, new Change<>(string("s:0"), StringValue.TYPE.reset().orElseThrow()));
        pass(30_000);

        for (var key : keys) {
            assertTrue(a.view.objects().slot(BUCKET, Bytes.of(key)).isEmpty(), key);
        }
        assertTrue(a.view.objects().slot(BUCKET, Bytes.of("causal")).isEmpty());
        // The release leaves its time to live behind only if all members know it.
        assertEquals(
                isOneSilent ? 1_500 : 1_501, status(a).expiredKeys() + status(b).expiredKeys());
        assertThat(status(a).expiredKeys()).isLessThanOrEqualTo(1);
    }

    private Intent expiring(List<String> names, long millis) {
        var until = new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis);
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var name : names) {
            changes.add(new Change<>(string(name), new StringValue.Operation.Assign(BUCKET)));
            changes.add(new Change<>(Location.of(string(name)).expiry(), until));
        }
        return Change.all(changes);
    }

    @Test
    void anExpiredListLeavesNothingBehind() {
        run(a, push("a"), expireIn(2_000));
        pass(2_200);
        assertFalse(c.view.objects().get(QUEUE.object(Sequence.TYPE)).exists());
        pass(8_000);
        assertTrue(c.view.objects().slot(BUCKET, QUEUE.key()).isEmpty());
        cluster.settle();
        assertTrue(proposed.isEmpty());
    }

    /// More lists expire than one entry removes, and the group is slow.
    @Test
    void aLateRemovalByTheGroupSparesAListThatAMemberHasCollectedAndWrittenAnew() {
        var until = new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 1_900);
        for (var i = 0; i < 256; i++) {
            var other = new Location(BUCKET, Bytes.of("s:" + i));
            run(
                    a,
                    new Change<>(
                            other.object(Sequence.TYPE), Sequence.Operation.Insert.text(-1, "a")),
                    new Change<>(other.expiry(), until));
        }
        run(a, push("a"), expireIn(2_000));
        pass(1_000);
        var _ = update(a, count("s:count"));
        cluster.pass(5_000);
        commitLatest();
        commitLatest();
        for (var second = 0; second < 8; second++) {
            cluster.pass(1_000);
        }
        assertTrue(b.view.objects().get(QUEUE.expiry()).exists(), "only the leader removes it");
        var _ =
                update(
                        b,
                        writing -> { // a stored log may have such a removal
                            ((TransactionBuilder) writing)
                                    .collect(List.of(new Expired(QUEUE, Optional.empty())));
                            return new Intent.Outcome.Done(true);
                        });
        assertFalse(b.view.objects().get(QUEUE.expiry()).exists(), "it is not collected");

        assertEquals("1", update(b, Change.all(List.of(push("x")))).get());
        pass(8_000);

        assertEquals(List.of(Bytes.of("x")), c.value(QUEUE.object(Sequence.TYPE)));
    }

    private void commitLatest() {
        var latest = proposed.getLast();
        proposed.clear();
        assertTrue(commit(latest));
    }

    @Test
    void aPushAtALeaderWithoutAMajorityKeepsTheList() {
        run(a, push("a"), expireIn(5_000));
        pass(500);
        cluster.isolate("a");
        elect(b, a, b, c);
        run(b, new Change<>(QUEUE.expiry(), new Expiry.Operation.Persist()));
        pass(6_000);
        assertEquals("1", run(a, push("x")));
        cluster.heal("a");
        pass(3_000);
        assertEquals(List.of(Bytes.of("a"), Bytes.of("x")), c.value(QUEUE.object(Sequence.TYPE)));
    }
}
