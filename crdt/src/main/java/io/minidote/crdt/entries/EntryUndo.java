package io.minidote.crdt.entries;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The entries of a collection that effects change independently of each other: its fields or
/// members. A `Draft` undoes an effect by restoring its entry alone.
///
/// @param <P> the name of an entry
public interface EntryUndo<S, O, E, P> {

    /// The entries whose effects an operation may undo; null for all effects.
    @Nullable List<P> undoneBy(O operation);

    /// The entries that an effect may change; null for all.
    @Nullable List<P> changedBy(E effect);

    /// Whether an operation on some entries can undo the effect. It then changes a single entry.
    boolean isUndoable(E effect);

    /// A function that gives another state the entry as it is in this one.
    UnaryOperator<S> save(S state, P entry);
}
