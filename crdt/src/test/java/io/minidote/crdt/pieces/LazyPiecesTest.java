package io.minidote.crdt.pieces;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.dots.Stamp;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class LazyPiecesTest {

    private static final int ELEMENTS = 3_000;
    private static final List<ReplicaId> REPLICAS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 1));

    private static Bytes value(int i) {
        return Bytes.of(i + "v".repeat(1_000));
    }

    private static Named<List<Piece>> collection(
            List<Field<?, ?, ?>> path, Verb verb, IntFunction<List<Bytes>> words) {
        return Named.of(
                path + " " + verb,
                IntStream.rangeClosed(1, ELEMENTS)
                        .mapToObj(i -> new Piece(path, verb, words.apply(i)))
                        .toList());
    }

    static Stream<Named<List<Piece>>> collections() {
        var nested =
                Piece.inside(
                        Piece.root(GrowOnlyMap.TYPE),
                        new Field<>(Bytes.of("inner"), RecursiveResetMap.TYPE));
        var paths =
                Stream.of(
                        Piece.root(AddWinsSet.TYPE),
                        Piece.root(RemoveWinsSet.TYPE),
                        Piece.root(TwoPhaseSet.TYPE),
                        Piece.root(GrowOnlySet.TYPE),
                        Piece.root(ScoredSet.TYPE),
                        Piece.root(Sequence.TYPE),
                        Piece.inside(nested, new Field<>(Bytes.of("list"), Sequence.TYPE)));
        return Stream.concat(
                paths.map(path -> collection(path, Verb.ADD, i -> List.of(value(i)))),
                Stream.of(
                        collection(nested, Verb.FIELDS, i -> List.of(Bytes.of(i), value(i))),
                        collection(
                                Piece.root(RecursiveResetMap.TYPE),
                                Verb.EXPIRING_FIELDS,
                                i -> List.of(Bytes.of(i), value(i), Bytes.of(i % 3))),
                        collection(
                                Piece.root(EntryStream.TYPE),
                                Verb.ENTRY,
                                i -> List.of(Bytes.of(i), Bytes.of("field"), value(i)))));
    }

    @ParameterizedTest
    @MethodSource("collections")
    void piecesOfALargeObjectAreSmallMadeOnDemandAndComplete(List<Piece> content) {
        check(content.getFirst().path().getFirst().type(), content);
    }

    @Test
    void aLargeDocumentIsDividedAndKeepsTheOrderOfItsMembers() {
        var members =
                IntStream.range(0, 300)
                        .mapToObj(i -> "\"%d\":\"%s\"".formatted(300 - i, value(i).text()))
                        .collect(Collectors.joining(",", "{", "}"));
        var elements = ("\"" + value(0).text() + "\",").repeat(8_500);
        var text =
                "{\"z\":null,\"\":[1,%s,[%s{}],2.5],\".\\\"é\\n\":%s,\"a\":[]}"
                        .formatted(members, elements, members);
        check(JsonDocument.TYPE, List.of(ofDocument(Verb.ASSIGN, text)));
    }

    @ParameterizedTest
    @CsvSource({
        "APPEND, {}, 0",
        "APPEND, [], 0",
        "ADD, [1], 0",
        "ASSIGN, 1, -1",
        "ASSIGN, 1, name",
        "ASSIGN, 1, ''",
        "ASSIGN, 1, 4294967296"
    })
    void aMalformedPieceOfADocumentIsInvalid(Verb verb, String text, String step) {
        assertThat(ofDocument(verb, text, step).isValid()).isFalse();
    }

    @Test
    void anArrayOfShortValuesIsDivided() {
        var elements = "\"a short value of the array\",{\"n\":[1]},".repeat(230_000);
        check(JsonDocument.TYPE, List.of(ofDocument(Verb.ASSIGN, "[" + elements + "0]")));
    }

    private static Piece ofDocument(Verb verb, String... words) {
        return new Piece(
                Piece.root(JsonDocument.TYPE), verb, Stream.of(words).map(Bytes::of).toList());
    }

    private static <S extends Crdt<S, O, E>, O, E> void check(
            DataType<S, O, E> type, List<Piece> content) {
        var state = build(type, content);
        var pieces = new ArrayList<Piece>();
        Description.of(type, state).forEachRemaining(pieces::add);
        assertThat(pieces.stream().mapToLong(Piece::bytes).max().orElseThrow())
                .isLessThan(2 * Description.PIECE_WEIGHT);
        assertThat(build(type, pieces).value().equals(state.value())).isTrue();

        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        var _ = Description.of(type, state).next();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isLessThan(3 * Description.PIECE_WEIGHT);
    }

    /// Two replicas take turns.
    @SuppressWarnings("unchecked") // the pieces begin at an object of this type
    private static <S extends Crdt<S, O, E>, O, E> S build(
            DataType<S, O, E> type, List<Piece> pieces) {
        var state = type.empty();
        var seen = VectorClock.EMPTY;
        var count = 0;
        for (var piece : pieces) {
            for (var change : piece.changes(Pieces.Target.ANY)) {
                var dot = new Dot(REPLICAS.get(count / 100 % 2), ++count);
                var effect =
                        (Prepared.Effect<E>) state.prepare((O) change.operation(), dot.replica());
                state =
                        state.apply(
                                effect.effect(), new Stamp(dot, dot, seen, new HybridTime(count)));
                seen = seen.with(dot.replica(), count);
            }
        }
        return state;
    }
}
