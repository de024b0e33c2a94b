package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.entries.HiddenTraces;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import java.util.ArrayList;
import java.util.List;

/// Fills and resets a sorted set and a hash that are large enough for [HiddenTraces]. The
/// [Workload] changes them, too.
public final class LargeKeyChanges {

    private static final Key<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> SCORES =
            new Key<>(Bytes.of("0"), Bytes.of("x"), ScoredSet.TYPE);
    private static final Key<
                    RecursiveResetMap, RecursiveResetMap.Operation, RecursiveResetMap.Effect>
            HASH = new Key<>(Bytes.of("0"), Bytes.of("x"), RecursiveResetMap.TYPE);

    private static final int MANY = HiddenTraces.FROM + 50;

    private final Runnable onHiddenTraces;
    private final Chance chance;
    private int fills = 3;

    public LargeKeyChanges(Runnable onHiddenTraces, Chance chance) {
        this.onHiddenTraces = onHiddenTraces;
        this.chance = chance;
    }

    /// Changes both keys before another intent.
    public Intent before(Intent last) {
        return writing ->
                Change.all(changes(writing.read(HASH))).on(writing)
                                instanceof Intent.Outcome.Refused refused
                        ? refused
                        : last.on(writing);
    }

    private List<Change<?, ?, ?>> changes(RecursiveResetMap hash) {
        if (hash.hiddenTraces() > 0) {
            onHiddenTraces.run();
        }
        var isFull = hash.size() > HiddenTraces.FROM;
        if (isFull && chance.percent(30)) {
            return List.of(
                    new Change<>(SCORES, new ScoredSet.Operation.Reset()),
                    new Change<>(HASH, new RecursiveResetMap.Operation.Reset()));
        }
        var count = !isFull && chance.percent(10) && fills-- > 0 ? MANY : chance.below(3);
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var i = 0; i < count; i++) {
            var field = new Field<>(Bytes.of(i), StringValue.TYPE);
            var increment = field.change(new StringValue.Operation.Increment(1));
            changes.add(new Change<>(SCORES, new ScoredSet.Operation.Increase(field.key(), 1)));
            changes.add(new Change<>(HASH, new RecursiveResetMap.Operation.Update(increment)));
        }
        return changes;
    }
}
