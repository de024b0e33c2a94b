package io.minidote.runtime;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.repeats.RepeatWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Hands the replica's messages to the link. Most messages go to all peers: the latest of each kind
/// is encoded once.
///
/// An edge with `log.sync = everysec` answers its clients before the log is synced, and keeps its
/// id after a power loss. So its messages wait, in their order, until the frames before them are
/// synced: no peer hears of a frame that can be lost.
///
/// Only the thread that takes a turn uses it.
final class PeerSender {

    private record Encoded(Envelope envelope, Bytes bytes) {}

    /// @param appended the number of frames in the log when it was made
    private record Held(String peer, Envelope envelope, long appended) {}

    final Optional<RepeatWriter> repeats;

    private final Deque<Held> held = new ArrayDeque<>();

    /// By the class of the message; messages with data, which may be large, share one entry.
    private final Map<Class<?>, Encoded> latest = new HashMap<>(); // never iterated

    private String follower = "";

    PeerSender(Optional<Link> link) {
        repeats = link.map(RepeatWriter::new);
    }

    /// Sets the follower for whose copies the replies of a primary wait.
    void awaitCopiesOf(Optional<String> follower) {
        this.follower = follower.orElse("");
    }

    void send(String peer, Envelope envelope) {
        if (repeats.isEmpty()) {
            return;
        }
        if (peer.equals(follower) && kind(envelope.message()) == PeerMessage.class) {
            repeats.get().sendPromptly(peer, envelope.message(), encode(envelope));
        } else {
            repeats.get().send(peer, envelope.message(), encode(envelope));
        }
    }

    /// Must follow the last [#send] of a step.
    void flush() {
        repeats.ifPresent(RepeatWriter::flush);
    }

    /// Sends a message when this number of frames is synced: see [#release].
    void hold(String peer, Envelope envelope, long appended) {
        held.add(new Held(peer, envelope, appended));
    }

    /// @param synced the number of frames that survive a power loss
    void release(long synced) {
        while (!held.isEmpty() && held.element().appended() <= synced) {
            var next = held.remove();
            send(next.peer(), next.envelope());
        }
    }

    boolean isHolding() {
        return !held.isEmpty();
    }

    /// Drops the waiting messages of an incarnation that has ended.
    void dropHeld() {
        held.clear();
    }

    /// Whether a client or the leader of the strong keys waits for this message, so that it is
    /// worth a sync of its own.
    static boolean isAwaited(PeerMessage message) {
        return message instanceof PeerMessage.Strong
                || message instanceof PeerMessage.OfFailover
                || message instanceof PeerMessage.AskForReport;
    }

    private Bytes encode(Envelope envelope) {
        var kind = kind(envelope.message());
        if (kind != PeerMessage.class) {
            latest.remove(PeerMessage.class);
        }
        var known = latest.get(kind);
        if (known != null && known.envelope().equals(envelope)) {
            return known.bytes();
        }
        var bytes = PeerCodec.write(envelope);
        latest.put(kind, new Encoded(envelope, bytes));
        return bytes;
    }

    private static Class<?> kind(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates _,
                    PeerMessage.Brief _,
                    PeerMessage.Slice _,
                    PeerMessage.State _ ->
                    PeerMessage.class;
            default -> message.getClass();
        };
    }
}
