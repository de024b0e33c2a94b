package io.minidote.crdt.entries;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import org.jspecify.annotations.Nullable;

/// A summary of the [EntryForm#dots] of an [EntryMap].
///
/// @param dots covers those of all entries
/// @param named the number of entries that a reset must name
/// @param index null unless the map is large
record EntryBound(VectorClock dots, int named, @Nullable ResetIndex index) {
    static final EntryBound NONE = new EntryBound(VectorClock.EMPTY, 0, null);

    /// The summary after the change of an entry.
    ///
    /// @param more its dots now
    /// @param size of the map
    EntryBound with(long place, boolean wasNamed, @Nullable DotSet more, int size) {
        if (more == null) {
            return wasNamed
                    ? this
                    : new EntryBound(
                            dots, named + 1, index == null ? null : index.withNamed(place, size));
        }
        if (!wasNamed && index == null && more instanceof Dot only && dots.contains(only)) {
            return this; // as for most entries of a saved state
        }
        var changed = wasNamed && index != null ? index.withoutNamed(place, named - 1) : index;
        var clock = dots;
        for (var dot : more.list()) {
            clock = clock.with(dot);
        }
        return new EntryBound(
                clock,
                wasNamed ? named - 1 : named,
                changed == null || more.isEmpty()
                        ? changed
                        : changed.withChange(place, dots, size));
    }
}
