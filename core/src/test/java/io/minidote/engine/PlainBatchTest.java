package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.PlainUpdate;
import io.minidote.engine.Cluster.Machine;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.state.MemoryLimit;
import io.minidote.store.Layout;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Plain forms in a batch keep the rules and the limits of intents. The result of a plain form is a
/// `Long`, and that of these intents an `Integer`.
class PlainBatchTest {

    private static final Bytes BUCKET = Bytes.of("b");

    private record Plain(List<PlainUpdate> updates) implements Batch {

        @Override
        public int size() {
            return updates.size();
        }

        @Override
        public Intent intent(int index) {
            return Change.all(List.of(Change.of(updates.get(index))));
        }

        @Override
        public Optional<PlainUpdate> plain(int index) {
            return Optional.of(updates.get(index));
        }
    }

    private static List<PlainUpdate> strings(int count, int length) {
        var string = Bytes.of("x".repeat(length));
        return IntStream.range(0, count)
                .mapToObj(i -> PlainUpdate.assign(BUCKET, Bytes.of("s" + i), string))
                .toList();
    }

    private static List<Object> results(Machine machine, List<PlainUpdate> updates) {
        var batch = new Plain(updates);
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
        assertThat(results.subList(0, 100)).containsOnly(0L);
        assertThat(results.getLast()).isInstanceOf(Response.OutOfMemory.class);
        assertThat(a.view.objects().weight()).isBetween(45_000L, 50_000L);
    }

    @Test
    void aLongTransactionIsDivided() {
        var a = cluster(MemoryLimit.NONE, "a").machine("a");
        var before = a.log.size();
        assertThat(results(a, strings(600, 300))).containsOnly(0L);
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
