package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Role;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Key;
import io.minidote.replica.RequestId;
import io.minidote.scope.EdgeScope;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;

/// Encodes a tagged transaction as a [Frame].
///
/// Clocks are written as differences to the previous transaction of the same origin. So their size
/// depends on the updates that the origin has received since, not on the number of members. The
/// origin encodes a transaction once; all logs and messages have the same bytes.
public final class FrameCodec {

    private static final int CHANGES = 0;
    private static final int FOUNDED = 1;
    private static final int JOINED = 2;
    private static final int FORGOTTEN = 3;
    private static final int CEASED = 4;
    private static final int RETIRED = 5;
    private static final int AGAIN = 6;

    /// Precedes the kind of a transaction with a request id and its answer.
    private static final int ONCE = 7;

    /// Precedes the kind of a transaction with messages, after [#ONCE].
    private static final int ANNOUNCED = 8;

    private static final int DESTROYED = 9;
    private static final int ASSEMBLED = 10;

    /// Changes with several sections. They have no request id.
    private static final int SECTIONS = 11;

    /// Precedes all other kinds, with the mark of the runs that the dependencies enter.
    private static final int NEW_RUNS = 12;

    /// Each precedes all other kinds, in the log of a scoped edge.
    private static final int FILTERED = 13;

    private static final int SKIPPED = 14;

    private static final int JOINED_AS_EDGE = 20;
    private static final int JOINED_WITH_SCOPE = 21;

    /// Added to the first kind if they enter none.
    private static final int NO_NEW_RUNS = 128;

    /// Maximum length of a transaction in parts: it is decoded from one array.
    public static final int MOST_IN_PARTS = 2_000 << 20;

    private FrameCodec() {}

    /// @param before the origin's transaction just before this one
    public static Frame write(Tagged<Transaction> tagged, Head before) {
        var out = new CausalWriter(128);
        var self = tagged.first().replica();
        writeClocks(self, tagged.after(), tagged.seen(), before, out);
        out.writeSigned(tagged.time().packed() - before.time().packed());
        writePayload(tagged.runs(), tagged.payload(), out);
        return new Frame(tagged.first(), tagged.dots(), out.toBytes());
    }

    static void writeClocks(
            ReplicaId self, VectorClock after, VectorClock seen, Head before, CausalWriter out) {
        out.writeClockSince(before.after(), after, self);
        out.writeClockWithin(after, seen);
    }

    /// Writes the parts that precede the kind of a transaction.
    ///
    /// @return what has to be added to that kind
    static int writeExtras(
            int runs, Optional<RequestRecord> once, List<Announcement> announced, ByteWriter out) {
        var flag = runs == Tagged.NO_NEW_RUNS ? NO_NEW_RUNS : 0;
        if (runs > Tagged.NO_NEW_RUNS) {
            out.writeByte(NEW_RUNS);
            out.writeVarint(runs);
        } else if (runs < Tagged.UNNAMED_RUNS) {
            out.writeByte(runs == Tagged.FILTERED ? FILTERED : SKIPPED);
        }
        if (once.isPresent()) {
            out.writeByte(ONCE + flag);
            flag = 0;
            out.writeBytes(once.get().request());
            out.writeBytes(once.get().answer());
        }
        if (!announced.isEmpty()) {
            out.writeByte(ANNOUNCED + flag);
            flag = 0;
            out.writeVarint(announced.size());
            for (var each : announced) {
                out.writeBytes(each.channel());
                out.writeBytes(each.text());
            }
        }
        return flag;
    }

    static int lengthOfRuns(int runs) {
        return runs > Tagged.NO_NEW_RUNS ? 1 + ByteWriter.length(runs) : 0;
    }

    static void writeKindOfChanges(Sections sections, int flag, ByteWriter out) {
        if (sections.size() == 1) {
            out.writeByte(CHANGES + flag);
            return;
        }
        out.writeByte(SECTIONS + flag);
        out.writeVarint(sections.size() - 1);
        for (var i = 1; i < sections.size(); i++) {
            out.writeVarint(sections.start(i) - sections.start(i - 1));
        }
    }

