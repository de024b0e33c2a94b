package io.minidote.crdt;

import io.minidote.base.LazyList;
import io.minidote.base.Quota;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.HidingReset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Resets objects of [Fields], and drops what the resets leave once they are stable.
///
/// @param dropsLives whether [#clear] resets times to live without their names
record FieldResets(Fields base, boolean dropsLives) {

    FieldResets(Fields base) {
        this(base, false);
    }

    /// Whether the reset of many such fields hides their traces.
    static boolean isHideable(Field<?, ?, ?> field) {
        return field.type() == StringValue.TYPE || field.type() == ResettableCounter.TYPE;
    }

    List<Field.Effect<?, ?, ?>> prepareResets(Collection<Field<?, ?, ?>> fields, ReplicaId self) {
        var resets = new ArrayList<Field.Effect<?, ?, ?>>();
        for (var field : fields) {
            var reset =
                    base.objects().plainDot(field) == null
                            ? prepareReset(field, base.objects().get(field), self)
                            : resetOfPlain(field);
            if (reset != null) {
                resets.add(reset);
            }
        }
        return resets;
    }

    /// A plain string has no increments to name, so its bytes are not read.
    private Field.@Nullable Effect<?, ?, ?> resetOfPlain(Field<?, ?, ?> field) {
        return base.isHidden(field)
                ? null
                : new Field.Effect<>(
                        new Field<>(field.key(), StringValue.TYPE),
                        new StringValue.Effect.Reset(List.of()));
    }

    /// The effect that undoes all updates of a field that this replica has seen, if it has any.
    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private <S extends Crdt<S, O, E>, O, E> Field.@Nullable Effect<?, ?, ?> prepareReset(
            Field<S, O, E> field, Crdt<?, ?, ?> object, ReplicaId self) {
        var reset = field.type().reset();
        return reset.isPresent()
                        && !base.isHidden(field)
                        && ((S) object).prepare(reset.get(), self)
                                instanceof Prepared.Effect<E>(var effect)
                ? new Field.Effect<>(field, effect)
                : null;
    }

    /// The resets of the fields that [#clear] would not empty without one, in ascending order.
    List<Field.Effect<?, ?, ?>> prepareClear(
            ReplicaId self, UnaryOperator<Field.Effect<?, ?, ?>> adapt) {
        if (dropsLives && base.objects().resets().countNamed() == base.dues().dues().size()) {
            return List.of();
        }
        return base.objects()
                .resets()
                .<Field.Effect<?, ?, ?>>name((field, object) -> {
                    var reset =
                            dropsLives && field.type() == Expiry.TYPE
                                    ? null
                                    : prepareReset(field, object, self);
                    return reset == null ? null : adapt.apply(reset);
                });
    }

    /// Applies the resets of some fields.
    Fields remove(List<Field.Effect<?, ?, ?>> resets, Stamp stamp) {
        var rest = base.apply(resets, stamp);
        if (rest.shown() == 0) {
            var entries = rest.objects().resets();
            entries.noteSurvivors(entries.besideInert() != null);
        }
        return rest;
    }

    /// Applies resets, and removes from all strings the assignments and edits that their stamp has
    /// seen. Only the remaining objects are written.
    Fields clear(List<Field.Effect<?, ?, ?>> resets, Stamp stamp) {
        var reached = base.objects().resets().reachedBy(stamp, resets);
        var rest =
                reached == null
                        ? clearAll(resets, stamp)
                        : base.apply(resets, stamp)
                                .change(reached, (_, object) -> withoutSeen(object, stamp));
        rest.objects().resets().noteSurvivors(reached != null);
        return rest;
    }

    private Fields clearAll(List<Field.Effect<?, ?, ?>> resets, Stamp stamp) {
        if (!(resets instanceof LazyList<?>)
                && resets.stream().anyMatch(reset -> reset.field().type() == Deletions.TYPE)) {
            return new FieldResets(base.apply(resets, stamp), dropsLives)
                    .clearAll(List.of(), stamp);
        }
        if (base.objects().resets().hides(resets)) {
            var result =
                    new HidingReset<>(
                                    base.objects(),
                                    stamp,
                                    new Rule(this, stamp),
                                    Fields.NONE,
                                    FieldEditor::change)
                            .apply(resets);
            return result.rest().with(result.hidden());
        }
        if (base.objects().isSparse()) {
            var rest = base.apply(resets, stamp);
            return rest.change(rest.living(), (_, object) -> withoutSeen(object, stamp));
        }
        if (base.objects()
                .resets()
                .keepsMany(stamp, resets.size() + (dropsLives ? base.dues().dues().size() : 0L))) {
            var rest = base.apply(resets, stamp);
            return rest.objects()
                    .resets()
                    .changeAll(
                            (_, object) -> withoutSeen(object, stamp), rest, FieldEditor::change);
        }
        var applying =
                resets.stream().filter(reset -> !base.isDeleted(reset.field(), stamp)).toList();
        var others = new ArrayDeque<>(leftBeside(applying, stamp));
        // The named fields may be millions, so only one of them is decoded at a time.
        var editor = new FieldEditor(Fields.NONE);
        for (var reset : applying) {
            while (!others.isEmpty() && others.element().getKey().compareTo(reset.field()) < 0) {
                add(others.remove(), editor);
            }
            var object = withoutSeen(applied(reset, base.find(reset.field()), stamp), stamp);
            if (!FieldForm.ANY.isNothing(reset.field(), object)) {
                add(Map.entry(reset.field(), object), editor);
            }
        }
        others.forEach(each -> add(each, editor));
        return editor.build();
    }

