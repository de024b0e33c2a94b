package io.minidote.runtime;

import io.minidote.state.LostWrites;
import io.minidote.storage.Disk;
import io.minidote.storage.side.LostWritesFile;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the list of lost writes across restarts. No data depends on it, so a failure of its file
/// prevents neither a start nor the snapshot that makes room on a full disk.
final class LostList {

    private static final Logger LOG = LoggerFactory.getLogger(LostList.class);

    private LostList() {}

    static LostWrites.Saved find(Disk log) {
        var why = "it is damaged";
        try {
            var found = LostWritesFile.read(log);
            if (found.isPresent()) {
                return found.get();
            }
        } catch (IOException unreadable) {
            why = unreadable.getMessage();
        }
        LOG.warn("log/lost is ignored, so `minidote lost` omits earlier writes: {}", why);
        return LostWrites.Saved.NONE;
    }

    static void store(Disk log, LostWrites.Saved lost) {
        try {
            LostWritesFile.write(log, lost);
        } catch (IOException failed) {
            LOG.warn(
                    "after a restart, `minidote lost` may omit writes, because log/lost can't be written: {}",
                    failed.getMessage());
        }
    }
}
