package io.minidote.doors.redis.ingest;

import static io.minidote.doors.redis.types.RedisType.PAGE;
import static io.minidote.doors.redis.types.RedisType.walk;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Fingerprint;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Registers;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.pieces.Description;
import io.minidote.crdt.pieces.Piece;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.data.RedisHyperLogLog;
import io.minidote.doors.redis.rdb.RdbValue;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.json.JsonPrinter;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// A checksum of the value of a key, which is the same for a payload of Redis and for the object
/// that an import makes of it. It is the sum of a hash of each element.
///
/// It leaves out the data that Redis's own replicas need not have: the counters of streams, their
/// idle consumers, and the times and numbers of deliveries.
public final class ValueDigest {

    /// The checksum of a key that does not exist.
    public static final long ABSENT = 0;

    private final MessageDigest hash = Fingerprint.sha256();
    private final long cutoff;
    private long sum = ABSENT;

    /// The number of the elements of a list so far.
    private long index;

    /// @param cutoff fields that expire by this time in milliseconds are left out
    public ValueDigest(long cutoff) {
        this.cutoff = cutoff;
    }

    /// Returns the checksum, and begins the next key.
    public long end() {
        var ended = sum;
        sum = ABSENT;
        index = 0;
        return ended;
    }

    /// Adds a piece of a payload.
    public void add(Piece piece) {
        var kind = RdbValue.Kind.of(piece);
        var words = piece.words().iterator();
        while (words.hasNext()) {
            switch (kind) {
                case STRING -> string(words.next());
                case LIST -> listed(words.next());
                case SET -> element("member", words.next());
                case SORTED_SET -> scored(words.next(), words.next().asBuffer().getDouble(0));
                case HASH -> field(words.next(), words.next(), 0);
                case EXPIRING_HASH -> field(words.next(), words.next(), number(words.next()));
                case ENTRIES -> entry(words.next(), next(words, number(words.next())));
                case LAST_ID -> element("last", next(words, 2).getFirst());
                case GROUP -> ofGroup("group", next(words, 3).subList(0, 2));
                case PENDING -> ofGroup("pending", next(words, 5).subList(0, 3));
                case DOCUMENT -> document(new TextValue(words.next()));
                case ELEMENTS ->
                        throw new IllegalArgumentException("a payload has whole documents");
                case CONSUMER, SKIPPED -> words.next();
            }
        }
    }

    /// Adds an object of this replica. A type needs no case if its pieces are those of its payload.
    public <S extends Crdt<S, O, E>, O, E> void add(DataType<S, O, E> type, S object) {
        switch (object) {
            case StringValue string -> string(string.value());
            case HyperLogLog log -> registers(log.registers());
            case Sequence list -> list.view().forEach(this::listed);
            case AddWinsSet set ->
                    walk(place ->
                            set.members().walk(place, PAGE, member -> element("member", member)));
            case ScoredSet set ->
                    walk(place ->
                            set.walk(place, PAGE, each -> scored(each.member(), each.score())));
            case RecursiveResetMap map ->
                    map.forEach(
                            StringValue.TYPE,
                            (name, value) ->
                                    field(
                                            name,
                                            value.value(),
                                            map.expires()
                                                    ? map.get(new Field<>(name, Expiry.TYPE))
                                                            .due()
                                                            .orElse(0)
                                                    : 0));
            case EntryStream stream -> stream(stream);
            case JsonDocument document -> document(Objects.requireNonNull(document.root()));
            default -> {
                if (RedisTypes.of(type).isPresent()) {
                    Description.of(type, object).forEachRemaining(this::add);
                } else {
                    element("other");
                }
            }
        }
    }

    private void stream(EntryStream stream) {
        for (var from = Optional.of(StreamId.ZERO); from.isPresent(); ) {
            var page = stream.range(from.get(), StreamId.GREATEST, PAGE);
            page.forEach(entry -> element("entry " + entry.id(), entry.wordViews()));
            from = page.size() < PAGE ? Optional.empty() : page.getLast().id().next();
        }
        element("last", word(stream.lastId()));
        for (var name : stream.groupNames()) {
            var group = stream.group(name).orElseThrow();
            ofGroup("group", List.of(name, word(group.last())));
            for (var pending : group.pendingFrom(StreamId.ZERO)) {
                ofGroup(
                        "pending",
                        List.of(name, pending.delivery().consumer(), word(pending.id())));
            }
        }
    }

    /// A HyperLogLog has several encodings, and a cached count.
    private void string(Bytes text) {
        RedisHyperLogLog.read(text).ifPresentOrElse(this::registers, () -> element("string", text));
    }

    private void registers(Registers registers) {
        element(
                "registers",
                registers
                        .claims()
                        .sorted()
                        .mapToObj(claim -> Bytes.of((long) claim))
                        .toArray(Bytes[]::new));
    }

    /// Redis changes the order of the members when it deletes one.
    private void document(JsonValue root) {
        hash.update("document".getBytes(StandardCharsets.US_ASCII));
        hash.update(ByteBuffer.allocate(Integer.BYTES).putInt((int) root.exactLength()).array());
        ByteWriter.stream(root.length(), out -> JsonPrinter.writeSorted(root, out), hash::update);
        sum += ByteBuffer.wrap(hash.digest()).getLong();
    }

    private void listed(Bytes element) {
        element("element", Bytes.of(index++), element);
    }

    /// Redis keeps the sign of a zero only in some encodings.
    private void scored(Bytes member, double score) {
        element("score", member, Bytes.of(Double.doubleToLongBits(score + 0.0)));
    }

    private void field(Bytes name, Bytes value, long due) {
        if (due == 0 || due > cutoff) {
            element("field", name, value, Bytes.of(Math.min(due, Expiry.LATEST)));
        }
    }

    private void entry(Bytes id, List<Bytes> words) {
        element("entry " + id.text(), words.toArray(Bytes[]::new));
    }

    /// Each server lets the tokens of producers expire by itself.
    private void ofGroup(String kind, List<Bytes> words) {
        if (!StreamProducers.GROUPS.contains(words.getFirst())) {
            element(kind, words.toArray(Bytes[]::new));
        }
    }

    private void element(String kind, Bytes... words) {
        element(kind, Arrays.stream(words).map(Bytes::asBuffer).toList());
    }

    private void element(String kind, List<ByteBuffer> words) {
        hash.update(kind.getBytes(StandardCharsets.US_ASCII));
        for (var word : words) {
            hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(word.remaining()).array());
            hash.update(word);
        }
        sum += ByteBuffer.wrap(hash.digest()).getLong();
    }

    private static List<Bytes> next(Iterator<Bytes> words, long count) {
        return Stream.generate(words::next).limit(count).toList();
    }

    private static long number(Bytes word) {
        return word.integer().orElseThrow();
    }

    private static Bytes word(StreamId id) {
        return Bytes.of(id.toString());
    }
}
