package io.minidote.storage;

import io.minidote.base.LongSet;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.execution.NewNames;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.Objects;
import io.minidote.state.View;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Finds the keys that lack the pruned updates of a forgotten replica. Only its archived snapshot
/// still has their results.
///
/// A key is affected if its value in the snapshot differs from the present one, and a healed
/// partition would change the present one. That includes deleted keys. It may also include a key
/// that both sides have changed, and whose updates were all repeated.
public final class PrunedKeys {

    private final View present;
    private final VectorClock presentClock;
    private final VectorClock archivedClock;
    private final Consumer<Key<?, ?, ?>> affected;

    /// Hashes of the snapshot's objects, and of the keys that were passed on.
    private final LongSet archived = new LongSet();

    private final LongSet found = new LongSet();

    private PrunedKeys(
            View present,
            VectorClock presentClock,
            VectorClock archivedClock,
            Consumer<Key<?, ?, ?>> affected) {
        this.present = present;
        this.presentClock = presentClock;
        this.archivedClock = archivedClock;
        this.affected = affected;
    }

    /// Passes one object of each affected key to `affected`. The snapshot is read key by key.
    ///
    /// @param snapshots the folder of the archived snapshots
    /// @param present the view after all other updates have been repeated
    /// @param presentClock its events; after a fork only those that the snapshot shares
    /// @return whether there was an undamaged snapshot
    public static boolean find(
            Disk snapshots, View present, VectorClock presentClock, Consumer<Key<?, ?, ?>> affected)
            throws IOException {
        var snapshot = newestWhole(snapshots);
        if (snapshot.isPresent()) {
            var clock = snapshot.get().summary().view().clock();
            new PrunedKeys(present, presentClock, clock, affected).compare(snapshot.get());
        }
        return snapshot.isPresent();
    }

    private static Optional<StoredSnapshot> newestWhole(Disk disk) throws IOException {
        for (var name : disk.list().reversed()) {
            if (SnapshotFormat.isFileName(name)) {
                var snapshot = new StoredSnapshot(disk, name, SnapshotFormat.logIndex(name));
                try {
                    snapshot.check(Progress.SILENT);
                    return Optional.of(snapshot);
                } catch (CorruptFile _) {
                    // The older one has the pruned updates, too.
                }
            }
        }
        return Optional.empty();
    }

    private void compare(StoredSnapshot snapshot) throws IOException {
        var reader = SavedCodec.Reader.streaming(object -> compareArchived(object));
        try (var chunks = snapshot.chunks(Progress.SILENT)) {
            chunks.allInto(reader, Runnable::run);
        }
        var _ = reader.finish();
        for (var bucket : present.objects().buckets()) {
            for (var object : present.objects().entries(bucket)) {
                if (!archived.contains(hash(object.key()))) {
                    compareMissing(object);
                }
            }
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void compareArchived(Objects.Entry<S, O, E> object) {
        archived.add(hash(object.key()));
        compare(object.key(), object.state(), present.objects().get(object.key()));
    }

    private <S extends Crdt<S, O, E>, O, E> void compareMissing(Objects.Entry<S, O, E> object) {
        compare(object.key(), object.key().type().empty(), object.state());
    }

    private <S extends Crdt<S, O, E>, O, E> void compare(Key<S, O, E> key, S then, S now) {
        var name = NewNames.name(Location.of(key));
        if (!Upgrade.isAnnouncement(key) && !found.contains(name) && isAffected(then, now)) {
            found.add(name);
            affected.accept(key);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> boolean isAffected(S then, S now) {
        if (!differ(then, now)) {
            return false;
        }
        try {
            return differ(now.merge(presentClock, then, archivedClock), now);
        } catch (RuntimeException _) {
            return true; // the two sides have dropped stable metadata without each other
        }
    }

    private static <S extends Crdt<S, ?, ?>> boolean differ(S one, S other) {
        return one.exists() != other.exists()
                || one.exists() && !one.equals(other) && !one.value().equals(other.value());
    }

    private static long hash(Key<?, ?, ?> key) {
        return NewNames.name(Location.of(key)) + key.type().name().hashCode();
    }
}
