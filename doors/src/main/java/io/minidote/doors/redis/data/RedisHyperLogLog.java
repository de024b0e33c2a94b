package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Registers;
import io.minidote.crdt.registers.Ranks;
import java.util.Optional;
import java.util.function.IntConsumer;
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
        var found = IntStream.builder();
        var encoding = text.at(MAGIC.length());
        var isComplete =
                encoding == 0 ? readDense(text, found) : encoding == 1 && readSparse(text, found);
        var claims = found.build().toArray();
        return isComplete && IntStream.of(claims).allMatch(Ranks::isClaim)
                ? Optional.of(Registers.of(IntStream.of(claims)))
                : Optional.empty();
    }

    /// Six bits for each register, the lowest bit first.
    private static boolean readDense(Bytes text, IntConsumer claims) {
        if (text.length() != HEADER + Registers.COUNT * RANK_BITS / Byte.SIZE) {
            return false;
        }
        for (var register = 0; register < Registers.COUNT; register++) {
            var rank = 0;
            for (var i = 0; i < RANK_BITS; i++) {
                var bit = register * RANK_BITS + i;
                rank |= ((text.at(HEADER + bit / Byte.SIZE) >> (bit % Byte.SIZE)) & 1) << i;
            }
            if (rank > 0) {
                claims.accept(Ranks.claim(register, rank));
            }
        }
        return true;
    }

    /// Runs of equal ranks. `00nnnnnn` and `01nnnnnn nnnnnnnn` are n + 1 empty registers.
    /// `1rrrrrnn` is n + 1 registers with the rank r + 1.
    private static boolean readSparse(Bytes text, IntConsumer claims) {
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
            if (register + n >= Registers.COUNT) {
                return false;
            }
            for (var i = 0; code >= 0x80 && i <= n; i++) {
                claims.accept(Ranks.claim(register + i, ((code >> 2) & 31) + 1));
            }
            register += n + 1;
        }
        return register == Registers.COUNT;
    }
}
