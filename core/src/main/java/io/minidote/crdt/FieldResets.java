package io.minidote.crdt;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Resets objects of [Fields], and drops what the resets leave once they are stable.
record FieldResets(Fields base) {

    List<Field.Effect<?, ?, ?>> prepareResets(Collection<Field<?, ?, ?>> fields, ReplicaId self) {
        var resets = new ArrayList<Field.Effect<?, ?, ?>>();
        for (var field : fields) {
            addReset(field, base.objects().get(field), self, resets);
        }
        return resets;
    }

    /// Adds the effect that undoes all updates of a field that this replica has seen, if it has
    /// any.
    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private <S extends Crdt<S, O, E>, O, E> void addReset(
            Field<S, O, E> field,
            Crdt<?, ?, ?> object,
            ReplicaId self,
            List<Field.Effect<?, ?, ?>> resets) {
        var reset = field.type().reset();
        if (reset.isPresent()
                && !base.isHidden(field)
                && ((S) object).prepare(reset.get(), self)
                        instanceof Prepared.Effect<E>(var effect)) {
            resets.add(new Field.Effect<>(field, effect));
        }
    }

    /// The resets of the fields that [#clear] would not empty without one, in ascending order.
    List<Field.Effect<?, ?, ?>> prepareClear(ReplicaId self) {
        var resets = new ArrayList<Field.Effect<?, ?, ?>>();
        base.objects().forEachNamed((field, object) -> addReset(field, object, self, resets));
        resets.sort(Comparator.comparing(Field.Effect::field));
        return resets;
    }

    /// Applies resets, and removes from all strings the assignments and edits that their stamp has
    /// seen. Only the remaining objects are written.
    Fields clear(List<Field.Effect<?, ?, ?>> resets, Stamp stamp) {
        if (resets.stream().anyMatch(reset -> reset.field().type() == Deletions.TYPE)) {
            return new FieldResets(base.apply(resets, stamp)).clear(List.of(), stamp);
        }
        if (base.objects().isSparse()) {
            var rest = base.apply(resets, stamp);
            return rest.change(rest.living(), (_, object) -> withoutSeen(object, stamp));
        }
        var others = new LinkedHashMap<Field<?, ?, ?>, Crdt<?, ?, ?>>();
        base.objects()
                .forEachLeftBy(
                        stamp,
                        (field, object) -> {
                            if (FieldForm.ANY.dots(object) == null
                                    || !FieldForm.ANY.isNothing(
                                            field, withoutSeen(object, stamp))) {
                                others.put(field, object);
                            }
                        });
        var left = new ArrayList<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>>();
        for (var reset : resets) {
            if (!base.isDeleted(reset.field(), stamp)) {
                var object = applied(reset, others.remove(reset.field()), stamp);
                keep(reset.field(), withoutSeen(object, stamp), left);
            }
        }
        others.forEach((field, object) -> keep(field, withoutSeen(object, stamp), left));
        return of(left);
    }

    private static void keep(
            Field<?, ?, ?> field,
            Crdt<?, ?, ?> object,
            List<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>> left) {
        if (!FieldForm.ANY.isNothing(field, object)) {
            left.add(Map.entry(field, object));
        }
    }

    /// @param all in any order; it is sorted
    private static Fields of(List<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>> all) {
        all.sort(Map.Entry.comparingByKey());
        var editor = new FieldEditor(Fields.NONE);
        all.forEach(
                each -> editor.put(each.getKey(), each.getKey().type().empty(), each.getValue()));
        return editor.build();
    }

    /// @param object that of the effect's field; null if it has not been read
    @SuppressWarnings("unchecked") // a field is stored with an object of its type
    private <S extends Crdt<S, O, E>, O, E> S applied(
            Field.Effect<S, O, E> effect, @Nullable Crdt<?, ?, ?> object, Stamp stamp) {
        return (object == null ? base.find(effect.field()) : (S) object)
                .apply(effect.effect(), stamp);
    }

    private static Crdt<?, ?, ?> withoutSeen(Crdt<?, ?, ?> object, Stamp stamp) {
        return object instanceof StringValue string
                ? string.apply(new StringValue.Effect.Reset(List.of()), stamp)
                : object;
    }

    /// See [Crdt#stabilize].
    Fields stabilize(VectorClock stable) {
        if (!base.objects().isMostlyDue(stable)) {
            return base.change(base.awaiting(stable), (_, object) -> object.stabilize(stable));
        }
        var left = new ArrayList<Map.Entry<Field<?, ?, ?>, Crdt<?, ?, ?>>>();
        base.objects().forEach((field, object) -> keep(field, object.stabilize(stable), left));
        return of(left);
    }
}
