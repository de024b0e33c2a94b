package io.minidote.doors.redis.types;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.PatchedBytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Registers;
import io.minidote.crdt.registers.Ranks;
import java.util.Arrays;
import java.util.stream.IntStream;

/// HyperLogLogs. Redis keeps each in a string.
public final class HyperLogLogKeys
        extends RedisType<HyperLogLog, HyperLogLog.Operation, HyperLogLog.Effect> {

    public static final HyperLogLogKeys KIND = new HyperLogLogKeys();

    /// The magic, the encoding, three unused bytes and a cached count.
    private static final int HEADER = 16;

    private static final int RANK_BITS = 6;

    /// The sparse encoding takes up to three bytes for a register, and Redis uses it up to 3,000.
    private static final int MOST_SPARSE = 990;

    private static final int HIGHEST_SPARSE_RANK = 32;

    private HyperLogLogKeys() {
        super(HyperLogLog.TYPE, "hyperloglog", "hyperloglog", 'd');
    }

    @Override
    public String event(HyperLogLog.Effect effect) {
        return unnamed(type(), effect);
    }

    @Override
    public void writeRdb(HyperLogLog log, RdbOutput out) {
        out.begin(StringKeys.IN_RDB);
        out.string(string(log));
    }

    @Override
    public void create(HyperLogLog log, KeyCommands out) {
        out.command("UNLINK");
        out.command("SET", string(log));
    }

    @Override
    void note(HyperLogLog.Effect effect, Dot dot, Changes changes) {
        // All registers are compared.
    }

    @Override
    public boolean writeDifference(
            HyperLogLog old, HyperLogLog log, Changes changes, KeyCommands out) {
        return StringKeys.overwrite(
                out, PatchedBytes.of(string(old)), PatchedBytes.of(string(log)));
    }

    private static Bytes string(HyperLogLog log) {
        var claims = log.registers().claims().sorted().toArray();
        var isSparse =
                claims.length <= MOST_SPARSE
                        && IntStream.of(claims)
                                .allMatch(claim -> Ranks.rank(claim) <= HIGHEST_SPARSE_RANK);
        var header = Arrays.copyOf(Bytes.of("HYLL").toArray(), HEADER);
        header[4] = (byte) (isSparse ? 1 : 0);
        header[HEADER - 1] = (byte) 0x80; // the cached count is invalid
        return isSparse ? sparse(header, claims) : dense(header, claims);
    }

    private static Bytes sparse(byte[] header, int[] claims) {
        var out = new ByteWriter();
        out.writeRaw(Bytes.owning(header));
        var next = 0;
        for (var claim : claims) {
            writeZeros(out, Ranks.register(claim) - next);
            out.writeByte(0x80 | ((Ranks.rank(claim) - 1) << 2));
            next = Ranks.register(claim) + 1;
        }
        writeZeros(out, Registers.COUNT - next);
        return out.toBytes();
    }

    private static void writeZeros(ByteWriter out, int count) {
        if (count > 64) {
            out.writeByte(0x40 | ((count - 1) >> 8));
        }
        if (count > 0) {
            out.writeByte((count - 1) & 0xff);
        }
    }

    private static Bytes dense(byte[] header, int[] claims) {
        var bytes = Arrays.copyOf(header, HEADER + Registers.COUNT * RANK_BITS / Byte.SIZE);
        for (var claim : claims) {
            var bit = Ranks.register(claim) * RANK_BITS;
            var at = HEADER + bit / Byte.SIZE;
            for (var bits = Ranks.rank(claim) << (bit % Byte.SIZE); bits != 0; bits >>= Byte.SIZE) {
                bytes[at++] |= (byte) bits;
            }
        }
        return Bytes.owning(bytes);
    }
}
