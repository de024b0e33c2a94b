package io.minidote.sim;

import io.minidote.broadcast.PeerMessage;
import java.util.ArrayDeque;
import java.util.Deque;

/// One direction of a connection with a bandwidth and a queue, as the link over TCP has them. It
/// keeps the order of bulk data, and lets other messages overtake them.
///
/// Simulated replicas have small limits and short intervals. So a byte of bulk data stands for
/// [#BYTES] real ones, and a real second takes [#SECOND_MICROS].
final class Line {
    static final long SECOND_MICROS = 150_000;
    private static final int BYTES = 256;

    /// Both in real bytes.
    private static final int PIECE = 16 << 10;

    private static final long CAPACITY = 4 << 20;

    private static final class Queued {
        long left;
        final Runnable arrive;

        Queued(long bytes, Runnable arrive) {
            left = bytes;
            this.arrive = arrive;
        }
    }

    private final Run run;
    private final long delayMicros;
    private final Runnable onPiece;
    private final Runnable onLoss;
    private final Deque<Queued> urgent = new ArrayDeque<>();
    private final Deque<Queued> bulk = new ArrayDeque<>();
    private long bulkBytes;
    private boolean isBusy;
    private boolean hasRefused;

    /// In Mbit/s.
    double speed;

    /// The time before which nothing more leaves.
    long stalledUntil;

    /// @param onPiece runs when a piece of an incomplete message arrives
    /// @param onLoss runs when a queue that was full has drained
    Line(Run run, double speed, long delayMicros, Runnable onPiece, Runnable onLoss) {
        this.run = run;
        this.speed = speed;
        this.delayMicros = delayMicros;
        this.onPiece = onPiece;
        this.onLoss = onLoss;
    }

    /// @return false if the queue has no room
    boolean offer(PeerMessage message, int length, Runnable arrive) {
        var bytes = hasData(message) ? (long) length * BYTES : length;
        if (!isBulk(message)) {
            urgent.add(new Queued(bytes, arrive));
        } else if (bulkBytes + bytes <= CAPACITY) {
            bulkBytes += bytes;
            bulk.add(new Queued(bytes, arrive));
        } else {
            hasRefused = true;
            return false;
        }
        if (!isBusy) {
            sendPiece();
        }
        return true;
    }

    private static boolean hasData(PeerMessage message) {
        return message instanceof PeerMessage.Updates
                || message instanceof PeerMessage.Brief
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
        if (run.agenda.micros() < stalledUntil) {
            run.agenda.in(stalledUntil - run.agenda.micros(), this::sendPiece);
            return;
        }
        var first = lane.element();
        var bytes = Math.min(PIECE, first.left);
        first.left -= bytes;
        bulkBytes -= lane == bulk ? bytes : 0;
        var micros = (long) (bytes * 8 / speed * SECOND_MICROS / 1e6);
        run.agenda.in(micros + delayMicros, first.left == 0 ? lane.remove().arrive : onPiece);
        run.agenda.in(micros, this::sendPiece);
    }
}
