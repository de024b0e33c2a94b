package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.FieldAssignments;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamCopy;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.rdb.Slice;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Turns the slices of a value of Redis into operations.
public final class Slices {

    /// Takes the operations on the objects of one key.
    public interface Sink {
        <S extends Crdt<S, O, E>, O, E> void update(DataType<S, O, E> type, O operation);
    }

    private Slices() {}

    /// Adds a slice to a key, or replaces the key by a first slice. Returns OK or the reason for a
    /// refusal.
    public static Answer write(
            Writing writing, Bytes bucket, Bytes key, Slice slice, boolean continues) {
        if (!writing.isUpgraded()
                && (slice.kind() == Slice.Kind.ENTRIES || slice.kind() == Slice.Kind.LAST_ID)) {
            return Errors.NO_STREAMS_YET;
        }
        FreeHeap.toWrite(slice.words().size());
        var sink =
                new Sink() {
                    private Answer answer =
                            continues ? Answer.OK : KeySpace.clear(writing, bucket, key);

                    @Override
                    public <S extends Crdt<S, O, E>, O, E> void update(
                            DataType<S, O, E> type, O operation) {
                        if (!(answer instanceof Answer.Failure)
                                && writing.update(new Key<>(bucket, key, type), operation)
                                        instanceof Prepared.Refused<E>(var why)) {
                            answer = Answer.error(why);
                        }
                    }
                };
        operations(slice, writing.expiredUpTo(), writing.level(), sink);
        return sink.answer;
    }

    /// @param expired fields that expire by this time are left out
    /// @throws NoSuchElementException if the words don't fit the kind
    public static void operations(Slice slice, long expired, int level, Sink sink) {
        var all = slice.words();
        var words = all.iterator();
        switch (slice.kind()) {
            case STRING -> string(all.getFirst(), sink);
            case LIST -> sink.update(Sequence.TYPE, Sequence.Operation.Insert.elements(-1, all));
            case SET -> sink.update(AddWinsSet.TYPE, new AddWinsSet.Operation.Add(all));
            case SORTED_SET -> {
                var scores = new TreeMap<Bytes, ScoredSet.Score>();
                while (words.hasNext()) {
                    scores.put(
                            words.next(),
                            new ScoredSet.Score(words.next().asBuffer().getDouble(0)));
                }
                sink.update(ScoredSet.TYPE, new ScoredSet.Operation.Add(scores));
            }
            case HASH -> fields(words, level, sink);
            case EXPIRING_HASH -> expiringFields(words, expired, sink);
            case SKIPPED -> {}
            default -> {
                while (words.hasNext()) {
                    for (var operation : ofStream(slice.kind(), words)) {
                        sink.update(EntryStream.TYPE, operation);
                    }
                }
            }
        }
    }

    private static void string(Bytes text, Sink sink) {
        var registers = RedisHyperLogLog.read(text);
        if (registers.isPresent()) {
            sink.update(HyperLogLog.TYPE, new HyperLogLog.Operation.Merge(registers.get()));
        } else {
            sink.update(StringValue.TYPE, new StringValue.Operation.Assign(text));
        }
    }

    private static void fields(Iterator<Bytes> words, int level, Sink sink) {
        var strings = new ArrayList<Map.Entry<Bytes, Bytes>>();
        while (words.hasNext()) {
            strings.add(Map.entry(words.next(), words.next()));
        }
        FieldAssignments.of(strings, level)
                .forEach(each -> sink.update(RecursiveResetMap.TYPE, each));
    }

    private static void expiringFields(Iterator<Bytes> words, long expired, Sink sink) {
        while (words.hasNext()) {
            var name = words.next();
            var value = new StringValue.Operation.Assign(words.next());
            var due = Math.min(number(words), Expiry.LATEST);
            if (due == 0 || due > expired) {
                field(new Field<>(name, StringValue.TYPE).change(value), sink);
            }
            if (due > expired) {
                field(
                        new Field<>(name, Expiry.TYPE).change(new Expiry.Operation.ExpireAt(due)),
                        sink);
            }
        }
    }

    private static void field(Field.Change<?, ?, ?> change, Sink sink) {
        sink.update(RecursiveResetMap.TYPE, new RecursiveResetMap.Operation.Update(change));
    }

    /// The operations for the next element of a slice.
    private static List<StreamOperation> ofStream(Slice.Kind kind, Iterator<Bytes> words) {
        return switch (kind) {
            case ENTRIES -> {
                var id = id(words);
                var entry = new ArrayList<Bytes>();
                var count = number(words);
                do {
                    entry.add(words.next());
                    entry.add(words.next());
                } while (entry.size() < count);
                yield List.of(new StreamOperation.Restore(id, entry));
            }
            case LAST_ID ->
                    List.of(
                            new StreamOperation.SetLast(
                                    id(words), OptionalLong.of(natural(words))));
            case GROUP -> StreamCopy.group(words.next(), id(words), number(words) >= 0);
            case CONSUMER ->
                    List.of(new StreamOperation.CreateConsumer(words.next(), words.next()));
            case PENDING -> {
                var group = words.next();
                var consumer = words.next();
                var id = id(words);
                yield List.of(
                        new StreamOperation.Claim(
                                group,
                                consumer,
                                natural(words),
                                List.of(new StreamOperation.Claimed(id, natural(words)))));
            }
            default -> throw new IllegalArgumentException(kind + " is no part of a stream");
        };
    }

    private static StreamId id(Iterator<Bytes> words) {
        return StreamId.parse(words.next(), 0).orElseThrow();
    }

    private static long number(Iterator<Bytes> words) {
        return words.next().integer().orElseThrow();
    }

    private static long natural(Iterator<Bytes> words) {
        return Math.max(0, number(words));
    }
}
