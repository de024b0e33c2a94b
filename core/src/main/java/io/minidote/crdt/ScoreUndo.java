package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.entries.EntryUndo;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The members of a [ScoredSet] as [EntryUndo].
final class ScoreUndo implements EntryUndo<ScoredSet, Operation, Effect, Bytes> {

    @Override
    public @Nullable List<Bytes> undoneBy(Operation operation) {
        return switch (operation) {
            case Operation.Add(var scores) -> List.copyOf(scores.keySet());
            case Operation.Remove(var members) -> members;
            default -> null;
        };
    }

    @Override
    public @Nullable List<Bytes> changedBy(Effect effect) {
        return switch (effect) {
            case Effect.Increase(var member, _, _) -> List.of(member);
            case Effect.Add(var added) -> added.stream().map(ScoredSet.Added::member).toList();
            case Effect.AddIf(_, var added) ->
                    added.stream().map(ScoredSet.AddedIf::member).toList();
            case Effect.Remove(var seen) -> seen.stream().map(ScoredSet.Seen::member).toList();
            default -> null;
        };
    }

    @Override
    public boolean isUndoable(Effect effect) {
        return effect instanceof Effect.Increase;
    }

    @Override
    public UnaryOperator<ScoredSet> save(ScoredSet state, Bytes member) {
        var saved = state.members().get(member).adjusted();
        return other -> {
            var editor = new ScoreEditor(other);
            editor.change(member, _ -> saved);
            return editor.build();
        };
    }
}
