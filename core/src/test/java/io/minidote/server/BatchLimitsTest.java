package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.MemoryLimit;
import io.minidote.store.Layout;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each update of a batch keeps the limits of the replica.
class BatchLimitsTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private static List<Intent> strings(int count, int length) {
        var string = Bytes.of("x".repeat(length));
        return IntStream.range(0, count)
                .mapToObj(i ->
                        Change.all(
                                List.of(
                                        new Change<>(
                                                new Key<>(
                                                        BUCKET,
                                                        Bytes.of("s" + i),
                                                        StringValue.TYPE),
                                                new StringValue.Operation.Assign(string)))))
                .toList();
    }

    private static List<Object> results(Machine machine, List<Intent> updates) {
        var batch = Batch.of(updates);
        var response =
                machine.ask(id -> new Input.Updates(id, VectorClock.EMPTY, Instant.MAX, batch));
        return ((Response.UpdatedEach) response).results();
    }

    /// The bucket of replica `a` is a table.
    private static Cluster cluster(MemoryLimit memory, String... names) {
        var cluster = Cluster.running(names);
        cluster.layout = Layout.TINY;
        cluster.memory.put("a", memory);
        cluster.machine("a").restart();
        cluster.settle();
        assertThat(results(cluster.machine("a"), strings(2, 1))).containsExactly(1, 1);
        return cluster;
    }

    @Test
    void theyEndAtTheMemoryLimit() {
        var a = cluster(new MemoryLimit(50_000, 0), "a").machine("a");
        var results = results(a, strings(500, 200));
        assertThat(results.subList(0, 100)).containsOnly(1);
        assertThat(results.getLast()).isInstanceOf(Response.OutOfMemory.class);
        assertThat(a.view.objects().weight()).isBetween(45_000L, 50_000L);
    }

    @Test
    void aLongTransactionIsDivided() {
        var a = cluster(MemoryLimit.NONE, "a").machine("a");
        var before = a.log.size();
        assertThat(results(a, strings(600, 300))).containsOnly(1);
        assertThat(a.log.subList(before, a.log.size()))
                .hasSizeGreaterThan(4)
                .allMatch(frame -> frame.bytes().length() < 64 << 10);
    }

    @Test
    void aFullDiskRefusesThem() {
        var a = cluster(MemoryLimit.NONE, "a").machine("a");
        a.room = 0;
        assertThat(results(a, strings(1, 1))).containsExactly(new Response.NoRoom());
    }
}
