package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Key;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.replica.Writing;
import java.util.List;

/// A stream whose clients choose the next id, so concurrent entries mostly share one.
public final class ChosenIds {

    public static final Key<EntryStream, StreamOperation, StreamEffect> KEY =
            new Key<>(Bytes.of("0"), Bytes.of("chosen ids"), EntryStream.TYPE);

    /// The number of entries that a trim leaves.
    private static final int KEPT = 6;

    private ChosenIds() {}

    static StreamOperation next(Writing writing, Chance chance) {
        var stream = writing.read(KEY);
        var last = stream.lastId();
        var word = Bytes.of(chance.below(1_000));
        var add = new StreamOperation.Add(new StreamId(last.millis() + 1, 1), List.of(word, word));
        return switch (chance.below(6)) {
            case 0 -> new StreamOperation.Delete(List.of(last));
            case 1 ->
                    stream.upToAllBut(KEPT)
                            .<StreamOperation>map(StreamOperation.Trim::new)
                            .orElse(add);
            default -> add;
        };
    }
}
