package io.minidote.doors.redis.backup;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.EnableWinsFlag;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.doors.redis.backup.Piece.Verb;
import io.minidote.doors.redis.data.Payload;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Turns the values of objects into pieces. [Operations] does the reverse.
final class Pieces {

    /// A counter beyond 64 bits takes several operations. This size limits them to 65,537.
    static final int COUNTER_BITS = 79;

    private static final BigInteger LARGEST = BigInteger.valueOf(Long.MAX_VALUE);

    private final List<Piece> pieces = new ArrayList<>();

    private Pieces() {}

    /// A `counter_b` comes first, because the first part of a key decides its value.
    static List<Piece> of(List<Payload.Item<?, ?, ?>> items) {
        var all = new Pieces();
        for (var item : items) {
            all.object(List.of(new Field<>(Bytes.EMPTY, item.type())), item.state());
        }
        return all.pieces;
    }

    private void object(List<Field<?, ?, ?>> path, Crdt<?, ?, ?> state) {
        if (!state.exists()) {
            return;
        }
        switch (state) {
            case RecursiveResetMap map ->
                    map.names().forEach(field -> object(inside(path, field), map.get(field)));
            case GrowOnlyMap map ->
                    map.names().forEach(field -> object(inside(path, field), map.get(field)));
            case AddWinsSet set -> add(path, Verb.ADD, set.value());
            case RemoveWinsSet set -> add(path, Verb.ADD, set.value());
            case TwoPhaseSet set -> add(path, Verb.ADD, set.value());
            case GrowOnlySet set -> add(path, Verb.ADD, set.value());
            case Sequence list -> add(path, Verb.ADD, list.value());
            case ScoredSet set -> add(path, Verb.ADD, scores(set));
            case HyperLogLog log ->
                    add(path, Verb.ADD, log.registers().claims().mapToObj(Bytes::of).toList());
            case StringValue string -> add(path, Verb.ASSIGN, List.of(string.value()));
            case LastWriterWinsRegister register ->
                    add(path, Verb.ASSIGN, List.of(register.value()));
            case MultiValueRegister register -> add(path, Verb.ASSIGN, register.value());
            case EnableWinsFlag _, DisableWinsFlag _ -> add(path, Verb.ASSIGN, List.of());
            case Expiry expiry -> add(path, Verb.ASSIGN, List.of(Bytes.of(expiry.value())));
            case ResettableCounter counter -> add(path, Verb.ASSIGN, number(counter.value()));
            case BoundedCounter counter ->
                    pieces.addFirst(new Piece(path, Verb.ASSIGN, number(counter.value())));
            case EntryStream stream ->
                    stream.anew()
                            .orElseThrow()
                            .forEach(operation -> pieces.add(of(path, operation)));
            default -> throw new IllegalStateException("no pieces for " + path.getLast());
        }
    }

    private void add(List<Field<?, ?, ?>> path, Verb verb, Collection<Bytes> words) {
        pieces.add(new Piece(path, verb, List.copyOf(words)));
    }

    static List<Field<?, ?, ?>> inside(List<Field<?, ?, ?>> path, Field<?, ?, ?> field) {
        var longer = new ArrayList<Field<?, ?, ?>>(path.size() + 1);
        longer.addAll(path);
        longer.add(field);
        return longer;
    }

    private static List<Bytes> scores(ScoredSet set) {
        var words = new ArrayList<Bytes>();
        set.ranking()
                .forEach(scored -> {
                    var word = ByteBuffer.allocate(Double.BYTES + scored.member().length());
                    words.add(
                            Bytes.owning(
                                    word.putDouble(scored.score())
                                            .put(scored.member().asBuffer())
                                            .array()));
                });
        return words;
    }

    private static List<Bytes> number(Number value) {
        return List.of(Bytes.owning(wide(value).toByteArray()));
    }

    static BigInteger wide(Number value) {
        return value instanceof BigInteger wide ? wide : BigInteger.valueOf(value.longValue());
    }

    /// One or more numbers of 64 bits with this sum.
    static List<Long> summands(BigInteger sum) {
        var summands = new ArrayList<Long>();
        var left = sum;
        do {
            var next = left.min(LARGEST).max(LARGEST.negate());
            summands.add(next.longValue());
            left = left.subtract(next);
        } while (left.signum() != 0);
        return summands;
    }

    private static Piece of(List<Field<?, ?, ?>> path, StreamOperation operation) {
        return switch (operation) {
            case StreamOperation.Restore(var id, var words) ->
                    new Piece(
                            path,
                            Verb.ENTRY,
                            Stream.concat(Stream.of(word(id)), words.stream()).toList());
            case StreamOperation.SetLast(var id, var added) ->
                    new Piece(path, Verb.LAST_ID, List.of(word(id), Bytes.of(added.orElseThrow())));
            case StreamOperation.CreateGroup(var group, var after) ->
                    new Piece(path, Verb.GROUP, List.of(group, word(after)));
            case StreamOperation.RestoreGroup(var group) ->
                    new Piece(path, Verb.GROUP, List.of(group));
            case StreamOperation.MarkDelivered(var group, var consumer, var upTo) ->
                    new Piece(path, Verb.DELIVERED, List.of(group, consumer, word(upTo)));
            case StreamOperation.DeleteConsumer(var group, var consumer) ->
                    new Piece(path, Verb.DELETE_CONSUMER, List.of(group, consumer));
            case StreamOperation.Claim(var group, var consumer, var millis, var entries) -> {
                var words = new ArrayList<>(List.of(group, consumer, Bytes.of(millis)));
                for (var entry : entries) {
                    words.add(word(entry.id()));
                    words.add(Bytes.of(entry.deliveries()));
                }
                yield new Piece(path, Verb.CLAIM, words);
            }
            default -> throw new IllegalStateException("no piece for " + operation);
        };
    }

    private static Bytes word(StreamId id) {
        return Bytes.of(id.toString());
    }
}
