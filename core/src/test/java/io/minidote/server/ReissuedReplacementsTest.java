package io.minidote.server;

import static io.minidote.server.RemovalScenario.BUCKET;
import static io.minidote.server.RemovalScenario.unshared;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import io.minidote.transaction.Sections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A forgotten node has replaced the whole value of a key, which the cluster has written, too.
class ReissuedReplacementsTest {

    private static final Bytes KEY = Bytes.of("k");

    private final Cluster cluster = Cluster.running("a", "c");
    private final Cluster.Machine a = cluster.machine("a");
    private final Cluster.Machine old = cluster.machine("c");

    static Stream<Arguments> cases() {
        return Stream.of(Sequence.TYPE, EntryStream.TYPE, ResettableCounter.TYPE, AddWinsSet.TYPE)
                .flatMap(type -> Stream.of(Arguments.of(type, true), Arguments.of(type, false)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void besideAnotherReplacementItIsListed(DataType<?, ?, ?> type, boolean existed) {
        if (existed) {
            a.update(add(type, 1));
        }
        cut();
        replace(old, type, 2);
        replace(a, type, 4);
        var value = text(type);
        assertThat(comeBack().listed).hasSize(1);
        assertThat(text(type)).isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void besideAnAddOrAloneItIsReissued(DataType<?, ?, ?> type, boolean adds) {
        a.update(add(type, 1));
        cut();
        replace(old, type, 2);
        replace(old, type, 8);
        if (adds && type != ResettableCounter.TYPE) { // no reset undoes a part of a counter
            a.update(add(type, 4));
        }
        var before = text(type);
        assertThat(comeBack().listed).isEmpty();
        assertThat(text(type)).isNotEqualTo(before);
    }

    @Test
    void anEarlierAddOfItsTransactionIsNoObstacle() {
        var type = Sequence.TYPE;
        a.update(add(type, 1));
        cut();
        old.update(
                add(type, 2),
                change(type, type.reset().orElseThrow()),
                add(type, 4),
                record(Replacements.Operation.WHOLE));
        assertThat(comeBack().listed).isEmpty();
        assertThat(text(type)).isEqualTo("[4]");
    }

    @Test
    void aDocumentIsListedIfAnotherTypeWouldHideIt() {
        cut();
        a.update(add(Sequence.TYPE, 1));
        old.update(add(JsonDocument.TYPE, 2), record(Replacements.Operation.DOCUMENT));
        assertThat(comeBack().listed).hasSize(1);
    }

    @Test
    void ofTwoDocumentsTheNewerWins() {
        cut();
        replace(a, JsonDocument.TYPE, 1);
        cluster.pass(100);
        replace(old, JsonDocument.TYPE, 2);
        assertThat(comeBack().listed).isEmpty();
        assertThat(text(JsonDocument.TYPE)).isEqualTo("2");
    }

    private void cut() {
        cluster.settle();
        cluster.isolate("c");
    }

    private String text(DataType<?, ?, ?> type) {
        return String.valueOf(a.value(new Key<>(BUCKET, KEY, type)));
    }

    private static void replace(Cluster.Machine at, DataType<?, ?, ?> type, int n) {
        at.update(
                record(Replacements.Operation.CLEAR),
                change(type, type.reset().orElseThrow()),
                add(type, n),
                record(Replacements.Operation.WHOLE));
    }

    private static Change<?, ?, ?> record(Replacements.Operation operation) {
        return change(Replacements.TYPE, operation);
    }

    private static Change<?, ?, ?> add(DataType<?, ?, ?> type, int n) {
        var word = Bytes.of(n);
        return change(
                type,
                switch (type.empty()) {
                    case Sequence _ -> Sequence.Operation.Insert.elements(-1, List.of(word));
                    case EntryStream _ -> new StreamOperation.Append(0, List.of(word, word));
                    case AddWinsSet _ -> new AddWinsSet.Operation.Add(List.of(word));
                    case JsonDocument _ ->
                            new JsonOperation.Assign(JsonPlace.ROOT, JsonText.of(word.text()));
                    default -> new ResettableCounter.Operation.Increment(n);
                });
    }

    @SuppressWarnings("unchecked") // the callers choose the operation by the type
    private static <S extends Crdt<S, O, E>, O, E> Change<?, ?, ?> change(
            DataType<S, O, E> type, Object operation) {
        return new Change<>(new Key<>(BUCKET, KEY, type), (O) operation);
    }

    private Successor comeBack() {
        var written = old.view.clock().get(old.id);
        cluster.settle();
        a.forgetByForce("c");
        cluster.settle();
        cluster.wipe("c", 33);
        cluster.heal("c");
        cluster.settle();
        var machine = cluster.machine("c");
        var cut = machine.view.membership().retired().get(old.id).at();
        var successor = new Successor(machine);
        var _ =
                successor.reissueAll(
                        unshared(old, cut).stream()
                                .filter(update -> update.first().counter() <= written)
                                .flatMap(whole -> Sections.split(whole).stream())
                                .toList());
        cluster.settle();
        return successor;
    }
}
