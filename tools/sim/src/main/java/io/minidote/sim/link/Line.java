package io.minidote.sim.link;

import io.minidote.broadcast.PeerMessage;
import io.minidote.sim.time.Agenda;
import java.util.ArrayDeque;
import java.util.Deque;

/// One direction of a connection with a bandwidth and a queue, as the link over TCP has them. It
/// keeps the order of bulk data, and lets other messages overtake them. A begun message of bulk
/// data outlasts a break.
///
/// Simulated replicas have small limits and short intervals. So a byte of bulk data stands for
/// [#BYTES] real ones, and a real second takes [#SECOND_MICROS].
public final class Line {
    public static final long SECOND_MICROS = 150_000;
    private static final int BYTES = 256;

    /// Both in real bytes.
    private static final int PIECE = 16 << 10;

    private static final long CAPACITY = 4 << 20;

    private static final class Queued {
        final long bytes;
        final Runnable arrive;
        final Runnable drop;
        long left;

        Queued(long bytes, Runnable arrive, Runnable drop) {
            this.bytes = bytes;
            this.arrive = arrive;
            this.drop = drop;
            left = bytes;
        }
    }

    private final Agenda agenda;
    private final Runnable onResume;
    private final long delayMicros;
    private final Runnable onPiece;
    private final Runnable onLoss;
    private final Deque<Queued> urgent = new ArrayDeque<>();
    private final Deque<Queued> bulk = new ArrayDeque<>();
    private long bulkBytes;

    /// The time at which the latest piece of bulk data arrives.
    private long bulkArrival = -1;

    private boolean isBusy;
    private boolean hasRefused;

    /// In Mbit/s.
    public double speed;

    /// The time before which nothing more leaves.
    public long stalledUntil;

    /// @param onPiece runs when a piece of an incomplete message arrives
    /// @param onLoss runs when a queue that was full has drained
    /// @param onResume runs when a broken connection keeps a begun message
    public Line(
            Agenda agenda,
            double speed,
            long delayMicros,
            Runnable onPiece,
            Runnable onLoss,
            Runnable onResume) {
        this.agenda = agenda;
        this.onResume = onResume;
        this.speed = speed;
        this.delayMicros = delayMicros;
        this.onPiece = onPiece;
        this.onLoss = onLoss;
    }

    /// @return false if the queue has no room
    public boolean offer(PeerMessage message, int length, Runnable arrive, Runnable drop) {
        var bytes = hasData(message) ? (long) length * BYTES : length;
        if (!isBulk(message)) {
            urgent.add(new Queued(bytes, arrive, drop));
        } else if (bulkBytes + bytes <= CAPACITY) {
            bulkBytes += bytes;
            bulk.add(new Queued(bytes, arrive, drop));
        } else {
            hasRefused = true;
            return false;
        }
        if (!isBusy) {
            sendPiece();
        }
        return true;
    }

    /// Ends the connection, and drops all messages but a begun one. The next one opens later.
    ///
    /// @return whether there was a backlog of bulk data
    public boolean breakFor(long micros) {
        stalledUntil = Math.max(stalledUntil, agenda.micros() + micros);
        var hadBacklog = !bulk.isEmpty() || bulkArrival >= agenda.micros();
        urgent.forEach(message -> message.drop.run());
        urgent.clear();
        while (!bulk.isEmpty() && bulk.getLast().left == bulk.getLast().bytes) {
            bulkBytes -= bulk.getLast().left;
            bulk.removeLast().drop.run();
        }
        if (!bulk.isEmpty()) {
            onResume.run();
        }
        return hadBacklog;
    }

    private static boolean hasData(PeerMessage message) {
        return message instanceof PeerMessage.Updates
                || message instanceof PeerMessage.Brief
                || message instanceof PeerMessage.Slice
                || message instanceof PeerMessage.State;
    }

    private static boolean isBulk(PeerMessage message) {
        return hasData(message)
                || message instanceof PeerMessage.Probe
                || message instanceof PeerMessage.Pruned
                || message instanceof PeerMessage.Chains
                || message instanceof PeerMessage.YouAreForgotten;
    }

    private void sendPiece() {
        var lane = urgent.isEmpty() ? bulk : urgent;
        isBusy = !lane.isEmpty();
        if (!isBusy) {
            if (hasRefused) {
                hasRefused = false;
                onLoss.run();
            }
            return;
        }
        if (agenda.micros() < stalledUntil) {
            agenda.in(stalledUntil - agenda.micros(), this::sendPiece);
            return;
        }
        var first = lane.element();
        var bytes = Math.min(PIECE, first.left);
        first.left -= bytes;
        bulkBytes -= lane == bulk ? bytes : 0;
        var micros = (long) (bytes * 8 / speed * SECOND_MICROS / 1e6);
        bulkArrival = lane == bulk ? agenda.micros() + micros + delayMicros : bulkArrival;
        agenda.in(micros + delayMicros, first.left == 0 ? lane.remove().arrive : onPiece);
        agenda.in(micros, this::sendPiece);
    }
}
