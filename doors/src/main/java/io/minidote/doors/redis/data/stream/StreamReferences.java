package io.minidote.doors.redis.data.stream;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.data.OptionReader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The treatment of the groups that refer to an entry when it is removed.
enum StreamReferences {
    /// The entry stays pending.
    KEEPREF,
    /// The entry is acknowledged in all groups.
    DELREF,
    /// The entry is removed only if all groups have got and acknowledged it.
    ACKED;

    static final String USAGE = "[KEEPREF|DELREF|ACKED]";

    private static final List<StreamReferences> ALL = List.of(values());

    /// Reads the option if it comes next.
    static @Nullable StreamReferences read(OptionReader options) {
        for (var each : ALL) {
            if (options.skips(each.name(), 0)) {
                return each;
            }
        }
        return null;
    }

    /// The operations that remove entries.
    List<StreamOperation> remove(EntryStream stream, List<StreamId> ids) {
        var operations = new ArrayList<StreamOperation>();
        if (this == DELREF) {
            for (var name : StreamProducers.otherGroups(stream)) {
                var group = stream.group(name).orElseThrow();
                var pending = ids.stream().filter(id -> group.find(id).isPresent()).toList();
                if (!pending.isEmpty()) {
                    operations.add(new StreamOperation.Acknowledge(name, pending));
                }
            }
        }
        operations.add(new StreamOperation.Delete(ids));
        return operations;
    }

    /// The entries that must stay.
    Needed needed(EntryStream stream) {
        var groups =
                this == ACKED
                        ? StreamProducers.otherGroups(stream).stream()
                                .flatMap(name -> stream.group(name).stream())
                                .toList()
                        : List.<StreamGroup>of();
        return new Needed(
                groups,
                groups.stream()
                        .map(stream::deliveredUpTo)
                        .min(StreamId::compareTo)
                        .orElse(StreamId.GREATEST));
    }

    /// @param delivered the id up to which all groups have got all entries, late ones included
    record Needed(List<StreamGroup> groups, StreamId delivered) {
        boolean contains(StreamId id) {
            return id.compareTo(delivered) > 0
                    || groups.stream().anyMatch(group -> group.find(id).isPresent());
        }
    }
}
