package io.minidote.crdt;

import io.minidote.crdt.RecursiveResetMap.Effect;
import io.minidote.crdt.dots.Original;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rules of [Crdt#again] for maps. The object in each field is judged by its own type.
final class FieldReissue {

    private final Fields fields;
    private final Original original;

    /// The reason why the change of a field can't be reissued.
    private @Nullable String refusal;

    FieldReissue(Fields fields, Original original) {
        this.fields = fields;
        this.original = original;
    }

    Prepared<Field.Effect<?, ?, ?>> of(Field.Effect<?, ?, ?> effect) {
        return each(List.of(effect), List::getFirst);
    }

    Prepared<Effect> of(Effect effect) {
        return switch (effect) {
            case Effect.Update(var update) ->
                    each(List.of(update), all -> new Effect.Update(all.getFirst()));
            case Effect.Assign(var all) -> each(byField(all), Effect.Assign::new);
            case Effect.Remove(var all) -> each(all, Effect.Remove::new);
            case Effect.Clear(var named) -> clear(named, false);
            case Effect.ClearWithLives(var named) -> clear(named, true);
        };
    }

    /// The assignments of a bulk effect are in another order.
    private static List<Field.Effect<?, ?, ?>> byField(List<Field.Effect<?, ?, ?>> effects) {
        var sorted = new ArrayList<>(effects);
        sorted.sort((one, other) -> one.field().compareTo(other.field()));
        return sorted;
    }

    private <E> Prepared<E> each(
            List<Field.Effect<?, ?, ?>> effects, Function<List<Field.Effect<?, ?, ?>>, E> join) {
        var reissued = new ArrayList<Field.Effect<?, ?, ?>>();
        for (var effect : effects) {
            var again = again(effect);
            if (again != null) {
                reissued.add(again);
            }
        }
        if (refusal != null) {
            return Prepared.refused(refusal);
        }
        return reissued.isEmpty() ? Prepared.nothing() : Prepared.as(join.apply(reissued));
    }

    /// The original resets strings, and perhaps times to live, without their names. The reissued
    /// effect can do so only if none of them has to stay.
    private Prepared<Effect> clear(List<Field.Effect<?, ?, ?>> named, boolean withLives) {
        var resets = new TreeMap<Field<?, ?, ?>, Field.Effect<?, ?, ?>>();
        for (var field : fields.living()) {
            var reset = unnamedReset(field, withLives);
            if (reset != null && (field.type() == Expiry.TYPE || fields.get(field).exists())) {
                resets.put(field, reset);
            }
        }
        var unnamed = List.copyOf(resets.keySet());
        named.forEach(reset -> resets.put(reset.field(), reset));
        return each(
                List.copyOf(resets.values()),
                all -> {
                    var left = new TreeMap<Field<?, ?, ?>, Field.Effect<?, ?, ?>>();
                    all.forEach(reset -> left.put(reset.field(), reset));
                    if (!unnamed.stream().allMatch(left::containsKey)) {
                        return new Effect.Remove(all);
                    }
                    all.removeIf(reset -> reset.equals(unnamedReset(reset.field(), withLives)));
                    return withLives ? new Effect.ClearWithLives(all) : new Effect.Clear(all);
                });
    }

    private static Field.@Nullable Effect<?, ?, ?> unnamedReset(
            Field<?, ?, ?> field, boolean withLives) {
        if (field.type() == StringValue.TYPE) {
            return new Field.Effect<>(
                    new Field<>(field.key(), StringValue.TYPE),
                    new StringValue.Effect.Reset(List.of()));
        }
        return withLives && field.type() == Expiry.TYPE
                ? new Field.Effect<>(
                        new Field<>(field.key(), Expiry.TYPE), new Expiry.Operation.Reset())
                : null;
    }

    /// Null if the change of the field is skipped or refused.
    @SuppressWarnings("unchecked") // the effects of an expiry are its operations
    private <S extends Crdt<S, O, E>, O, E> Field.@Nullable Effect<?, ?, ?> again(
            Field.Effect<S, O, E> effect) {
        var field = effect.field();
        var inField = original.in(field.key());
        if ((field.type() == StringValue.TYPE || field.type() == Expiry.TYPE)
                && !fields.deletions(field.key()).allSeen(original.past()::follows)) {
            inField.note(Deletions.WINS);
            return null;
        }
        Prepared<E> again;
        if (fields.get(field) instanceof Expiry expiry) {
            var life = (Expiry.Operation) effect.effect();
            var string = fields.string(field.key());
            if (!string.exists() && !Expiry.TYPE.removes(life)) {
                inField.note(Expiry.NO_CONTENT);
            }
            again = (Prepared<E>) expiry.again(life, string, inField);
        } else {
            again = fields.get(field).again(effect.effect(), inField);
        }
        if (again instanceof Prepared.Refused<E>(var why)) {
            refusal = field + ": " + why;
        }
        return again instanceof Prepared.Effect<E>(var reissued)
                ? new Field.Effect<>(field, reissued)
                : null;
    }
}
