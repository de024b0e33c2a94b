package io.minidote.storage.side;

import io.minidote.storage.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The file of a data directory that names the near hubs, with the `peer.near` that they have met.
/// Without it a hub measures anew, so damage does not prevent a start.
public final class NearFile {

    private static final CheckedFile FILE = new CheckedFile("near", 1);

    private NearFile() {}

    /// Has no hubs if there is no file, or if `limit` is lower than that of the file.
    ///
    /// @return empty if the file is damaged
    public static Optional<List<String>> read(Disk disk, Duration limit) throws IOException {
        return FILE.read(
                disk,
                List.of(),
                in -> {
                    var isLowered = limit.toNanos() < in.readLong();
                    var hubs = in.readAll("names", in::readText);
                    return isLowered ? List.of() : hubs;
                });
    }

    public static void write(Disk disk, Duration limit, List<String> hubs) throws IOException {
        FILE.write(
                disk,
                out -> {
                    out.writeLong(limit.toNanos());
                    out.writeAll(hubs, out::writeText);
                });
    }
}
