package io.minidote.migration.backup;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// The part of a backup that `restore --match` restores: the keys of clients whose names match a
/// pattern, in any bucket.
final class MatchingKeys {

    private final List<Glob> patterns;

    MatchingKeys(List<String> patterns) {
        this.patterns = patterns.stream().map(Bytes::of).map(Glob::exact).toList();
    }

    /// Writes that part as a backup of its own. It also has the users and the head, which tell how
    /// the data was protected.
    ///
    /// @return whether any key matches
    boolean copy(Path whole, Path part) throws IOException {
        var isFound = new AtomicBoolean();
        var head = BackupFile.read(whole, entry -> isFound.compareAndSet(false, matches(entry)));
        if (!isFound.get()) {
            return false;
        }
        try (var writer = new BackupFile.Writer(part, head)) {
            var _ =
                    BackupFile.read(
                            whole,
                            entry -> {
                                if (entry.isUser() || matches(entry)) {
                                    writer.add(entry);
                                }
                            });
            var _ = writer.complete();
        }
        return true;
    }

    private boolean matches(BackupFile.Entry entry) {
        var key = Latin1.bytes(entry.key());
        return Slots.divide(Latin1.bytes(entry.bucket()))
                && patterns.stream().anyMatch(pattern -> pattern.matches(key));
    }
}
