package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Registers;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes numbered tokens to the objects of one key, and finds them in its values.
final class ReplacementValues {

    static final Location KEY = new Location(Bytes.of("0"), Bytes.of("k"));

    /// A counter has a bit for each token.
    static final int MOST_TOKENS = 62;

    /// The types that keep all concurrent tokens.
    static final List<DataType<?, ?, ?>> ADDING =
            List.of(
                    AddWinsSet.TYPE,
                    RemoveWinsSet.TYPE,
                    ScoredSet.TYPE,
                    RecursiveResetMap.TYPE,
                    Sequence.TYPE,
                    EntryStream.TYPE,
                    ResettableCounter.TYPE,
                    HyperLogLog.TYPE);

    /// The types that show one token, or some.
    static final List<DataType<?, ?, ?>> ASSIGNING =
            List.of(StringValue.TYPE, JsonDocument.TYPE, MultiValueRegister.TYPE);

    private static final Pattern TOKEN = Pattern.compile("t(\\d+)t");

    private ReplacementValues() {}

    static Bytes word(int token) {
        return Bytes.of("t" + token + "t");
    }

    @SuppressWarnings("unchecked") // the callers choose the operation by the type
    static <S extends Crdt<S, O, E>, O, E> Change<?, ?, ?> change(
            DataType<S, O, E> type, Object operation) {
        return new Change<>(new Key<>(KEY.bucket(), KEY.key(), type), (O) operation);
    }

    /// @param index the place in a list
    /// @param mayIncrement whether it may increment an element of a collection
    static Change<?, ?, ?> add(
            DataType<?, ?, ?> type, int token, long index, boolean mayIncrement) {
        var word = word(token);
        var words = List.of(word);
        return change(
                type,
                switch (type.empty()) {
                    case AddWinsSet _ -> new AddWinsSet.Operation.Add(words);
                    case RemoveWinsSet _ -> new RemoveWinsSet.Operation.Add(words);
                    case ScoredSet _ when mayIncrement -> new ScoredSet.Operation.Increase(word, 1);
                    case ScoredSet _ ->
                            ScoredSet.Operation.Add.of(List.of(new ScoredSet.Scored(1, word)));
                    case RecursiveResetMap _ ->
                            new RecursiveResetMap.Operation.Update(
                                    inField(word, token, mayIncrement));
                    case Sequence _ -> Sequence.Operation.Insert.elements(index, words);
                    case EntryStream _ -> new StreamOperation.Append(1, List.of(word, word));
                    case ResettableCounter _ ->
                            new ResettableCounter.Operation.Increment(1L << token);
                    case HyperLogLog _ -> new HyperLogLog.Operation.Add(words);
                    case StringValue _ -> new StringValue.Operation.Assign(word);
                    case JsonDocument _ ->
                            new JsonOperation.Assign(
                                    JsonPlace.ROOT, JsonText.of("[\"" + word.text() + "\"]"));
                    default -> new MultiValueRegister.Operation.Assign(word);
                });
    }

    private static Field.Change<?, ?, ?> inField(Bytes word, int token, boolean mayIncrement) {
        var string = new Field<>(word, StringValue.TYPE);
        return switch (mayIncrement ? 1 : 2 * (token % 4)) {
            case 0 -> string.change(new StringValue.Operation.Assign(word));
            case 1 -> string.change(new StringValue.Operation.Increment(1));
            case 4 -> count(word);
            case 6 ->
                    new Field<>(Bytes.of("map"), RecursiveResetMap.TYPE)
                            .change(new RecursiveResetMap.Operation.Update(count(word)));
            default ->
                    new Field<>(word, Sequence.TYPE)
                            .change(Sequence.Operation.Insert.elements(0, List.of(word)));
        };
    }

    private static Field.Change<?, ?, ?> count(Bytes word) {
        return new Field<>(word, ResettableCounter.TYPE)
                .change(new ResettableCounter.Operation.Increment(1));
    }

    /// Whether an object of an [#ADDING] type has exactly these tokens.
    static boolean has(Slot slot, DataType<?, ?, ?> type, Set<Integer> tokens) {
        var state = slot.get(type);
        return switch (state) {
            case ResettableCounter counter ->
                    counter.value().longValue() == tokens.stream().mapToLong(it -> 1L << it).sum();
            case HyperLogLog estimate ->
                    estimate.registers().estimate()
                            == Registers.of(tokens.stream().map(ReplacementValues::word).toList())
                                    .estimate();
            case Sequence list when list.size() != tokens.size() -> false;
            default -> tokens(state).equals(tokens);
        };
    }

    static Set<Integer> tokens(Crdt<?, ?, ?> state) {
        return TOKEN.matcher(String.valueOf(state.value()))
                .results()
                .map(it -> Integer.valueOf(it.group(1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
