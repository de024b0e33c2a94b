package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.lanes.StreamId;
import java.util.List;
import java.util.OptionalLong;

/// The operations of clients on an [EntryStream].
public sealed interface StreamOperation {

    /// @param id greater than the last one
    /// @param words names and values of fields, alternating
    record Add(StreamId id, List<Bytes> words) implements StreamOperation {
        public Add {
            words = NullCheck.copy(words, "words");
        }
    }

    /// Adds an entry with a new id.
    ///
    /// @param millis the time in the id, unless the last id has a later one; 0 for the present time
    record Append(long millis, List<Bytes> words) implements StreamOperation {
        public Append {
            words = NullCheck.copy(words, "words");
        }
    }

    /// Adds an entry again that had this id. It keeps the id, unless the stream has a greater one.
    record Restore(StreamId id, List<Bytes> words) implements StreamOperation {
        public Restore {
            words = NullCheck.copy(words, "words");
        }
    }

    record Delete(List<StreamId> ids) implements StreamOperation {
        public Delete {
            ids = NullCheck.copy(ids, "ids");
        }
    }

    /// Removes all entries with ids up to this one.
    record Trim(StreamId upTo) implements StreamOperation {}

    /// A [Trim] up to the id that [EntryStream#sparingLate] returns.
    record TrimSparingLate(StreamId upTo) implements StreamOperation {}

    /// Sets the last id, and creates the stream if there is none.
    ///
    /// @param added number of entries ever added; empty to keep the number
    record SetLast(StreamId id, OptionalLong added) implements StreamOperation {}

    record Reset() implements StreamOperation {}

    // --- consumer groups

    /// @param after the group gets the entries after this id, and all that this replica does not
    ///   have yet
    record CreateGroup(Bytes group, StreamId after) implements StreamOperation {}

    /// Creates a group that has skipped nothing, not even removed entries.
    record RestoreGroup(Bytes group) implements StreamOperation {}

    /// Records the entries up to an id as delivered to a consumer, and not as pending.
    record MarkDelivered(Bytes group, Bytes consumer, StreamId upTo) implements StreamOperation {}

    /// Moves a group to the place after an id.
    record MoveGroup(Bytes group, StreamId after) implements StreamOperation {}

    record DestroyGroup(Bytes group) implements StreamOperation {}

    record CreateConsumer(Bytes group, Bytes consumer) implements StreamOperation {}

    /// Gives a consumer in a copy the times of its original, in milliseconds since 1970.
    ///
    /// @param seen of its latest attempt to get entries
    /// @param active of its latest delivery, or 0
    record RestoreConsumer(Bytes group, Bytes consumer, long seen, long active)
            implements StreamOperation {}

    /// Deletes a consumer and its pending entries.
    record DeleteConsumer(Bytes group, Bytes consumer) implements StreamOperation {}

    /// Delivers the next entries of a group to a consumer: those that [EntryStream#due] returns.
    ///
    /// @param keeps whether they are pending until they are acknowledged
    record Deliver(Bytes group, Bytes consumer, int most, boolean keeps)
            implements StreamOperation {}

    record Acknowledge(Bytes group, List<StreamId> ids) implements StreamOperation {
        public Acknowledge {
            ids = NullCheck.copy(ids, "ids");
        }
    }

    /// Makes entries pending for a consumer, even if they are pending for another one. Without
    /// entries, it only shows that the consumer is alive.
    ///
    /// @param millis recorded as the time of their delivery. Without entries: the time of the
    ///   consumer's latest delivery, or 0 to keep it
    record Claim(Bytes group, Bytes consumer, long millis, List<Claimed> entries)
            implements StreamOperation {
        public Claim {
            entries = NullCheck.copy(entries, "entries");
        }
    }

    /// Makes an id pending once more, beside its other deliveries. Several entries share it.
    ///
    /// @param millis recorded as the time of the delivery
    record AddPending(Bytes group, Bytes consumer, long millis, Claimed entry)
            implements StreamOperation {}

    /// @param deliveries recorded as the number of deliveries
    record Claimed(StreamId id, long deliveries) implements Comparable<Claimed> {
        @Override
        public int compareTo(Claimed other) {
            return id.compareTo(other.id);
        }
    }
}
