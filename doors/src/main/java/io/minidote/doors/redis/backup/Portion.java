package io.minidote.doors.redis.backup;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.codec.Seal;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.redis.data.Payload;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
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
    private static final long USUAL_BYTES = 1 << 20;

    /// The whole value of a key. A `counter_b` comes first, because the start of a key decides its
    /// value.
    public static Portion of(List<Payload.Item<?, ?, ?>> items) {
        var pieces = new ArrayList<Piece>();
        items.forEach(item -> item.describe(pieces::add));
        pieces.sort(Comparator.comparing(piece -> piece.type() != BoundedCounter.TYPE));
        return new Portion(false, pieces);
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
            var in = new ByteReader(data.slice(Seal.BYTES + 1, data.length()));
            return Seal.fits(data.toArray())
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
        var continues = in.readBoolean();
        var pieces = new ArrayList<Piece>();
        for (var left = in.readCount("pieces"); left > 0; left--) {
            pieces.add(Piece.read(in));
        }
        return new Portion(continues, pieces);
    }

    public Bytes write() {
        var out = new ByteWriter();
        out.writeInt(0); // replaced by the checksum
        out.writeByte(MARK);
        out.writeBoolean(continues);
        out.writeVarint(pieces.size());
        pieces.forEach(piece -> piece.write(out));
        var sealed = out.toArray();
        Seal.put(sealed);
        return Bytes.owning(sealed);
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
        var usual = Math.min(USUAL_BYTES, most / 2);
        var portions = new ArrayList<Portion>();
        var open = new ArrayList<Piece>();
        var bytes = 0L;
        for (var whole : pieces) {
            var staysWhole = whole.type() == StringValue.TYPE && name + whole.bytes() <= most;
            for (var piece : staysWhole ? List.of(whole) : whole.divided(usual - name)) {
                var more = name + piece.bytes();
                if (!open.isEmpty() && bytes + more > usual) {
                    portions.add(new Portion(continues || !portions.isEmpty(), open));
                    open = new ArrayList<>();
                    bytes = 0;
                }
                open.add(piece);
                bytes += more;
            }
        }
        portions.add(new Portion(continues || !portions.isEmpty(), open));
        return portions;
    }
}
