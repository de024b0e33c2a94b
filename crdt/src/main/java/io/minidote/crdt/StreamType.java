package io.minidote.crdt;

import static io.minidote.crdt.Syntax.malformed;
import static io.minidote.crdt.Syntax.parsed;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Decoded;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.lanes.StreamEntries;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.lanes.StreamLane;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/// The operations and the codec of an [EntryStream].
final class StreamType extends DeclaredType<EntryStream, StreamOperation, StreamEffect> {

    /// Maximum number of entries of a stream that is kept as bytes. Each use decodes them all.
    private static final int MOST_KEPT = 10;

    private static final int ADD = 1;
    private static final int DELETE = 2;
    private static final int TRIM = 3;
    private static final int SET_LAST = 4;
    private static final int RESET = 5;
    private static final int CREATE_GROUP = 6;
    private static final int MOVE_GROUP = 7;
    private static final int DESTROY_GROUP = 8;
    private static final int CREATE_CONSUMER = 9;
    private static final int DELETE_CONSUMER = 10;
    private static final int DELIVER = 11;
    private static final int ACKNOWLEDGE = 12;
    private static final int CLAIM = 13;
    private static final int RESTORE_CONSUMER = 14;
    private static final int ADD_PENDING = 15;

    StreamType() {
        super(
                "stream",
                EntryStream.EMPTY,
                new Pieces<>(StreamPieces::write, StreamPieces::read),
                Extent.shared(EntryStream::size),
                "entries in the order of their ids, for readers and consumer groups");
    }

    // --- operations

    @Override
    public StreamOperation dated(StreamOperation operation, HybridTime now) {
        return operation instanceof StreamOperation.Append(var millis, var words) && millis == 0
                ? new StreamOperation.Append(now.millis(), words)
                : operation;
    }

    @Override
    public List<Syntax<StreamOperation>> operations() {
        return List.of(
                Syntax.of(
                        "append",
                        "field value",
                        "a field and a value",
                        "adds an entry with one field at the end",
                        words -> parsed(new StreamOperation.Append(0, words))),
                ids("delete", "id …", "removes entries", StreamOperation.Delete::new),
                ids(
                        "trim",
                        "id",
                        "removes the entries with ids up to this one",
                        ids -> new StreamOperation.TrimSparingLate(ids.getFirst())),
                ids(
                        "set_last",
                        "id",
                        "sets the last id",
                        ids -> new StreamOperation.SetLast(ids.getFirst(), OptionalLong.empty())),
                ofGroup(
                        "create_group",
                        "creates a consumer group that begins after an id",
                        StreamOperation.CreateGroup::new),
                ofGroup(
                        "move_group",
                        "lets a group begin again after an id",
                        StreamOperation.MoveGroup::new),
                Syntax.bytes(
                        "destroy_group",
                        "group",
                        "deletes a group",
                        StreamOperation.DestroyGroup::new),
                ofConsumer(
                        "deliver",
                        "delivers the next entry of a group to a consumer",
                        (group, consumer) -> new StreamOperation.Deliver(group, consumer, 1, true)),
                ofConsumer(
                        "delete_consumer",
                        "deletes a consumer and its pending entries",
                        StreamOperation.DeleteConsumer::new),
                ofGroup(
                        "acknowledge",
                        "acknowledges an entry",
                        (group, id) -> new StreamOperation.Acknowledge(group, List.of(id))),
                Syntax.plain(
                        "reset",
                        "removes everything it has seen, groups included",
                        new StreamOperation.Reset()));
    }

    private static Syntax<StreamOperation> ids(
            String name,
            String arguments,
            String meaning,
            Function<List<StreamId>, StreamOperation> operation) {
        return Syntax.of(
                name,
                arguments,
                arguments,
                meaning,
                words -> {
                    var ids = words.stream().flatMap(word -> StreamId.parse(word, 0).stream());
                    var parsed = ids.toList();
                    return parsed.size() == words.size()
                            ? parsed(operation.apply(parsed))
                            : notIds(words);
                });
    }

    private static Syntax.Parsed<StreamOperation> notIds(List<Bytes> words) {
        return malformed(
                "an id is a number of milliseconds, or that, a dash and another number, not '%s'",
                words.stream()
                        .filter(word -> StreamId.parse(word, 0).isEmpty())
                        .findFirst()
                        .orElse(Bytes.EMPTY));
    }

    private static Syntax<StreamOperation> ofGroup(
            String name, String meaning, BiFunction<Bytes, StreamId, StreamOperation> operation) {
        return Syntax.of(
                name,
                "group id",
                "a group and an id",
                meaning,
                words ->
                        StreamId.parse(words.getLast(), 0)
                                .map(id -> parsed(operation.apply(words.getFirst(), id)))
                                .orElseGet(() -> notIds(words.subList(1, 2))));
    }

