package io.minidote.crdt;

import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.entries.EntryUndo;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The fields of maps as [EntryUndo].
final class FieldUndo {

    private FieldUndo() {}

    /// A deletion also removes the string and its expiry, and the removal of a string its expiry.
    private static Stream<Field<?, ?, ?>> withRelated(Field<?, ?, ?> field) {
        var expiry = new Field<>(field.key(), Expiry.TYPE);
        if (field.type() == Deletions.TYPE) {
            return Stream.of(field, new Field<>(field.key(), StringValue.TYPE), expiry);
        }
        return field.type() == StringValue.TYPE ? Stream.of(field, expiry) : Stream.of(field);
    }

    static final class Removable
            implements EntryUndo<RecursiveResetMap, Operation, Effect, Field<?, ?, ?>> {

        @Override
        public @Nullable List<Field<?, ?, ?>> undoneBy(Operation operation) {
            return switch (operation) {
                case Operation.Update(var change) -> List.of(change.field());
                case Operation.Remove(var gone) ->
                        gone.stream().flatMap(FieldUndo::withRelated).toList();
                case Operation.Leave(var removal, _) -> undoneBy(removal);
                default -> null;
            };
        }

        @Override
        public @Nullable List<Field<?, ?, ?>> changedBy(Effect effect) {
            return switch (effect) {
                case Effect.Update(var update) -> List.of(update.field());
                case Effect.Assign(var all) ->
                        all.stream().<Field<?, ?, ?>>map(Field.Effect::field).toList();
                case Effect.Remove(var resets) ->
                        resets.stream()
                                .flatMap(reset -> withRelated(reset.field()))
                                .distinct()
                                .toList();
                default -> null;
            };
        }

        @Override
        public boolean isUndoable(Effect effect) {
            return effect instanceof Effect.Update;
        }

        @Override
        public UnaryOperator<RecursiveResetMap> save(
                RecursiveResetMap state, Field<?, ?, ?> field) {
            var saved = state.fields().objects().get(field);
            return other ->
                    new RecursiveResetMap(other.fields().change(List.of(field), (_, _) -> saved));
        }
    }

    static final class Growing
            implements EntryUndo<
                    GrowOnlyMap, Field.Change<?, ?, ?>, Field.Effect<?, ?, ?>, Field<?, ?, ?>> {

        @Override
        public List<Field<?, ?, ?>> undoneBy(Field.Change<?, ?, ?> change) {
            return List.of(change.field());
        }

        @Override
        public List<Field<?, ?, ?>> changedBy(Field.Effect<?, ?, ?> effect) {
            return List.of(effect.field());
        }

        @Override
        public boolean isUndoable(Field.Effect<?, ?, ?> effect) {
            return true;
        }

        @Override
        public UnaryOperator<GrowOnlyMap> save(GrowOnlyMap state, Field<?, ?, ?> field) {
            var saved = state.fields().objects().get(field);
            return other -> new GrowOnlyMap(other.fields().change(List.of(field), (_, _) -> saved));
        }
    }
}
