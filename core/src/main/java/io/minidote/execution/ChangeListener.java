package io.minidote.execution;

import io.minidote.crdt.Key;

/// Receives the object of each effect that is applied.
public interface ChangeListener {

    ChangeListener NONE = (_, _) -> {};

    /// @param isAlike whether the effect certainly leaves the value as clients saw it
    void add(Key<?, ?, ?> object, boolean isAlike);
}
