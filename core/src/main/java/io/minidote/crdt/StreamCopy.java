package io.minidote.crdt;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The operations that give an empty stream the entries and groups of another one.
public final class StreamCopy {

    private StreamCopy() {}

    /// Of concurrent entries with equal ids, the later ones get the next ids.
    static List<StreamOperation> of(EntryStream stream) {
        var operations = new ArrayList<StreamOperation>();
        if (!stream.groups().isEmpty()) {
            // A group that has read only removed entries needs an event before the first entry.
            operations.add(new StreamOperation.SetLast(StreamId.ZERO, OptionalLong.of(0)));
        }
        var last = StreamId.ZERO;
        for (var entry : stream.range(StreamId.ZERO, StreamId.GREATEST, Integer.MAX_VALUE)) {
            last = entry.id().max(last.next().orElse(last));
            operations.add(new StreamOperation.Restore(last, entry.words()));
        }
        operations.add(
                new StreamOperation.SetLast(
                        last.max(stream.lastId()), OptionalLong.of(stream.added())));
        for (var name : stream.groupNames()) {
            var group = stream.group(name).orElseThrow();
            operations.addAll(group(name, stream.deliveredUpTo(group), !group.isFresh()));
            addConsumers(name, group, operations);
        }
        return operations;
    }

    /// Creates a group without consumers that continues after an id.
    ///
    /// @param hasRead whether the entries up to that id count as delivered, not as skipped
    public static List<StreamOperation> group(Bytes name, StreamId after, boolean hasRead) {
        return hasRead
                ? List.of(
                        new StreamOperation.RestoreGroup(name),
                        new StreamOperation.MarkDelivered(name, Bytes.EMPTY, after),
                        new StreamOperation.DeleteConsumer(name, Bytes.EMPTY))
                : List.of(new StreamOperation.CreateGroup(name, after));
    }

    private static void addConsumers(
            Bytes name, StreamGroup group, List<StreamOperation> operations) {
        for (var pending : group.pending()) {
            var delivery = pending.delivery();
            operations.add(
                    new StreamOperation.Claim(
                            name,
                            delivery.consumer(),
                            delivery.millis(),
                            List.of(new StreamOperation.Claimed(pending.id(), delivery.count()))));
        }
        for (var consumer : group.consumerNames()) {
            operations.add(
                    new StreamOperation.Claim(name, consumer, group.active(consumer), List.of()));
        }
    }
}
