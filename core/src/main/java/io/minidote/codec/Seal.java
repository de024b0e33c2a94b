package io.minidote.codec;

import io.minidote.base.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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

    /// The checksum of some parts, followed by them.
    public static List<Bytes> before(List<Bytes> parts) {
        var crc = new CRC32C();
        parts.forEach(part -> part.addTo(crc));
        var sealed = new ArrayList<>(parts);
        sealed.addFirst(
                Bytes.owning(ByteBuffer.allocate(BYTES).putInt((int) crc.getValue()).array()));
        return sealed;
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