    private record Rule(FieldResets resets, Stamp stamp)
            implements HidingReset.Rule<Field<?, ?, ?>, Crdt<?, ?, ?>, Field.Effect<?, ?, ?>> {
        @Override
        public Field<?, ?, ?> key(Field.Effect<?, ?, ?> named) {
            return named.field();
        }

        @Override
        public Crdt<?, ?, ?> reset(Crdt<?, ?, ?> object, Field.@Nullable Effect<?, ?, ?> named) {
            return resets.withoutSeen(
                    named == null || resets.base.isDeleted(named.field(), stamp)
                            ? object
                            : applied(named, object, stamp),
                    stamp);
        }

        @Override
        public boolean isUsual(Crdt<?, ?, ?> object, Field.Effect<?, ?, ?> named) {
            if (object instanceof ResettableCounter(var totals)) {
                return named.effect() instanceof ResettableCounter.Effect.Reset(var seen)
                        && totals.areUndoneBy(seen, stamp);
            }
            return object instanceof StringValue string
                    && named.effect() instanceof StringValue.Effect.Reset(var seen)
                    && string.edits().equals(Edits.NONE)
                    && string.adjusted().isUndoneBy(seen, stamp)
                    && !resets.base.isDeleted(named.field(), stamp);
        }

        @Override
        public UnaryOperator<Crdt<?, ?, ?>> guess() {
            return guessing(stamp);
        }
    }

    private static UnaryOperator<Crdt<?, ?, ?>> guessing(Stamp stamp) {
        return object ->
                switch (object) {
                    case StringValue string ->
                            string.apply(
                                    new StringValue.Effect.Reset(
                                            string.adjusted().totals().seenBy(stamp)),
                                    stamp);
                    case ResettableCounter(var totals) ->
                            new ResettableCounter(totals.without(totals.seenBy(stamp), stamp));
                    default -> object;
                };
    }

    /// The remains of the fields that have no reset, in ascending order.
    private List<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>> leftBeside(
            List<Field.Effect<?, ?, ?>> resets, Stamp stamp) {
        var named = resets.stream().<Field<?, ?, ?>>map(Field.Effect::field).toList();
        var left = new ArrayList<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>>();
        base.objects()
                .resets()
                .forEachLeftBy(
                        stamp,
                        (field, object) -> {
                            var rest = withoutSeen(object, stamp);
                            if (!FieldForm.ANY.isNothing(field, rest)
                                    && Collections.binarySearch(named, field) < 0) {
                                left.add(Map.entry(field, rest));
                            }
                        });
        left.sort(Map.Entry.comparingByKey());
        return left;
    }

    private static void add(Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>> object, FieldEditor editor) {
        editor.put(object.getKey(), object.getKey().type().empty(), object.getValue());
    }

    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private static <S extends Crdt<S, O, E>, O, E> Crdt<?, ?, ?> applied(
            Field.Effect<S, O, E> effect, Crdt<?, ?, ?> object, Stamp stamp) {
        return ((S) object).apply(effect.effect(), stamp);
    }

    private Crdt<?, ?, ?> withoutSeen(Crdt<?, ?, ?> object, Stamp stamp) {
        if (dropsLives && object instanceof Expiry expiry) {
            return expiry.apply(new Expiry.Operation.Reset(), stamp);
        }
        return object instanceof StringValue string
                ? string.apply(new StringValue.Effect.Reset(List.of()), stamp)
                : object;
    }

    /// See [Crdt#stabilize].
    Fields stabilize(VectorClock stable, Quota quota) {
        if (base.objects().size() > quota.left() || !base.objects().isMostlyDue(stable)) {
            var due = new LinkedHashSet<>(base.objects().awaiting(stable, quota));
            return base.with(base.objects().hidden().sweep(stable, quota, due))
                    .change(due, (_, object) -> object.stabilize(stable, quota));
        }
        var left = new ArrayList<EntryMap.Merged<Field<?, ?, ?>, Crdt<?, ?, ?>>>();
        quota.spend(base.objects().size());
        base.objects()
                .forEach((field, object) -> {
                    Crdt<?, ?, ?> rest = object.stabilize(stable, quota);
                    if (!FieldForm.ANY.isNothing(field, rest)) {
                        left.add(new EntryMap.Merged<>(field, field.type().empty(), rest));
                    }
                });
        return FieldEditor.change(Fields.NONE, left);
    }
}
