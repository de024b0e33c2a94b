package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Digest;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import io.minidote.store.Layout;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// With a policy, no write is refused while a key can be evicted.
@Tag("slow")
class EvictorTest {

    private static final long MAX = 100_000;
    private static final long FOR_EVER = 0;

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    private void start(EvictionPolicy policy) {
        cluster.layout = Layout.TABLES;
        cluster.machines.forEach((name, machine) -> {
            cluster.memory.put(name, new MemoryLimit(MAX, MAX / 5));
            machine.settings.eviction().policy(policy);
            machine.restart();
        });
        cluster.settle();
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> key(
            String bucket, int number) {
        return new Key<>(Bytes.of(bucket), Bytes.of(number), StringValue.TYPE);
    }

    private Response set(Machine at, String bucket, int number, int length, long millis) {
        cluster.pass(1);
        var key = key(bucket, number);
        var assign =
                new Change<>(key, new StringValue.Operation.Assign(Bytes.of("v".repeat(length))));
        return millis == FOR_EVER
                ? at.update(assign)
                : at.update(
                        assign,
                        new Change<>(
                                new Key<>(key.bucket(), key.key(), Expiry.TYPE),
                                new Expiry.Operation.ExpireAt(
                                        cluster.now.toEpochMilli() + millis)));
    }

    private void fill(Machine at, String bucket, int from, int to, long millis) {
        for (var i = from; i < to; i++) {
            assertThat(set(at, bucket, i, 400, millis)).isInstanceOf(Response.Updated.class);
            assertThat(at.view.objects().weight()).isLessThanOrEqualTo(MAX);
        }
    }

    private static long count(Machine at, String bucket, int from, int to) {
        return IntStream.range(from, to).filter(i -> at.view.read(key(bucket, i)).exists()).count();
    }

    private static Status.Memory memory(Machine at) {
        return ((Response.Inspected) at.ask(Input.Inspect::new)).status().memory();
    }

    private void healAndCompare() {
        cluster.heal("b");
        cluster.settle();
        var clock = a.view.clock();
        assertThat(b.view.clock()).isEqualTo(clock);
        assertThat(Digest.of(b.view, clock)).isEqualTo(Digest.of(a.view, clock));
        assertThat(memory(a).used()).isBetween(MAX / 10, MAX);
    }

    /// Only a near primary sees which keys the clients use.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerEvictsLaterThanItsPrimary(boolean follows) {
        start(EvictionPolicy.ALLKEYS_LRU);
        cluster.memory.put("b", new MemoryLimit(MAX - MAX / 20, MAX / 5));
        b.restart();
        b.settings.eviction().setFollowsPrimary(follows);
        cluster.settle();

        for (var i = 0; i < 300; i += 10) {
            fill(a, "0", i, i + 10, FOR_EVER);
            cluster.settle();
        }

        assertThat(b.settings.eviction().evicted() == 0).isEqualTo(follows);
        assertThat(a.settings.eviction().evicted() > 0).isEqualTo(follows);
    }

    @Test
    void aFollowerWithLessMemoryEvictsWithinItsReserve() {
        start(EvictionPolicy.ALLKEYS_LRU);
        cluster.memory.put("b", new MemoryLimit(MAX / 2, MAX / 5));
        b.restart();
        b.settings.eviction().setFollowsPrimary(true);
        cluster.settle();

        for (var i = 0; i < 300; i += 10) {
            fill(a, "0", i, i + 10, FOR_EVER);
            cluster.settle();
        }
        assertThat(memory(b).used()).isBetween(MAX / 2 + 1, MAX / 2 + MAX / 10);

        b.settings.eviction().setFollowsPrimary(false);
        cluster.pass(100);
        cluster.settle();
        assertThat(memory(b).used()).isLessThanOrEqualTo(MAX / 2);
    }

