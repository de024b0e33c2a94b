package io.minidote.reissue;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.storage.Disk;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The link between an edge's archive and a new cluster that was restored from a backup, after the
/// loss of all hubs. The two clusters share no event.
///
/// The edge's updates beyond the backup are reissued as if they had seen the whole restore, and
/// nothing else of other nodes.
///
/// @param saved the events of the lost cluster that the backup has
/// @param restored the events of the new cluster at the end of the restore
public record LostCluster(VectorClock saved, VectorClock restored) {

    private static final String FILE = "restored";

    /// Reads the two clocks, as `minidote restore --edges` prints them.
    public static Optional<LostCluster> parse(String saved, String restored) {
        return ClockText.parse(saved) instanceof Decoded.Value<VectorClock>(var one)
                        && ClockText.parse(restored)
                                instanceof Decoded.Value<VectorClock>(var other)
                ? Optional.of(new LostCluster(one, other))
                : Optional.empty();
    }

    /// Writes it to a file beside the data that is about to be archived.
    public void write(Disk notes) throws IOException {
        var text = ClockText.print(saved) + " " + ClockText.print(restored);
        notes.replace(FILE, StandardCharsets.UTF_8.encode(text));
        notes.sync();
    }

    public static void delete(Disk notes) throws IOException {
        notes.deleteIfPresent(FILE);
        notes.sync();
    }

    static Optional<LostCluster> read(Disk notes) throws IOException {
        if (!notes.list().contains(FILE)) {
            return Optional.empty();
        }
        var clocks = new String(notes.read(FILE).array(), StandardCharsets.UTF_8).split(" ", 2);
        var read = parse(clocks[0], clocks[clocks.length - 1]);
        if (read.isEmpty() || clocks.length < 2) {
            throw new IOException(notes.path(FILE) + " does not have two clocks");
        }
        return read;
    }

    /// An archived update with its past in the new cluster.
    Tagged<Transaction> moved(Tagged<Transaction> update) {
        var node = update.first().replica().name();
        return new Tagged<>(
                update.first(),
                update.dots(),
                moved(update.after(), node),
                moved(update.seen(), node),
                update.time(),
                update.payload());
    }

    private VectorClock moved(VectorClock clock, String node) {
        var result = restored;
        for (ReplicaId origin : clock.replicas()) {
            if (origin.name().equals(node)) {
                result = result.with(origin, clock.get(origin));
            }
        }
        return result;
    }
}
