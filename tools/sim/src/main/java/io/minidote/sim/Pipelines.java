package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.sim.options.Feature;
import io.minidote.sim.random.Chance;
import io.minidote.sim.random.Workload;
import io.minidote.sim.tally.Count;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/// Batches of an intent and small updates behind it, on a few keys of one type each. So all kinds
/// of updates follow each other at one key, in the sections of one transaction.
final class Pipelines {

    private static final Bytes BUCKET = Bytes.of("plain");
    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Key<>(BUCKET, Bytes.of(0), StringValue.TYPE);
    private static final int MOST = 6;

    private Pipelines() {}

    /// Makes the batches of a run from their first updates.
    static Function<Intent, Batch> maker(Run run, Workload workload, Chance chance) {
        if (!run.has(Feature.PIPELINES)) {
            return first -> Batch.of(List.of(first));
        }
        return first -> {
            run.tally.add(Count.PIPELINED);
            return behind(
                    first,
                    run.has(Feature.DOCUMENTS) ? workload::document : () -> intent(any(chance)),
                    chance);
        };
    }

    private static Batch behind(Intent first, Supplier<Intent> more, Chance chance) {
        var intents = new ArrayList<>(List.of(first));
        for (var left = chance.below(MOST + 1); left > 0; left--) {
            intents.add(more.get());
        }
        return Batch.of(intents);
    }

    /// Assigns a further string of a map in the same change.
    private static Intent intent(Change<?, ?, ?> change) {
        var single = Change.all(List.of(change));
        if (!(change.operation()
                instanceof
                RecursiveResetMap.Operation.Update(
                        Field.Change<?, ?, ?>(
                                var field,
                                StringValue.Operation.Assign(var value))))) {
            return single;
        }
        var both =
                new Change<>(
                        new Key<>(BUCKET, change.key().key(), RecursiveResetMap.TYPE),
                        new RecursiveResetMap.Operation.Assign(
                                List.of(
                                        Map.entry(field.key(), value),
                                        Map.entry(Bytes.EMPTY, value))));
        return single.instead(Change.all(List.of(both))::on);
    }

    private static Change<?, ?, ?> any(Chance chance) {
        var kind = chance.below(6);
        var key = Bytes.of(kind);
        var name = Bytes.of(chance.below(3));
        var n = chance.below(20);
        var value = Bytes.of(n);
        if (n % 3 == 0) {
            return undoing(kind, key, name, n);
        }
        return switch (kind) {
            case 0 -> new Change<>(STRING, new StringValue.Operation.Assign(value));
            case 1 -> new Change<>(STRING, new StringValue.Operation.Increment(n - 5));
            case 2 ->
                    new Change<>(
                            new Key<>(BUCKET, key, AddWinsSet.TYPE),
                            new AddWinsSet.Operation.Add(List.of(name)));
            case 3 ->
                    new Change<>(
                            new Key<>(BUCKET, key, RecursiveResetMap.TYPE),
                            new RecursiveResetMap.Operation.Update(
                                    new Field<>(name, StringValue.TYPE)
                                            .change(new StringValue.Operation.Assign(value))));
            case 4 ->
                    new Change<>(
                            new Key<>(BUCKET, key, ScoredSet.TYPE),
                            new ScoredSet.Operation.Add(
                                    Collections.singletonMap(name, new ScoredSet.Score(n))));
            default ->
                    new Change<>(
                            new Key<>(BUCKET, key, Sequence.TYPE),
                            Sequence.Operation.Insert.elements(n % 2 == 0 ? 0 : -1, List.of(name)));
        };
    }

    /// An update that removes or changes the result of others.
    private static Change<?, ?, ?> undoing(int kind, Bytes key, Bytes name, int n) {
        var field = new Field<>(name, StringValue.TYPE);
        return switch (kind) {
            case 0, 1 -> new Change<>(STRING, new StringValue.Operation.Reset());
            case 2 ->
                    new Change<>(
                            new Key<>(BUCKET, key, AddWinsSet.TYPE),
                            new AddWinsSet.Operation.Remove(List.of(name)));
            case 3 ->
                    new Change<>(
                            new Key<>(BUCKET, key, RecursiveResetMap.TYPE),
                            n % 2 == 0
                                    ? new RecursiveResetMap.Operation.Remove(List.of(field))
                                    : new RecursiveResetMap.Operation.Update(
                                            field.change(new StringValue.Operation.Increment(n))));
            case 4 ->
                    new Change<>(
                            new Key<>(BUCKET, key, ScoredSet.TYPE),
                            n % 2 == 0
                                    ? new ScoredSet.Operation.Remove(List.of(name))
                                    : new ScoredSet.Operation.Increase(name, n));
            default ->
                    new Change<>(
                            new Key<>(BUCKET, key, Sequence.TYPE),
                            new Sequence.Operation.Delete(n % 2 == 0 ? 0 : -1, 1));
        };
    }
}
