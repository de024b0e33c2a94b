package io.minidote.cli.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The resident memory of this process, as Linux reports it.
final class ResidentMemory {

    private static final Path STATUS = Path.of("/proc/self/status");

    /// Mapped files count up to the size of the JVM's own. The system can take the others back.
    private static final long PROGRAM_FILES = 64 << 20;

    private ResidentMemory() {}

    /// Bytes; 0 on another system.
    static long now() {
        try {
            var status = Files.readString(STATUS);
            return bytes(status, "RssAnon:") + Math.min(bytes(status, "RssFile:"), PROGRAM_FILES);
        } catch (IOException _) {
            return 0;
        }
    }

    private static long bytes(String status, String name) {
        var at = status.indexOf(name);
        return at < 0
                ? 0
                : 1024
                        * Long.parseLong(
                                status.substring(at + name.length(), status.indexOf("kB", at))
                                        .strip());
    }
}
