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
        var sum = of(sealed);
        for (var i = 0; i < BYTES; i++) {
            sealed[i] = (byte) (sum >>> (24 - 8 * i));
        }
    }

    /// Whether the bytes are as they were when it was [#put] there.
    public static boolean fits(byte[] sealed) {
        if (sealed.length < BYTES) {
            return false;
        }
        var claimed = 0;
        for (var i = 0; i < BYTES; i++) {
            claimed = claimed << 8 | sealed[i] & 0xFF;
        }
        return claimed == of(sealed);
    }

    /// The same without a copy.
    public static boolean fits(Bytes sealed) {
        if (sealed.length() < BYTES) {
            return false;
        }
        var buffer = sealed.asBuffer();
        var claimed = buffer.getInt();
        var crc = new CRC32C();
        crc.update(buffer);
        return claimed == (int) crc.getValue();
    }

    private static int of(byte[] sealed) {
        var crc = new CRC32C();
        crc.update(sealed, BYTES, sealed.length - BYTES);
        return (int) crc.getValue();
    }
}
