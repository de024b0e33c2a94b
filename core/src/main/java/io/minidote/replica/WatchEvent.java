package io.minidote.replica;

import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import java.util.List;

/// A report to a watch, in causal order.
public sealed interface WatchEvent {

    /// From here another watch goes on, at this replica or another: nothing that was told is told
    /// again, and nothing else is left out. A read that covers it sees what has been told.
    VectorClock clock();

    /// One transaction has changed these objects, among others perhaps.
    ///
    /// @param objects each once, in the order of the transaction; never empty
    record Happened(VectorClock clock, List<Key<?, ?, ?>> objects) implements WatchEvent {
        public Happened {
            objects = List.copyOf(objects);
        }
    }

    /// The events up to `clock` can't be reported one by one: a state was merged, or they are too
    /// old. A gap also follows the correction of a wrong clock that has hidden a watched key. Read
    /// everything again, at this clock.
    record Gap(VectorClock clock) implements WatchEvent {}
}
