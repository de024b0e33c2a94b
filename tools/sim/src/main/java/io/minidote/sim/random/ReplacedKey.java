package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Writing;
import java.util.List;

/// Replaces the whole value of one key, as `RENAME` and `SET` do, adds to it, and lets it expire.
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
                    HyperLogLog.TYPE);

    void change() {
        switch (chance.below(8)) {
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
            default -> {
                var until = writing.time().millis() + 1 + chance.below(LONGEST_LIFE);
                update(Expiry.TYPE, new Expiry.Operation.ExpireAt(until));
            }
        }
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
                            new RecursiveResetMap.Operation.Update(
                                    new Field<>(word, StringValue.TYPE)
                                            .change(new StringValue.Operation.Assign(word())));
                    case Sequence _ -> Sequence.Operation.Insert.elements(-chance.below(2), words);
                    case EntryStream _ ->
                            new StreamOperation.Append(
                                    writing.time().millis(), List.of(word, word));
                    case HyperLogLog _ -> new HyperLogLog.Operation.Add(words);
                    default -> new ResettableCounter.Operation.Increment(1 + chance.below(99));
                });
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
