package io.minidote.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Names the cache in which the operating system holds the unsynced writes to a folder. The name
/// changes with each boot, and each time that the file system is mounted.
///
/// The mount ids in `/proc` don't serve: Linux gives the id of a lost mount to the next one.
final class SystemCache {

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private SystemCache() {}

    /// Two lines; empty if the system lacks one of the ids.
    static Optional<String> of(Path folder) {
        try {
            var boot = Files.readString(BOOT_ID).strip();
            return fileSystem(folder)
                    .or(() -> LinuxFile.uniqueMountId(folder).map(String::valueOf))
                    .filter(_ -> !boot.isEmpty())
                    .map(mount -> "boot: %s\nmount: %s\n".formatted(boot, mount));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// ext4 and XFS make a folder in `/sys/fs` when they are mounted, and its inode is never used
    /// again. Unlike a mount id, it stays when systemd or a container binds the folder anew.
    private static Optional<String> fileSystem(Path folder) {
        try {
            var number = (long) Files.getAttribute(folder, "unix:dev");
            var major = number >>> 8 & 0xfff;
            var minor = number & 0xff | number >>> 12 & 0xfff00;
            var device = Path.of("/sys/dev/block/" + major + ":" + minor).toRealPath();
            var entry =
                    Path.of("/sys/fs", Volume.of(folder).type(), device.getFileName().toString());
            return Optional.of(entry + " " + Files.getAttribute(entry, "unix:ino"));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
