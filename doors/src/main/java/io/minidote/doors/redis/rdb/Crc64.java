package io.minidote.doors.redis.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Checksum;

/// The checksum of RDB files and of the payloads of DUMP.
public final class Crc64 implements Checksum {

    /// The polynomial of Jones, with its bits reversed.
    private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

    /// At `256 * n + b`: the checksum of the byte b followed by n zeros.
    private static final long[] TABLE = new long[Long.BYTES * 256];

    static {
        for (var i = 0; i < TABLE.length; i++) {
            var sum = i < 256 ? i : TABLE[i - 256];
            for (var bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum >>> 1) ^ (-(sum & 1) & POLYNOMIAL);
            }
            TABLE[i] = sum;
        }
    }

    private long sum;

    @Override
    public void update(int octet) {
        sum = TABLE[((int) sum ^ octet) & 0xff] ^ (sum >>> 8);
    }

    @Override
    public void update(byte[] bytes, int from, int length) {
        var in = ByteBuffer.wrap(bytes, from, length).order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() >= Long.BYTES) {
            var word = sum ^ in.getLong();
            var next = 0L;
            for (var i = 0; i < Long.BYTES; i++) {
                next ^= TABLE[256 * (7 - i) + ((int) (word >>> (8 * i)) & 0xff)];
            }
            sum = next;
        }
        while (in.hasRemaining()) {
            update(in.get());
        }
    }

    @Override
    public long getValue() {
        return sum;
    }

    @Override
    public void reset() {
        sum = 0;
    }
}
