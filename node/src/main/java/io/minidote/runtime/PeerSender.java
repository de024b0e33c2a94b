package io.minidote.runtime;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.codec.PeerCodec;
import io.minidote.link.Link;
import io.minidote.link.Priority;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Hands the replica's messages to the link. Most messages go to all peers: the latest of each kind
/// is encoded once.
///
/// Only the thread that takes a turn uses it.
final class PeerSender {

    /// How often a state for which there was no room is requested again.
    private static final Duration RETRY_STATE = Duration.ofSeconds(30);

    private record Encoded(Envelope envelope, Bytes bytes) {}

    private final Optional<Link> link;
    private final SteadyClock clock;

    /// By the class of the message; messages with data, which may be large, share one entry.
    private final Map<Class<?>, Encoded> latest = new HashMap<>(); // never iterated

    /// Until then no state is requested: there was no room for the last one.
    private Instant nextState = Instant.EPOCH;

    PeerSender(Optional<Link> link, SteadyClock clock) {
        this.link = link;
        this.clock = clock;
    }

    /// There was no room for the state of a peer.
    void postponeStates() {
        nextState = clock.now().plus(RETRY_STATE);
    }

    void send(String peer, Envelope envelope) {
        var tooEarly =
                envelope.message() instanceof PeerMessage.AskForState
                        && clock.now().isBefore(nextState);
        if (link.isPresent() && !tooEarly) {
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
