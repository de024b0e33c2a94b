package io.minidote.runtime;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.Priority;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Hands the replica's messages to the link. Most messages go to all peers: the latest of each kind
/// is encoded once.
///
/// Only the thread that takes a turn uses it.
final class PeerSender {

    private record Encoded(Envelope envelope, Bytes bytes) {}

    private final Optional<Link> link;

    /// By the class of the message; messages with data, which may be large, share one entry.
    private final Map<Class<?>, Encoded> latest = new HashMap<>(); // never iterated

    PeerSender(Optional<Link> link) {
        this.link = link;
    }

    void send(String peer, Envelope envelope) {
        if (link.isPresent()) {
            link.get().send(peer, encode(envelope), Priority.of(envelope.message()));
        }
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
            case PeerMessage.Updates _, PeerMessage.Brief _, PeerMessage.State _ ->
                    PeerMessage.class;
            default -> message.getClass();
        };
    }
}