    static void writePayload(int runs, Transaction payload, CausalWriter out) {
        var flag = writeExtras(runs, payload.once(), payload.announced(), out);
        switch (payload) {
            case Transaction.Changes(var effects, _, _, var sections) -> {
                writeKindOfChanges(sections, flag, out);
                writeEffects(effects, out);
            }
            case Transaction.Founded(var cluster) -> {
                out.writeByte(FOUNDED + flag);
                out.writeLong(cluster);
            }
            case Transaction.Joined(var replica, var brings, var role) -> {
                if (role.scope().isAll()) {
                    writeKind(role, JOINED + flag, JOINED_AS_EDGE + flag, out);
                } else {
                    writeKind(role, JOINED + flag, JOINED_WITH_SCOPE + flag, out);
                    role.scope().write(out);
                }
                out.writeReplica(replica);
                out.writeClock(brings);
            }
            case Transaction.Forgotten(var replica) -> {
                out.writeByte(FORGOTTEN + flag);
                out.writeReplica(replica);
            }
            case Transaction.Destroyed(var replica) -> {
                out.writeByte(DESTROYED + flag);
                out.writeReplica(replica);
            }
            case Transaction.Assembled(var parts) -> {
                out.writeByte(ASSEMBLED + flag);
                out.writeVarint(parts);
            }
            case Transaction.Ceased(var upTo) -> {
                out.writeByte(CEASED + flag);
                writeCounters(upTo, out);
            }
            case Transaction.Retired(var replica, var at) -> {
                out.writeByte(RETIRED + flag);
                out.writeReplica(replica);
                out.writeVarint(at);
            }
            case Transaction.Reissued(var of, var upTo, var time, var effects, _) -> {
                out.writeByte(AGAIN + flag);
                out.writeReplica(of);
                out.writeVarint(upTo);
                out.writeTime(time);
                writeEffects(effects, out);
            }
        }
    }

    public static Decoded<Tagged<Transaction>> read(Frame frame, Head before) {
        return read(frame, before, new CausalReader(frame.bytes()));
    }

    /// @param bytes at the beginning of the frame's bytes
    public static Decoded<Tagged<Transaction>> read(Frame frame, Head before, CausalReader bytes) {
        return Decoded.of(
                bytes,
                in -> {
                    var origin = frame.first().replica();
                    var after = in.readClockSince(before.after()).with(origin, before.counter());
                    checkFollows(in, frame, before, after);
                    var seen = in.readClockWithin(after);
                    var time = readTime(in, before.time());
                    return readBehindTime(frame, after, seen, time, in);
                });
    }

    /// The bytes of a transaction without its clocks; empty if they are more than `most`.
    public static Optional<Bytes> writePayloadWithin(int most, Transaction payload) {
        var out = new CausalWriter(128);
        out.limit(most);
        try {
            writePayload(Tagged.UNNAMED_RUNS, payload, out);
        } catch (ByteWriter.TooLong tooLong) {
            return Optional.empty();
        }
        return out.length() > most ? Optional.empty() : Optional.of(out.toBytes());
    }

    /// Reads these bytes from their parts.
    public static Decoded<Transaction> readParts(List<Bytes> parts, int dots) {
        var length = parts.stream().mapToLong(Bytes::length).sum();
        if (length > MOST_IN_PARTS) {
            return new Decoded.Malformed<>(
                    0, "at most " + MOST_IN_PARTS + " bytes", length + " bytes");
        }
        var whole = ByteBuffer.allocate((int) length);
        parts.forEach(part -> part.copyTo(whole));
        return Decoded.of(
                new CausalReader(Bytes.owning(whole.array())),
                in -> readPayload(in.readByte(), in, dots));
    }

    /// Reads a frame whose predecessor no longer exists. The transaction has no clocks and no time.
    public static Decoded<Tagged<Transaction>> readAlone(Frame frame) {
        return Decoded.of(
                new CausalReader(frame.bytes()),
                in -> {
                    in.skipClockSince();
                    in.skipClockWithin();
                    var after =
                            VectorClock.EMPTY.with(
                                    frame.first().replica(), frame.first().counter() - 1);
                    return readRest(frame, after, VectorClock.EMPTY, HybridTime.ZERO, in);
                });
    }

    /// Whether a frame is [filtered][Tagged#isFiltered]. It reads only the beginning.
    public static boolean isFiltered(Frame frame) {
        var in = new CausalReader(frame.bytes());
        in.skipClockSince();
        in.skipClockWithin();
        in.readSigned();
        return in.skip(FILTERED) || in.skip(SKIPPED);
    }

    /// Like [#readAlone], if its clock and its time are known from elsewhere.
    public static Decoded<Tagged<Transaction>> readAt(
            Frame frame, VectorClock after, HybridTime time) {
        return Decoded.of(
                new CausalReader(frame.bytes()),
                in -> {
                    in.skipClockSince();
                    return readRest(frame, after, in.readClockWithin(after), time, in);
                });
    }

    private static Tagged<Transaction> readRest(
            Frame frame, VectorClock after, VectorClock seen, HybridTime time, CausalReader in) {
        in.readSigned(); // the difference of the time
        return readBehindTime(frame, after, seen, time, in);
    }

