package io.minidote.doors.redis.backpressure;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Lets connections read large requests one after the other while the node has no room for more.
/// The other requests stay in their sockets meanwhile. From any thread.
///
/// A connection is represented by the action that wakes it.
public final class LargeRequests {

    /// An incomplete request is large from this number of bytes on.
    public static final int BYTES = 32 << 10;

    /// A turn is renewed after this number of bytes.
    public static final int STEP = 512 << 10;

    /// A client that takes longer for a step holds up no other: it continues without one, within
    /// `limit.input`.
    public static final Duration TURN = Duration.ofMillis(500);

    /// When so many turns would expire together, turns don't help, and end until one succeeds.
    private static final int MOST_EXPIRING = 16;

    private final BooleanSupplier isQueueFull;
    private final BooleanSupplier hasMuchInput;
    private final LongSupplier nanos;

    /// It is the turn of the first.
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    /// The connections whose turn has expired.
    private final Set<Runnable> slow = new LinkedHashSet<>();

    /// The connections whose large request is complete, and waits for the node. No turn expires
    /// meanwhile.
    private final Set<Runnable> complete = new LinkedHashSet<>();

    private long turnBegan;

    /// The number of turns that expire next. It doubles, so that many stalled clients delay the
    /// others only briefly.
    private int expiring = 1;

    public LargeRequests(
            BooleanSupplier isQueueFull, BooleanSupplier hasMuchInput, LongSupplier nanos) {
        this.isQueueFull = isQueueFull;
        this.hasMuchInput = hasMuchInput;
        this.nanos = nanos;
    }

    /// Whether a connection may read more of its large request. If not, it is woken later.
    ///
    /// @param hasAdvanced whether a further [#STEP] of it has arrived
    public synchronized boolean admits(Runnable connection, boolean hasAdvanced) {
        if (slow.contains(connection)) {
            return true;
        }
        if (waiting.isEmpty() || hasAdvanced && waiting.getFirst().equals(connection)) {
            turnBegan = nanos.getAsLong();
        }
        waiting.add(connection);
        return admitsAll() || waiting.getFirst().equals(connection);
    }

    private boolean admitsAll() {
        return !isQueueFull.getAsBoolean()
                && (!hasMuchInput.getAsBoolean() || expiring == MOST_EXPIRING);
    }

    /// The request of a connection is complete, but the node has not accepted it.
    public synchronized void awaitsNode(Runnable connection) {
        complete.add(connection);
    }

    /// The node has accepted the request of a connection, or the connection has closed.
    public synchronized void leave(Runnable connection, boolean isAccepted) {
        var wasFirst = !waiting.isEmpty() && waiting.getFirst().equals(connection);
        waiting.remove(connection);
        complete.remove(connection);
        slow.remove(connection);
        if (wasFirst && isAccepted) {
            expiring = 1;
        }
        if (wasFirst && !waiting.isEmpty()) {
            turnBegan = nanos.getAsLong();
            waiting.getFirst().run();
        }
    }

    /// Lets a long turn expire, and wakes the connections that may read. Called regularly.
    public synchronized void check() {
        var now = nanos.getAsLong();
        if (!hasMuchInput.getAsBoolean()) {
            expiring = 1;
        }
        if (admitsAll()) {
            turnBegan = now;
            waiting.forEach(Runnable::run);
        } else if (!complete.isEmpty()) {
            turnBegan = now;
        } else if (!waiting.isEmpty() && now - turnBegan > TURN.toNanos()) {
            for (var i = 0; i < expiring && !waiting.isEmpty(); i++) {
                slow.add(waiting.removeFirst());
            }
            expiring = Math.min(2 * expiring, MOST_EXPIRING);
            turnBegan = now;
            waiting.stream().findFirst().ifPresent(Runnable::run);
        }
        slow.forEach(Runnable::run);
    }
}
