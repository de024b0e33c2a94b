package io.minidote.doors.redis.types;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.lanes.StreamId;

/// The place of a consumer group as Redis holds it.
///
/// @param last the id after which it continues. That is before the first late entry which it has
///   yet to get, so it may get later ones again
/// @param read Redis's `entries-read`, or -1 to let Redis calculate it
record GroupPlace(StreamId last, long read) {

    static GroupPlace of(EntryStream stream, StreamGroup group) {
        var last = stream.deliveredUpTo(group);
        return new GroupPlace(
                last,
                group.isFresh() || !last.equals(group.last())
                        ? -1
                        : added(stream) - stream.countDue(group));
    }

    /// Redis's `entries-added`, which can't be less than the length.
    static long added(EntryStream stream) {
        return Math.max(stream.added(), stream.size());
    }
}
