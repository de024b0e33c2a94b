package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.replica.Intent;
import java.util.List;

/// A stream with one consumer group, which several clients write and read at any replica.
public final class Journal {

    public static final Key<EntryStream, StreamOperation, StreamEffect> ENTRIES =
            new Key<>(Bytes.of("journal"), Bytes.of("entries"), EntryStream.TYPE);

    public static final Bytes GROUP = Bytes.of("group");

    /// So many entries stay when some are removed.
    private static final int KEPT = 12;

    private Journal() {}

    /// Adds an entry, and creates the group where this replica knows of none.
    public static Intent add(Bytes name) {
        return writing -> {
            var entries = writing.read(ENTRIES);
            if (!entries.hasGroup(GROUP)) {
                writing.update(ENTRIES, new StreamOperation.CreateGroup(GROUP, StreamId.ZERO));
            }
            var id =
                    entries.lastId()
                            .generate(
                                    writing.time().millis(),
                                    writing.next().replica(),
                                    writing.isOnlyWriter())
                            .orElseThrow();
            writing.update(ENTRIES, new StreamOperation.Add(id, List.of(name, name)));
            return new Intent.Outcome.Done(id);
        };
    }

    /// Hands the next entries of the group to a consumer.
    public static Intent deliver(Bytes consumer, int most) {
        return writing -> {
            writing.update(ENTRIES, new StreamOperation.Deliver(GROUP, consumer, most, true));
            return new Intent.Outcome.Done(consumer);
        };
    }

    /// Removes the oldest entries.
    public static Intent trim() {
        return writing -> {
            writing.read(ENTRIES)
                    .upToAllBut(KEPT)
                    .ifPresent(id -> writing.update(ENTRIES, new StreamOperation.Trim(id)));
            return new Intent.Outcome.Done(KEPT);
        };
    }
}
