package io.minidote.watch;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.execution.ReturnedKeys;
import io.minidote.transaction.Announcement;
import java.util.List;

/// A change that is reported to watches.
sealed interface WatchStep {

    /// A transaction, with the objects it changed.
    ///
    /// @param before the counter of its origin's event before it
    record Delivered(Dot last, long before, ChangedObjects objects) implements WatchStep {}

    /// The messages published by the transaction that ends with this dot.
    record Announced(Dot last, List<Announcement> announced) implements WatchStep {}

    /// Expired content has returned.
    record Returned(ReturnedKeys.Setback setback) implements WatchStep {}

    /// A state was merged; `clock` is the clock after that.
    record Merged(VectorClock clock) implements WatchStep {}
}
