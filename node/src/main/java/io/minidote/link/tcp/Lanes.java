package io.minidote.link.tcp;

import static io.minidote.link.Priority.BULK;
import static io.minidote.link.Priority.CONSENSUS;
import static io.minidote.link.Priority.URGENT;

import io.minidote.link.Priority;
import io.minidote.link.SendQueue;
import io.minidote.link.tcp.UnconfirmedMessages.Rest;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/// Chooses the next frame of one connection from a send queue, and cuts large messages into pieces.
///
/// Without a backlog, all messages keep their order. With one, urgent messages go first, and the
/// two other lanes take turns.
final class Lanes {

    /// A message up to this length may pass a full window.
    private static final int SMALL = 4 << 10;

    /// What the line takes at the moment.
    enum Room {
        ANYTHING,
        /// Small messages that are no bulk data.
        SMALL_MESSAGES,
        /// Small urgent messages.
        URGENT_MESSAGES
    }

    private final SendQueue queue;
    private final UnconfirmedMessages unconfirmed;
    private final Map<Priority, Rest> begun = new EnumMap<>(Priority.class);
    private boolean isTurnOfBulk;

    Lanes(SendQueue queue, UnconfirmedMessages unconfirmed) {
        this.queue = queue;
        this.unconfirmed = unconfirmed;
    }

    /// Continues the messages of earlier connections, each before all others of its lane.
    void resume(LinkFrame.Kept kept) {
        unconfirmed.resume(kept.prefixes()).forEach(rest -> begun.put(rest.lane(), rest));
    }

    /// @param size the most bytes of messages in a frame
    Optional<LinkFrame> next(Room room, int size) {
        if (room == Room.ANYTHING && begun.isEmpty()) {
            var all = queue.takeAll(size);
            if (!all.isEmpty()) {
                return Optional.of(new LinkFrame.Messages(all));
            }
            if (queue.bytes() == 0) {
                return Optional.empty();
            }
        }
        var most = room == Room.ANYTHING ? size : SMALL + SendQueue.OVERHEAD;
        return choose(room).flatMap(lane -> take(lane, most));
    }

    private Optional<Priority> choose(Room room) {
        if (fits(URGENT, room == Room.ANYTHING ? Integer.MAX_VALUE : SMALL)) {
            return Optional.of(URGENT);
        }
        if (room != Room.ANYTHING) {
            return Optional.of(CONSENSUS)
                    .filter(_ -> room == Room.SMALL_MESSAGES && fits(CONSENSUS, SMALL));
        }
        var isBulk = waits(BULK) && (isTurnOfBulk || !waits(CONSENSUS));
        isTurnOfBulk = !isBulk;
        return Optional.of(isBulk ? BULK : CONSENSUS);
    }

    private boolean waits(Priority lane) {
        return fits(lane, Integer.MAX_VALUE);
    }

    private boolean fits(Priority lane, int most) {
        var first = begun.get(lane);
        var length = first == null ? queue.firstLength(lane) : first.left();
        return length >= 0 && length <= most;
    }

    private Optional<LinkFrame> take(Priority lane, int size) {
        var first = begun.remove(lane);
        if (first == null) {
            var messages = queue.take(lane, size);
            if (messages.isEmpty()) {
                return Optional.empty();
            }
            if (messages.getFirst().length() <= size) {
                return Optional.of(new LinkFrame.Messages(messages));
            }
            // An urgent message describes the present, so the next connection gets a new one.
            first =
                    lane != URGENT
                            ? unconfirmed.begin(lane, messages.getFirst())
                            : new Rest(lane, 0, messages.getFirst(), 0);
        }
        var to = first.from() + Math.min(size, first.left());
        var isLast = to == first.message().length();
        if (!isLast) {
            begun.put(lane, first.from(to));
        }
        var piece = first.message().slice(first.from(), to);
        var offset = first.number() == 0 ? 0 : first.from();
        return Optional.of(new LinkFrame.Piece(lane, first.number(), offset, piece, isLast));
    }

    /// Waits for a message that [#next] may choose, or for a nudge.
    void await(Room room, long nanos) throws InterruptedException {
        if (room == Room.ANYTHING) {
            queue.await(begun.isEmpty() ? nanos : 0);
        } else if (waits(URGENT) && !fits(URGENT, SMALL)) {
            queue.pause(nanos);
        } else if (room == Room.URGENT_MESSAGES || waits(CONSENSUS) && !fits(CONSENSUS, SMALL)) {
            queue.await(nanos, URGENT);
        } else {
            queue.await(nanos, CONSENSUS);
        }
    }

    boolean isEmpty() {
        return begun.isEmpty() && queue.bytes() == 0;
    }

    /// The number of begun messages that no later connection can continue.
    long endingWithConnection() {
        return begun.values().stream().filter(rest -> rest.number() == 0).count();
    }

    /// The bytes that are left of all begun messages.
    long unfinishedBytes() {
        var bytes = 0L;
        for (var each : begun.values()) {
            bytes += each.left();
        }
        return bytes;
    }
}
