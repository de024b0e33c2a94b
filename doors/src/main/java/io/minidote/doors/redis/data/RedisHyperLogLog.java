package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Registers;
import io.minidote.crdt.registers.Ranks;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/// Reads the string in which Redis keeps a HyperLogLog. Its registers have the same meaning here,
/// because both use the same hash.
public final class RedisHyperLogLog {

    private static final Bytes MAGIC = Bytes.of("HYLL");

    /// The magic, the encoding, three unused bytes and a cached count.
    private static final int HEADER = 16;

    private static final int RANK_BITS = 6;

    private RedisHyperLogLog() {}

    /// Empty if the string is no valid HyperLogLog.
    public static Optional<Registers> read(Bytes text) {
        if (text.length() < HEADER || !text.slice(0, MAGIC.length()).equals(MAGIC)) {
            return Optional.empty();
        }
        var ranks = new int[Registers.COUNT];
        var encoding = text.at(MAGIC.length());
        var isComplete =
                encoding == 0 ? readDense(text, ranks) : encoding == 1 && readSparse(text, ranks);
        var claims =
                IntStream.range(0, ranks.length)
                        .filter(register -> ranks[register] > 0)
                        .map(register -> Ranks.claim(register, ranks[register]))
                        .toArray();
        return isComplete && IntStream.of(claims).allMatch(Ranks::isClaim)
                ? Optional.of(Registers.of(IntStream.of(claims)))
                : Optional.empty();
    }

    /// Six bits for each register, the lowest bit first.
    private static boolean readDense(Bytes text, int[] ranks) {
        if (text.length() != HEADER + ranks.length * RANK_BITS / Byte.SIZE) {
            return false;
        }
        for (var bit = 0; bit < ranks.length * RANK_BITS; bit++) {
            var value = (text.at(HEADER + bit / Byte.SIZE) >> (bit % Byte.SIZE)) & 1;
            ranks[bit / RANK_BITS] |= value << (bit % RANK_BITS);
        }
        return true;
    }

    /// Runs of equal ranks. `00nnnnnn` and `01nnnnnn nnnnnnnn` are n + 1 empty registers.
    /// `1rrrrrnn` is n + 1 registers with the rank r + 1.
    private static boolean readSparse(Bytes text, int[] ranks) {
        var register = 0;
        var at = HEADER;
        while (at < text.length()) {
            var code = text.at(at++) & 0xff;
            var n = code & (code < 0x80 ? 63 : 3);
            if (code >> 6 == 1) {
                if (at == text.length()) {
                    return false;
                }
                n = (n << 8) | (text.at(at++) & 0xff);
            }
            if (register + n >= ranks.length) {
                return false;
            }
            Arrays.fill(
                    ranks, register, register + n + 1, code < 0x80 ? 0 : ((code >> 2) & 31) + 1);
            register += n + 1;
        }
        return register == ranks.length;
    }
}
