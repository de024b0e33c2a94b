package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The replicas of one node, and the archived data of the earlier ones.
public interface Archives {

    /// The replica to which the data belongs.
    ReplicaId replica();

    /// The replicas to which the data belonged before, the latest last.
    List<ReplicaId> earlier();

    /// The replicas whose data is archived, the latest last.
    List<ReplicaId> setAside();

    /// The archived log of an earlier replica, for reading only; empty if it has been deleted.
    Optional<Disk> logAside(ReplicaId earlier);

    /// The archived snapshots of an earlier replica, for reading only; empty if there are none.
    default Optional<Disk> snapshotsAside(ReplicaId earlier) {
        return Optional.empty();
    }

    /// Where it is noted what became of a replica that was [#setAside].
    Disk notesOn(ReplicaId earlier);

    /// Makes the folder of the [notes][#notesOn] on the present replica, before that is set aside.
    Disk prepareNotes() throws IOException;
}
