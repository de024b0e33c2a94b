package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The assignment of a document's root meets a replacement by a value of another type.
class ReplacingDocumentsTest {

    private static final Bytes KEY = Bytes.of("k");

    private static final Change<?, ?, ?> WHOLE =
            new Change<>(new Key<>(KEY, KEY, Replacements.TYPE), Replacements.Operation.WHOLE);

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Key<>(KEY, KEY, StringValue.TYPE);

    /// Replaces no value of another type, like `JSON.SET` with `NX`.
    private static final Change<?, ?, ?> ROOT =
            new Change<>(
                    new Key<>(KEY, KEY, JsonDocument.TYPE),
                    new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of("1")));

    private static final Intent DOCUMENT =
            Change.all(
                    List.of(
                            ROOT,
                            new Change<>(
                                    new Key<>(KEY, KEY, Replacements.TYPE),
                                    Replacements.Operation.DOCUMENT)));

    @Test
    void aDocumentHasTheTimeOfItsSection() {
        var cluster = Cluster.running("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var list = new Key<>(KEY, KEY, Sequence.TYPE);
        var other =
                Change.all(
                        List.of(
                                new Change<>(
                                        new Key<>(KEY, Bytes.of("other"), StringValue.TYPE),
                                        new StringValue.Operation.Increment(1))));
        var batch = Batch.of(List.of(DOCUMENT, other, other, other));
        cluster.cut("a", "b");

        // In one millisecond, the list is newer than the first section and older than the last.
        b.ask(id -> new Input.Updates(id, VectorClock.EMPTY, Instant.MAX, batch));
        a.update(VectorClock.EMPTY, other);
        a.update(new Change<>(list, Sequence.Operation.Insert.elements(-1, List.of(KEY))), WHOLE);
        cluster.heal("a", "b");
        cluster.settle();

        for (var machine : List.of(a, b)) {
            assertThat(machine.view.objects().slot(KEY, KEY).types(machine.view.time()))
                    .containsExactly(Sequence.TYPE);
        }
    }

    @Test
    void aNewDocumentRemovesTheExpiredFieldsOfAnEarlierReplacement() {
        var cluster = Cluster.marking("a", "b", "c");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var c = cluster.machine("c");
        cluster.isolate("c");
        b.update(
                inField(StringValue.TYPE, new StringValue.Operation.Assign(KEY)),
                inField(
                        Expiry.TYPE,
                        new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + 500)),
                WHOLE);
        cluster.pass(100);
        cluster.isolate("b");
        a.update(inField(Expiry.TYPE, new Expiry.Operation.Persist()));
        c.update(WHOLE);
        cluster.pass(500);

        b.update(VectorClock.EMPTY, DOCUMENT);
        cluster.heal("b");
        cluster.heal("c");
        cluster.settle();

        assertThat(List.of(a, b, c))
                .map(it -> it.view.objects().slot(KEY, KEY).types(it.view.time()))
                .containsOnly(List.of(JsonDocument.TYPE));
    }

    private static <S extends Crdt<S, O, E>, O, E> Change<?, ?, ?> inField(
            DataType<S, O, E> type, O operation) {
        return new Change<>(
                new Key<>(KEY, KEY, RecursiveResetMap.TYPE),
                new RecursiveResetMap.Operation.Update(new Field<>(KEY, type).change(operation)));
    }

    @Test
    void aValueThatTheDocumentHasDeletedDoesNotShieldAnOlderOne() {
        var deletion =
                Change.all(List.of(new Change<>(STRING, StringValue.TYPE.reset().orElseThrow())));
        var batch = Batch.of(List.of(deletion, DOCUMENT));
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        cluster.cut.add("ab");
        cluster.machine("a").update(set("older"));
        cluster.pass(10);
        b.update(set("deleted"));
        cluster.pass(10);

        b.ask(id -> new Input.Updates(id, VectorClock.EMPTY, Instant.MAX, batch));

        assertOnlyDocument(cluster, Long.MAX_VALUE);
        assertThat(cluster.machine("a").replica.lostWrites().count()).isEqualTo(1);
    }

    @Test
    void aDocumentKeepsItsTimeToLiveWhenAnOlderValueGivesWay() {
        var cluster = Cluster.running("a", "b");
        var b = cluster.machine("b");
        var until = cluster.now.plusSeconds(600).toEpochMilli();
        cluster.cut.add("ab");
        cluster.machine("a").update(set("older"));
        cluster.pass(10);
        b.update(ROOT, expireAt(until));
        cluster.pass(10);

        b.update(VectorClock.EMPTY, DOCUMENT);

        assertOnlyDocument(cluster, until);
    }

    private static void assertOnlyDocument(Cluster cluster, long deadline) {
        cluster.cut.clear();
        cluster.settle();
        for (var machine : cluster.machines.values()) {
            var slot = machine.view.objects().slot(KEY, KEY);
            assertThat(slot.types(machine.view.time())).containsExactly(JsonDocument.TYPE);
            assertThat(slot.deadline()).isEqualTo(deadline);
        }
    }

    private static Change<?, ?, ?> set(String value) {
        return new Change<>(STRING, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> expireAt(long millis) {
        return new Change<>(
                new Key<>(KEY, KEY, Expiry.TYPE), new Expiry.Operation.ExpireAt(millis));
    }
}
