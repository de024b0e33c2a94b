package io.minidote.reissue;

import io.minidote.clock.ReplicaId;
import io.minidote.storage.Disk;
import io.minidote.transaction.Divergence;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The [Divergence] of a replica of this node, beside its archived data.
final class DivergenceFile {

    private static final String FILE = "parted";

    private DivergenceFile() {}

    /// @param archive `of`, or the last replica that has continued on its data
    static String name(ReplicaId of, ReplicaId archive) {
        return of.equals(archive) ? FILE : "%s-%016x".formatted(FILE, of.incarnation());
    }

    static void write(Disk disk, String file, long common) throws IOException {
        disk.replace(file, StandardCharsets.US_ASCII.encode(Long.toString(common)));
    }

    /// @param next the replica that continued after `of`
    static Optional<Divergence> read(Disk disk, String file, ReplicaId of, ReplicaId next)
            throws IOException {
        if (!disk.list().contains(file)) {
            return Optional.empty();
        }
        // A crash of release 0.8 may have left the file empty. The runs then prove the common past.
        var text = new String(disk.read(file).array(), StandardCharsets.US_ASCII);
        var common = text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
        return Optional.of(
                new Divergence(of, common, new ReplicaId(of.name(), ~next.incarnation())));
    }
}
