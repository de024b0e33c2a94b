package io.minidote.execution;

import io.minidote.broadcast.Tagged;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.HashSet;
import java.util.List;

/// Finds the objects that a transaction leaves as they are, before it is applied. Watches need not
/// be told of them.
public final class UnchangedObjects {

    private UnchangedObjects() {}

    /// The objects whose value a transaction will certainly not change. Only cheap checks are made,
    /// so there may be more.
    public static List<Key<?, ?, ?>> of(WorkingState state, Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        if (effects.size() == 1) {
            var only = effects.getFirst();
            return leavesAsItIs(state, only) ? List.of(only.key()) : List.of();
        }
        if (!anyLeavesAsItIs(state, effects)) {
            return List.of(); // nearly always
        }
        var others = new HashSet<Key<?, ?, ?>>(); // never iterated
        effects.stream()
                .filter(effect -> !leavesAsItIs(state, effect))
                .forEach(effect -> others.add(effect.key()));
        return effects.stream()
                .<Key<?, ?, ?>>map(Effect::key)
                .filter(key ->
                        !others.contains(key) && !others.contains(Location.of(key).deletions()))
                .distinct()
                .toList();
    }

    private static boolean anyLeavesAsItIs(WorkingState state, List<Effect<?, ?, ?>> effects) {
        for (var effect : effects) {
            if (leavesAsItIs(state, effect)) {
                return true;
            }
        }
        return false;
    }

    /// Whether an effect will certainly not change the value of its object.
    public static <S extends Crdt<S, O, E>, O, E> boolean leavesAsItIs(
            WorkingState state, Effect<S, O, E> effect) {
        // Strings are most frequent, and need not pay for the function.
        return effect.key().type() != StringValue.TYPE
                && effect.key().type().leavesAsItIs(() -> state.get(effect.key()), effect.effect());
    }
}
