package io.minidote.transfer;

import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;

/// Sends the messages of a state transfer.
public interface TransferOutput {
    void send(String peer, PeerMessage message);

    /// Carries out `action` once everything appended to the log so far is on disk.
    void hold(Action action);

    /// Passes an action on without waiting for the disk.
    void emit(Action action);
}
