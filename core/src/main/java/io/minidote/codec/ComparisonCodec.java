package io.minidote.codec;

import io.minidote.broadcast.ComparisonMessage;
import io.minidote.broadcast.ComparisonMessage.Ask;
import io.minidote.broadcast.ComparisonMessage.AskElsewhere;
import io.minidote.broadcast.ComparisonMessage.End;
import io.minidote.broadcast.ComparisonMessage.Found;
import io.minidote.broadcast.ComparisonMessage.Held;
import io.minidote.broadcast.ComparisonMessage.Hold;
import io.minidote.broadcast.ComparisonMessage.Keys;
import io.minidote.broadcast.ComparisonMessage.Range;
import io.minidote.broadcast.ComparisonMessage.Sums;
import io.minidote.broadcast.ComparisonMessage.Unable;
import io.minidote.broadcast.Findings;
import io.minidote.broadcast.KeyName;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.state.Bucket;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Encodes and decodes the messages of a comparison, behind the head that [PeerCodec] writes.
final class ComparisonCodec {
    private static final int HOLD = 0;
    private static final int ASK = 1;
    private static final int END = 2;
    private static final int HELD = 3;
    private static final int SUMS = 4;
    private static final int KEYS = 5;
    private static final int UNABLE = 6;
    private static final int FOUND = 7;
    private static final int ASK_ELSEWHERE = 8;

    private ComparisonCodec() {}

    static void write(ComparisonMessage message, CausalWriter out) {
        switch (message) {
            case Hold(var round, var atLeast, var range, var onlySkipped) -> {
                begin(HOLD, round, out);
                out.writeClock(atLeast);
                write(range, out);
                out.writeBoolean(onlySkipped);
            }
            case Ask(var round, var low, var high, var range, var namesKeys) -> {
                begin(ASK, round, out);
                out.writeClock(low);
                out.writeClock(high);
                write(range, out);
                out.writeBoolean(namesKeys);
            }
            case End(var round) -> begin(END, round, out);
            case Held(var round, var clock) -> {
                begin(HELD, round, out);
                out.writeClock(clock);
            }
            case Sums(var round, var range, var keys, var subranges) -> {
                begin(SUMS, round, out);
                write(range, out);
                out.writeVarint(keys);
                subranges.forEach(out::writeLong);
            }
            case Keys(var round, var range, var keys) -> {
                begin(KEYS, round, out);
                write(range, out);
                writeByKey(keys, out::writeLong, out);
            }
            case Unable(var round) -> begin(UNABLE, round, out);
            case Found(var findings) -> {
                out.writeByte(FOUND);
                write(findings, out);
            }
            case AskElsewhere(var donor) -> {
                out.writeByte(ASK_ELSEWHERE);
                out.writeReplica(donor);
            }
        }
    }

    private static void write(Range range, CausalWriter out) {
        out.writeVarint(range.from());
        out.writeVarint(range.bits());
    }

    private static void write(Findings findings, CausalWriter out) {
        out.writeTime(findings.time());
        out.writeReplicas(findings.members());
        out.writeVarint(findings.keys());
        out.writeVarint(findings.skipped());
        writeByKey(
                findings.differences(),
                difference -> {
                    out.writeBoolean(difference.hasMajority());
                    out.writeReplicas(difference.members());
                },
                out);
        out.writeBoolean(findings.hasMore());
    }

    private static void begin(int kind, long round, CausalWriter out) {
        out.writeByte(kind);
        out.writeLong(round);
    }

    private static <V> void writeByKey(
            SortedMap<KeyName, V> values, Consumer<V> writer, CausalWriter out) {
        out.writeVarint(values.size());
        values.forEach((name, value) -> {
            out.writeBytes(name.bucket());
            out.writeBytes(name.key());
            writer.accept(value);
        });
    }

    static ComparisonMessage read(CausalReader in) {
        var start = in.position();
        var kind = in.readByte();
        return switch (kind) {
            case HOLD -> new Hold(in.readLong(), in.readClock(), readRange(in), in.readBoolean());
            case ASK ->
                    new Ask(
                            in.readLong(),
                            in.readClock(),
                            in.readClock(),
                            readRange(in),
                            in.readBoolean());
            case END -> new End(in.readLong());
            case HELD -> new Held(in.readLong(), in.readClock());
            case SUMS ->
                    new Sums(
                            in.readLong(),
                            readRange(in),
                            readKeyCount(in),
                            IntStream.range(0, Range.SUBRANGES)
                                    .mapToObj(_ -> in.readLong())
                                    .toList());
            case KEYS -> new Keys(in.readLong(), readRange(in), readByKey(in, in::readLong));
            case UNABLE -> new Unable(in.readLong());
            case FOUND -> new Found(readFindings(in));
            case ASK_ELSEWHERE -> new AskElsewhere(in.readReplica());
            default -> throw in.malformed(start, "a message of a comparison", "kind " + kind);
        };
    }

    private static Range readRange(CausalReader in) {
        return new Range(
                in.readVarint(Bucket.PLACES - 1, "a place"),
                (int) in.readVarint(Range.ALL.bits(), "a number of bits"));
    }

    private static long readKeyCount(CausalReader in) {
        return in.readVarint(Long.MAX_VALUE, "a number of keys");
    }

    private static Findings readFindings(CausalReader in) {
        return new Findings(
                in.readTime(),
                in.readReplicas(),
                readKeyCount(in),
                readKeyCount(in),
                readByKey(in, () -> new Findings.Difference(in.readBoolean(), in.readReplicas())),
                in.readBoolean());
    }

    private static <V> SortedMap<KeyName, V> readByKey(CausalReader in, Supplier<V> reader) {
        var values = new TreeMap<KeyName, V>();
        for (var left = in.readCount("keys"); left > 0; left--) {
            var start = in.position();
            var name = new KeyName(in.readBytes(), in.readBytes());
            if (!values.isEmpty() && values.lastKey().compareTo(name) >= 0) {
                throw in.malformed(start, "keys in ascending order", name.shortened().toString());
            }
            values.put(name, reader.get());
        }
        return values;
    }
}
