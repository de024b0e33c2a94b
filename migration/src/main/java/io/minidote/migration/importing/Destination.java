package io.minidote.migration.importing;

import io.minidote.doors.redis.rdb.Item;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.Progress;

/// Takes the items of one source.
abstract class Destination {

    final Router router;

    final Capacity capacity;
    final Progress progress;

    Destination(Router router, Progress progress) {
        this.router = router;
        capacity = router.least();
        this.progress = progress;
    }

    /// Begins an import, or resumes one of the same source. Returns the position to read from.
    ///
    /// @param hasCommands whether commands follow the keys
    abstract Position begin(Position start, boolean hasCommands);

    /// @param before the position from which the item, with all of its key, is read again
    abstract void add(Item item, Position before);

    /// Sends the waiting items, and waits until all are on disk.
    abstract void commit(Position reached);
}
