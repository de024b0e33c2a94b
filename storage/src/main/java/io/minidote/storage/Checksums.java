package io.minidote.storage;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.zip.CRC32C;

/// The CRC32C checksums of data on disk.
public final class Checksums {

    /// That of CRC32C, with its lowest term in the highest bit.
    private static final int POLYNOMIAL = 0x82F63B78;

    private Checksums() {}

    static int of(byte[] bytes, int from, int to) {
        var crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }

    /// The checksum of all buffers, one behind the other.
    public static int of(ByteBuffer... buffers) {
        var crc = new CRC32C();
        for (var buffer : buffers) {
            crc.update(buffer);
        }
        return (int) crc.getValue();
    }

    /// A checksum that has taken in the eight bytes of `number`.
    static CRC32C beginningWith(long number) {
        var crc = new CRC32C();
        for (var shift = 56; shift >= 0; shift -= 8) {
            crc.update((int) (number >>> shift));
        }
        return crc;
    }

    /// The position of a byte whose change alone would give `bytes` the checksum `wanted`.
    static OptionalInt changedByte(ByteBuffer bytes, int wanted) {
        // The difference is the checksum of the error. Each round takes one byte back.
        var error = wanted ^ of(bytes.duplicate());
        for (var at = bytes.remaining() - 1; at >= 0; at--) {
            for (var bit = 0; bit < 8; bit++) {
                error = error < 0 ? (error ^ POLYNOMIAL) << 1 | 1 : error << 1;
            }
            if (error >>> 8 == 0) {
                return OptionalInt.of(at);
            }
        }
        return OptionalInt.empty();
    }

    static String differ(String what, int stored, int computed) {
        return "the checksum of %s says %08x, its bytes give %08x"
                .formatted(what, stored, computed);
    }
}
