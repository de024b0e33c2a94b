package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.crdt.PlainUpdate;
import io.minidote.crdt.ScoredSet;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// An intent, and behind it updates with a plain form, on a few keys of one type each. Nodes with
/// tables apply them to bytes and the others to objects, so a difference breaks convergence.
record PlainBatch(Intent first, List<PlainUpdate> updates) implements Batch {

    private static final Bytes BUCKET = Bytes.of("plain");
    private static final int MOST = 3;

    /// Makes the batches of a run. Runs with odd seeds have no plain updates: two rare faults that
    /// tests search for were found only in such runs.
    static Function<Intent, Batch> maker(long seed, Chance chance) {
        return first -> seed % 2 == 0 ? behind(first, chance) : Batch.of(List.of(first));
    }

    private static PlainBatch behind(Intent first, Chance chance) {
        var updates = new ArrayList<PlainUpdate>();
        for (var left = chance.below(MOST + 1); left > 0; left--) {
            updates.add(any(chance));
        }
        return new PlainBatch(first, updates);
    }

    private static PlainUpdate any(Chance chance) {
        var kind = chance.below(6);
        var key = Bytes.of(kind);
        var name = Bytes.of(chance.below(3));
        var n = chance.below(20);
        return switch (kind) {
            case 0 -> PlainUpdate.assign(BUCKET, key, Bytes.of(n));
            case 1 -> PlainUpdate.increment(BUCKET, key, n - 5);
            case 2 -> PlainUpdate.member(BUCKET, key, name);
            case 3 -> PlainUpdate.field(BUCKET, key, name, Bytes.of(n));
            case 4 -> PlainUpdate.score(BUCKET, key, name, new ScoredSet.Score(n));
            default -> PlainUpdate.push(BUCKET, key, name, n % 2 == 0);
        };
    }

    @Override
    public int size() {
        return 1 + updates.size();
    }

    @Override
    public Intent intent(int index) {
        return index == 0 ? first : Change.all(List.of(Change.of(updates.get(index - 1))));
    }

    @Override
    public Optional<PlainUpdate> plain(int index) {
        return index == 0 ? Optional.empty() : Optional.of(updates.get(index - 1));
    }
}
