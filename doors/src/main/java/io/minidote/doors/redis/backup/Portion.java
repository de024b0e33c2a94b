package io.minidote.doors.redis.backup;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Iterators;
import io.minidote.codec.Seal;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.data.Payload;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/// The data of one MINIDOTE.IMPORT: the value of a key, or a portion of it.
///
/// @param continues whether it adds to the earlier portions of its key; a first portion replaces
///   the key
public record Portion(boolean continues, List<Piece> pieces) {

    /// The number of bytes that [#isPortion] and [#isContinuation] look at.
    public static final int HEAD = Seal.BYTES + 2;

    /// Stands where a [Payload] has its version.
    private static final byte MARK = 'P';

    /// The writer carries out a portion of this size in a few milliseconds.
    private static final long USUAL_BYTES = 256 << 10;

    /// The same for a stretch of a long string.
    private static final long STRETCH_BYTES = 1 << 20;

    /// The words of a claim before its entries: group, consumer and time.
    private static final int CLAIM_HEAD = 3;

    /// The whole value of a small key.
    public static Portion of(List<Payload.Item<?, ?, ?>> items) {
        var pieces = new ArrayList<Piece>();
        pieces(items).forEachRemaining(pieces::add);
        return new Portion(false, pieces);
    }

    /// The value of any key, [#divided]. Each portion is made when it is requested.
    public static Iterator<Portion> of(List<Payload.Item<?, ?, ?>> items, long name, long most) {
        return divide(false, pieces(items), name, most);
    }

    /// A `counter_b` comes first, because the start of a key decides its value.
    private static Iterator<Piece> pieces(List<Payload.Item<?, ?, ?>> items) {
        var sorted = new ArrayList<>(items);
        sorted.sort(Comparator.comparing(item -> item.type() != BoundedCounter.TYPE));
        return Iterators.flatMap(sorted.iterator(), Payload.Item::pieces);
    }

    /// Whether data is that of [#write], so that further portions of its key may follow.
    public static boolean isPortion(Bytes data) {
        return data.length() >= HEAD && data.at(Seal.BYTES) == MARK;
    }

    public static boolean isContinuation(Bytes data) {
        return isPortion(data) && data.at(Seal.BYTES + 1) != 0;
    }

    /// Reads a portion or a [Payload]; empty if the data is damaged or of an unknown version.
    public static Optional<Portion> read(Bytes data) {
        if (isPortion(data)) {
            var in = new ByteReader(data);
            in.returnTo(Seal.BYTES + 1);
            return Seal.fits(data)
                            && Decoded.of(in, Portion::readPieces)
                                    instanceof Decoded.Value<Portion>(var portion)
                    ? Optional.of(portion)
                    : Optional.empty();
        }
        return Payload.isWhole(data)
                        && Payload.read(data)
                                instanceof Decoded.Value<List<Payload.Item<?, ?, ?>>>(var items)
                ? Optional.of(of(items))
                        .filter(portion -> portion.pieces.stream().allMatch(Piece::isValid))
                : Optional.empty();
    }

    private static Portion readPieces(ByteReader in) {
        return new Portion(in.readBoolean(), in.readAll("pieces", () -> Piece.read(in)));
    }

    public Bytes write() {
        return ByteWriter.joined(writeParts().toArray(Bytes[]::new));
    }

    /// The same without copies of long words.
    public List<Bytes> writeParts() {
        var out = new ByteWriter();
        out.writeByte(MARK);
        out.writeBoolean(continues);
        out.writeAll(pieces, piece -> piece.write(out));
        return Seal.before(out.toParts());
    }

    /// The value that it gives to the `counter_b` at its key.
    public Optional<BigInteger> boundedValue() {
        return pieces.isEmpty() ? Optional.empty() : pieces.getFirst().boundedValue();
    }

    /// One or more portions with the same result. A string stays whole if it fits.
    ///
    /// @param name the bytes of bucket and key, which a transaction repeats for each piece
    /// @param most the maximum size; only a portion with one indivisible piece exceeds it
    public List<Portion> divided(long name, long most) {
        var portions = new ArrayList<Portion>();
        divide(continues, pieces.iterator(), name, most).forEachRemaining(portions::add);
        return portions;
    }

    private static Iterator<Portion> divide(
            boolean continues, Iterator<Piece> pieces, long name, long most) {
        var usual = Math.min(USUAL_BYTES, most / 2);
        var small =
                Iterators.flatMap(
                        pieces,
                        whole -> {
                            var ofString =
                                    name + whole.bytes() <= most
                                            ? most
                                            : Math.min(STRETCH_BYTES, most / 2);
                            return whole.divided(
                                    (whole.type() == StringValue.TYPE ? ofString : usual) - name);
                        });
        var batches = Iterators.batches(small, piece -> name + piece.bytes(), usual);
        var first = new Portion(continues, batches.hasNext() ? batches.next() : List.of());
        return Iterators.concat(
                List.of(first).iterator(),
                Iterators.map(batches, batch -> new Portion(true, batch)));
    }

    /// Fewer pieces with the same result. The strings of a hash are joined, and so are the pending
    /// entries of one delivery.
    List<Piece> joinedPieces() {
        var fields = new ArrayList<Bytes>();
        var joined = new ArrayList<Piece>();
        for (var piece : pieces) {
            if (piece.path().size() == 2
                    && piece.path().getFirst().type() == RecursiveResetMap.TYPE
                    && piece.type() == StringValue.TYPE
                    && piece.verb() == Pieces.Verb.ASSIGN) {
                fields.add(piece.path().getLast().key());
                fields.add(piece.words().getFirst());
            } else if (piece.verb() != Pieces.Verb.CLAIM) {
                joined.add(piece);
            } else if (!joined.isEmpty() && continuesClaim(joined.getLast(), piece)) {
                joined.getLast()
                        .words()
                        .addAll(piece.words().subList(CLAIM_HEAD, piece.words().size()));
            } else {
                joined.add(new Piece(piece.path(), piece.verb(), new ArrayList<>(piece.words())));
            }
        }
        if (!fields.isEmpty()) {
            joined.addFirst(
                    new Piece(Piece.root(RecursiveResetMap.TYPE), Pieces.Verb.FIELDS, fields));
        }
        return joined;
    }

    private static boolean continuesClaim(Piece before, Piece claim) {
        return before.verb() == Pieces.Verb.CLAIM
                && before.path().equals(claim.path())
                && Math.min(before.words().size(), claim.words().size()) > CLAIM_HEAD
                && before.words()
                        .subList(0, CLAIM_HEAD)
                        .equals(claim.words().subList(0, CLAIM_HEAD));
    }
}
