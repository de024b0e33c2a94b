package io.minidote.runtime;

import io.minidote.memory.GuestGuard;
import io.minidote.storage.Retention;
import java.util.Optional;

/// Rules for a log and snapshots that lie in the heap. Only a snapshot frees overwritten values
/// there, so one is due when the files are much larger than the data.
///
/// For the thread that takes a turn.
final class HeapFiles {

    /// The files may always exceed the data by this much.
    private static final long SLACK = Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 64);

    private final Optional<GuestGuard> guest;
    private long weight;
    private long refusedFiles = -1;

    HeapFiles(Optional<GuestGuard> guest) {
        this.guest = guest;
    }

    /// An absent member copies all data, unless a small part of the heap holds its updates.
    static Retention retention(Retention wanted) {
        return new Retention(
                Math.min(wanted.bytes(), Runtime.getRuntime().maxMemory() / 16),
                wanted.time(),
                wanted.historyBytes(),
                wanted.historyTime());
    }

    /// Less data may have room for the snapshot that was refused.
    void noteWeight(long bytes) {
        if (bytes < weight) {
            refusedFiles = -1;
        }
        weight = bytes;
    }

    /// Whether a snapshot should begin. If the heap has no room for a necessary one, only removals
    /// are accepted.
    ///
    /// @param isDue whether one is due for another reason
    /// @param mayTry false for a while after a snapshot that has lacked room
    /// @param snapshot the bytes of the newest snapshot
    /// @param log the bytes of the log behind it
    boolean admits(boolean isDue, boolean mayTry, long snapshot, long log) {
        var isNeeded = log > 0 && (snapshot + log > weight + excess() || isFull() && log > SLACK);
        var begins = (isDue || isNeeded && mayTry) && hasRoom(snapshot + log);
        if (guest.isPresent()) {
            guest.get().reportLogFull(isNeeded && !begins && isFull());
        }
        return begins;
    }

    /// A question without room costs collections, so an idle node does not repeat it.
    private boolean hasRoom(long files) {
        if (guest.isEmpty()
                || files != refusedFiles && guest.get().hasRoom(Math.min(weight, files))) {
            return true;
        }
        refusedFiles = files;
        return false;
    }

    /// Whether the writer must wait for the snapshot in progress, behind which the log has grown.
    boolean isOutrun(long log) {
        return log > excess();
    }

    private long excess() {
        return SLACK + (guest.isPresent() && guest.get().isTight() ? weight / 4 : weight);
    }

    private boolean isFull() {
        return guest.isPresent() && guest.get().isFull();
    }
}
