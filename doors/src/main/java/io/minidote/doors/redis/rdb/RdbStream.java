package io.minidote.doors.redis.rdb;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteTree;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.crdt.stream.StreamProducers.Figure;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.rdb.RdbValue.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Set;

/// Reads a stream with its groups.
final class RdbStream {

    /// The type numbers from which a stream has further data.
    private static final int WITH_COUNTS = 19;

    private static final int WITH_ACTIVE_TIME = 21;
    private static final int WITH_PRODUCERS = 26;
    private static final int WITH_RELEASED = 27;

    /// Bits in the flags of an entry.
    private static final long DELETED = 1;

    private static final long SAME_FIELDS = 2;

    private final RdbInput in;
    private final RdbValue value;
    private final int type;
    private StreamId previous = StreamId.ZERO;
    private StreamId firstId = StreamId.ZERO;
    private long entries;

    /// Time and count of the deliveries that have no consumer yet, by id.
    private ByteTree deliveries = ByteTree.EMPTY;

    private final Set<Bytes> reserved = new HashSet<>();

    RdbStream(RdbInput in, RdbValue value, int type) {
        this.in = in;
        this.value = value;
        this.type = type;
    }

    void read() throws IOException {
        for (var nodes = in.count(); nodes > 0; nodes--) {
            try {
                readNode(id(in.string(16)), value.unpack(Packing.LISTPACK).iterator());
            } catch (NoSuchElementException _) {
                throw in.bad("the entries of a stream are damaged");
            }
        }
        in.require(in.number() == entries, "a stream has another length than it states");
        var last = new StreamId(in.number(), in.number());
        var added = entries;
        if (type >= WITH_COUNTS) {
            in.skipNumbers(2); // the first id
            var deleted = new StreamId(in.number(), in.number());
            if (!deleted.equals(StreamId.ZERO) && !deleted.equals(last)) {
                in.omit(
                        "the greatest deleted IDs of streams (max-deleted-entry-id in XINFO STREAM)");
            }
            added = in.number();
        }
        in.require(
                last.compareTo(previous) >= 0 && added >= 0,
                "the last id or the count of a stream is impossible");
        value.add(Kind.LAST_ID, word(last), Bytes.of(added));
        for (var groups = in.count(); groups > 0; groups--) {
            readGroup(value.word(), last);
        }
        if (type >= WITH_PRODUCERS) {
            readProducers();
        }
    }

    /// Reads entries that are encoded as differences from the first one.
    private void readNode(StreamId first, Iterator<Bytes> words) {
        var count = next(words) + next(words);
        var fields = new ArrayList<Bytes>();
        for (var left = next(words); left > 0; left--) {
            fields.add(words.next());
        }
        next(words);
        for (; count > 0; count--) {
            var flags = next(words);
            var id = new StreamId(first.millis() + next(words), first.sequence() + next(words));
            var isSame = (flags & SAME_FIELDS) != 0;
            var pairs = isSame ? fields.size() : next(words);
            var entry = new ArrayList<Bytes>();
            for (var i = 0; i < pairs; i++) {
                entry.add(isSame ? fields.get(i) : words.next());
                entry.add(words.next());
            }
            next(words);
            if ((flags & DELETED) == 0) {
                in.require(
                        pairs > 0 && id.compareTo(previous) > 0,
                        "an entry of a stream is empty or out of order");
                firstId = entries == 0 ? id : firstId;
                previous = id;
                entries++;
                value.add(Kind.ENTRIES, word(id), Bytes.of(entry.size()));
                entry.forEach(value::append);
            }
        }
        in.require(!words.hasNext(), "a stream has more entries than it states");
    }

    private static long next(Iterator<Bytes> words) {
        return words.next().integer().orElseThrow();
    }

    /// The deliveries precede their consumers, so those of one group are held in memory.
    private void readGroup(Bytes group, StreamId end) throws IOException {
        var last = new StreamId(in.number(), in.number());
        // Without a count, Redis 7 derives one for a group at either end of the stream.
        var read =
                type >= WITH_COUNTS
                        ? in.number()
                        : last.equals(end)
                                ? entries
                                : last.compareTo(firstId) < 0 ? 0 : last.equals(firstId) ? 1 : -1;
        value.add(Kind.GROUP, group, word(last), Bytes.of(read));

        var memory = Charges.current();
        for (var left = in.count(); left > 0; left--) {
            memory.charge(Price.LIST, 1, 0);
            var id = rawId();
            var delivery = new ByteWriter();
            delivery.writeVarint(in.fixed(8));
            delivery.writeVarint(in.number());
            deliveries = deliveries.with(id.millis(), Bytes.of(id.sequence()), delivery.toBytes());
        }
        for (var consumers = in.count(); consumers > 0; consumers--) {
            var consumer = value.word();
            value.add(Kind.CONSUMER, group, consumer);
            in.skip(type >= WITH_ACTIVE_TIME ? 16 : 8);
            in.omit("the idle times of the consumers of streams; pending entries keep theirs");
            readPending(group, consumer);
        }
        if (type >= WITH_RELEASED) {
            readPending(group, Bytes.EMPTY);
        }
        in.require(deliveries.isEmpty(), "a pending entry has no consumer");
    }

    private void readPending(Bytes group, Bytes consumer) throws IOException {
        for (var left = in.count(); left > 0; left--) {
            var id = rawId();
            var at = deliveries.seek(id.millis(), Bytes.of(id.sequence()));
            in.require(at.isFound(), "a consumer has an entry that is not pending");
            var delivery = new ByteReader(at.value());
            deliveries = deliveries.remove(at.rank(), at.rank() + 1);
            value.add(
                    Kind.PENDING,
                    group,
                    consumer,
                    word(id),
                    Bytes.of(delivery.readVarint()),
                    Bytes.of(delivery.readVarint()));
        }
    }

    private void readProducers() throws IOException {
        readFigure(Figure.SECONDS);
        readFigure(Figure.MOST);
        for (var producers = in.count(); producers > 0; producers--) {
            var producer = value.word();
            for (var left = in.count(); left > 0; left--) {
                var token = StreamProducers.name(producer, value.word());
                var id = new StreamId(in.number(), in.number());
                put(StreamProducers.PRODUCERS, producer, id, 1);
                put(StreamProducers.TOKENS, token, id, 1);
            }
        }
        readFigure(Figure.ADDED);
        readFigure(Figure.DUPLICATES);
    }

    private void readFigure(Figure figure) throws IOException {
        var number = in.number();
        if (number != figure.usual) {
            put(StreamProducers.FIGURES, Bytes.EMPTY, figure.id(), number);
        }
    }

    /// Adds to a group of [StreamProducers].
    private void put(Bytes group, Bytes name, StreamId id, long count) {
        if (reserved.add(group)) {
            value.add(Kind.GROUP, group, word(StreamId.ZERO), Bytes.of(-1));
        }
        value.add(Kind.PENDING, group, name, word(id), Bytes.of(0), Bytes.of(count));
    }

    private StreamId rawId() throws IOException {
        return id(Bytes.owning(in.bytes(16)));
    }

    private StreamId id(Bytes bytes) {
        in.require(bytes.length() == 16, "the id of an entry is too short");
        var both = bytes.asBuffer();
        return new StreamId(both.getLong(), both.getLong());
    }

    private static Bytes word(StreamId id) {
        return Bytes.of(id.toString());
    }
}
