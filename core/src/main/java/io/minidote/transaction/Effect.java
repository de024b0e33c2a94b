package io.minidote.transaction;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;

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

    /// Whether it only removes content.
    public boolean removes() {
        return key.type().removes(effect);
    }
}
