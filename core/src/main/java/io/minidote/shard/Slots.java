package io.minidote.shard;

import io.minidote.base.Bytes;

/// The hash slots of Redis Cluster. The slot of a key does not depend on its bucket.
public final class Slots {

    public static final int COUNT = 16_384;

    /// The slot of no key.
    public static final int NONE = -1;

    /// The slot of keys that don't share one.
    public static final int SEVERAL = -2;

    /// Begins the buckets that each shard has for itself, such as those of users and scripts.
    private static final Bytes RESERVED = Bytes.of("minidote:");

    private static final int POLYNOMIAL = 0x1021;

    /// At `256 * n + b`: the CRC16 of the byte `b` and `n` zero bytes.
    private static final char[] CHECKSUMS = checksums();

    private Slots() {}

    /// The slot of the hash tag, which is the text between the first braces, or else of the whole
    /// key.
    public static int of(Bytes key) {
        var open = indexOf(key, '{', 0);
        var close = open < 0 ? -1 : indexOf(key, '}', open + 1);
        return close > open + 1 ? hash(key, open + 1, close) : hash(key, 0, key.length());
    }

    /// The same, but [#NONE] in a reserved bucket.
    public static int of(Bytes bucket, Bytes key) {
        return divide(bucket) ? of(key) : NONE;
    }

    /// Whether the keys of a bucket are divided among the shards.
    public static boolean divide(Bytes bucket) {
        return !bucket.startsWith(RESERVED);
    }

    /// The slot of all keys with a prefix: [#SEVERAL] unless the prefix contains a hash tag.
    public static int ofPrefix(Bytes prefix) {
        var open = indexOf(prefix, '{', 0);
        return open >= 0 && indexOf(prefix, '}', open + 1) > open + 1 ? of(prefix) : SEVERAL;
    }

    /// The slot of two groups of keys together.
    public static int common(int one, int other) {
        if (one == NONE || one == other) {
            return other;
        }
        return other == NONE ? one : SEVERAL;
    }

    private static int indexOf(Bytes key, char letter, int from) {
        for (var i = from; i < key.length(); i++) {
            if (key.at(i) == letter) {
                return i;
            }
        }
        return -1;
    }

    /// Takes four bytes in a step, whose look-ups don't wait for each other.
    private static int hash(Bytes key, int from, int to) {
        var sum = 0;
        var i = from;
        for (; i + 3 < to; i += 4) {
            sum =
                    checksum(key.at(i) ^ (sum >> 8), 3)
                            ^ checksum(key.at(i + 1) ^ sum, 2)
                            ^ checksum(key.at(i + 2), 1)
                            ^ checksum(key.at(i + 3), 0);
        }
        for (; i < to; i++) {
            sum = (sum << 8) ^ checksum(key.at(i) ^ (sum >> 8), 0);
        }
        return sum & (COUNT - 1);
    }

    private static int checksum(int lowByte, int zeros) {
        return CHECKSUMS[256 * zeros + (lowByte & 0xff)];
    }

    private static char[] checksums() {
        var table = new char[4 * 256];
        for (var i = 0; i < table.length; i++) {
            var sum = i < 256 ? i << 8 : table[i - 256];
            for (var bit = 0; bit < 8; bit++) {
                sum = (sum << 1) ^ ((sum & 0x8000) == 0 ? 0 : POLYNOMIAL);
            }
            table[i] = (char) sum;
        }
        return table;
    }
}
