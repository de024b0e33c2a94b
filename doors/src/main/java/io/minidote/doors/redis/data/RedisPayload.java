package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.StreamId;
import io.minidote.crdt.StreamOperation;
import io.minidote.doors.heap.FreeHeap;
import io.minidote.doors.heap.HeapMeter;
import io.minidote.doors.redis.rdb.Crc64;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/// The format of Redis's DUMP and FUNCTION DUMP: a value as in an RDB file, the version of that
/// format, and a checksum.
public final class RedisPayload {

    /// The version of Redis 7.0, for payloads written here.
    private static final int WRITTEN_VERSION = 10;

    /// The latest version that can be read here.
    private static final int LATEST_VERSION = 12;

    private static final int FOOTER = 10;
    private static final int LIBRARY = 245;

    private static final int LONGEST = 512 << 20;

    /// The kinds of nodes in a list: one element, or several in one string.
    private static final int PLAIN = 1;

    private static final int PACKED = 2;

    /// The count in the header of a listpack or ziplist whose entries were not counted.
    private static final int UNCOUNTED = 0xffff;

    /// The value of a key, by its type.
    sealed interface Value {
        record Text(Bytes text) implements Value {}

        record Elements(List<Bytes> elements) implements Value {}

        record Members(List<Bytes> members) implements Value {}

        /// @param words fields and values in turn
        record Fields(List<Bytes> words) implements Value {}

        record Scores(List<Bytes> members, List<Double> scores) implements Value {}

        record Entries(List<StreamOperation> operations) implements Value {}
    }

    /// Invalid bytes.
    private static final class Nonsense extends RuntimeException {
        private static final long serialVersionUID = 1;

        Nonsense() {
            super(null, null, false, false);
        }
    }

    /// Refuses the payload unless a condition holds.
    static void require(boolean condition) {
        if (!condition) {
            throw new Nonsense();
        }
    }

    private final ByteBuffer in;
    private final HeapMeter meter = new HeapMeter();

    private RedisPayload(Bytes payload) {
        in =
                ByteBuffer.wrap(payload.toArray(), 0, payload.length() - FOOTER)
                        .order(ByteOrder.LITTLE_ENDIAN);
    }

    /// Whether the version is known and the checksum is right.
    public static boolean isWhole(Bytes payload) {
        if (payload.length() < FOOTER) {
            return false;
        }
        var bytes = payload.toArray();
        var footer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        footer.position(bytes.length - FOOTER);
        return Short.toUnsignedInt(footer.getShort()) <= LATEST_VERSION
                && footer.getLong() == checksum(bytes, bytes.length - 8);
    }

    private static long checksum(byte[] bytes, int length) {
        var sum = new Crc64();
        sum.update(bytes, 0, length);
        return sum.getValue();
    }

    // --- libraries of functions

