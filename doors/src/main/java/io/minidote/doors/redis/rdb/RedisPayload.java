package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.crdt.pieces.Piece;
import io.minidote.doors.heap.Charges;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The format of Redis's DUMP and FUNCTION DUMP: a value as in an RDB file, the version of that
/// format, and a checksum.
public final class RedisPayload {

    /// The version of Redis 7.0, for payloads written here.
    private static final int WRITTEN_VERSION = 10;

    private static final int FOOTER = 10;

    private static final RdbValue.Sizes SIZES = new RdbValue.Sizes(RdbInput.LONGEST, 1 << 20);

    private RedisPayload() {}

    /// Whether the version is known and the checksum is right.
    public static boolean isWhole(Bytes payload) {
        if (payload.length() < FOOTER) {
            return false;
        }
        var footer =
                payload.asBuffer()
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .position(payload.length() - FOOTER);
        return RdbFile.isKnown(footer.getChar())
                && footer.getLong()
                        == checksum(payload.asBuffer().limit(payload.length() - Long.BYTES));
    }

    private static long checksum(ByteBuffer bytes) {
        var sum = new Crc64();
        sum.update(bytes);
        return sum.getValue();
    }

    private static RdbInput input(Bytes payload) {
        return new RdbInput(new ByteArrayInputStream(payload.toArray()), payload.length());
    }

    // --- libraries of functions

    public static Bytes writeLibraries(List<Bytes> libraries) {
        var out = new ByteArrayOutputStream();
        for (var library : libraries) {
            out.write(RdbFile.LIBRARY);
            out.write(0x80); // the marker of a length in four bytes
            out.writeBytes(ByteBuffer.allocate(4).putInt(library.length()).array());
            out.writeBytes(library.toArray());
        }
        out.write(WRITTEN_VERSION);
        out.write(0);
        var sum = checksum(ByteBuffer.wrap(out.toByteArray()));
        out.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(sum).array());
        return Bytes.owning(out.toByteArray());
    }

    /// The code of each library; empty if the payload is invalid.
    public static Optional<List<Bytes>> readLibraries(Bytes payload) {
        try {
            var in = input(payload);
            var libraries = new ArrayList<Bytes>();
            while (in.position() != payload.length() - FOOTER) {
                Charges.element();
                in.require(in.octet() == RdbFile.LIBRARY, "this is no library");
                libraries.add(in.string(RdbInput.LONGEST));
            }
            return Optional.of(libraries);
        } catch (BadInput | IOException _) {
            return Optional.empty();
        }
    }

    // --- values

    /// Reads a payload of `length` bytes as it arrives.
    ///
    /// @return false if its type is unknown
    public static boolean read(
            RdbInput in, long length, RdbValue.Sizes sizes, Consumer<Piece> pieces)
            throws IOException {
        var footer = in.position() + length - FOOTER;
        in.beginChecksum();
        var type = in.octet();
        if (!RdbValue.read(in, type, sizes, pieces)) {
            in.skip(length - 1);
            return false;
        }
        in.require(in.position() == footer, "a payload has another length than its value");
        var version = (int) in.fixed(2);
        if (!RdbFile.isKnown(version)) {
            throw in.bad(RdbFile.newer(version));
        }
        var computed = in.checksum();
        in.require(in.fixed(8) == computed, "the checksum of a payload is wrong");
        return RdbFile.hasType(version, type);
    }

    /// All pieces of the value; empty if the payload is invalid or has an unknown type.
    public static Optional<List<Piece>> readValue(Bytes payload) {
        var pieces = new ArrayList<Piece>();
        try {
            var isKnown =
                    read(
                            input(payload),
                            payload.length(),
                            SIZES,
                            piece -> {
                                Charges.current().measure();
                                pieces.add(piece);
                            });
            return isKnown && isPossible(pieces) ? Optional.of(pieces) : Optional.empty();
        } catch (BadInput | IOException _) {
            return Optional.empty();
        }
    }

    /// Redis has no empty collections, and no repeated members.
    private static boolean isPossible(List<Piece> pieces) {
        var members = new HashSet<Bytes>();
        for (var piece : pieces) {
            var width =
                    switch (RdbValue.Kind.of(piece)) {
                        case SET -> 1;
                        case SORTED_SET, HASH -> 2;
                        case EXPIRING_HASH -> 3;
                        default -> 0;
                    };
            for (var i = 0; width > 0 && i < piece.words().size(); i += width) {
                Charges.listed(members.size());
                if (!members.add(piece.words().get(i))) {
                    return false;
                }
            }
        }
        return !pieces.isEmpty();
    }
}
