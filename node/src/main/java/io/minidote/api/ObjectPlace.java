package io.minidote.api;

import java.util.function.Predicate;

/// The place of an object: at a key of a database, or in a field of a map.
///
/// @param <S> what it is
/// @param <O> what can be done to it
interface ObjectPlace<S, O> {

    S read();

    void update(O operation);

    /// Checks the condition and updates in one step.
    ///
    /// @return whether the condition held
    boolean updateIf(Predicate<S> condition, O operation);
}
