package io.minidote.migration.backup;

import io.minidote.base.Latin1;
import io.minidote.client.SlotOwner;
import io.minidote.migration.load.UserList;
import io.minidote.shard.Slots;
import io.minidote.state.ExpiryHold;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;

/// Chooses the entries of a backup. Each shard has its own users, scripts and functions, and the
/// backup gets the first one of each name.
final class BackupSelection {

    /// The position of an unfinished import has no meaning after a restore.
    private static final String IMPORT = ExpiryHold.KEY.bucket().text();

    private record Saved(SlotOwner shard, int checksum) {}

    private final Map<BackupFile.Name, Saved> saved = new HashMap<>();
    private final PrintWriter err;

    BackupSelection(PrintWriter err) {
        this.err = err;
    }

    boolean takes(BackupFile.Entry entry, SlotOwner shard) {
        if (Slots.divide(Latin1.bytes(entry.bucket()))) {
            return true;
        }
        // Only the window of a rate limit has a slot here.
        var slot = entry.name().slot();
        if (slot != Slots.NONE) {
            return shard.owns(slot);
        }
        if (entry.bucket().equals(IMPORT)) {
            return false;
        }
        var checksum = comparable(entry).hashCode();
        var first = saved.computeIfAbsent(entry.name(), _ -> new Saved(shard, checksum));
        if (!entry.continues() && first.checksum() != checksum) {
            err.println(
                    "%s differs between shards; the backup has the first version%s"
                            .formatted(entry.name(), first.shard().place()));
        }
        return first.shard().equals(shard);
    }

    private static String comparable(BackupFile.Entry entry) {
        return entry.bucket().equals(BackupFile.USERS)
                ? UserList.comparable(entry.data())
                : entry.data();
    }
}
