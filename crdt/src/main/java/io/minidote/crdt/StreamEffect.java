package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.List;

/// The effects on an [EntryStream], which every replica applies. Lists of ids are in ascending
/// order.
public sealed interface StreamEffect {

    /// Whether it only shows that a consumer is alive.
    default boolean isPoll() {
        return this instanceof Claim claim && claim.entries().isEmpty();
    }

    /// @param number of entries that its replica has added, including this one
    /// @param heard the latest entry of each other replica that its writer had seen
    /// @param packed names and values of fields: see [StreamEntry#pack]
    record Add(StreamId id, long number, DotSet heard, Bytes packed) implements StreamEffect {}

    record Delete(List<StreamId> ids) implements StreamEffect {
        public Delete {
            ids = List.copyOf(ids);
        }
    }

    record Trim(StreamId upTo) implements StreamEffect {}

    /// @param number of entries that its replica counts as added
    record SetLast(StreamId id, long number) implements StreamEffect {}

    record Reset() implements StreamEffect {}

    /// An effect on a consumer group. It applies to each creation of the group that its issuer had
    /// seen, and has no effect on one that a concurrent deletion has removed.
    sealed interface OfGroup extends StreamEffect {
        Bytes group();
    }

    /// @param after the id that the client named
    /// @param skipped the entries that are never delivered to the group
    record CreateGroup(Bytes group, StreamId after, VectorClock skipped) implements OfGroup {}

    record MoveGroup(Bytes group, StreamId after, VectorClock skipped) implements OfGroup {}

    record DestroyGroup(Bytes group) implements OfGroup {}

    record CreateConsumer(Bytes group, Bytes consumer) implements OfGroup {}

    /// See [StreamOperation.RestoreConsumer].
    record RestoreConsumer(Bytes group, Bytes consumer, long seen, long active)
            implements OfGroup {}

    record DeleteConsumer(Bytes group, Bytes consumer) implements OfGroup {}

    /// @param last the greatest id that was delivered
    /// @param upTo the last delivered entry of each replica
    /// @param pending the entries that are to be acknowledged
    record Deliver(
            Bytes group, Bytes consumer, StreamId last, VectorClock upTo, List<StreamId> pending)
            implements OfGroup {
        public Deliver {
            pending = List.copyOf(pending);
        }
    }

    /// See [StreamOperation.AddPending]. Needs format level 8.
    record AddPending(Bytes group, Bytes consumer, long millis, Claimed entry) implements OfGroup {}

    record Acknowledge(Bytes group, List<StreamId> ids) implements OfGroup {
        public Acknowledge {
            ids = List.copyOf(ids);
        }
    }

    record Claim(Bytes group, Bytes consumer, long millis, List<Claimed> entries)
            implements OfGroup {
        public Claim {
            entries = List.copyOf(entries);
        }
    }
}
