package io.minidote.crdt.lanes;

import io.minidote.base.ByteTree;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The entries that one replica has added to a stream. Their ids and their dots ascend, so entries
/// are found by either.
///
/// @param last the counter of the replica's latest event that counts here: an entry, or a new last
///   id
/// @param top the last id that the replica has set: that of its last entry, or a greater one
/// @param added number of entries ever added
public record StreamLane(
        ReplicaId replica, long last, StreamId top, long added, StreamEntries entries)
        implements Weighed {

    public static StreamLane of(ReplicaId replica) {
        return new StreamLane(replica, 0, StreamId.ZERO, 0, StreamEntries.EMPTY);
    }

    public Dot lastDot() {
        return new Dot(replica, last);
    }

    public StreamLane with(StreamEntry entry, long number) {
        var isNext = entry.counter() > last && (entries.isEmpty() || entry.id().compareTo(top) > 0);
        return new StreamLane(
                replica,
                Math.max(last, entry.counter()),
                top.max(entry.id()),
                number,
                isNext ? entries.with(entry) : entries);
    }

    public StreamLane with(Dot dot, StreamId id, long number) {
        return new StreamLane(replica, Math.max(last, dot.counter()), top.max(id), number, entries);
    }

    public StreamLane with(StreamEntries rest) {
        return rest == entries ? this : new StreamLane(replica, last, top, added, rest);
    }

    /// Removes the entries up to an id that an effect has seen.
    public StreamLane without(Stamp stamp, StreamId upTo) {
        var rest = without(0, Math.min(countTo(stamp.seen().get(replica)), countUpTo(upTo)));
        return replica.equals(stamp.dot().replica())
                ? rest.without(
                        rest.countTo(stamp.first().counter() - 1),
                        Math.min(rest.countTo(stamp.dot().counter() - 1), rest.countUpTo(upTo)))
                : rest;
    }

    /// Removes the entries up to the event with this counter.
    public StreamLane without(long counter) {
        return without(0, countTo(counter));
    }

    /// Removes the entry with this id, if an effect has seen it.
    public StreamLane withoutOne(Stamp stamp, StreamId id) {
        var at = countBelow(id);
        if (at == entries.size()) {
            return this;
        }
        var entry = entries.at(at);
        return entry.id().equals(id) && stamp.saw(entry.dot()) ? without(at, at + 1) : this;
    }

    private StreamLane without(int from, int to) {
        return with(entries.without(from, to));
    }

    /// Number of entries with ids up to this one.
    public int countUpTo(StreamId id) {
        return entries.count((leaf, at) -> leaf.id(at).compareTo(id) <= 0);
    }

    /// Number of entries with lesser ids.
    public int countBelow(StreamId id) {
        return entries.count((leaf, at) -> leaf.id(at).compareTo(id) < 0);
    }

    /// Number of entries up to the event with this counter.
    public int countTo(long counter) {
        return entries.count((leaf, at) -> leaf.counter(at) <= counter);
    }

    /// The first entries after the event with this counter.
    public List<StreamEntry> after(long counter, int most) {
        var from = countTo(counter);
        return entries.slice(from, (int) Math.min(entries.size(), (long) from + most));
    }

    /// The counter of the last event before the first entry with a greater id.
    public long counterAt(StreamId id) {
        var behind = countUpTo(id);
        return behind == entries.size() ? last : entries.at(behind).counter() - 1;
    }

    /// The lane after both histories, if both sides have it.
    public StreamLane merge(
            VectorClock mine, StreamLane other, VectorClock theirs, LongConsumer room) {
        var newest = last >= other.last ? this : other;
        var rest = new StreamEntries[] {notRemovedAt(other, theirs, room)};
        Consumer<StreamEntry> add =
                entry -> {
                    room.accept(entry.weight());
                    rest[0] = rest[0].with(entry);
                };
        var known = other.countTo(Math.max(last, mine.get(replica)));
        var from =
                rest[0].isEmpty()
                        ? known
                        : Math.max(known, other.countUpTo(rest[0].at(rest[0].size() - 1).id()));
        other.entries.forEach(from, add);
        return newest.with(rest[0]);
    }

    /// The entries that the other side has not removed. They keep their leaves. Counters identify
    /// them, because ids begin again after the removal of a stream.
    private StreamEntries notRemovedAt(StreamLane other, VectorClock theirs, LongConsumer room) {
        var removed = new BitSet();
        var index = new int[1];
        var isKept = other.entries.ascendingLookup();
        entries.forEach(
                0,
                entry ->
                        removed.set(
                                index[0]++,
                                theirs.contains(entry.dot()) && !isKept.test(entry.counter())));
        var rest = entries;
        for (var to = removed.length(); to > 0; ) {
            var from = removed.previousClearBit(to - 1) + 1;
            room.accept(ByteTree.SMALL_BYTES); // for the divided leaf
            rest = rest.without(from, to);
            to = removed.previousSetBit(from - 1) + 1;
        }
        return rest;
    }

    @Override
    public long weight() {
        return Weighed.object(28) + top.weight() + entries.weight();
    }
}
