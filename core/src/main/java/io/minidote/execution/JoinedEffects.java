package io.minidote.execution;

import io.minidote.crdt.Sequence;
import io.minidote.crdt.dots.Stamp;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// Consecutive effects of a transaction on one sequence, which it applies together.
final class JoinedEffects {

    /// Fewer effects gain nothing by it.
    private static final int FEWEST = 3;

    private JoinedEffects() {}

    /// The number of effects from an index on that are applied together; 0 if there are none.
    ///
    /// @param slot the objects at the key of that effect
    static int count(Slot slot, List<Effect<?, ?, ?>> effects, int from) {
        var key = effects.get(from).key();
        if (key.type() != Sequence.TYPE || slot.hasDeletions()) {
            return 0;
        }
        var end = from + 1;
        while (end < effects.size() && effects.get(end).key().equals(key)) {
            end++;
        }
        return end - from < FEWEST ? 0 : end - from;
    }

    static Slot apply(
            Slot slot,
            List<Effect<?, ?, ?>> effects,
            IntFunction<Stamp> stamps,
            ChangeListener changed) {
        var own = new ArrayList<Sequence.Effect>(effects.size());
        var ownStamps = new ArrayList<Stamp>(effects.size());
        for (var effect : effects) {
            changed.add(effect.key(), false);
            own.add((Sequence.Effect) effect.effect());
            ownStamps.add(stamps.apply(effect.offset()));
        }
        return slot.with(Sequence.TYPE, slot.get(Sequence.TYPE).applyAll(own, ownStamps));
    }
}
