package io.minidote.doors.redis.backup;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Edit;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Registers;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.crdt.registers.Ranks;
import io.minidote.doors.redis.backup.Piece.Verb;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Turns pieces into operations. [Pieces] does the reverse.
final class Operations {

    private Operations() {}

    /// Whether its path, verb and words belong together.
    static boolean isValid(Piece piece) {
        try {
            var _ = of(piece);
            return piece.path().getFirst().type() != Expiry.TYPE;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException _) {
            return false;
        }
    }

    /// The operations on the object at the key.
    static List<Field.Change<?, ?, ?>> of(Piece piece) {
        var changes = new ArrayList<Field.Change<?, ?, ?>>(1);
        for (var operation : innermost(piece)) {
            changes.add(along(piece.path(), operation));
        }
        return changes;
    }

    /// Wraps an operation on the last object of a path in updates of the maps around it.
    static Field.Change<?, ?, ?> along(List<Field<?, ?, ?>> path, Object operation) {
        Field.Change<?, ?, ?> change = change(path.getLast(), operation);
        for (var i = path.size() - 2; i >= 0; i--) {
            var map = path.get(i);
            require(change.field().type().inMaps());
            if (map.type() == RecursiveResetMap.TYPE) {
                change = change(map, new RecursiveResetMap.Operation.Update(change));
            } else {
                require(map.type() == GrowOnlyMap.TYPE);
                change = change(map, change);
            }
        }
        return change;
    }

    @SuppressWarnings("unchecked") // the callers choose the operation by the field's type
    private static <S extends Crdt<S, O, E>, O, E> Field.Change<S, O, E> change(
            Field<S, O, E> field, Object operation) {
        return field.change((O) operation);
    }

    /// Updates the object at a key. Returns OK or the reason for a refusal.
    static <S extends Crdt<S, O, E>, O, E> Answer run(
            Writing writing, Bytes bucket, Bytes key, Field.Change<S, O, E> change) {
        var prepared =
                writing.update(new Key<>(bucket, key, change.field().type()), change.operation());
        return prepared instanceof Prepared.Refused<E>(var why) ? Answer.error(why) : Answer.OK;
    }

    private static List<?> innermost(Piece piece) {
        Crdt<?, ?, ?> empty = piece.type().empty();
        if (empty instanceof EntryStream) {
            return List.of(stream(piece.verb(), piece.words()));
        }
        return switch (piece.verb()) {
            case ADD -> List.of(add(empty, piece.words()));
            case ASSIGN -> assign(empty, piece.words());
            default -> {
                require(piece.verb() == Verb.APPEND && empty instanceof StringValue);
                yield List.of(new Edit.Append(only(piece.words())));
            }
        };
    }

    private static Object add(Crdt<?, ?, ?> empty, List<Bytes> words) {
        require(!words.isEmpty() || empty instanceof HyperLogLog);
        return switch (empty) {
            case AddWinsSet _ -> new AddWinsSet.Operation.Add(words);
            case RemoveWinsSet _ -> new RemoveWinsSet.Operation.Add(words);
            case TwoPhaseSet _ -> new TwoPhaseSet.Operation.Add(words);
            case GrowOnlySet _ -> new GrowOnlySet.Operation.Add(words);
            case Sequence _ -> Sequence.Operation.Insert.elements(-1, words);
            case ScoredSet _ -> scores(words);
            case HyperLogLog _ ->
                    new HyperLogLog.Operation.Merge(
                            Registers.of(words.stream().mapToInt(Operations::claim)));
            default -> throw new IllegalArgumentException();
        };
    }

    private static List<?> assign(Crdt<?, ?, ?> empty, List<Bytes> words) {
        return switch (empty) {
            case StringValue _ -> List.of(new StringValue.Operation.Assign(only(words)));
            case LastWriterWinsRegister _ ->
                    List.of(new LastWriterWinsRegister.Operation.Assign(only(words)));
            case MultiValueRegister _ ->
                    List.of(new MultiValueRegister.Operation.Assign(words.getFirst()));
            case EnableWinsFlag _ -> List.of(new EnableWinsFlag.Operation.Enable());
            case DisableWinsFlag _ -> List.of(new DisableWinsFlag.Operation.Enable());
            case Expiry _ -> List.of(new Expiry.Operation.ExpireAt(natural(only(words))));
            case ResettableCounter _ ->
                    summands(only(words)).map(ResettableCounter.Operation.Increment::new).toList();
            case BoundedCounter _ -> {
                require(only(words).at(0) >= 0);
                yield summands(only(words)).map(BoundedCounter.Operation.Increment::new).toList();
            }
            default -> throw new IllegalArgumentException();
        };
    }

    private static StreamOperation stream(Verb verb, List<Bytes> words) {
        var first = words.getFirst();
        return switch (verb) {
            case ENTRY -> new StreamOperation.Restore(id(first), words.subList(1, words.size()));
            case LAST_ID ->
                    new StreamOperation.SetLast(
                            id(first), OptionalLong.of(words.get(1).integer().orElseThrow()));
            case GROUP ->
                    words.size() == 1
                            ? new StreamOperation.RestoreGroup(first)
                            : new StreamOperation.CreateGroup(first, id(words.get(1)));
            case DELIVERED ->
                    new StreamOperation.MarkDelivered(first, words.get(1), id(words.get(2)));
            case DELETE_CONSUMER -> new StreamOperation.DeleteConsumer(first, words.get(1));
            case CLAIM -> {
                var entries = new ArrayList<StreamOperation.Claimed>();
                for (var i = 3; i < words.size(); i += 2) {
                    entries.add(
                            new StreamOperation.Claimed(
                                    id(words.get(i)), natural(words.get(i + 1))));
                }
                yield new StreamOperation.Claim(
                        first, words.get(1), natural(words.get(2)), entries);
            }
            case ADD, ASSIGN, APPEND -> throw new IllegalArgumentException();
        };
    }

    private static ScoredSet.Operation scores(List<Bytes> words) {
        var scores = new TreeMap<Bytes, ScoredSet.Score>();
        for (var word : words) {
            var score = new ScoredSet.Score(word.asBuffer().getDouble(0));
            scores.put(word.slice(Double.BYTES, word.length()), score);
        }
        return new ScoredSet.Operation.Add(scores);
    }

    private static int claim(Bytes word) {
        var claim = natural(word);
        require(claim <= Integer.MAX_VALUE && Ranks.isClaim((int) claim));
        return (int) claim;
    }

    private static Stream<Long> summands(Bytes word) {
        var sum = new BigInteger(word.toArray());
        require(sum.bitLength() <= Pieces.COUNTER_BITS);
        return Pieces.summands(sum).stream();
    }

    private static StreamId id(Bytes word) {
        return StreamId.parse(word, 0).orElseThrow();
    }

    private static long natural(Bytes word) {
        var number = word.integer().orElseThrow();
        require(number >= 0);
        return number;
    }

    private static Bytes only(List<Bytes> words) {
        require(words.size() == 1);
        return words.getFirst();
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException();
        }
    }
}
