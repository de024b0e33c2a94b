package io.minidote.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The CRC32C checksums of data on disk.
public final class Checksums {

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

    static String differ(String what, int stored, int computed) {
        return "the checksum of %s says %08x, its bytes give %08x"
                .formatted(what, stored, computed);
    }
}
