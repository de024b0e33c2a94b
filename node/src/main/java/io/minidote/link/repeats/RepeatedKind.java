package io.minidote.link.repeats;

import io.minidote.broadcast.PeerMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The kinds of messages in a repeat.
enum RepeatedKind {
    HELLO(0),
    TIME_OF_DAY(8),
    RUNS_KNOWN(0),
    DELIVERED(0),
    REPORT(12),
    CHAINS(0);

    /// The kinds by the numbers that are written for them.
    static final List<RepeatedKind> ALL = List.of(values());

    /// The first byte of a repeat. That of a whole message is the version of the peer protocol.
    static final int REPEAT = 0x80;

    /// The only byte of the request for whole messages.
    static final int ASK_FOR_WHOLE = 0x81;

    /// With more differing bytes, a message is sent whole, and becomes the base.
    final int mostChanges;

    RepeatedKind(int mostChanges) {
        this.mostChanges = mostChanges;
    }

    static @Nullable RepeatedKind of(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Hello _ -> HELLO;
            case PeerMessage.TimeOfDay _ -> TIME_OF_DAY;
            case PeerMessage.RunsKnown _ -> RUNS_KNOWN;
            case PeerMessage.Delivered _ -> DELIVERED;
            case PeerMessage.Report _ -> REPORT;
            case PeerMessage.Chains _ -> CHAINS;
            default -> null;
        };
    }
}
