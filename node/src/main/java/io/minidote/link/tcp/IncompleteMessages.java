package io.minidote.link.tcp;

import io.minidote.link.Priority;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The incomplete message of each lane from one peer. A message with a number outlasts its
/// connection, but not the peer's process; [UnconfirmedMessages] is the other end.
///
/// Only the newest connection may add pieces. The thread of an older one may still be reading, and
/// must not change a length that the peer has been told.
final class IncompleteMessages {

    private final Map<Priority, Assembly> lanes = new EnumMap<>(Priority.class);
    private final int maxMessage;
    private @Nullable Inbound newest;

    IncompleteMessages(int maxMessage) {
        this.maxMessage = maxMessage;
    }

    synchronized void opened(Inbound connection, boolean isSameProcess) {
        newest = connection;
        lanes.values().removeIf(message -> !isSameProcess || message.number == 0);
    }

    synchronized void closed(Inbound connection) {
        if (connection == newest) {
            newest = null;
            lanes.values().removeIf(message -> message.number == 0);
        }
    }

    /// Adds a piece. The first piece of a numbered message replaces the message of its lane.
    ///
    /// @return the message, if the piece completes it
    /// @throws Inbound.Refused if the piece does not continue the message of its lane
    synchronized Optional<Assembly> add(Inbound connection, LinkFrame.Piece frame) {
        if (connection != newest) {
            return Optional.empty();
        }
        var piece = frame.piece();
        var message = lanes.remove(frame.lane());
        if (message == null || frame.number() != 0 && frame.offset() == 0) {
            message = new Assembly(frame.number());
        }
        if (piece.length() == 0) {
            throw new Inbound.Refused("a part of a message is empty");
        }
        if (frame.number() != message.number
                || frame.number() != 0 && frame.offset() != message.length()) {
            throw new Inbound.Refused(
                    "expected byte %d of message %d, found byte %d of message %d"
                            .formatted(
                                    message.length(),
                                    message.number,
                                    frame.offset(),
                                    frame.number()));
        }
        if (piece.length() > maxMessage - message.length()) {
            throw Inbound.tooLarge(message.length() + (long) piece.length(), maxMessage);
        }
        message.add(piece);
        if (frame.last()) {
            return Optional.of(message);
        }
        lanes.put(frame.lane(), message);
        return Optional.empty();
    }

    synchronized List<LinkFrame.Prefix> prefixes() {
        return lanes.values().stream()
                .filter(message -> message.number != 0)
                .map(message -> new LinkFrame.Prefix(message.number, message.length()))
                .toList();
    }

    synchronized long bytes() {
        return lanes.values().stream().mapToLong(Assembly::length).sum();
    }

    synchronized void clear() {
        lanes.clear();
    }
}