    public static Bytes writeLibraries(List<Bytes> libraries) {
        var out = new ByteArrayOutputStream();
        for (var library : libraries) {
            out.write(LIBRARY);
            out.write(0x80); // the marker of a length in four bytes
            out.writeBytes(ByteBuffer.allocate(4).putInt(library.length()).array());
            out.writeBytes(library.toArray());
        }
        out.write(WRITTEN_VERSION);
        out.write(0);
        var bytes = out.toByteArray();
        var sum = checksum(bytes, bytes.length);
        out.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(sum).array());
        return Bytes.owning(out.toByteArray());
    }

    /// The code of each library; empty if the payload is invalid.
    public static Optional<List<Bytes>> readLibraries(Bytes payload) {
        try {
            var payloads = new RedisPayload(payload);
            var libraries = new ArrayList<Bytes>();
            while (payloads.in.hasRemaining()) {
                if (payloads.octet() != LIBRARY) {
                    return Optional.empty();
                }
                libraries.add(payloads.string());
            }
            return Optional.of(libraries);
        } catch (Nonsense | BufferUnderflowException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    // --- values

    /// The value; empty if the payload is invalid or has an unknown type.
    static Optional<Value> readValue(Bytes payload) {
        try {
            var read = new RedisPayload(payload);
            var value = read.value(read.octet());
            return read.in.hasRemaining() || !isPossible(value)
                    ? Optional.empty()
                    : Optional.of(value);
        } catch (Nonsense
                | BufferUnderflowException
                | IndexOutOfBoundsException
                | NoSuchElementException _) {
            return Optional.empty();
        }
    }

    /// Redis has no empty collections except streams, no repeated members and no score NaN.
    private static boolean isPossible(Value value) {
        return switch (value) {
            case Value.Text _, Value.Entries _ -> true;
            case Value.Elements(var elements) -> !elements.isEmpty();
            case Value.Members(var members) -> areMembers(members);
            case Value.Fields(var words) ->
                    words.size() % 2 == 0
                            && areMembers(
                                    IntStream.range(0, words.size() / 2)
                                            .mapToObj(i -> words.get(2 * i))
                                            .toList());
            case Value.Scores(var members, var scores) ->
                    areMembers(members) && !scores.contains(Double.NaN);
        };
    }

    private static boolean areMembers(List<Bytes> members) {
        return !members.isEmpty() && new HashSet<>(members).size() == members.size();
    }

    private Value value(int type) {
        return switch (type) {
            case 0 -> new Value.Text(string());
            case 1 -> new Value.Elements(strings(length()));
            case 2 -> new Value.Members(strings(length()));
            case 3 -> scores(length(), false);
            case 4 -> new Value.Fields(strings(2 * length()));
            case 5 -> scores(length(), true);
            case 10 -> new Value.Elements(ziplist(string()));
            case 11 -> new Value.Members(integers(string()));
            case 12 -> scores(ziplist(string()));
            case 13 -> new Value.Fields(ziplist(string()));
            case 14, 18 -> new Value.Elements(quicklist(type == 18));
            case RedisStream.FIRST, RedisStream.SECOND, RedisStream.THIRD ->
                    new Value.Entries(RedisStream.read(this, type));
            case 16 -> new Value.Fields(listpack(string()));
            case 17 -> scores(listpack(string()));
            case 20 -> new Value.Members(listpack(string()));
            default -> throw new Nonsense();
        };
    }

    private int octet() {
        return in.get() & 0xff;
    }

    /// An unsigned number.
    long number() {
        var first = octet();
        require(first <= 0x81);
        return switch (first >> 6) {
            case 0 -> first;
            case 1 -> (first & 63) << 8 | octet();
            default ->
                    first == 0x80
                            ? Integer.toUnsignedLong(Integer.reverseBytes(in.getInt()))
                            : Long.reverseBytes(in.getLong());
        };
    }

    /// A time in milliseconds.
    long time() {
        return in.getLong();
    }

    StreamId id() {
        return id(Bytes.owning(taken(16)));
    }

    static StreamId id(Bytes bytes) {
        require(bytes.length() == 16);
        var both = ByteBuffer.wrap(bytes.toArray());
        return new StreamId(both.getLong(), both.getLong());
    }

    int length() {
        var length = number();
        if (length < 0 || length > LONGEST) {
            throw new Nonsense();
        }
        return (int) length;
    }

    Bytes string() {
        meter.step();
        var kind = in.get(in.position()) & 0xff;
        return switch (kind) {
            case 0xc0 -> {
                octet();
                yield Bytes.of(in.get());
            }
            case 0xc1 -> {
                octet();
                yield Bytes.of(in.getShort());
            }
            case 0xc2 -> {
                octet();
                yield Bytes.of(in.getInt());
            }
            case 0xc3 -> {
                octet();
                var compressed = length();
                var whole = length();
                yield decompressed(taken(compressed), whole);
            }
            default -> Bytes.owning(taken(length()));
        };
    }

    private byte[] taken(int length) {
        if (length > in.remaining()) {
            throw new Nonsense(); // checked before the memory is allocated
        }
        var bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    /// Decompresses LZF: literal bytes, and references to earlier bytes.
    private static Bytes decompressed(byte[] from, int length) {
        if (length > 300L * from.length) {
            throw new Nonsense(); // LZF cannot compress that well
        }
        FreeHeap.require(2L * length);
        var to = new byte[length];
        var at = 0;
        var next = 0;
        while (next < from.length) {
            var control = from[next++] & 0xff;
            if (control < 32) {
                System.arraycopy(from, next, to, at, control + 1);
                next += control + 1;
                at += control + 1;
            } else {
                var count = control >> 5;
                count += count == 7 ? from[next++] & 0xff : 0;
                var back = at - ((control & 31) << 8 | from[next++] & 0xff) - 1;
                for (var i = 0; i < count + 2; i++) {
                    to[at++] = to[back++];
                }
            }
        }
        if (at != length) {
            throw new Nonsense();
        }
        return Bytes.owning(to);
    }

    private List<Bytes> strings(int count) {
        var strings = new ArrayList<Bytes>();
        for (var i = 0; i < count; i++) {
            strings.add(string());
        }
        return strings;
    }

    private Value scores(int count, boolean binary) {
        var members = new ArrayList<Bytes>();
        var scores = new ArrayList<Double>();
        for (var i = 0; i < count; i++) {
            members.add(string());
            scores.add(binary ? in.getDouble() : spelled());
        }
        return new Value.Scores(members, scores);
    }

    private double spelled() {
        var length = octet();
        return switch (length) {
            case 253 -> throw new Nonsense();
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> number(Bytes.owning(taken(length)));
        };
    }

    private static double number(Bytes text) {
        OptionalDouble number = text.number();
        return number.orElseThrow(Nonsense::new);
    }

    private static Value scores(List<Bytes> words) {
        var members = new ArrayList<Bytes>();
        var scores = new ArrayList<Double>();
        for (var i = 0; i < words.size(); i += 2) {
            members.add(words.get(i));
            scores.add(number(words.get(i + 1)));
        }
        return new Value.Scores(members, scores);
    }

    private List<Bytes> quicklist(boolean named) {
        var elements = new ArrayList<Bytes>();
        for (var nodes = length(); nodes > 0; nodes--) {
            var container = named ? length() : PACKED;
            require(container == PLAIN || container == PACKED);
            var node = string();
            if (container == PLAIN) {
                elements.add(node);
            } else {
                elements.addAll(named ? listpack(node) : ziplist(node));
            }
        }
        return elements;
    }

    // --- values in one string

    private static ByteBuffer buffer(Bytes packed) {

        return ByteBuffer.wrap(packed.toArray()).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static List<Bytes> integers(Bytes packed) {
        var all = buffer(packed);
        var size = all.getInt();
        var integers = new ArrayList<Bytes>();
        for (var count = all.getInt(); count > 0; count--) {
            FreeHeap.toGrow(integers.size());
            integers.add(
                    Bytes.of(
                            switch (size) {
                                case 2 -> all.getShort();
                                case 4 -> all.getInt();
                                case 8 -> all.getLong();
                                default -> throw new Nonsense();
                            }));
        }
        require(!all.hasRemaining());
        return integers;
    }

    private static Bytes text(ByteBuffer all, int length) {
        if (length < 0 || length > all.remaining()) {
            throw new Nonsense();
        }
        var text = new byte[length];
        all.get(text);
        return Bytes.owning(text);
    }

    private static int threeBytes(ByteBuffer all) {
        return all.get() & 0xff | (all.get() & 0xff) << 8 | all.get() << 16;
    }

    static List<Bytes> listpack(Bytes packed) {
        var all = buffer(packed);
        require(all.getInt() == packed.length());
        var count = Short.toUnsignedInt(all.getShort());
        var entries = new ArrayList<Bytes>();
        while (true) {
            FreeHeap.toGrow(entries.size());
            var from = all.position();
            var kind = all.get() & 0xff;
            if (kind == 0xff) {
                return complete(all, entries, count);
            }
            entries.add(
                    kind < 0x80
                            ? Bytes.of(kind)
                            : kind < 0xc0
                                    ? text(all, kind & 63)
                                    : kind < 0xe0
                                            ? Bytes.of((kind << 27 >> 19) | all.get() & 0xff)
                                            : kind < 0xf0
                                                    ? text(all, (kind & 15) << 8 | all.get() & 0xff)
                                                    : wide(all, kind));
            skipLength(all, all.position() - from);
        }
    }

    /// Each entry is followed by its length in groups of 7 bits, for reading the list backwards.
    /// Redis writes 16,383 and 2,097,151 with a leading zero, so the length does not tell its size.
    private static void skipLength(ByteBuffer all, int length) {
        long read = all.get();
        for (var size = 1; read != length; size++) {
            var next = all.get();
            require(size < 5 && next < 0);
            read = (read << 7) | (next & 127);
        }
    }

    private static List<Bytes> complete(ByteBuffer all, List<Bytes> entries, int count) {
        require(!all.hasRemaining() && (count == UNCOUNTED || count == entries.size()));
        return entries;
    }

    private static Bytes wide(ByteBuffer all, int kind) {
        return switch (kind) {
            case 0xf0 -> text(all, all.getInt());
            case 0xf1 -> Bytes.of(all.getShort());
            case 0xf2 -> Bytes.of(threeBytes(all));
            case 0xf3 -> Bytes.of(all.getInt());
            case 0xf4 -> Bytes.of(all.getLong());
            default -> throw new Nonsense();
        };
    }

    private static List<Bytes> ziplist(Bytes packed) {
        var all = buffer(packed);
        require(all.getInt() == packed.length());
        all.getInt(); // the offset of the last entry
        var count = Short.toUnsignedInt(all.getShort());
        var entries = new ArrayList<Bytes>();
        while (true) {
            FreeHeap.toGrow(entries.size());
            var before = all.get() & 0xff;
            if (before == 0xff) {
                return complete(all, entries, count);
            }
            if (before == 0xfe) {
                all.getInt();
            }
            var kind = all.get() & 0xff;
            entries.add(
                    switch (kind >> 6) {
                        case 0 -> text(all, kind & 63);
                        case 1 -> text(all, (kind & 63) << 8 | all.get() & 0xff);
                        case 2 -> text(all, Integer.reverseBytes(all.getInt()));
                        default ->
                                switch (kind) {
                                    case 0xc0 -> Bytes.of(all.getShort());
                                    case 0xd0 -> Bytes.of(all.getInt());
                                    case 0xe0 -> Bytes.of(all.getLong());
                                    case 0xf0 -> Bytes.of(threeBytes(all));
                                    case 0xfe -> Bytes.of(all.get());
                                    default -> {
                                        require(kind > 0xf0 && kind < 0xfe);
                                        yield Bytes.of((kind & 15) - 1L);
                                    }
                                };
                    });
        }
    }
}