    static Tagged<Transaction> readBehindTime(
            Frame frame, VectorClock after, VectorClock seen, HybridTime time, CausalReader in) {
        var runs = Tagged.UNNAMED_RUNS;
        if (in.skip(NEW_RUNS)) {
            runs = (int) in.readVarint(Integer.MAX_VALUE, "the mark of runs");
            in.require(runs > Tagged.NO_NEW_RUNS, "the mark of runs");
        } else if (in.skip(FILTERED)) {
            runs = Tagged.FILTERED;
        } else if (in.skip(SKIPPED)) {
            runs = Tagged.SKIPPED;
        }
        var kind = in.readByte();
        if (runs == Tagged.UNNAMED_RUNS && kind >= NO_NEW_RUNS) {
            runs = Tagged.NO_NEW_RUNS;
            kind -= NO_NEW_RUNS;
        }
        var payload = readPayload(kind, in, frame.dots());
        return new Tagged<>(frame.first(), frame.dots(), after, seen, time, runs, payload);
    }

    static void checkFollows(CausalReader in, Frame frame, Head before, VectorClock after) {
        var origin = frame.first().replica();
        if (after.get(origin) != before.counter()
                || frame.first().counter() != before.counter() + 1) {
            throw in.malformed(
                    0,
                    origin + " from " + (before.counter() + 1),
                    frame.first() + " after " + after);
        }
    }

    static HybridTime readTime(CausalReader in, HybridTime before) {
        var start = in.position();
        var packed = before.packed() + in.readSigned();
        if (packed < 0) {
            throw in.malformed(start, "a time since 1970", Long.toString(packed));
        }
        return new HybridTime(packed);
    }

    private static Transaction readPayload(int kind, CausalReader in, int dots) {
        var start = in.position() - 1;
        return switch (kind) {
            case CHANGES, AGAIN -> readEffects(kind, Optional.empty(), in, dots);
            case ONCE -> {
                var once = Optional.of(new RequestRecord(readRequest(in), in.readBytes()));
                var what = in.position();
                var inner = in.readByte();
                yield switch (inner) {
                    case CHANGES, AGAIN -> readEffects(inner, once, in, dots);
                    case ANNOUNCED -> readAnnouncing(once, in, dots);
                    default ->
                            throw in.malformed(
                                    what, "a kind that answers a request", "kind " + inner);
                };
            }
            case ANNOUNCED -> readAnnouncing(Optional.empty(), in, dots);
            case SECTIONS -> readSections(List.of(), in, dots);
            case FOUNDED -> {
                var cluster = in.readLong();
                if (cluster == 0) {
                    throw in.malformed(start, "a cluster's name", "0");
                }
                yield new Transaction.Founded(cluster);
            }
            case JOINED -> new Transaction.Joined(in.readReplica(), in.readClock());
            case JOINED_AS_EDGE -> {
                var role = readEdge(in);
                yield new Transaction.Joined(in.readReplica(), in.readClock(), role);
            }
            case JOINED_WITH_SCOPE -> {
                var role = readEdge(in).with(EdgeScope.read(in));
                yield new Transaction.Joined(in.readReplica(), in.readClock(), role);
            }
            case FORGOTTEN -> new Transaction.Forgotten(in.readReplica());
            case DESTROYED -> new Transaction.Destroyed(in.readReplica());
            case ASSEMBLED ->
                    new Transaction.Assembled(
                            (int) in.readVarint(Integer.MAX_VALUE, "a number of parts"));
            case CEASED -> new Transaction.Ceased(readCounters(in));
            case RETIRED -> new Transaction.Retired(in.readReplica(), readEvents(in));
            default -> throw in.malformed(start, "a kind of transaction", "kind " + kind);
        };
    }

    private static Transaction readAnnouncing(
            Optional<RequestRecord> once, CausalReader in, int dots) {
        var start = in.position();
        var count = in.readCount("announcements");
        if (count == 0) {
            throw in.malformed(start, "announcements", "none");
        }
        var announced = new ArrayList<Announcement>(Math.min(count, 1024));
        for (var i = 0; i < count; i++) {
            announced.add(new Announcement(in.readBytes(), in.readBytes()));
        }
        var what = in.position();
        var inner = in.readByte();
        if (inner == SECTIONS && once.isEmpty()) {
            return readSections(announced, in, dots);
        }
        if (inner != CHANGES) {
            throw in.malformed(what, "a kind that announces something", "kind " + inner);
        }
        return new Transaction.Changes(readEffects(in, dots), once, announced);
    }

    private static Transaction readSections(
            List<Announcement> announced, CausalReader in, int dots) {
        var start = in.position();
        var starts = new int[in.readCount("sections")];
        if (starts.length == 0) {
            throw in.malformed(start, "further sections", "none");
        }
        var place = 0L;
        for (var i = 0; i < starts.length; i++) {
            var length = in.readVarint(dots, "the dots of a section");
            place += length;
            if (length == 0 || place >= dots) {
                throw in.malformed(start, "ascending places below " + dots, Long.toString(place));
            }
            starts[i] = (int) place;
        }
        return new Transaction.Changes(
                readEffects(in, dots),
                Optional.empty(),
                announced,
                Sections.beginningAt(starts, starts.length));
    }

