package io.minidote.crdt;

import static io.minidote.crdt.Pieces.natural;
import static io.minidote.crdt.Pieces.number;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Iterators;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.StreamOperation.Claim;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The [Pieces] of a stream: its entries, its last id, and its groups.
final class StreamPieces {

    private static final int PAGE = 128;

    private StreamPieces() {}

    /// Of concurrent entries with equal ids, the later ones get the next ids. The groups follow
    /// them.
    static void write(EntryStream stream, Pieces.Sink sink) {
        if (!stream.groups().isEmpty()) {
            // A group that has read only removed entries needs an event before the first entry.
            sink.add(Verb.LAST_ID, List.of(word(StreamId.ZERO), Bytes.of(0)));
        }
        var last = new StreamId[] {StreamId.ZERO};
        var moved = new TreeMap<StreamId, StreamId>();
        var groups =
                stream.lanes().size() < 2
                        ? List.<StreamGroup>of()
                        : stream.groupNames().stream()
                                .flatMap(it -> stream.group(it).stream())
                                .toList();
        sink.forEach(
                entries(stream),
                entry -> {
                    var id = entry.id().max(last[0].next().orElse(last[0]));
                    last[0] = id;
                    if (!id.equals(entry.id())) {
                        var earlier = moved.lowerKey(entry.id());
                        if (earlier != null && !isNamed(stream, groups, earlier, entry.id())) {
                            moved.remove(earlier);
                        }
                        moved.put(entry.id(), id);
                    }
                    var words = entry.words();
                    if (!sink.offer(new StreamOperation.Restore(id, words))) {
                        var all = new ArrayList<>(words);
                        all.addFirst(word(id));
                        sink.add(Verb.ENTRY, all);
                    }
                });
        // As a step, it runs after those of the entries.
        sink.forEach(
                List.of(stream.lastId()).iterator(),
                id ->
                        sink.add(
                                Verb.LAST_ID,
                                List.of(word(last[0].max(id)), Bytes.of(stream.added()))));
        sink.forEach(stream.groupNames().iterator(), name -> writeGroup(stream, name, moved, sink));
    }

    /// Whether an id is pending, or a group has got from it up to before `next`.
    private static boolean isNamed(
            EntryStream stream, List<StreamGroup> groups, StreamId id, StreamId next) {
        return groups.stream()
                .anyMatch(group -> {
                    var upTo = stream.deliveredUpTo(group);
                    return group.find(id).isPresent()
                            || upTo.compareTo(id) >= 0 && upTo.compareTo(next) < 0;
                });
    }

    private static Iterator<StreamEntry> entries(EntryStream stream) {
        var read = new VectorClock[] {VectorClock.EMPTY};
        Iterator<List<StreamEntry>> pages =
                Iterators.until(() -> {
                    var page = stream.unread(read[0], PAGE);
                    read[0] = EntryStream.read(read[0], page);
                    return page.isEmpty() ? null : page;
                });
        return Iterators.flatMap(pages, List::iterator);
    }

    /// @param moved the new id of the last entry of an id, if they differ and a group needs it
    private static void writeGroup(
            EntryStream stream,
            Bytes name,
            NavigableMap<StreamId, StreamId> moved,
            Pieces.Sink sink) {
        var group = stream.group(name).orElseThrow();
        var upTo = stream.deliveredUpTo(group);
        var before = moved.floorEntry(upTo);
        var after = word(before == null ? upTo : upTo.max(before.getValue()));
        if (group.isFresh()) {
            sink.add(Verb.GROUP, List.of(name, after));
        } else {
            sink.add(Verb.GROUP, List.of(name));
            sink.add(Verb.DELIVERED, List.of(name, Bytes.EMPTY, after));
            sink.add(Verb.DELETE_CONSUMER, List.of(name, Bytes.EMPTY));
        }
        sink.forEach(
                group.pending().iterator(),
                pending -> {
                    var last = moved.get(pending.id());
                    if (last == null) {
                        writeClaim(name, pending.id(), pending.delivery(), sink);
                    } else {
                        writeClaims(name, pending, stream.all(pending.id()).size(), last, sink);
                    }
                });
        sink.forEach(
                group.consumerNames().iterator(),
                consumer -> {
                    var active = Math.max(0, group.active(consumer));
                    var times =
                            new StreamOperation.RestoreConsumer(
                                    name, consumer, group.seen(consumer), active);
                    if (Capability.isPlain(sink.level()) || !sink.offer(times)) {
                        sink.add(Verb.CLAIM, List.of(name, consumer, Bytes.of(active)));
                    }
                });
    }

