package io.minidote.codec;

import io.minidote.base.Bytes;
import java.util.zip.CRC32C;

/// The checksum in front of bytes sent between nodes: the CRC32C of all that follows it. Bytes that
/// don't match are not decoded.
public final class Seal {

    /// How many bytes it takes.
    public static final int BYTES = 4;

    private Seal() {}

    /// Writes it over the first bytes.
    public static void put(byte[] sealed) {
        var sum = of(Bytes.owning(sealed));
        for (var i = 0; i < BYTES; i++) {
            sealed[i] = (byte) (sum >>> (24 - 8 * i));
        }
    }

    /// Whether the bytes are as they were when it was [#put] there.
    public static boolean fits(Bytes sealed) {
        return sealed.length() >= BYTES && sealed.asBuffer().getInt() == of(sealed);
    }

    private static int of(Bytes sealed) {
        var crc = new CRC32C();
        sealed.addTo(crc, BYTES);
        return (int) crc.getValue();
    }
}