    /// The data may be a copy, whose next dots name other events already.
    @Test
    void aFullNodeEvictsNothingBeforeItsIdentityIsChecked() {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        fill(a, "0", 0, 150, FOR_EVER);
        cluster.settle();
        cluster.cutOff("a");
        cluster.memory.put("a", new MemoryLimit(MAX / 2, MAX));
        var logged = a.log.size();

        a.restartAsNode();
        assertThat(a.log).hasSize(logged);

        for (var i = 0; i < 40; i++) {
            cluster.pass(100);
        }
        assertThat(a.view.objects().weight()).isLessThanOrEqualTo(MAX / 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cachesThatWereFilledApartConverge(boolean byStateTransfer) {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        cluster.cutOff("b");
        fill(a, "0", 0, 300, FOR_EVER);
        fill(b, "0", 300, 600, 100_000);
        if (byStateTransfer) {
            cluster.pruneAll();
        }
        healAndCompare();
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_LFU", "VOLATILE_LRU", "VOLATILE_LFU"})
    void keysInUseStay(EvictionPolicy policy) {
        start(policy);
        for (var i = 0; i < 600; i += 20) {
            fill(a, "0", i, i + 20, 100_000);
            IntStream.range(0, 20)
                    .forEach(hot -> a.settings.eviction().used(Bytes.of("0"), Bytes.of(hot)));
        }
        assertThat(count(a, "0", 0, 20)).isEqualTo(20);
        assertThat(count(a, "0", 20, 300)).isZero();
    }

    @Test
    void usesRightAfterTheChoiceOfAPolicyCount() {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        var eviction = a.settings.eviction();
        eviction.policy(EvictionPolicy.NOEVICTION);
        cluster.pass(120_000);
        var bucket = Bytes.of("0");
        eviction.policy(EvictionPolicy.ALLKEYS_LFU);
        eviction.used(bucket, Bytes.of("used"));
        eviction.used(bucket, Bytes.of("used"));
        cluster.pass(100);
        assertThat(eviction.frequency(bucket, Bytes.of("used")))
                .isGreaterThan(eviction.frequency(bucket, Bytes.of("unused")));
    }

    @Test
    void aValueMayTakeMostOfTheMemory() {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        fill(a, "0", 1, 300, FOR_EVER);
        assertThat(set(a, "0", 0, 90_000, FOR_EVER)).isInstanceOf(Response.Updated.class);
        cluster.settle();
        assertThat(count(b, "0", 0, 1)).isOne();
        assertThat(set(a, "0", -1, 110_000, FOR_EVER)).isInstanceOf(Response.OutOfMemory.class);
        assertThat(count(a, "0", 0, 1)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void aFewExpiringKeysAreFoundAmongMany(String bucket) {
        start(EvictionPolicy.VOLATILE_LRU);
        fill(a, "0", 0, 200, FOR_EVER);
        fill(a, bucket, 200, 400, 100_000);
        assertThat(count(a, "0", 0, 200)).isEqualTo(200);
    }

    @Test
    void namedBucketsAreNeverEvicted() {
        start(EvictionPolicy.ALLKEYS_LRU);
        fill(a, "0", 0, 100, FOR_EVER);
        var taken =
                IntStream.range(0, 300)
                        .filter(i -> set(a, "orders", i, 400, FOR_EVER) instanceof Response.Updated)
                        .count();
        assertThat(count(a, "orders", 0, 300)).isEqualTo(taken).isBetween(200L, 250L);
    }

    @Test
    void expiredKeysGoFirstWhileAMemberIsAway() {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        fill(a, "0", 0, 300, 5_000);
        cluster.cutOff("b").settle();
        fill(a, "0", 300, 500, FOR_EVER);
        assertThat(count(a, "0", 300, 500)).isEqualTo(200);
        healAndCompare();
    }

    /// A removed counter weighs more than a live one until the removal is stable.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fullNodeKeepsTheTotalsOfAnOriginThatHasNotSeenTheirReset(boolean restarts) {
        start(EvictionPolicy.ALLKEYS_RANDOM);
        fill(b, "0", 0, 300, FOR_EVER);
        var counter = key("named", 1);
        var register = new Key<>(counter.bucket(), counter.key(), LastWriterWinsRegister.TYPE);
        a.update(
                new Change<>(counter, new StringValue.Operation.Increment(2)),
                new Change<>(register, new LastWriterWinsRegister.Operation.Assign(Bytes.of("v"))));
        cluster.settle();

        cluster.cutOff("b");
        b.update(new Change<>(counter, StringValue.TYPE.reset().orElseThrow()));
        a.update(new Change<>(register, LastWriterWinsRegister.TYPE.reset().orElseThrow()));
        a.update(new Change<>(counter, new StringValue.Operation.Increment(6)));
        healAndCompare();
        if (restarts) {
            b.restart();
            cluster.settle();
        }

        b.update(new Change<>(counter, StringValue.TYPE.reset().orElseThrow()));
        a.update(new Change<>(counter, new StringValue.Operation.Increment(1)));
        healAndCompare();
        assertThat(a.value(counter)).isEqualTo(b.value(counter)).isEqualTo(Bytes.of("1"));
    }

    @Test
    void aCacheOfCountersStaysFull() {
        start(EvictionPolicy.ALLKEYS_LRU);
        for (var i = 0; i < 6_000; i++) {
            if (i == 3_000) {
                cluster.cutOff("b");
            }
            if (i % 10 == 0) {
                cluster.pass(10);
            }
            assertThat(
                            (i % 2 == 0 ? a : b)
                                    .update(
                                            new Change<>(
                                                    key("0", i),
                                                    new StringValue.Operation.Increment(1))))
                    .isInstanceOf(Response.Updated.class);
            assertThat(a.view.objects().count(Bytes.of("0")).keys())
                    .isGreaterThan(Math.min(i - 20, 1_000));
        }
        healAndCompare();
    }

    @Test
    void withoutAPolicyTheStatusSaysThatPeersWait() {
        start(EvictionPolicy.NOEVICTION);
        cluster.cutOff("b");
        fill(a, "0", 0, 200, FOR_EVER);
        fill(b, "0", 200, 400, FOR_EVER);
        assertThat(memory(a).holdsBackPeers()).isFalse();
        cluster.heal("b");
        cluster.settle();
        assertThat(memory(a).holdsBackPeers()).isTrue();
        a.settings.eviction().policy(EvictionPolicy.ALLKEYS_LRU);
        b.settings.eviction().policy(EvictionPolicy.ALLKEYS_LRU);
        healAndCompare();
        assertThat(memory(a).holdsBackPeers()).isFalse();
    }

    private static Change<?, ?, ?> assign(Location hash, String field) {
        return new Change<>(
                hash.map(),
                new RecursiveResetMap.Operation.Update(
                        new Field<>(Bytes.of(field), StringValue.TYPE)
                                .change(new StringValue.Operation.Assign(Bytes.of("v")))));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1", "true, 2", "false, 1"})
    void aConcurrentFieldSurvivesARemovalButNoEviction(boolean evicts, int transfers) {
        start(EvictionPolicy.ALLKEYS_LRU);
        var hash = new Location(Bytes.of("0"), Bytes.of("session"));
        var other = new Location(Bytes.of("0"), Bytes.of("new session"));
        a.update(assign(hash, "user"), assign(hash, "seen"));
        cluster.settle();
        cluster.cutOff("b");
        fill(a, "0", 0, evicts ? 500 : 50, FOR_EVER);
        for (var i = 490; i < 500; i++) {
            set(a, "0", i, 1, FOR_EVER); // leaves room for the keys of b
        }
        if (!evicts) {
            a.update(new Change<>(hash.map(), new RecursiveResetMap.Operation.Reset()));
        }
        assertThat(a.view.read(hash.map()).size()).isZero();
        b.update(assign(hash, "seen"), assign(other, "user"));
        cluster.settle();
        List.of(a, b).subList(0, transfers).forEach(Machine::prune);
        healAndCompare();

        assertThat(a.view.read(hash.map()).size()).isEqualTo(evicts ? 0 : 1);
        assertThat(a.view.read(other.map()).size()).isOne();
    }
}
