package io.minidote.crdt.pieces;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.clock.CausalReader;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.IntStream;

/// A piece of the value of a key, as [Pieces] describes it. It can be written and divided.
///
/// @param path the object at the key, with an empty name, then the fields of nested maps
public record Piece(List<Field<?, ?, ?>> path, Verb verb, List<Bytes> words) {

    /// Many words of this length would make the buffer of a writer double again and again.
    private static final int UNBUFFERED = 4 << 10;

    /// Upper bounds of the bytes that a transaction needs beside the names and words.
    private static final int PER_PIECE = 256;

    private static final int PER_WORD = 5;

    /// The path of the object at a key.
    public static List<Field<?, ?, ?>> root(DataType<?, ?, ?> type) {
        return List.of(new Field<>(Bytes.EMPTY, type));
    }

    public static List<Field<?, ?, ?>> inside(List<Field<?, ?, ?>> path, Field<?, ?, ?> field) {
        var longer = new ArrayList<Field<?, ?, ?>>(path.size() + 1);
        longer.addAll(path);
        longer.add(field);
        return longer;
    }

    /// Whether its path, verb and words belong together.
    public boolean isValid() {
        try {
            var _ = changes(Pieces.Target.ANY);
            return path.getFirst().type() != Expiry.TYPE;
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException _) {
            return false;
        }
    }

    /// The operations on the object at the key.
    public List<Field.Change<?, ?, ?>> changes(Pieces.Target target) {
        var operations = type().pieces().reader().read(verb, words, target);
        var changes = new ArrayList<Field.Change<?, ?, ?>>(operations.size());
        for (var operation : operations) {
            changes.add(along(path, operation));
        }
        return changes;
    }

    /// Wraps an operation on the last object of a path in updates of the maps around it.
    public static Field.Change<?, ?, ?> along(List<Field<?, ?, ?>> path, Object operation) {
        Field.Change<?, ?, ?> change = change(path.getLast(), operation);
        for (var i = path.size() - 2; i >= 0; i--) {
            var map = path.get(i);
            var isGrowing = map.type() == GrowOnlyMap.TYPE;
            Pieces.require(
                    change.field().type().inMaps()
                            && (isGrowing || map.type() == RecursiveResetMap.TYPE));
            change =
                    change(
                            map,
                            isGrowing ? change : new RecursiveResetMap.Operation.Update(change));
        }
        return change;
    }

    @SuppressWarnings("unchecked") // the callers choose the operation by the field's type
    private static <S extends Crdt<S, O, E>, O, E> Field.Change<S, O, E> change(
            Field<S, O, E> field, Object operation) {
        return field.change((O) operation);
    }

    /// The type of the object that it changes.
    public DataType<?, ?, ?> type() {
        return path.getLast().type();
    }

    /// Upper bound of its size in a portion or a transaction, without bucket and key.
    public long bytes() {
        var bytes = bytes(path);
        for (var word : words) {
            bytes += word.length() + PER_WORD;
        }
        return bytes;
    }

    /// The same for an operation without words.
    public static long bytes(List<Field<?, ?, ?>> path) {
        long bytes = PER_PIECE;
        for (var field : path) {
            bytes += field.key().length() + 2 * PER_WORD;
        }
        return bytes;
    }

    /// Upper bound of the size of the largest piece that remains after every possible division.
    public long indivisibleBytes() {
        var empty = bytes(path);
        if (type() == StringValue.TYPE) {
            return empty + PER_PIECE + PER_WORD;
        }
        var longest = words.stream().mapToLong(Bytes::length).max().orElse(0);
        return verb == Verb.ADD || isConcurrent() ? empty + longest + PER_WORD : bytes();
    }

    /// Whether it has several values of a `register_mv`. Only concurrent transactions assign them.
    public boolean isConcurrent() {
        return type() == MultiValueRegister.TYPE && words.size() > 1;
    }

    /// One piece for each word.
    public List<Piece> singles() {
        return words.stream().map(word -> with(List.of(word))).toList();
    }

    /// The value that it gives to a `counter_b`; empty for other types.
    public Optional<BigInteger> boundedValue() {
        return type() == BoundedCounter.TYPE
                ? Optional.of(new BigInteger(words.getFirst().toArray()))
                : Optional.empty();
    }

    /// Pieces with the same result, of at most `most` bytes as far as its elements allow.
    public Iterator<Piece> divided(long most) {
        if (bytes() <= most) {
            return List.of(this).iterator();
        }
        var room = (int) Math.max(PER_PIECE, most - bytes(path) - PER_WORD);
        if (type() == StringValue.TYPE && words.getFirst().length() > room) {
            return stretches(words.getFirst(), room);
        }
        return verb == Verb.ADD ? groups(room) : List.of(this).iterator();
    }

    private Iterator<Piece> stretches(Bytes text, int room) {
        return IntStream.range(0, Math.ceilDiv(text.length(), room))
                .mapToObj(i -> {
                    var stretch = text.slice(i * room, Math.min(text.length(), (i + 1) * room));
                    return new Piece(path, i == 0 ? verb : Verb.APPEND, List.of(stretch));
                })
                .iterator();
    }

    private Iterator<Piece> groups(int room) {
        return Iterators.map(
                Iterators.batches(words.iterator(), word -> word.length() + PER_WORD, room),
                this::with);
    }

    private Piece with(List<Bytes> others) {
        return new Piece(path, verb, others);
    }

    public void write(ByteWriter out) {
        out.writeVarint(path.size());
        for (var field : path) {
            out.writeBytes(field.key());
            out.writeVarint(DataTypes.number(field.type()));
        }
        out.writeVarint(verb.ordinal());
        out.writeVarint(words.size());
        for (var word : words) {
            out.writeVarint(word.length());
            writeWord(word, out);
        }
    }

    /// Writes bytes without their length. Long ones are not copied.
    public static void writeWord(Bytes word, ByteWriter out) {
        if (word.length() < UNBUFFERED) {
            out.writeRaw(word);
        } else {
            out.refer(word);
        }
    }

    /// The bytes that [#write] copies.
    public long copiedBytes() {
        return words.stream().mapToLong(Bytes::length).filter(length -> length < UNBUFFERED).sum();
    }

    public static Piece read(ByteReader in) {
        var start = in.position();
        var path = new ArrayList<Field<?, ?, ?>>();
        for (var left = in.readVarint(CausalReader.DEEPEST + 1, "a depth"); left > 0; left--) {
            var name = in.readBytes();
            var number = (int) in.readVarint(Integer.MAX_VALUE, "a data type's number");
            DataType<?, ?, ?> type =
                    DataTypes.numbered(number)
                            .orElseThrow(() ->
                                    in.malformed(start, "a data type", Integer.toString(number)));
            path.add(new Field<>(name, type));
        }
        var verb = Verb.values()[(int) in.readVarint(Verb.CLAIM.ordinal(), "a verb")];
        var piece = new Piece(path, verb, in.readAll("words", in::readBytes));
        if (!piece.isValid()) {
            throw in.malformed(start, "an operation of its type", verb.name());
        }
        return piece;
    }
}
