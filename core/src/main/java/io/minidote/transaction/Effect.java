package io.minidote.transaction;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import java.util.List;

/// The change of one object by a transaction, at every replica.
///
/// @param offset its place in the transaction, from 0: its dot is the transaction's first plus this
public record Effect<S extends Crdt<S, O, E>, O, E>(int offset, Key<S, O, E> key, E effect) {

    /// The lowest format level that has it.
    public int level() {
        return key.type().effectLevel(effect);
    }

    Effect<S, O, E> movedBy(int places) {
        return new Effect<>(offset + places, key, effect);
    }

    /// The number of elements that it changes one by one.
    public int changedElements() {
        return key.type().changedElements(effect);
    }

    /// Whether it only removes content.
    public boolean removes() {
        return key.type().removes(effect);
    }

    /// Whether it marks the key, or a field of its map, as new.
    public boolean beginsValue() {
        return effect instanceof Expiry.Operation.Begin
                || effect instanceof RecursiveResetMap.Effect.Update(var inField)
                        && inField.effect() instanceof Expiry.Operation.Begin;
    }

    /// Whether it only describes other effects of its transaction, for concurrent updates.
    public boolean isRemark() {
        return key.type() == Replacements.TYPE
                || effect instanceof StringValue.Effect.Amend
                || beginsValue();
    }

    /// How many dots a transaction takes: at least one, also without effects.
    public static int dots(List<Effect<?, ?, ?>> effects) {
        return effects.isEmpty() ? 1 : effects.getLast().offset() + 1;
    }
}