    private static Syntax<StreamOperation> ofConsumer(
            String name, String meaning, BiFunction<Bytes, Bytes, StreamOperation> operation) {
        return Syntax.of(
                name,
                "group consumer",
                "a group and a consumer",
                meaning,
                words -> parsed(operation.apply(words.getFirst(), words.getLast())));
    }

    @Override
    public boolean inMaps() {
        return false;
    }

    @Override
    public boolean leavesAsItIs(Supplier<EntryStream> state, StreamEffect effect) {
        return effect.isPoll();
    }

    /// A stream with consumers is kept as objects: its bytes lack [StreamGroup.Seen#active].
    @Override
    public int longestKept(EntryStream state) {
        var longest = state.size() > MOST_KEPT ? 0 : super.longestKept(state);
        return longest > 0 && hasConsumers(state) ? 0 : longest;
    }

    private static boolean hasConsumers(EntryStream state) {
        for (var group : state.groups().entries()) {
            if (!group.getValue().combined().consumers().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int effectLevel(StreamEffect effect) {
        return effect instanceof StreamEffect.AddPending ? Capability.EQUAL_IDS.level() : 0;
    }

    @Override
    public boolean removes(StreamEffect effect) {
        return switch (effect) {
            case StreamEffect.Delete _,
                    StreamEffect.Trim _,
                    StreamEffect.Reset _,
                    StreamEffect.DestroyGroup _,
                    StreamEffect.DeleteConsumer _,
                    StreamEffect.Acknowledge _ ->
                    true;
            case StreamEffect.Add _,
                    StreamEffect.SetLast _,
                    StreamEffect.CreateGroup _,
                    StreamEffect.MoveGroup _,
                    StreamEffect.CreateConsumer _,
                    StreamEffect.RestoreConsumer _,
                    StreamEffect.Deliver _,
                    StreamEffect.AddPending _,
                    StreamEffect.Claim _ ->
                    false;
        };
    }

    // --- effects as bytes

    @Override
    public void writeEffect(StreamEffect effect, CausalWriter out) {
        switch (effect) {
            case StreamEffect.Add(var id, var number, var heard, var packed) -> {
                out.writeByte(ADD);
                writeId(out, id);
                out.writeSigned(number);
                out.writeDots(heard);
                out.writeBytes(packed);
            }
            case StreamEffect.Delete(var ids) -> {
                out.writeByte(DELETE);
                writeIds(out, ids);
            }
            case StreamEffect.Trim(var upTo) -> {
                out.writeByte(TRIM);
                writeId(out, upTo);
            }
            case StreamEffect.SetLast(var id, var number) -> {
                out.writeByte(SET_LAST);
                writeId(out, id);
                out.writeSigned(number);
            }
            case StreamEffect.Reset() -> out.writeByte(RESET);
            case StreamEffect.OfGroup ofGroup -> {
                out.writeByte(kind(ofGroup));
                out.writeBytes(ofGroup.group());
                writeOfGroup(ofGroup, out);
            }
        }
    }

    private static int kind(StreamEffect.OfGroup effect) {
        return switch (effect) {
            case StreamEffect.CreateGroup _ -> CREATE_GROUP;
            case StreamEffect.MoveGroup _ -> MOVE_GROUP;
            case StreamEffect.DestroyGroup _ -> DESTROY_GROUP;
            case StreamEffect.CreateConsumer _ -> CREATE_CONSUMER;
            case StreamEffect.DeleteConsumer _ -> DELETE_CONSUMER;
            case StreamEffect.Deliver _ -> DELIVER;
            case StreamEffect.Acknowledge _ -> ACKNOWLEDGE;
            case StreamEffect.Claim _ -> CLAIM;
            case StreamEffect.AddPending _ -> ADD_PENDING;
            case StreamEffect.RestoreConsumer _ -> RESTORE_CONSUMER;
        };
    }

    private static void writeOfGroup(StreamEffect.OfGroup effect, CausalWriter out) {
        switch (effect) {
            case StreamEffect.CreateGroup(_, var after, var skipped) -> {
                writeId(out, after);
                out.writeClock(skipped);
            }
            case StreamEffect.MoveGroup(_, var after, var skipped) -> {
                writeId(out, after);
                out.writeClock(skipped);
            }
            case StreamEffect.DestroyGroup _ -> {}
            case StreamEffect.CreateConsumer(_, var consumer) -> out.writeBytes(consumer);
            case StreamEffect.DeleteConsumer(_, var consumer) -> out.writeBytes(consumer);
            case StreamEffect.Deliver(_, var consumer, var last, var upTo, var pending) -> {
                out.writeBytes(consumer);
                writeId(out, last);
                out.writeClock(upTo);
                writeIds(out, pending);
            }
            case StreamEffect.RestoreConsumer(_, var consumer, var seen, var active) -> {
                out.writeBytes(consumer);
                out.writeVarint(seen);
                out.writeVarint(active);
            }
            case StreamEffect.AddPending(_, var consumer, var millis, var entry) -> {
                out.writeBytes(consumer);
                out.writeVarint(millis);
                writeId(out, entry.id());
                out.writeVarint(entry.deliveries());
            }
            case StreamEffect.Acknowledge(_, var ids) -> writeIds(out, ids);
            case StreamEffect.Claim(_, var consumer, var millis, var entries) -> {
                out.writeBytes(consumer);
                out.writeVarint(millis);
                out.writeVarint(entries.size());
                for (var entry : entries) {
                    writeId(out, entry.id());
                    out.writeVarint(entry.deliveries());
                }
            }
        }
    }

    @Override
    public StreamEffect readEffect(CausalReader in) {
        var kind = Codes.readKind(in, ADD_PENDING);
        return switch (kind) {
            case ADD ->
                    new StreamEffect.Add(
                            readId(in), in.readSigned(), in.readDots(), readPacked(in));
            case DELETE -> new StreamEffect.Delete(readIds(in));
            case TRIM -> new StreamEffect.Trim(readId(in));
            case SET_LAST -> new StreamEffect.SetLast(readId(in), in.readSigned());
            case RESET -> new StreamEffect.Reset();
            default -> readOfGroup(in, kind, in.readBytes());
        };
    }

    private static StreamEffect readOfGroup(CausalReader in, int kind, Bytes group) {
        return switch (kind) {
            case CREATE_GROUP -> new StreamEffect.CreateGroup(group, readId(in), in.readClock());
            case MOVE_GROUP -> new StreamEffect.MoveGroup(group, readId(in), in.readClock());
            case DESTROY_GROUP -> new StreamEffect.DestroyGroup(group);
            case CREATE_CONSUMER -> new StreamEffect.CreateConsumer(group, in.readBytes());
            case DELETE_CONSUMER -> new StreamEffect.DeleteConsumer(group, in.readBytes());
            case DELIVER ->
                    new StreamEffect.Deliver(
                            group, in.readBytes(), readId(in), in.readClock(), readIds(in));
            case RESTORE_CONSUMER ->
                    new StreamEffect.RestoreConsumer(
                            group, in.readBytes(), readNumber(in), readNumber(in));
            case ADD_PENDING ->
                    new StreamEffect.AddPending(
                            group,
                            in.readBytes(),
                            readNumber(in),
                            new Claimed(readId(in), readNumber(in)));
            case ACKNOWLEDGE -> new StreamEffect.Acknowledge(group, readIds(in));
            default ->
                    new StreamEffect.Claim(
                            group,
                            in.readBytes(),
                            readNumber(in),
                            in.readAscending(
                                    "entries",
                                    reader -> new Claimed(readId(reader), readNumber(reader)),
                                    Claimed::id));
        };
    }

    private static long readNumber(CausalReader in) {
        return in.readVarint(Long.MAX_VALUE, "a number");
    }

    static void writeId(CausalWriter out, StreamId id) {
        out.writeVarint(id.millis());
        out.writeVarint(id.sequence());
    }

    static StreamId readId(CausalReader in) {
        return new StreamId(in.readVarint(), in.readVarint());
    }

    private static void writeIds(CausalWriter out, List<StreamId> ids) {
        out.writeAll(ids, id -> writeId(out, id));
    }

    private static List<StreamId> readIds(CausalReader in) {
        return in.readAscending("ids", StreamType::readId);
    }

    private static Bytes readPacked(CausalReader in) {
        var start = in.position();
        var packed = in.readBytes();
        if (StreamEntry.check(packed) instanceof Decoded.Malformed<?> malformed) {
            throw in.malformed(start, "the words of an entry", malformed.toString());
        }
        return packed;
    }

    // --- states as bytes

    @Override
    public void writeState(EntryStream state, CausalWriter out) {
        out.writeVarint(state.lanes().size());
        for (var lane : state.lanes()) {
            out.writeReplica(lane.replica());
            out.writeVarint(lane.last());
            writeId(out, lane.top());
            out.writeSigned(lane.added());
            out.writeVarint(lane.entries().size());
            lane.entries()
                    .forEach(
                            0,
                            entry -> {
                                writeId(out, entry.id());
                                out.writeVarint(entry.counter());
                                out.writeDots(entry.heard());
                                out.writeBytes(entry.packed());
                            });
        }
        out.writeVarint(state.groups().size());
        for (var group : state.groups().sorted(Comparator.naturalOrder())) {
            out.writeBytes(group.getKey());
            group.getValue().each().write(out, StreamType::writeGroup);
        }
    }

    private static void writeGroup(CausalWriter out, StreamGroup group) {
        group.places().write(out, StreamType::writePlace);
        out.writeVarint(group.consumers().size());
        for (var consumer : group.consumers().sorted(Comparator.naturalOrder())) {
            out.writeBytes(consumer.getKey());
            consumer.getValue().write(out, (to, seen) -> to.writeTime(seen.time()));
        }
        out.writeVarint(group.pending().size());
        group.pending()
                .forEach(pending -> {
                    writeId(out, pending.id());
                    pending.deliveries().write(out, StreamType::writeDelivery);
                });
    }

    static void writeDelivery(CausalWriter out, StreamGroup.Delivery delivery) {
        out.writeBytes(delivery.consumer());
        out.writeVarint(delivery.millis());
        out.writeVarint(delivery.count());
        out.writeTime(delivery.time());
    }

    @Override
    public void writeImage(EntryStream state, ImageWriter image) {
        StreamImage.write(state, image);
    }

    @Override
    public EntryStream readImage(ImageReader image) {
        return StreamImage.read(image);
    }

    @Override
    public EntryStream readState(CausalReader in) {
        var lanes = in.readAscending("lanes", StreamType::readLane, StreamLane::replica);
        var groups = PersistentMap.<Bytes, GroupCreations>empty().builder();
        for (var group :
                in.readAscending(
                        "groups",
                        reader ->
                                Map.entry(
                                        reader.readBytes(),
                                        readSome(reader, StreamType::readGroup)),
                        Map.Entry::getKey)) {
            groups.put(group.getKey(), GroupCreations.of(group.getValue()));
        }
        return new EntryStream(lanes, groups.build());
    }

    private static <V extends Weighed> DotFun<V> readSome(
            CausalReader in, Function<CausalReader, V> read) {
        var start = in.position();
        var some = DotFun.read(in, read);
        if (some.isEmpty()) {
            throw in.malformed(start, "a dot at least", "none");
        }
        return some;
    }

    private static StreamLane readLane(CausalReader in) {
        var replica = in.readReplica();
        var start = in.position();
        var last = in.readCounter();
        var top = readId(in);
        var added = in.readSigned();
        var entries = StreamEntries.EMPTY;
        StreamEntry before = null;
        for (var left = in.readCount("entries"); left > 0; left--) {
            var entry = readEntry(in, replica);
            if (before != null
                    && (entry.counter() <= before.counter() || entry.compareTo(before) <= 0)) {
                throw in.malformed(start, "ascending ids and dots", entry.dot().toString());
            }
            if (entry.counter() > last || entry.id().compareTo(top) > 0) {
                throw in.malformed(start, "a last entry up to " + top, entry.toString());
            }
            entries = entries.with(entry);
            before = entry;
        }
        return new StreamLane(replica, last, top, added, entries);
    }

    private static StreamEntry readEntry(CausalReader in, ReplicaId replica) {
        return new StreamEntry(
                readId(in), replica, in.readCounter(), in.readDots(), readPacked(in));
    }

    private static StreamGroup readGroup(CausalReader in) {
        var places = DotFun.read(in, StreamType::readPlace);
        var consumers = PersistentMap.<Bytes, DotFun<StreamGroup.Seen>>empty().builder();
        in.readMap("consumers", CausalReader::readBytes, StreamType::readSeen)
                .forEach(consumers::put);
        var pending =
                in.readAscending(
                        "pending entries",
                        reader ->
                                new StreamGroup.Pending(
                                        readId(reader), readSome(reader, StreamType::readDelivery)),
                        StreamGroup.Pending::id);
        var editor = PendingEntries.EMPTY.edit();
        pending.forEach(each -> editor.change(each.id(), _ -> each.deliveries()));
        return new StreamGroup(places, editor.build(), consumers.build());
    }

    static DotFun<StreamGroup.Seen> readSeen(CausalReader in) {
        return readSome(in, one -> new StreamGroup.Seen(one.readTime()));
    }

    static StreamGroup.Delivery readDelivery(CausalReader in) {
        return new StreamGroup.Delivery(
                in.readBytes(), readNumber(in), readNumber(in), in.readTime());
    }

    static void writePlace(CausalWriter out, StreamGroup.Place place) {
        writeId(out, place.last());
        out.writeClock(place.skipped());
        out.writeClock(place.done());
    }

    static StreamGroup.Place readPlace(CausalReader in) {
        return new StreamGroup.Place(readId(in), in.readClock(), in.readClock());
    }
}
