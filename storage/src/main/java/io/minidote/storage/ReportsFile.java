package io.minidote.storage;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Stability;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.ReportsCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The file beside the log that has the counted reports of the members. Without it a replica waits
/// for new reports, so damage does not prevent a start.
public final class ReportsFile {

    private static final String NAME = "reports";
    private static final byte VERSION = 1;

    /// The checksum of the rest, and the version.
    private static final int HEADER = Integer.BYTES + 1;

    private ReportsFile() {}

    /// The stored reports; none if there is no file.
    ///
    /// @return empty if the file is damaged, or has another version
    public static Optional<NavigableMap<ReplicaId, Stability.Report>> read(Disk disk)
            throws IOException {
        if (!disk.list().contains(NAME)) {
            return Optional.of(new TreeMap<>());
        }
        var content = disk.read(NAME);
        if (content.limit() < HEADER
                || content.getInt(0) != checksum(content)
                || content.get(Integer.BYTES) != VERSION) {
            return Optional.empty();
        }
        var in = new CausalReader(Bytes.from(content, HEADER, content.limit() - HEADER));
        return Decoded.of(in, ReportsCodec::read)
                        instanceof
                        Decoded.Value<NavigableMap<ReplicaId, Stability.Report>>(var reports)
                ? Optional.of(reports)
                : Optional.empty();
    }

    /// Replaces the file. A crash leaves the old reports or the new ones.
    public static void write(Disk disk, NavigableMap<ReplicaId, Stability.Report> reports)
            throws IOException {
        var out = new CausalWriter();
        ReportsCodec.write(out, reports);
        var bytes = out.toBytes();
        var content = ByteBuffer.allocate(HEADER + bytes.length());
        content.putInt(0).put(VERSION).put(bytes.asBuffer()).flip();
        disk.replace(NAME, content.putInt(0, checksum(content)));
    }

    private static int checksum(ByteBuffer content) {
        return Checksums.of(content.slice(Integer.BYTES, content.limit() - Integer.BYTES));
    }
}
