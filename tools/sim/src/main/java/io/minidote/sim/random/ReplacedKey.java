package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Writing;
import java.util.List;

/// Replaces the whole value of one key, as `RENAME`, `SET` and `JSON.SET` do, adds to it, and lets
/// it expire.
///
/// @param refusals receives the reasons of refused operations
record ReplacedKey(Writing writing, Chance chance, List<String> refusals) {

    private static final Bytes BUCKET = Bytes.of("0");
    private static final Bytes KEY = Bytes.of("replaced");

    /// In milliseconds.
    private static final int LONGEST_LIFE = 800;

    private static final List<DataType<?, ?, ?>> TYPES =
            List.of(
                    AddWinsSet.TYPE,
                    ScoredSet.TYPE,
                    RecursiveResetMap.TYPE,
                    Sequence.TYPE,
                    Sequence.TYPE,
                    EntryStream.TYPE,
                    ResettableCounter.TYPE,
                    HyperLogLog.TYPE,
                    JsonDocument.TYPE);

    void change() {
        switch (chance.below(11)) {
            case 0, 1, 2 -> {
                update(Replacements.TYPE, Replacements.Operation.CLEAR);
                reset();
                var type = chance.pick(TYPES);
                add(type);
                add(type);
                update(Replacements.TYPE, Replacements.Operation.WHOLE);
            }
            case 3 -> {
                reset();
                update(StringValue.TYPE, new StringValue.Operation.Assign(word()));
            }
            case 4, 5 -> add(chance.pick(TYPES));
            case 6, 7, 8 -> saveDocument();
            default -> {
                var until = writing.time().millis() + 1 + chance.below(LONGEST_LIFE);
                update(Expiry.TYPE, new Expiry.Operation.ExpireAt(until));
            }
        }
    }

    /// A key of another type has to be deleted first.
    private void saveDocument() {
        if (!writing.types(BUCKET, KEY).equals(List.of(JsonDocument.TYPE))) {
            reset();
        }
        update(JsonDocument.TYPE, assigning(JsonPlace.ROOT));
        update(Replacements.TYPE, Replacements.Operation.DOCUMENT);
        if (chance.percent(30)) {
            add(JsonDocument.TYPE);
        }
    }

    private JsonOperation assigning(JsonPlace place) {
        return new JsonOperation.Assign(place, JsonText.of("{\"n\":" + chance.below(1_000) + "}"));
    }

    private void reset() {
        writing.types(BUCKET, KEY).forEach(type -> update(type, type.reset().orElseThrow()));
    }

    private Bytes word() {
        return Bytes.of(chance.below(20));
    }

    private void add(DataType<?, ?, ?> type) {
        var word = word();
        var words = List.of(word);
        update(
                type,
                switch (type.empty()) {
                    case AddWinsSet _ -> new AddWinsSet.Operation.Add(words);
                    case ScoredSet _ ->
                            ScoredSet.Operation.Add.of(
                                    List.of(new ScoredSet.Scored(chance.below(9), word)));
                    case RecursiveResetMap _ ->
                            new RecursiveResetMap.Operation.Update(inField(word));
                    case Sequence _ -> Sequence.Operation.Insert.elements(-chance.below(2), words);
                    case EntryStream _ ->
                            new StreamOperation.Append(
                                    writing.time().millis(), List.of(word, word));
                    case JsonDocument _ ->
                            assigning(
                                    writing.types(BUCKET, KEY).contains(type)
                                            ? JsonPlace.ROOT.member(word)
                                            : JsonPlace.ROOT);
                    case HyperLogLog _ -> new HyperLogLog.Operation.Add(words);
                    default -> new ResettableCounter.Operation.Increment(1 + chance.below(99));
                });
    }

    private Field.Change<?, ?, ?> inField(Bytes name) {
        return chance.percent(30)
                ? new Field<>(name, ResettableCounter.TYPE)
                        .change(new ResettableCounter.Operation.Increment(1))
                : new Field<>(name, StringValue.TYPE)
                        .change(new StringValue.Operation.Assign(word()));
    }

    @SuppressWarnings("unchecked") // the callers choose the operation by the type
    private <S extends Crdt<S, O, E>, O, E> void update(DataType<S, O, E> type, Object operation) {
        if (refusals.isEmpty()
                && writing.update(new Key<>(BUCKET, KEY, type), (O) operation)
                        instanceof Prepared.Refused<E>(var why)) {
            refusals.add(why);
        }
    }
}
