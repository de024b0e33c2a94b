package io.minidote.benchmark.system;

import io.minidote.base.Bytes;
import io.minidote.local.NodePlace;
import io.minidote.storage.FileDisk;
import io.minidote.storage.Progress;
import io.minidote.storage.Snapshots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/// Changes the data of a stopped node as bad memory would: its checksums stay right.
public final class SnapshotDamage {

    private SnapshotDamage() {}

    /// Flips a bit of an ASCII value that occurs once in the newest snapshot.
    public static void flipBitOf(String value, NodePlace node) throws IOException {
        var snapshots = Snapshots.open(FileDisk.in(node.data().resolve("snapshots")));
        var newest =
                snapshots
                        .newest(0, _ -> {}, Progress.SILENT)
                        .orElseThrow(() -> new IOException(node.name() + " has no snapshot"));
        var all = new ArrayList<Bytes>();
        var found = 0;
        try (var chunks = newest.chunks(Progress.SILENT)) {
            for (var chunk = chunks.next(); chunk.isPresent(); chunk = chunks.next()) {
                var bytes = chunk.get().toArray();
                var at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value);
                if (at >= 0) {
                    bytes[at] ^= 1;
                    found++;
                }
                all.add(Bytes.owning(bytes));
            }
        }
        if (found != 1) {
            throw new IOException(
                    "%d chunks of %s have '%s'".formatted(found, newest.path(), value));
        }
        snapshots.write(newest.logIndex(), all.iterator());
    }
}
