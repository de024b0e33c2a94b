package io.minidote.storage.side;

import io.minidote.broadcast.Stability;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.ReportsCodec;
import io.minidote.storage.Disk;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The file beside the log that has the counted reports of the members. Without it a replica waits
/// for new reports, so damage does not prevent a start.
public final class ReportsFile {

    private static final CheckedFile FILE = new CheckedFile("reports", 1);

    private ReportsFile() {}

    /// The stored reports; none if there is no file.
    ///
    /// @return empty if the file is damaged, or has another version
    public static Optional<NavigableMap<ReplicaId, Stability.Report>> read(Disk disk)
            throws IOException {
        return FILE.read(disk, new TreeMap<>(), ReportsCodec::read);
    }

    /// Replaces the file. A crash leaves the old reports or the new ones.
    public static void write(Disk disk, NavigableMap<ReplicaId, Stability.Report> reports)
            throws IOException {
        FILE.write(disk, out -> ReportsCodec.write(out, reports));
    }
}
