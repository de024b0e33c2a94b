package io.minidote.crdt;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.dots.Codes;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.BulkList;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.Set;

/// The operations and the codec of a [RecursiveResetMap].
final class RecursiveResetMapType extends DeclaredType<RecursiveResetMap, Operation, Effect> {

    private static final int UPDATE = 1;
    private static final int REMOVE = 2;
    private static final int CLEAR = 3;
    private static final int ASSIGN = 4;
    private static final int CLEAR_WITH_LIVES = 5;
    private static final int ASSIGN_BULK = 6;

    RecursiveResetMapType() {
        super(
                "map_rr",
                RecursiveResetMap.EMPTY,
                new Pieces<>(FieldAssignments::pieces, FieldAssignments::operations),
                Fields.extent(RecursiveResetMap::fields),
                "a map of objects, in which removing a field resets the object in it");
    }

    @Override
    public List<Syntax<Operation>> operations() {
        return List.of(
                NestedSyntax.update(Operation.Update::new),
                NestedSyntax.remove(Operation.Remove::new),
                Syntax.elements(
                        "delete",
                        "removes the strings in fields, and every update of them that has not"
                                + " seen it",
                        Operation.Delete::new),
                Syntax.plain("reset", "resets every object in it", new Operation.Reset()));
    }

    @Override
    public int changedElements(Effect effect) {
        return switch (effect) {
            case Effect.Update it -> Fields.changedElements(it.effect());
            case Effect.Assign it -> it.assignments().size();
            case Effect.Remove it -> it.resets().size();
            case Effect.Clear it -> 1 + it.resets().size();
            case Effect.ClearWithLives it -> 1 + it.resets().size();
        };
    }

    @Override
    public boolean removes(Effect effect) {
        return switch (effect) {
            case Effect.Update(var update) -> Fields.removes(update);
            case Effect.Assign _ -> false;
            case Effect.Remove _, Effect.Clear _, Effect.ClearWithLives _ -> true;
        };
    }

    @Override
    public List<Operation> split(Operation operation) {
        return operation instanceof Operation.Assign assign
                        && !(assign.strings() instanceof BulkList)
                ? FieldAssignments.split(assign, List::of)
                : List.of();
    }

    @Override
    public int effectLevel(Effect effect) {
        return switch (effect) {
            case Effect.Update(var update) -> Fields.level(update);
            case Effect.Assign(BulkList<?> _), Effect.Clear _, Effect.ClearWithLives _ -> 0;
            case Effect.Assign(var all) -> all.stream().mapToInt(Fields::level).max().orElse(0);
            case Effect.Remove(var resets) ->
                    resets.stream().mapToInt(Fields::level).max().orElse(0);
        };
    }

    @Override
    public int stateLevel(RecursiveResetMap state) {
        return state.fields().level();
    }

    @Override
    public void writeEffect(Effect effect, CausalWriter out) {
        switch (effect) {
            case Effect.Update(var update) -> {
                out.writeByte(UPDATE);
                Field.writeEffect(update, out);
            }
            case Effect.Assign(BulkList<?> all) -> {
                out.writeByte(ASSIGN_BULK);
                all.bulk().write(out);
            }
            case Effect.Assign(var all) -> write(ASSIGN, all, out);
            case Effect.Remove(var resets) -> write(REMOVE, resets, out);
            case Effect.Clear(var resets) -> write(CLEAR, resets, out);
            case Effect.ClearWithLives(var resets) -> write(CLEAR_WITH_LIVES, resets, out);
        }
    }

    private static void write(int kind, List<Field.Effect<?, ?, ?>> effects, CausalWriter out) {
        out.writeByte(kind);
        out.writeVarint(effects.size());
        for (var effect : effects) {
            Field.writeEffect(effect, out);
        }
    }

    @Override
    public Effect readEffect(CausalReader in) {
        var kind = Codes.readKind(in, ASSIGN_BULK);
        if (kind == ASSIGN_BULK) {
            return FieldAssignments.readBulk(in);
        }
        if (kind == ASSIGN) {
            return new Effect.Assign(
                    in.readAscending("fields", FieldAssignments::read, Field.Effect::field));
        }
        if (kind == UPDATE) {
            return new Effect.Update(Field.readEffect(in));
        }
        if (kind == REMOVE) {
            return new Effect.Remove(
                    in.readAscending("fields", Field::readEffect, Field.Effect::field));
        }
        return kind == CLEAR
                ? new Effect.Clear(readResets(in))
                : new Effect.ClearWithLives(readResets(in));
    }

    /// A list with a winning deletion is never lazy: see [FieldResets#clear].
    private static List<Field.Effect<?, ?, ?>> readResets(CausalReader in) {
        var deletes = new boolean[1];
        List<Field.Effect<?, ?, ?>> resets =
                in.readLazily(
                        "fields",
                        Field::readEffect,
                        Field.Effect::field,
                        reset -> {
                            deletes[0] |= reset.field().type() == Deletions.TYPE;
                            if (!FieldResets.isHideable(reset.field())) {
                                in.checkCount(1);
                            }
                        });
        if (!deletes[0]) {
            return resets;
        }
        in.checkCount(resets.size());
        return List.copyOf(resets);
    }

    @Override
    public void writeState(RecursiveResetMap state, CausalWriter out) {
        state.fields().write(out);
    }

    @Override
    public boolean writeStable(
            RecursiveResetMap state,
            VectorClock stable,
            Set<ReplicaId> origins,
            VectorClock known,
            TotalsFold fold,
            CausalWriter out) {
        return state.fields()
                .objects()
                .writer()
                .write(
                        object -> fold.isEmpty() ? object : object.foldTotals(fold),
                        object -> {
                            Crdt<?, ?, ?> rest = object.stabilizeInSteps(stable);
                            return rest.awaitsStability().anyMatch(known::contains)
                                    ? rest.withoutUndone(origins, known)
                                    : rest;
                        },
                        out);
    }

    @Override
    public void writeImage(RecursiveResetMap state, ImageWriter image) {
        state.fields().writeImage(image);
    }

    @Override
    public RecursiveResetMap readImage(ImageReader image) {
        return new RecursiveResetMap(Fields.readImage(image));
    }

    @Override
    public RecursiveResetMap readState(CausalReader in) {
        return new RecursiveResetMap(Fields.read(in, Fields::isRemovable));
    }

    @Override
    public int longestKept(RecursiveResetMap state) {
        return state.fields().longestKept();
    }

    @Override
    public void writeKept(RecursiveResetMap state, CausalWriter out) {
        state.fields().writeKept(out);
    }

    @Override
    public RecursiveResetMap readKept(CausalReader in) {
        return new RecursiveResetMap(Fields.readKept(in));
    }
}
