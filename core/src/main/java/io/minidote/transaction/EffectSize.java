package io.minidote.transaction;

import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;

/// The number of elements that an effect changes one by one, as a measure of its work. A run of a
/// list counts once.
public final class EffectSize {

    private EffectSize() {}

    public static int of(Object effect) {
        return switch (effect) {
            case StringValue.Effect _, Expiry.Operation _ -> 1; // the most frequent ones
            case Field.Effect<?, ?, ?> inner -> of(inner.effect());
            case RecursiveResetMap.Effect.Update it -> of(it.effect());
            case RecursiveResetMap.Effect.Assign it -> it.assignments().size();
            case RecursiveResetMap.Effect.Remove it -> it.resets().size();
            case RecursiveResetMap.Effect.Clear it -> 1 + it.resets().size();
            case RecursiveResetMap.Effect.ClearWithLives it -> 1 + it.resets().size();
            case ScoredSet.Effect.Add it -> it.members().size();
            case ScoredSet.Effect.AddIf it -> it.members().size();
            case ScoredSet.Effect.Remove it -> it.members().size();
            case ScoredSet.Effect.Reset it -> 1 + it.increased().size();
            case ScoredSet.Effect.Retain it -> it.members().size() + it.increased().size();
            case AddWinsSet.Operation.Add it -> it.elements().size();
            case AddWinsSet.Operation.Remove it -> it.elements().size();
            case RemoveWinsSet.Operation.Add it -> it.elements().size();
            case RemoveWinsSet.Operation.Remove it -> it.elements().size();
            case TwoPhaseSet.Operation.Add it -> it.elements().size();
            case TwoPhaseSet.Operation.Remove it -> it.elements().size();
            case GrowOnlySet.Operation.Add it -> it.elements().size();
            case Sequence.Effect.Delete it -> it.names().size();
            case HyperLogLog.Effect.Add it -> 1 + (int) (it.registers().weight() >> 7);
            default -> 1;
        };
    }
}
