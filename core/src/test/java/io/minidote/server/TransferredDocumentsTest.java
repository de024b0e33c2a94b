package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A document that was created during a partition meets an older value of another type in a state.
class TransferredDocumentsTest {

    private static final Bytes KEY = Bytes.of("k");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOlderValueGoesAndIsListed(boolean isString) {
        var cluster = Cluster.marking("a", "b");
        var a = cluster.machine("a");
        var b = cluster.machine("b");
        var string = new Key<>(KEY, KEY, StringValue.TYPE);
        var list = new Key<>(KEY, KEY, Sequence.TYPE);
        var document = new Key<>(KEY, KEY, JsonDocument.TYPE);
        var record = new Key<>(KEY, KEY, Replacements.TYPE);
        cluster.cut("a", "b");
        if (isString) {
            a.update(new Change<>(string, new StringValue.Operation.Assign(KEY)));
        } else {
            a.update(
                    new Change<>(list, Sequence.Operation.Insert.elements(-1, List.of(KEY))),
                    new Change<>(record, Replacements.Operation.WHOLE));
        }
        cluster.pass(1_000);
        b.update(
                new Change<>(document, new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of("1"))),
                new Change<>(record, Replacements.Operation.DOCUMENT));
        cluster.settle();
        cluster.pruneAll();
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(a.replica.status().states().fetched()).isPositive();
        for (var machine : List.of(a, b)) {
            assertThat(machine.view.objects().slot(KEY, KEY).types(machine.view.time()))
                    .containsExactly(JsonDocument.TYPE);
        }
        assertThat(a.replica.status().lost().latest()).hasSize(1);
    }
}
