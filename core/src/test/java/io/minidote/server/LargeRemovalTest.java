package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The work of both replicas, as allocated bytes, for the deletion of a large hash.
class LargeRemovalTest {

    private static final int FIELDS = Boolean.getBoolean("minidote.long") ? 500_000 : 30_000;
    private static final Location HASH = new Location(Bytes.of("0"), Bytes.of("hash"));

    private final Cluster cluster = Cluster.running("a", "b");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    private static Change<?, ?, ?> update(Field.Change<?, ?, ?> change) {
        return new Change<>(HASH.map(), new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> assign(int field) {
        return update(
                new Field<>(Bytes.of(field), StringValue.TYPE)
                        .change(new StringValue.Operation.Assign(Bytes.of(field))));
    }

    private long deletion(int fields) {
        for (var i = 0; i < fields; i += 200) {
            a.update(
                    IntStream.range(i, i + 200)
                            .mapToObj(LargeRemovalTest::assign)
                            .toArray(Change<?, ?, ?>[]::new));
            cluster.deliverAll();
        }
        a.update(
                update(
                        new Field<>(Bytes.of(1), StringValue.TYPE)
                                .change(new StringValue.Operation.Increment(1))),
                update(
                        new Field<>(Bytes.of(2), Expiry.TYPE)
                                .change(new Expiry.Operation.ExpireAt(Expiry.LATEST))));
        cluster.settle();
        b.update(assign(3));

        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        var before = threads.getCurrentThreadAllocatedBytes();
        a.update(new Change<>(HASH.map(), new RecursiveResetMap.Operation.Reset()));
        cluster.deliverAll();
        var work = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(a.view.read(HASH.map()).size()).isOne();
        assertThat(b.view.read(HASH.map()).size()).isOne();
        return work;
    }

    @Test
    void anIncrementATimeToLiveAndAConcurrentUpdateDoNotMakeItReadAllFields() {
        deletion(200); // loads the classes
        assertThat(deletion(FIELDS)).isLessThan(50L * FIELDS);
    }
}
