package io.minidote.storage.side;

import io.minidote.storage.Checksums;
import io.minidote.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/// The file beside the log of an edge that has the earliest time of day for its next start. Without
/// it the edge uses its machine's clock, so damage does not prevent a start.
public final class TimeFloorFile {

    private static final String NAME = "time-floor";

    /// The checksum, and the milliseconds since 1970.
    private static final int LENGTH = Integer.BYTES + Long.BYTES;

    private TimeFloorFile() {}

    /// Empty if there is no file, or if it is damaged.
    public static Optional<Instant> read(Disk disk) throws IOException {
        if (!disk.list().contains(NAME)) {
            return Optional.empty();
        }
        var content = disk.read(NAME);
        return content.limit() == LENGTH && content.getInt(0) == checksum(content)
                ? Optional.of(Instant.ofEpochMilli(content.getLong(Integer.BYTES)))
                : Optional.empty();
    }

    /// Replaces the file. A crash leaves the old time or the new one.
    public static void write(Disk disk, Instant floor) throws IOException {
        var content = ByteBuffer.allocate(LENGTH).putInt(0).putLong(floor.toEpochMilli()).flip();
        disk.replace(NAME, content.putInt(0, checksum(content)));
    }

    private static int checksum(ByteBuffer content) {
        return Checksums.of(content.slice(Integer.BYTES, Long.BYTES));
    }
}
