package io.minidote.reissue;

import io.minidote.clock.Dot;
import io.minidote.state.View;
import io.minidote.storage.Disk;
import io.minidote.storage.PrunedKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists the updates that a forgotten replica pruned before another replica had them, and the keys
/// that lack them.
final class PrunedUpdates {

    /// An entry of the file ends after this many characters.
    private static final int ENTRY_LENGTH = 1 << 18;

    private final SkippedChangesFile notes;
    private final Dot first;
    private final List<String> keys = new ArrayList<>();
    private int length;

    /// @param first the first pruned update
    PrunedUpdates(SkippedChangesFile notes, Dot first) {
        this.notes = notes;
        this.first = first;
    }

    /// The line with the updates comes last, so a crash before it repeats the search.
    ///
    /// @param last the counter of the last pruned update
    /// @param snapshots those of the archive; a node in memory keeps none
    /// @param present the view after all later updates have been repeated
    void list(long last, Optional<Disk> snapshots, View present) throws IOException {
        var origin = first.replica();
        var words =
                "%s to %s:%d were pruned from its log, and nobody has them"
                        .formatted(first, origin, last);
        if (notes.hasEntry(words)) {
            return;
        }
        var clock = present.clock().cutTo(origin, first.counter() - 1);
        if (snapshots.isEmpty()
                || !PrunedKeys.find(snapshots.get(), present, clock, key -> add(key.toString()))) {
            notes.addEntry(
                    "No snapshot shows the keys of the pruned updates of " + origin, List.of());
        }
        flush();
        notes.addEntry(words, List.of());
    }

    private void add(String key) {
        keys.add("key " + key);
        length += key.length();
        if (length >= ENTRY_LENGTH) {
            try {
                flush();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    private void flush() throws IOException {
        if (!keys.isEmpty()) {
            notes.addEntry(
                    "These keys may lack pruned updates of %s. The archived snapshot has its values:"
                            .formatted(first.replica()),
                    keys);
            keys.clear();
            length = 0;
        }
    }
}
