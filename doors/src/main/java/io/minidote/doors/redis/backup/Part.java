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

/// The data of one MINIDOTE.IMPORT: the value of a key, or a part of it.
///
/// @param continues whether it adds to the earlier parts of its key; a first part replaces the key
public record Part(boolean continues, List<Piece> pieces) {

    /// The number of bytes that [#isPart] and [#isContinuation] look at.
    public static final int HEAD = Seal.BYTES + 2;

    /// Stands where a [Payload] has its version.
    private static final byte MARK = 'P';

    /// The writer carries out a part of this size in a few milliseconds.
    private static final long USUAL_BYTES = 1 << 20;

    /// The whole value of a key. A `counter_b` comes first, because the start of a key decides its
    /// value.
    public static Part of(List<Payload.Item<?, ?, ?>> items) {
        var pieces = new ArrayList<Piece>();
        items.forEach(item -> item.describe(pieces::add));
        pieces.sort(Comparator.comparing(piece -> piece.type() != BoundedCounter.TYPE));
        return new Part(false, pieces);
    }

    /// Whether data is that of [#write], so that further parts of its key may follow.
    public static boolean isPart(Bytes data) {
        return data.length() >= HEAD && data.at(Seal.BYTES) == MARK;
    }

    public static boolean isContinuation(Bytes data) {
        return isPart(data) && data.at(Seal.BYTES + 1) != 0;
    }

    /// Reads a part or a [Payload]; empty if the data is damaged or of an unknown version.
    public static Optional<Part> read(Bytes data) {
        if (isPart(data)) {
            var in = new ByteReader(data.slice(Seal.BYTES + 1, data.length()));
            return Seal.fits(data.toArray())
                            && Decoded.of(in, Part::readPieces)
                                    instanceof Decoded.Value<Part>(var part)
                    ? Optional.of(part)
                    : Optional.empty();
        }
        return Payload.isWhole(data)
                        && Payload.read(data)
                                instanceof Decoded.Value<List<Payload.Item<?, ?, ?>>>(var items)
                ? Optional.of(of(items))
                        .filter(part -> part.pieces.stream().allMatch(Piece::isValid))
                : Optional.empty();
    }

    private static Part readPieces(ByteReader in) {
        var continues = in.readBoolean();
        var pieces = new ArrayList<Piece>();
        for (var left = in.readCount("pieces"); left > 0; left--) {
            pieces.add(Piece.read(in));
        }
        return new Part(continues, pieces);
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

    /// One or more parts with the same result. A string stays whole if it fits.
    ///
    /// @param name the bytes of bucket and key, which a transaction repeats for each piece
    /// @param most the maximum size; only a part with one indivisible piece exceeds it
    public List<Part> divided(long name, long most) {
        var usual = Math.min(USUAL_BYTES, most / 2);
        var parts = new ArrayList<Part>();
        var open = new ArrayList<Piece>();
        var bytes = 0L;
        for (var whole : pieces) {
            var staysWhole = whole.type() == StringValue.TYPE && name + whole.bytes() <= most;
            for (var piece : staysWhole ? List.of(whole) : whole.divided(usual - name)) {
                var more = name + piece.bytes();
                if (!open.isEmpty() && bytes + more > usual) {
                    parts.add(new Part(continues || !parts.isEmpty(), open));
                    open = new ArrayList<>();
                    bytes = 0;
                }
                open.add(piece);
                bytes += more;
            }
        }
        parts.add(new Part(continues || !parts.isEmpty(), open));
        return parts;
    }
}