    private static Transaction readEffects(
            int kind, Optional<RequestRecord> once, CausalReader in, int dots) {
        return kind == CHANGES
                ? new Transaction.Changes(readEffects(in, dots), once)
                : new Transaction.Reissued(
                        in.readReplica(),
                        in.readCounter(),
                        in.readTime(),
                        readEffects(in, dots),
                        once);
    }

    static Bytes readRequest(CausalReader in) {
        var start = in.position();
        var bytes = in.readBytes();
        if (bytes.length() == 0 || bytes.length() > RequestId.LONGEST) {
            throw in.malformed(
                    start,
                    "a request id of 1 to " + RequestId.LONGEST + " bytes",
                    bytes.length() + " bytes");
        }
        return bytes;
    }

    /// Writes the kind that belongs to a role. The site follows that of an edge.
    static void writeKind(Role role, int ofHub, int ofEdge, CausalWriter out) {
        out.writeByte(role.isEdge() ? ofEdge : ofHub);
        if (role.isEdge()) {
            out.writeText(role.site());
        }
    }

    /// Reads the site of an edge.
    static Role readEdge(CausalReader in) {
        var start = in.position();
        var site = in.readText();
        if (!site.isEmpty() && !ReplicaId.isName(site)) {
            throw in.malformed(start, "the name of a site", site.length() + " other characters");
        }
        return Role.edge(site);
    }

    /// Writes a counter for each replica.
    static void writeCounters(NavigableMap<ReplicaId, Long> counters, CausalWriter out) {
        out.writeVarint(counters.size());
        counters.forEach((replica, counter) -> {
            out.writeReplica(replica);
            out.writeVarint(counter);
        });
    }

    static NavigableMap<ReplicaId, Long> readCounters(CausalReader in) {
        return in.readMap("replicas", CausalReader::readReplica, FrameCodec::readEvents);
    }

    static long readEvents(CausalReader in) {
        return in.readVarint(Long.MAX_VALUE / 2, "a number of events");
    }

    private static List<Effect<?, ?, ?>> readEffects(CausalReader in, int dots) {
        var count = in.readCount("effects");
        var effects = new ArrayList<Effect<?, ?, ?>>(Math.min(count, 1024));
        var next = 0;
        var bucket = Bytes.EMPTY;
        var key = Bytes.EMPTY;
        for (var i = 0; i < count; i++) {
            var offset = next + (int) in.readVarint(dots, "a place among the dots");
            if (offset >= dots) {
                throw in.malformed(
                        in.position(), "a place below " + dots, Integer.toString(offset));
            }
            var type = readType(in);
            bucket = in.readBytes(bucket);
            key = in.readBytes(key);
            effects.add(readEffect(in, offset, bucket, key, type));
            next = offset + 1;
        }
        return effects;
    }

    static DataType<?, ?, ?> readType(CausalReader in) {
        var start = in.position();
        var number = (int) in.readVarint(Integer.MAX_VALUE, "a data type's number");
        var type = DataTypes.stored(number);
        if (type.isEmpty()) {
            throw in.malformed(start, "a known data type", "number " + number);
        }
        return type.get();
    }

    private static void writeEffects(List<Effect<?, ?, ?>> effects, CausalWriter out) {
        out.writeVarint(effects.size());
        var next = 0;
        for (var effect : effects) {
            writeEffect(effect, next, out);
            next = effect.offset() + 1;
        }
    }

    /// @param next the offset after the effect before it
    static void writeEffect(Effect<?, ?, ?> effect, int next, CausalWriter out) {
        out.writeVarint(effect.offset() - next);
        writeEffect(effect, out);
    }

    private static <S extends Crdt<S, O, E>, O, E> void writeEffect(
            Effect<S, O, E> effect, CausalWriter out) {
        writeKey(effect.key(), out);
        effect.key().type().writeEffect(effect.effect(), out);
    }

    static void writeKey(Key<?, ?, ?> key, CausalWriter out) {
        out.writeVarint(DataTypes.number(key.type()));
        out.writeBytes(key.bucket());
        out.writeBytes(key.key());
    }

    private static <S extends Crdt<S, O, E>, O, E> Effect<S, O, E> readEffect(
            CausalReader in, int offset, Bytes bucket, Bytes key, DataType<S, O, E> type) {
        return new Effect<>(offset, new Key<>(bucket, key, type), type.readEffect(in));
    }
}
