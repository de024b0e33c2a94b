package io.minidote.transfer;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.state.SavedState;

/// The part of a replica that state transfers use.
public interface TransferContext {
    void send(String peer, PeerMessage message);

    /// Carries out `action` once everything appended to the log so far is on disk.
    void hold(Action action);

    /// Passes an action on without waiting for the disk.
    void emit(Action action);

    VectorClock delivered();

    /// The weight of this replica's data.
    long weight();

    /// The latest clock that a peer has reported; the empty one before its first report.
    VectorClock reportedBy(ReplicaId peer);

    boolean isForgotten(ReplicaId peer);

    /// Whether this replica is an edge.
    boolean isEdge();

    boolean isEdge(ReplicaId peer);

    /// Whether the scopes allow this replica to merge the state of a peer.
    boolean takesStateOf(ReplicaId donor);

    /// The part of a state that a peer may have.
    SavedState stateFor(ReplicaId receiver, SavedState saved);

    /// Whether the log has no room for updates.
    boolean isDiskFull();

    /// Writes a line to the node's log.
    default void note(String text) {
        emit(new Action.Note(text));
    }
}
