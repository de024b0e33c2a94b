package io.minidote.cli.importing;

import io.minidote.doors.redis.rdb.Item;

/// Takes the items of an import.
public abstract sealed class Destination permits Loader, DryRun {

    final Capacity capacity;
    final Progress progress;

    Destination(Capacity capacity, Progress progress) {
        this.capacity = capacity;
        this.progress = progress;
    }

    /// Begins an import, or resumes one of the same source. Returns the position to read from.
    ///
    /// @param hasCommands whether commands follow the keys
    abstract Position begin(Position start, boolean hasCommands);

    /// @param before the position from which the item, with all of its key, is read again
    abstract void add(Item item, Position before);

    /// Ends the import, and prints its result. Returns whether nothing is missing.
    abstract boolean finish(Position end);
}
