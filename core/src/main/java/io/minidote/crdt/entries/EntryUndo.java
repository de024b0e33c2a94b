package io.minidote.crdt.entries;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The parts of a collection that effects change independently of each other: its fields or
/// members. A `Draft` undoes an effect by restoring its part alone.
///
/// @param <P> the name of a part
public interface EntryUndo<S, O, E, P> {

    /// The parts whose effects an operation may undo; null for all effects.
    @Nullable List<P> undoneBy(O operation);

    /// The parts that an effect may change; null for all.
    @Nullable List<P> changedBy(E effect);

    /// Whether an operation on some parts can undo the effect. It then changes a single part.
    boolean isUndoable(E effect);

    /// A function that gives another state the part as it is in this one.
    UnaryOperator<S> save(S state, P part);
}
