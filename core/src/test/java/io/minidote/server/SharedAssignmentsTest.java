package io.minidote.server;

import static io.minidote.server.RemovalScenario.BUCKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Asked;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Requests share a transaction, and one assigns a key whose replacement is not stable yet.
class SharedAssignmentsTest {

    private static final Bytes KEY = Bytes.of("k");

    private final Cluster cluster = Cluster.running("a", "b", "c");

    @Test
    void aPeerAppliesTheSectionsAfterTheAssignment() {
        var a = cluster.machine("a");
        cluster.settle();
        cluster.isolate("c");
        a.update(
                new Change<>(
                        new Key<>(BUCKET, KEY, AddWinsSet.TYPE),
                        new AddWinsSet.Operation.Add(List.of(KEY))),
                new Change<>(
                        new Key<>(BUCKET, KEY, Replacements.TYPE), Replacements.Operation.WHOLE));

        a.step(assign("k", "1"), assign("k", "2"), assign("other", "3"));
        cluster.settle();

        assertThat(cluster.machine("b").value(string("k"))).isEqualTo(a.value(string("k")));
        assertThat(String.valueOf(cluster.machine("b").value(string("other")))).contains("3");
    }

    @Test
    void anAssignmentDoesNotLoseAgainstALaterSection() {
        var a = cluster.machine("a");
        cluster.settle();
        var assign = new Change<>(string("k"), new StringValue.Operation.Assign(KEY));
        var add =
                new Change<>(
                        new Key<>(BUCKET, KEY, AddWinsSet.TYPE),
                        new AddWinsSet.Operation.Add(List.of(KEY)));
        var record =
                new Change<>(
                        new Key<>(BUCKET, KEY, Replacements.TYPE), Replacements.Operation.WHOLE);
        cluster.isolate("c");
        a.update(add, record);
        var batch =
                Batch.of(List.of(Change.all(List.of(assign)), Change.all(List.of(add, record))));

        a.ask(id -> new Input.Updates(id, VectorClock.EMPTY, Instant.MAX, batch));
        cluster.settle();

        assertThat(cluster.machine("b").value(string("k"))).isEqualTo(a.value(string("k")));
    }

    private Input assign(String key, String value) {
        var change = new Change<>(string(key), new StringValue.Operation.Assign(Bytes.of(value)));
        return new Input.Update(
                new Asked(value),
                VectorClock.EMPTY,
                cluster.now.plusSeconds(5),
                Change.all(List.of(change)));
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> string(String key) {
        return new Key<>(BUCKET, Bytes.of(key), StringValue.TYPE);
    }
}
