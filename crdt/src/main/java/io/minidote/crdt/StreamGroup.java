package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.lanes.StreamLane;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/// A consumer group of a stream: the entries delivered to it, and those of them that are pending.
///
/// Each replica delivers the entries of one origin in the order of their dots. So the delivered
/// entries are a clock, whose size does not grow with their number.
///
/// @param places where the group began, and its progress from there; several if replicas created or
///   moved it concurrently
/// @param pending the entries that were delivered and not acknowledged, by id
/// @param consumers the latest events of each consumer
public record StreamGroup(
        DotFun<Place> places, PendingEntries pending, PersistentMap<Bytes, DotFun<Seen>> consumers)
        implements Weighed {

    public static final StreamGroup EMPTY =
            new StreamGroup(DotFun.empty(), PendingEntries.EMPTY, PersistentMap.empty());

    /// @param last the greatest delivered id, or the id after which the group began
    /// @param skipped the entries that are never delivered to the group
    /// @param done the skipped entries and the delivered ones
    public record Place(StreamId last, VectorClock skipped, VectorClock done) implements Weighed {

        private Place with(StreamId id, VectorClock upTo) {
            return new Place(id.compareTo(last) > 0 ? id : last, skipped, done.join(upTo));
        }

        private Place join(Place other) {
            return with(other.last, other.done);
        }

        @Override
        public long weight() {
            return Weighed.object(12) + last.weight() + weight(skipped) + weight(done);
        }

        private static long weight(VectorClock clock) {
            return clock.isEmpty()
                    ? 0
                    : Weighed.object(8)
                            + Weighed.array(4L * clock.size())
                            + Weighed.array(8L * clock.size());
        }
    }

    /// An entry that was delivered to a consumer.
    ///
    /// @param millis time of the delivery, or the time that XCLAIM has set for it
    /// @param count number of deliveries
    /// @param time decides which of several concurrent deliveries is the newest
    public record Delivery(Bytes consumer, long millis, long count, HybridTime time)
            implements DotFun.Timed {
        @Override
        public long weight() {
            return Weighed.object(24) + consumer.weight() + time.weight();
        }
    }

    /// @param deliveries those that no acknowledgement or claim has seen. The newest counts, or one
    ///   for each entry with this id
    public record Pending(StreamId id, DotFun<Delivery> deliveries) {

        public Delivery delivery() {
            return DotFun.newest(deliveries).orElseThrow().value();
        }
    }

    /// The creation of a consumer, a delivery to it, or a poll.
    ///
    /// @param active the time of the latest delivery in milliseconds, or 0 before the first. It is
    ///   neither stored nor compared: in a state that was read from bytes, it is `time`
    public record Seen(HybridTime time, long active) implements DotFun.Timed {

        Seen(HybridTime time) {
            this(time, time.millis());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Seen that && time.equals(that.time);
        }

        @Override
        public int hashCode() {
            return time.hashCode();
        }

        @Override
        public long weight() {
            return Weighed.object(12) + time.weight();
        }
    }

    /// The entries of a lane from the index `from` up to, not including, `to`.
    private record Span(int from, int to) {}

    static StreamGroup at(Dot created, StreamId place, VectorClock skipped) {
        return EMPTY.with(DotFun.<Place>empty().with(created, new Place(place, skipped, skipped)));
    }

    // --- queries

    /// The last delivered id, as clients see it.
    public StreamId last() {
        return places.entries().stream()
                .map(place -> place.value().last())
                .max(StreamId::compareTo)
                .orElse(StreamId.ZERO);
    }

    /// Whether nothing was delivered since the group began.
    public boolean isFresh() {
        return !places.anyMatch(place -> !place.value().done().equals(place.value().skipped()));
    }

    /// The next entries of this lane for the group.
    List<StreamEntry> due(StreamLane lane, int most) {
        if (places instanceof DotFun.Entry<Place>(_, _, var place)) {
            return lane.after(place.done().get(lane.replica()), most); // nearly always
        }
        var due = new ArrayList<StreamEntry>();
        for (var span : undelivered(lane)) {
            var count = Math.min(span.to() - span.from(), most - due.size());
            due.addAll(lane.entries().slice(span.from(), span.from() + count));
        }
        return due;
    }

    /// The entries after the earliest place that were delivered from no place, in ascending order.
    private List<Span> undelivered(StreamLane lane) {
        var delivered = new ArrayList<Span>();
        for (var place : places.entries()) {
            delivered.add(
                    new Span(
                            lane.countTo(place.value().skipped().get(lane.replica())),
                            lane.countTo(place.value().done().get(lane.replica()))));
        }
        delivered.add(new Span(lane.entries().size(), lane.entries().size()));
        delivered.sort(Comparator.comparingInt(Span::from));
        var gaps = new ArrayList<Span>();
        var at = delivered.getFirst().from();
        for (var span : delivered) {
            if (span.from() > at) {
                gaps.add(new Span(at, span.from()));
            }
            at = Math.max(at, span.to());
        }
        return gaps;
    }

    /// Number of entries of this lane that were not yet delivered to the group.
    int countDue(StreamLane lane) {
        return undelivered(lane).stream().mapToInt(span -> span.to() - span.from()).sum();
    }

    public Optional<Pending> find(StreamId id) {
        var deliveries = pending.deliveries(id);
        return deliveries.isEmpty() ? Optional.empty() : Optional.of(new Pending(id, deliveries));
    }

    /// The pending entries from an id on.
    public Iterable<Pending> pendingFrom(StreamId id) {
        return pending.from(id);
    }

    public boolean has(Bytes consumer) {
        return consumers.contains(consumer);
    }

    /// Number of entries that are pending for a consumer.
    public int countOwned(Bytes consumer) {
        return pending.count(consumer);
    }

    /// Number of pending entries of each consumer that has any, in the order of names.
    public SequencedMap<Bytes, Integer> owners() {
        return pending.owners();
    }

    /// The first pending ids of a consumer, from `from` on.
    public List<StreamId> owned(Bytes consumer, StreamId from, int most) {
        return pending.ids(consumer, from, most);
    }

    /// The names of all consumers, in their order.
    public List<Bytes> consumerNames() {
        return consumers.sortedKeys();
    }

    /// The time of the latest event of a consumer, in milliseconds since 1970.
    public long seen(Bytes consumer) {
        return DotFun.newest(consumers.getOrDefault(consumer, DotFun.empty()))
                .map(seen -> seen.value().time().millis())
                .orElse(0L);
    }

    /// The time at which a consumer last got an entry, or 0 if it never has.
    public long active(Bytes consumer) {
        return consumers.getOrDefault(consumer, DotFun.empty()).entries().stream()
                .mapToLong(seen -> seen.value().active())
                .max()
                .orElse(0);
    }

    // --- changes

    StreamGroup apply(StreamEffect.OfGroup effect, Stamp stamp) {
        return switch (effect) {
            case StreamEffect.CreateGroup _, StreamEffect.DestroyGroup _ -> this;
            case StreamEffect.MoveGroup(_, var after, var skipped) ->
                    with(
                            places.without(stamp::saw)
                                    .with(stamp.dot(), new Place(after, skipped, skipped)));
            case StreamEffect.CreateConsumer(_, var consumer) ->
                    see(consumer, active(consumer), stamp);
            case StreamEffect.RestoreConsumer(_, var consumer, var seen, var active) -> {
                var time = Instant.ofEpochMilli(Math.min(seen, stamp.time().millis()));
                yield see(consumer, new Seen(HybridTime.at(time), active), stamp);
            }
            case StreamEffect.DeleteConsumer(_, var consumer) -> without(consumer, stamp::saw);
            case StreamEffect.Deliver(_, var consumer, var last, var upTo, var ids) -> {
                var delivery = new Delivery(consumer, stamp.time().millis(), 1, stamp.time());
                var given = with(places.map(stamp::saw, place -> place.with(last, upTo)));
                if (!ids.isEmpty()) {
                    var editor = pending.edit();
                    ids.forEach(id -> deliver(editor, id, delivery, stamp));
                    given = given.with(editor.build());
                }
                yield given.see(consumer, stamp.time().millis(), stamp);
            }
            case StreamEffect.AddPending(_, var consumer, var millis, var entry) -> {
                var delivery = new Delivery(consumer, millis, entry.deliveries(), stamp.time());
                var editor = pending.edit();
                editor.change(entry.id(), before -> before.with(stamp.dot(), delivery));
                yield with(editor.build()).see(consumer, active(consumer), stamp);
            }
            case StreamEffect.Acknowledge(_, var ids) -> {
                var editor = pending.edit();
                ids.forEach(id -> editor.change(id, before -> before.withoutSeen(stamp)));
                yield with(editor.build());
            }
            case StreamEffect.Claim(_, var consumer, var millis, _) when effect.isPoll() ->
                    see(consumer, millis > 0 ? millis : active(consumer), stamp);
            case StreamEffect.Claim(_, var consumer, var millis, var entries) -> {
                var editor = pending.edit();
                for (var each : entries) {
                    var delivery = new Delivery(consumer, millis, each.deliveries(), stamp.time());
                    deliver(editor, each.id(), delivery, stamp);
                }
                yield with(editor.build()).see(consumer, stamp.time().millis(), stamp);
            }
        };
    }

    private StreamGroup with(DotFun<Place> changed) {
        return new StreamGroup(changed, pending, consumers);
    }

    private StreamGroup with(PendingEntries changed) {
        return new StreamGroup(places, changed, consumers);
    }

    private StreamGroup see(Bytes consumer, long active, Stamp stamp) {
        return see(consumer, new Seen(stamp.time(), active), stamp);
    }

    private StreamGroup see(Bytes consumer, Seen event, Stamp stamp) {
        var seen =
                consumers
                        .getOrDefault(consumer, DotFun.empty())
                        .without(stamp::saw)
                        .with(stamp.dot(), event);
        return new StreamGroup(places, pending, consumers.with(consumer, seen));
    }

    private StreamGroup without(Bytes consumer, Predicate<Dot> saw) {
        Predicate<DotFun.Entry<Delivery>> gone =
                delivery ->
                        saw.test(delivery.dot()) && delivery.value().consumer().equals(consumer);
        var seen = consumers.getOrDefault(consumer, DotFun.empty()).without(saw);
        return new StreamGroup(
                places,
                pending.change(consumer, deliveries -> without(deliveries, gone)),
                seen.isEmpty() ? consumers.without(consumer) : consumers.with(consumer, seen));
    }

    private static DotFun<Delivery> without(
            DotFun<Delivery> deliveries, Predicate<DotFun.Entry<Delivery>> gone) {
        var rest = deliveries;
        for (var entry : deliveries.entries()) {
            if (gone.test(entry)) {
                rest = rest.without(entry.dot()::equals);
            }
        }
        return rest;
    }

    private static void deliver(
            PendingEntries.Editor editor, StreamId id, Delivery delivery, Stamp stamp) {
        editor.change(id, before -> before.withoutSeen(stamp).with(stamp.dot(), delivery));
    }

    // --- merges

    StreamGroup merge(VectorClock mine, StreamGroup other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        return combine(
                other,
                (here, there) -> join(here.merge(mine, there, theirs), there),
                (here, there) -> here.merge(mine, there, theirs),
                (here, there) -> here.merge(mine, there, theirs));
    }

    /// Combines two concurrent creations of one group.
    StreamGroup and(StreamGroup other) {
        return combine(
                other,
                (here, there) -> join(all(here, there), here),
                StreamGroup::all,
                StreamGroup::all);
    }

    private StreamGroup combine(
            StreamGroup other,
            BinaryOperator<DotFun<Place>> ofPlaces,
            BinaryOperator<DotFun<Delivery>> ofDeliveries,
            BinaryOperator<DotFun<Seen>> ofConsumers) {
        var editor = pending.edit();
        for (var each : pending) {
            editor.change(
                    each.id(),
                    here -> ofDeliveries.apply(here, other.pending.deliveries(each.id())));
        }
        for (var each : other.pending) {
            editor.change(
                    each.id(),
                    here -> here.isEmpty() ? ofDeliveries.apply(here, each.deliveries()) : here);
        }
        var all = consumers.builder();
        BiConsumer<Bytes, DotFun<Seen>> combine =
                (name, _) -> {
                    var here = consumers.getOrDefault(name, DotFun.empty());
                    var seen =
                            ofConsumers.apply(
                                    here, other.consumers.getOrDefault(name, DotFun.empty()));
                    if (seen.isEmpty()) {
                        all.remove(name);
                    } else if (!seen.equals(here)) {
                        all.put(name, seen);
                    }
                };
        consumers.forEach(combine);
        other.consumers.forEach(combine);
        return new StreamGroup(ofPlaces.apply(places, other.places), editor.build(), all.build());
    }

    private static <V extends Weighed> DotFun<V> all(DotFun<V> one, DotFun<V> other) {
        var all = one;
        for (var entry : other.entries()) {
            all = all.with(entry.dot(), entry.value());
        }
        return all.equals(one) ? one : all; // an editor then leaves the entry alone
    }

    /// Combines the progress of both sides.
    private static DotFun<Place> join(DotFun<Place> places, DotFun<Place> other) {
        var joined = places;
        for (var entry : other.entries()) {
            joined = joined.map(entry.dot()::equals, place -> place.join(entry.value()));
        }
        return joined;
    }

    @Override
    public long weight() {
        return Weighed.object(12) + places.weight() + pending.weight() + consumers.weight();
    }
}
