package io.minidote.crdt;

import io.minidote.clock.CausalWriter;

/// A change of a [packed][DataType#isPacked] state that copies its bytes around a new part.
public sealed interface Splice permits EntrySplice, PushSplice {

    DataType<?, ?, ?> type();

    /// Writes the state after the change, which is packed, too.
    ///
    /// @param out has the same numbers for replicas as the state before
    void write(Stamp stamp, CausalWriter out);
}
