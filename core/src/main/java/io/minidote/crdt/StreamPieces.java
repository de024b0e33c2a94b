package io.minidote.crdt;

import static io.minidote.crdt.Pieces.natural;
import static io.minidote.crdt.Pieces.number;

import io.minidote.base.Bytes;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.StreamOperation.Claim;
import io.minidote.crdt.StreamOperation.Claimed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/// The [Pieces] of a stream: its entries, its last id, and its groups.
final class StreamPieces {

    private StreamPieces() {}

    /// Of concurrent entries with equal ids, the later ones get the next ids.
    static void write(EntryStream stream, Pieces.Sink sink) {
        if (!stream.groups().isEmpty()) {
            // A group that has read only removed entries needs an event before the first entry.
            sink.add(Verb.LAST_ID, List.of(word(StreamId.ZERO), Bytes.of(0)));
        }
        var last = StreamId.ZERO;
        for (var entry : stream.range(StreamId.ZERO, StreamId.GREATEST, Integer.MAX_VALUE)) {
            last = entry.id().max(last.next().orElse(last));
            var words = entry.words();
            if (!sink.offer(new StreamOperation.Restore(last, words))) {
                var all = new ArrayList<>(words);
                all.addFirst(word(last));
                sink.add(Verb.ENTRY, all);
            }
        }
        sink.add(Verb.LAST_ID, List.of(word(last.max(stream.lastId())), Bytes.of(stream.added())));
        for (var name : stream.groupNames()) {
            var group = stream.group(name).orElseThrow();
            var after = word(stream.deliveredUpTo(group));
            if (group.isFresh()) {
                sink.add(Verb.GROUP, List.of(name, after));
            } else {
                sink.add(Verb.GROUP, List.of(name));
                sink.add(Verb.DELIVERED, List.of(name, Bytes.EMPTY, after));
                sink.add(Verb.DELETE_CONSUMER, List.of(name, Bytes.EMPTY));
            }
            for (var pending : group.pending()) {
                var delivery = pending.delivery();
                sink.add(
                        Verb.CLAIM,
                        List.of(
                                name,
                                delivery.consumer(),
                                Bytes.of(delivery.millis()),
                                word(pending.id()),
                                Bytes.of(delivery.count())));
            }
            for (var consumer : group.consumerNames()) {
                var active = Math.max(0, group.active(consumer));
                var times =
                        new StreamOperation.RestoreConsumer(
                                name, consumer, group.seen(consumer), active);
                if (sink.level() < StreamEffect.RestoreConsumer.LEVEL || !sink.offer(times)) {
                    sink.add(Verb.CLAIM, List.of(name, consumer, Bytes.of(active)));
                }
            }
        }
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