    /// A delivery does not tell which entry of its id it means. So all of them are pending: the
    /// newest deliveries take one each, and the oldest of these takes the rest.
    ///
    /// @param count the number of entries, whose new ids lead up to `last`
    private static void writeClaims(
            Bytes group, StreamGroup.Pending pending, int count, StreamId last, Pieces.Sink sink) {
        var deliveries = new ArrayList<>(pending.deliveries().entries());
        deliveries.sort(Comparator.comparing(each -> each.value().time()));
        var id = last;
        for (var i = 1; i <= count; i++) {
            writeClaim(group, id, deliveries.get(Math.max(0, deliveries.size() - i)).value(), sink);
            id = id.previous().orElse(id);
        }
    }

    private static void writeClaim(
            Bytes group, StreamId id, StreamGroup.Delivery delivery, Pieces.Sink sink) {
        sink.add(
                Verb.CLAIM,
                List.of(
                        group,
                        delivery.consumer(),
                        Bytes.of(delivery.millis()),
                        word(id),
                        Bytes.of(delivery.count())));
    }

    static List<StreamOperation> read(Verb verb, List<Bytes> all, Pieces.Target target) {
        var operations = new ArrayList<StreamOperation>(1);
        var words = all.iterator();
        do {
            operations.addAll(next(verb, words));
        } while (words.hasNext());
        return operations;
    }

    /// The operations for the next element of a piece.
    private static List<StreamOperation> next(Verb verb, Iterator<Bytes> words) {
        var first = words.next();
        return switch (verb) {
            case ENTRY, ENTRIES -> {
                var count = verb == Verb.ENTRY ? 0 : number(words.next());
                var entry = new ArrayList<Bytes>();
                do {
                    entry.add(words.next());
                    entry.add(words.next());
                } while (verb == Verb.ENTRY ? words.hasNext() : entry.size() < count);
                yield List.of(new StreamOperation.Restore(id(first), entry));
            }
            case LAST_ID ->
                    List.of(
                            new StreamOperation.SetLast(
                                    id(first), OptionalLong.of(number(words.next()))));
            case GROUP ->
                    List.of(
                            words.hasNext()
                                    ? new StreamOperation.CreateGroup(first, id(words.next()))
                                    : new StreamOperation.RestoreGroup(first));
            case GROUPS -> {
                var after = id(words.next());
                yield number(words.next()) < 0
                        ? List.of(new StreamOperation.CreateGroup(first, after))
                        : List.of(
                                new StreamOperation.RestoreGroup(first),
                                new StreamOperation.MarkDelivered(first, Bytes.EMPTY, after),
                                new StreamOperation.DeleteConsumer(first, Bytes.EMPTY));
            }
            case DELIVERED ->
                    List.of(
                            new StreamOperation.MarkDelivered(
                                    first, words.next(), id(words.next())));
            case CONSUMERS -> List.of(new StreamOperation.CreateConsumer(first, words.next()));
            case DELETE_CONSUMER ->
                    List.of(new StreamOperation.DeleteConsumer(first, words.next()));
            case CLAIM -> {
                var consumer = words.next();
                var millis = natural(words.next());
                var entries = new ArrayList<Claimed>();
                while (words.hasNext()) {
                    entries.add(new Claimed(id(words.next()), natural(words.next())));
                }
                yield List.of(new Claim(first, consumer, millis, entries));
            }
            case PENDING -> {
                var consumer = words.next();
                var id = id(words.next());
                var millis = Math.max(0, number(words.next()));
                var entry = new Claimed(id, Math.max(0, number(words.next())));
                yield List.of(new Claim(first, consumer, millis, List.of(entry)));
            }
            case ADD, ASSIGN, APPEND, SCORES, FIELDS, EXPIRING_FIELDS, SKIPPED ->
                    throw new IllegalArgumentException(verb + " is no verb of a stream");
        };
    }

    private static StreamId id(Bytes word) {
        return StreamId.parse(word, 0).orElseThrow();
    }

    private static Bytes word(StreamId id) {
        return Bytes.of(id.toString());
    }
}
