package io.minidote.storage;

import io.minidote.clock.ReplicaId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The location and the owner of a node's data.
public interface NodeStorage extends Archives, Closeable {

    /// Gives the data to a new replica of the same name.
    void renew(long incarnation) throws IOException;

    /// Archives the data and starts a new replica of the same name without data. Log and snapshots
    /// must be closed.
    void setAside(long incarnation) throws IOException;

    /// Why this node should not found a cluster. An empty cluster would get the archived updates of
    /// this node, but not the updates and removals of other nodes.
    ///
    /// @param log the open log. Unlike the published view, it shows the data before the first turn
    default Optional<String> objectionToFounding(OperationLog log) {
        var archived = setAside();
        if (archived.isEmpty() || log.appended() > 0) {
            return Optional.empty();
        }
        return Optional.of(
                ("a new cluster would repeat only this node's own writes, and bring deleted keys"
                                + " back. If no member is left, stop this node, and start it with"
                                + " --new-replica --found on a copy of %s. `minidote admin found"
                                + " --force` creates a new cluster anyway")
                        .formatted(notesOn(archived.getLast()).path("")));
    }

    /// Deletes the archived logs and snapshots of earlier replicas. The notes on them stay.
    default void eraseArchives(List<ReplicaId> replicas) throws IOException {}

    /// Deletes all data if it is that of an edge that has left. Log and snapshots must be closed.
    default void eraseIfLeft() throws IOException {}

    Disk log();

    Disk snapshots();

    /// The folder on disk; empty if the data is in memory only.
    Optional<Path> folder();

    /// Notes before the first append whether a power loss may lose acknowledged updates. If so, the
    /// replica may continue under its id only after [#stoppedCleanly], or if only its process
    /// ended.
    void mayLose(boolean lose) throws IOException;

    /// Whether the last run may have lost acknowledged updates.
    boolean mayHaveLost() throws IOException;

    /// Notes that everything is on disk and the log is closed.
    void stoppedCleanly() throws IOException;
}
