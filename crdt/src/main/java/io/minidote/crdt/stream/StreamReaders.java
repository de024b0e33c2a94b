package io.minidote.crdt.stream;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Remembers the entries that readers of streams had read when they got the last entry of an
/// answer. So the id of that entry tells which entries they have not read yet, even those that
/// arrived later with a lesser id.
///
/// Each replica remembers only its own answers. A reader from another replica, or one that is no
/// longer remembered, gets some entries again: see [EntryStream#readUpTo].
///
/// Thread-safe.
public final class StreamReaders {

    /// @param reader identifies a reader as well as possible: two readers with the same value may
    ///   miss entries that come from other replicas
    private record Place(String reader, Bytes bucket, Bytes key, StreamId last) {

        Place {
            key = Excerpt.identity(key);
        }
    }

    /// @param last the entry with that id: the stream may have been replaced since
    private record Read(VectorClock clock, Dot last) {}

    private final Map<Place, Read> known;

    /// @param most maximum number of remembered places; the least recently used are dropped first
    public StreamReaders(int most) {
        known =
                new LinkedHashMap<>(16, 0.75f, true) {
                    @Override
                    protected boolean removeEldestEntry(Map.Entry<Place, Read> eldest) {
                        return size() > most;
                    }
                };
    }

    /// The entries read by a reader that names this id: its last one, or that plus 1.
    ///
    /// @param replicas all known replicas
    public VectorClock read(
            String reader,
            Bytes bucket,
            Bytes key,
            StreamId last,
            EntryStream in,
            Supplier<Collection<ReplicaId>> replicas) {
        return find(new Place(reader, bucket, key, last))
                .or(() ->
                        last.previous()
                                .flatMap(id -> find(new Place(reader, bucket, key, id)))
                                .filter(_ -> !in.contains(last)))
                .map(read -> in.withoutReused(read.clock(), last, read.last()))
                .orElseGet(() -> in.readUpTo(last, replicas));
    }

    private synchronized Optional<Read> find(Place place) {
        return Optional.ofNullable(known.get(place));
    }

    /// Remembers the entries read by a reader that will name the last of these entries.
    ///
    /// @param before the entries that it had read without them
    /// @param answer some entries, as [EntryStream#unread] returns them
    public synchronized void answered(
            String reader, Bytes bucket, Bytes key, VectorClock before, List<StreamEntry> answer) {
        var last = answer.getLast();
        var read = new Read(EntryStream.read(before, answer), last.dot());
        known.merge(
                new Place(reader, bucket, key, last.id()),
                read,
                (one, other) ->
                        one.last().equals(other.last())
                                ? new Read(one.clock().meet(other.clock()), one.last())
                                : other);
    }
}
