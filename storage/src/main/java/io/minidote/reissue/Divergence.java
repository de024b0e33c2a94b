package io.minidote.reissue;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.storage.Disk;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The point at which a copy of a replica and its original have continued differently. Behind it
/// the cluster has other events under the same dots.
///
/// The later updates of the copy are reissued under the name of a replica that never existed, so
/// that no member takes them for those of the original.
///
/// @param of the replica that was copied
/// @param common the number of events that both have
/// @param copy the name for the copy, whose data is here
record Divergence(ReplicaId of, long common, ReplicaId copy) {

    private static final String FILE = "parted";

    /// The name of its file beside the archived data.
    ///
    /// @param archive `of`, or the last replica that has continued on its data
    static String file(ReplicaId of, ReplicaId archive) {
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

    /// The same with another number of common events.
    Divergence after(long events) {
        return new Divergence(of, events, copy);
    }

    /// A later transaction of the copy or of a successor on its data, with the name of the copy.
    Tagged<Transaction> renamed(Tagged<Transaction> update) {
        var first = update.first();
        var isOwn = first.replica().equals(of);
        var after = renamed(update.after());
        return new Tagged<>(
                isOwn ? new Dot(copy, first.counter()) : first,
                update.dots(),
                isOwn ? after.with(copy, first.counter() - 1) : after,
                renamed(update.seen()),
                update.time(),
                update.payload());
    }

    private VectorClock renamed(VectorClock clock) {
        var events = clock.get(of);
        return events > common ? clock.cutTo(of, common).with(copy, events) : clock;
    }
}
