package io.minidote.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/// The type, size and free space of a file system. Space that is unknown counts as unlimited: many
/// FUSE file systems report no size.
///
/// An unreported limit, such as a quota, shows only when a write fails. The space that was free
/// then counts as withheld for a while. After that the next write tries it again: the quota may
/// have been raised.
///
/// @param store empty if the system does not list the mount, as in a chroot
record Volume(Optional<FileStore> store) {

    private static final long WITHHELD_NANOS = Duration.ofMinutes(1).toNanos();

    /// @param until by [System#nanoTime]
    private record Space(long bytes, long until) {}

    private static final Map<FileStore, Space> WITHHELD = new ConcurrentHashMap<>();

    static Volume of(Path folder) {
        try {
            return new Volume(Optional.of(Files.getFileStore(folder)));
        } catch (IOException unknown) {
            return new Volume(Optional.empty());
        }
    }

    /// The system's name for it, such as `ext4`.
    String type() {
        return store.map(FileStore::type).orElse("unknown");
    }

    OptionalLong size() {
        try {
            var size = store.isPresent() ? store.get().getTotalSpace() : 0;
            return size > 0 ? OptionalLong.of(size) : OptionalLong.empty();
        } catch (IOException unknown) {
            return OptionalLong.empty();
        }
    }

    /// A write has found no room.
    void noteFull() {
        var space = new Space(reportedFree(), System.nanoTime() + WITHHELD_NANOS);
        store.ifPresent(known -> WITHHELD.put(known, space));
    }

    /// The free bytes that can be used; [Long#MAX_VALUE] if no limit is known.
    long free() {
        var withheld =
                store.map(WITHHELD::get)
                        .filter(space -> space.until() - System.nanoTime() >= 0)
                        .map(Space::bytes)
                        .orElse(0L);
        return Math.max(0, reportedFree() - withheld);
    }

    private long reportedFree() {
        try {
            var usable = store.isPresent() ? store.get().getUsableSpace() : 0;
            return usable > 0 || size().isPresent() ? usable : Long.MAX_VALUE;
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }
}
