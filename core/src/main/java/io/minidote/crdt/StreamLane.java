package io.minidote.crdt;

import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.List;

/// The entries that one replica has added to a stream. Their ids and their dots ascend, so entries
/// are found by either.
///
/// @param last the counter of the replica's latest event that counts here: an entry, or a new last
///   id
/// @param top the last id that the replica has set: that of its last entry, or a greater one
/// @param added number of entries ever added
public record StreamLane(
        ReplicaId replica,
        long last,
        StreamId top,
        long added,
        PersistentSortedSet<StreamEntry> entries)
        implements Weighed {

    static StreamLane of(ReplicaId replica) {
        return new StreamLane(replica, 0, StreamId.ZERO, 0, PersistentSortedSet.empty());
    }

    Dot lastDot() {
        return new Dot(replica, last);
    }

    StreamLane with(StreamEntry entry, long number) {
        var isNext = entry.counter() > last && (entries.isEmpty() || entry.id().compareTo(top) > 0);
        return new StreamLane(
                replica,
                Math.max(last, entry.counter()),
                top.max(entry.id()),
                number,
                isNext ? entries.with(entry) : entries);
    }

    StreamLane with(Dot dot, StreamId id, long number) {
        return new StreamLane(replica, Math.max(last, dot.counter()), top.max(id), number, entries);
    }

    StreamLane with(PersistentSortedSet<StreamEntry> rest) {
        return rest == entries ? this : new StreamLane(replica, last, top, added, rest);
    }

    /// Removes the entries up to an id that an effect has seen.
    StreamLane without(Stamp stamp, StreamId upTo) {
        var rest = without(0, Math.min(countTo(stamp.seen().get(replica)), countUpTo(upTo)));
        return replica.equals(stamp.dot().replica())
                ? rest.without(
                        rest.countTo(stamp.first().counter() - 1),
                        Math.min(rest.countTo(stamp.dot().counter() - 1), rest.countUpTo(upTo)))
                : rest;
    }

    /// Removes the entries up to the event with this counter.
    StreamLane without(long counter) {
        return without(0, countTo(counter));
    }

    private StreamLane without(int from, int to) {
        if (from >= to) {
            return this;
        }
        var staying = entries.size() - to;
        return with(
                from == 0 && staying < to // common when many entries are trimmed at once
                        ? PersistentSortedSet.of(entries.slice(to, entries.size()))
                        : entries.without(entries.slice(from, to)));
    }

    /// Number of entries with ids up to this one.
    int countUpTo(StreamId id) {
        return entries.count(entry -> entry.id().compareTo(id) <= 0);
    }

    /// Number of entries with lesser ids.
    int countBelow(StreamId id) {
        return entries.count(entry -> entry.id().compareTo(id) < 0);
    }

    /// Number of entries up to the event with this counter.
    int countTo(long counter) {
        return entries.count(entry -> entry.counter() <= counter);
    }

    /// The first entries after the event with this counter.
    List<StreamEntry> after(long counter, int most) {
        var from = countTo(counter);
        return entries.slice(from, (int) Math.min(entries.size(), (long) from + most));
    }

    /// The counter of the last event before the first entry with a greater id.
    long counterAt(StreamId id) {
        var behind = countUpTo(id);
        return behind == entries.size() ? last : entries.at(behind).counter() - 1;
    }

    /// The lane after both histories, if both sides have it.
    StreamLane merge(VectorClock mine, StreamLane other, VectorClock theirs) {
        var newest = last >= other.last ? this : other;
        var rest = entries;
        for (var entry : entries.list()) {
            if (theirs.contains(entry.dot()) && !other.hasEventOf(entry)) {
                rest = rest.without(entry);
            }
        }
        for (var entry : other.after(mine.get(replica), Integer.MAX_VALUE)) {
            rest = rest.with(entry);
        }
        return newest.with(rest);
    }

    /// Whether it has this very entry. Another one may have its id: after the stream was removed,
    /// ids begin again.
    private boolean hasEventOf(StreamEntry entry) {
        var upTo = countTo(entry.counter());
        return upTo > 0 && entries.at(upTo - 1).counter() == entry.counter();
    }

    @Override
    public long weight() {
        return Weighed.object(28) + top.weight() + entries.weight();
    }
}
