package io.minidote.server.data;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Response;

/// The replies, messages and other actions of a replica. Each either leaves at once, or is _held_
/// until all that it could have seen is on disk: see [Outbox].
public final class ReplicaOutput {

    private final ReplicaId self;
    private final Contents data;
    private final Outbox outbox;
    private final WriteCopies copies;

    ReplicaOutput(ReplicaId self, Contents data, Outbox outbox, WriteCopies copies) {
        this.self = self;
        this.data = data;
        this.outbox = outbox;
        this.copies = copies;
    }

    /// Adds an action that leaves at once. It must not depend on anything that is not persisted.
    public void emit(Action action) {
        outbox.emit(action);
    }

    /// Adds an action that waits until everything appended so far is persisted.
    public void hold(Action action) {
        outbox.hold(action);
    }

    /// Writes a line to the node's log.
    public void note(String text) {
        outbox.emit(new Action.Note(text));
    }

    public void reply(CallId to, Response response) {
        if (to instanceof BatchItem item) {
            item.answer(response);
        } else {
            var reply = new Action.Reply(to, response);
            if (!copies.hold(reply)) {
                outbox.hold(reply);
            }
        }
    }

    /// Replies without waiting for the disk, or for copies.
    public void replyNow(CallId to, Response response) {
        outbox.emit(new Action.Reply(to, response));
    }

    /// Sends a message that is derived from the published view, or from no data.
    public void send(String peer, PeerMessage message) {
        outbox.emit(new Action.Send(peer, new Envelope(self, data.cluster(), message)));
    }

    /// Sends a message that is derived from the working state, once that is on disk.
    public void holdSend(String peer, PeerMessage message) {
        outbox.hold(new Action.Send(peer, new Envelope(self, data.cluster(), message)));
    }
}
