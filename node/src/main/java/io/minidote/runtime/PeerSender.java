package io.minidote.runtime;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.repeats.RepeatWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Hands the replica's messages to the link. Most messages go to all peers: the latest of each kind
/// is encoded once.
///
/// Only the thread that takes a turn uses it.
final class PeerSender {

    private record Encoded(Envelope envelope, Bytes bytes) {}

    final Optional<RepeatWriter> repeats;

    /// By the class of the message; messages with data, which may be large, share one entry.
    private final Map<Class<?>, Encoded> latest = new HashMap<>(); // never iterated

    PeerSender(Optional<Link> link) {
        repeats = link.map(RepeatWriter::new);
    }

    void send(String peer, Envelope envelope) {
        if (repeats.isPresent()) {
            repeats.get().send(peer, envelope.message(), encode(envelope));
        }
    }

    /// Must follow the last [#send] of a step.
    void flush() {
        repeats.ifPresent(RepeatWriter::flush);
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
