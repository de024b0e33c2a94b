package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.BITMAP;

import io.minidote.base.Bytes;
import io.minidote.base.PatchedBytes;
import io.minidote.crdt.Edit;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Commands on the bits of strings. Bit 0 is the highest bit of the first byte, as in Redis.
public final class Bits {

    public static final List<Command> COMMANDS =
            List.of(
                    BITMAP.write(
                            "setbit key offset bit",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.CHANGED),
                            "Sets a bit and returns the old one.",
                            "of concurrent writes of one bit the newest wins;"
                                    + " other bits stay as they are",
                            Bits::set),
                    BITMAP.read(
                            "getbit key offset",
                            Manner.READS_AT_ONCE,
                            Keys.ONE,
                            "Returns a bit.",
                            Bits::get),
                    BITMAP.read(
                            "bitcount key [start [end [BYTE|BIT]]]",
                            Manner.READS,
                            Keys.ONE,
                            "Counts the bits that are 1.",
                            Bits::count,
                            Fact.Work.SHORT),
                    BITMAP.read(
                            "bitpos key bit [start [end [BYTE|BIT]]]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the position of the first bit that is 1, or 0.",
                            Bits::position,
                            Fact.Work.SHORT),
                    BITMAP.write(
                            "bitop AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE destination key …",
                            Manner.ADDS,
                            Keys.at(2, -1, 1).as(KeyAccess.REPLACED, KeyAccess.READ),
                            "Combines strings bit by bit and stores the result.",
                            "assigns the result: of concurrent assignments the newest wins",
                            Bits::combine));

    static final Answer BAD_OFFSET = Answer.error("bit offset is not an integer or out of range");
    private static final Answer BAD_BIT = Answer.error("bit is not an integer or out of range");

    /// Long ranges are read in pieces of this many bytes.
    private static final int PIECE = 4_096;

    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private Bits() {}

    /// @param longest the maximum length of a string in bytes
    private static OptionalLong offset(Bytes word, int longest) {
        var offset = word.integer();
        return offset.isPresent()
                        && offset.getAsLong() >= 0
                        && offset.getAsLong() / Byte.SIZE < longest
                ? offset
                : OptionalLong.empty();
    }

    private static boolean at(PatchedBytes bytes, long offset) {
        return (bytes.at((int) (offset / Byte.SIZE)) >> Byte.SIZE - 1 - offset % Byte.SIZE & 1)
                == 1;
    }

    private static Answer set(Writing writing, Request request) {
        var offset = offset(request.word(2), request.longest());
        if (offset.isEmpty()) {
            return BAD_OFFSET;
        }
        var bit = request.word(3).integer();
        if (bit.isEmpty() || bit.getAsLong() < 0 || bit.getAsLong() > 1) {
            return BAD_BIT;
        }
        return Strings.KIND.change(
                writing,
                request,
                (key, before) -> {
                    // Read first: the updated string inherits the bytes that the read has built.
                    var old = Answer.flag(at(before.bytes(), offset.getAsLong()));
                    var edit = new Edit.SetBit(offset.getAsLong(), bit.getAsLong() == 1);
                    return RedisType.update(writing, key, edit, old);
                });
    }

    private static Answer get(ReadContext context, Request request) {
        var offset = offset(request.word(2), request.longest());
        return offset.isEmpty()
                ? BAD_OFFSET
                : Strings.KIND.look(
                        context,
                        request,
                        string -> Answer.flag(at(string.bytes(), offset.getAsLong())));
    }

    /// The number of units in a byte, for BYTE or BIT; empty for any other word.
    private static Optional<Integer> unit(String word) {
        return switch (word) {
            case "BYTE" -> Optional.of(Byte.SIZE);
            case "BIT" -> Optional.of(1);
            default -> Optional.empty();
        };
    }

    private static Answer count(ReadContext context, Request request) {
        if (request.size() > 5) {
            return Errors.SYNTAX;
        }
        var start = request.size() > 2 ? request.word(2).integer() : OptionalLong.of(0);
        var end = request.size() > 3 ? request.word(3).integer() : OptionalLong.of(-1);
        if (start.isEmpty() || end.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var unit = unit(request.size() == 5 ? request.keyword(4) : "BYTE");
        if (unit.isEmpty()) {
            return Errors.SYNTAX;
        }
        return Strings.KIND.look(
                context,
                request,
                string ->
                        Answer.number(
                                count(
                                        string.bytes(),
                                        start.getAsLong(),
                                        end.getAsLong(),
                                        unit.get())));
    }

    private static long count(PatchedBytes bytes, long start, long end, int unit) {
        return end < start && start < 0
                ? 0
                : Range.ofBytes(start, end, bytes.length() * 8L / unit)
                        .map(range -> count(bytes, range.from() * unit, range.to() * unit))
                        .orElse(0L);
    }

    private static long count(PatchedBytes bytes, long from, long to) {
        var first = (int) (from / Byte.SIZE);
        var end = (int) (to / Byte.SIZE);
        var count = (long) onesBefore(bytes, to) - onesBefore(bytes, from);
        var piece = new byte[Math.min(PIECE, end - first)];
        for (var at = first; at < end; at += PIECE) {
            var length = Math.min(PIECE, end - at);
            bytes.copyTo(at, at + length, piece);
            count += ones(piece, length);
        }
        return count;
    }

    /// Number of ones before a bit in its byte.
    private static int onesBefore(PatchedBytes bytes, long offset) {
        return Integer.bitCount(
                (bytes.at((int) (offset / Byte.SIZE)) & 0xFF) >> Byte.SIZE - offset % Byte.SIZE);
    }

    private static int ones(byte[] bytes, int length) {
        var count = 0;
        for (var i = 0; i < length / Long.BYTES; i++) {
            count += Long.bitCount((long) LONGS.get(bytes, i * Long.BYTES));
        }
        for (var i = length - length % Long.BYTES; i < length; i++) {
            count += Integer.bitCount(bytes[i] & 0xFF);
        }
        return count;
    }

    /// Without an end, the string continues with zeros: a search for 0 always finds one.
    private static Answer position(ReadContext context, Request request) {
        var bit = request.word(2).integer();
        if (bit.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (bit.getAsLong() < 0 || bit.getAsLong() > 1) {
            return Answer.error("The bit argument must be 1 or 0.");
        }
        var one = bit.getAsLong() == 1;
        if (request.size() > 6) {
            return Errors.SYNTAX;
        }
        var start = request.size() > 3 ? request.word(3).integer() : OptionalLong.of(0);
        if (start.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var unit = request.size() == 6 ? unit(request.keyword(5)) : unit("BYTE");
        if (unit.isEmpty()) {
            return Errors.SYNTAX;
        }
        var end = request.size() > 4 ? request.word(4).integer() : OptionalLong.of(-1);
        if (end.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var string = Strings.KIND.find(context, request.bucket(), request.word(1));
        if (string.isEmpty()) {
            return Errors.WRONG_TYPE;
        }
        if (!string.get().exists()) {
            return Answer.number(one ? -1 : 0);
        }
        var bytes = string.get().bytes();
        var size = bytes.length() * 8L / unit.get();
        var last = end.getAsLong() < -size ? 0 : end.getAsLong();
        var range = Range.of(start.getAsLong(), last, size);
        if (range.isEmpty()) {
            return Answer.number(-1);
        }
        var to = range.get().to() * unit.get();
        var at = first(bytes, one, range.get().from() * unit.get(), to);
        return Answer.number(at < to || !one && request.size() <= 4 ? at : -1);
    }

    /// The position of the first bit that equals `one`, or `to` if there is none.
    private static long first(PatchedBytes bytes, boolean one, long from, long to) {
        var others = (byte) (one ? 0 : 0xFF);
        var at = from;
        while (at < to) {
            if (at % Byte.SIZE == 0 && bytes.at((int) (at / Byte.SIZE)) == others) {
                at =
                        (long) Byte.SIZE
                                * endOfRun(
                                        bytes,
                                        (int) (at / Byte.SIZE),
                                        (int) Math.ceilDiv(to, Byte.SIZE));
            } else if (at(bytes, at) == one) {
                return at;
            } else {
                at++;
            }
        }
        return to;
    }

    /// The index of the first byte that differs from the one at `from`, or `to` if there is none.
    private static int endOfRun(PatchedBytes bytes, int from, int to) {
        var piece = new byte[Math.min(PIECE, to - from)];
        for (var at = from; at < to - 1; at += PIECE - 1) {
            var length = Math.min(PIECE, to - at);
            bytes.copyTo(at, at + length, piece);
            var last = Arrays.mismatch(piece, 0, length - 1, piece, 1, length);
            if (last >= 0) {
                return at + last + 1;
            }
        }
        return to;
    }

    private enum Combination {
        AND,
        OR,
        XOR,
        NOT,
        DIFF,
        DIFF1,
        ANDOR,
        ONE;

        boolean needsTwo() {
            return this == DIFF || this == DIFF1 || this == ANDOR;
        }
    }

    private static Answer combine(Writing writing, Request request) {
        var how = OptionReader.named(Combination.values(), request.keyword(1));
        if (how.isEmpty()) {
            return Errors.SYNTAX;
        }
        if (how.get() == Combination.NOT && request.size() != 4) {
            return Answer.error("BITOP NOT must be called with a single source key.");
        }
        if (how.get().needsTwo() && request.size() < 5) {
            return Answer.error(
                    "BITOP %s must be called with at least two source keys.".formatted(how.get()));
        }
        var sources = new ArrayList<Bytes>();
        for (var key : request.from(3)) {
            var source = Strings.KIND.find(ReadContext.of(writing), request.bucket(), key);
            if (source.isEmpty()) {
                return Errors.WRONG_TYPE;
            }
            Charges.bytes(2L * source.get().length());
            sources.add(source.get().value());
        }
        var combined = combined(how.get(), sources);
        var key = Strings.KIND.key(request, 2);
        var done =
                combined.length() == 0
                        ? KeySpace.replace(writing, key.bucket(), key.key(), () -> Answer.OK)
                        : Strings.assign(writing, key, combined);
        return Answer.after(done, Answer.number(combined.length()));
    }

    /// The result is as long as the longest source; shorter ones are extended by zeros.
    private static Bytes combined(Combination how, List<Bytes> sources) {
        var length = sources.stream().mapToInt(Bytes::length).max().orElseThrow();
        var combined = new byte[length];
        for (var i = 0; i < length; i++) {
            var first = byteAt(sources.getFirst(), i);
            var all = first;
            var odd = first;
            var others = 0;
            var several = 0;
            for (var source = 1; source < sources.size(); source++) {
                var more = byteAt(sources.get(source), i);
                several |= odd & more;
                all &= more;
                odd ^= more;
                others |= more;
            }
            combined[i] =
                    (byte)
                            switch (how) {
                                case AND -> all;
                                case OR -> first | others;
                                case XOR -> odd;
                                case NOT -> ~first;
                                case DIFF -> first & ~others;
                                case DIFF1 -> ~first & others;
                                case ANDOR -> first & others;
                                case ONE -> odd & ~several;
                            };
        }
        return Bytes.owning(combined);
    }

    private static int byteAt(Bytes bytes, int index) {
        return index < bytes.length() ? bytes.at(index) : 0;
    }
}
