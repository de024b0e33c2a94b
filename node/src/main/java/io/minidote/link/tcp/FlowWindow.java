package io.minidote.link.tcp;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/// Limits the bytes in flight on one connection to what the line carries in its round trip and a
/// tenth of a second. So the line stays full, and an urgent message finds little before it in the
/// buffers of sockets and routers.
///
/// The sender puts pings between its frames, and the receiver answers each with a receipt. The
/// shortest round trip is that of the empty line; the rest of a round trip was spent in buffers.
///
/// All times are values of [System#nanoTime].
final class FlowWindow {

    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    /// The intended wait in buffers.
    private static final long SLACK = 100 * MILLI;

    /// The window of a line of unknown speed: 0.4 s at 0.5 Mbit/s.
    private static final long INITIAL = 24 << 10;

    private static final long LEAST = 8 << 10;
    private static final long MOST = 256 << 20;
    private static final int LEAST_STEP = 2 << 10;

    /// A peer that answers none of this many pings gets no more.
    private static final int MOST_PINGS = 4096;

    /// A connection with fewer bytes since its last ping waits longer with the next one.
    private static final int IDLE_BYTES = 512;

    private static final long IDLE_PAUSE = 5 * SECOND;

    /// A new connection measures this many round trips at once.
    private static final int FIRST_SAMPLES = 4;

    /// After this many long round trips with little in flight, the line itself is longer.
    private static final int LONGER_SAMPLES = 8;

    /// An unused window shrinks to this share each second: the line may have become slower.
    private static final double KEPT = 0.8;

    private static final long DISTANT = 5 * MILLI;

    /// A full line is slow below this rate, in bytes per second, which compression easily exceeds.
    private static final long SLOW_RATE = 25_000_000;

    private static final long SLOW_AFTER = 500 * MILLI;
    private static final long SLOW_FOR = 60 * SECOND;

    /// A line with a shorter [#step] has not shown that it is fast: 5 MB/s.
    private static final int AMPLE_STEP = 128 << 10;

    /// A full line is tried without compression again after this time.
    private static final long FULL_FOR = 10 * SECOND;

    /// @param position the bytes sent before it
    private record Sent(long position, long inFlight, long sentAt) {}

    private final ArrayDeque<Sent> pings = new ArrayDeque<>();

    private long window = INITIAL;
    private long sent;
    private long pinged;
    private long received;
    private long pingedAt;
    private long receiptAt;
    private long fullAt;

    private long samples;
    private long shortest;
    private long smoothed;

    /// The latest long round trips with little in flight: their number, and the shortest.
    private int longer;

    private long shortestOfLonger;

    /// The beginning of the present measurement of throughput, and [#received] at that time.
    private long measuredFrom;

    private long receivedBefore;

    /// When the window was last not the limit, or the buffers were last almost empty.
    private long fluentAt;

    private long slowUntil;
    private long fullUntil;

    FlowWindow(long now) {
        pingedAt = now;
        receiptAt = now;
        fullAt = now - 1;
        measuredFrom = now;
        fluentAt = now;
        slowUntil = now;
        fullUntil = now;
    }

    synchronized void sent(int bytes, long now) {
        sent += bytes;
        fullAt = hasRoom() ? fullAt : now;
    }

    /// The bytes that have been sent.
    synchronized long position() {
        return sent;
    }

    /// The bytes that the peer has read, by its receipts.
    synchronized long confirmed() {
        return received;
    }

    /// The bytes that the peer may not have read.
    synchronized long inFlight() {
        return sent - received;
    }

    /// The bytes since the latest ping.
    synchronized long unpinged() {
        return sent - pinged;
    }

    synchronized boolean hasRoom() {
        return sent - received < window;
    }

    /// Whether there is room for small messages that need not wait for the window.
    synchronized boolean hasReserve() {
        return sent - received < 2 * window + INITIAL;
    }

    /// The bytes between two pings: what the line carries in a quarter of [#SLACK]. A new
    /// connection begins with short steps: it may be too slow or too brief for a longer frame.
    synchronized int step() {
        var fitting = window * (SLACK / 4) / (shortest + SLACK);
        return (int) Math.max(LEAST_STEP, Math.min(fitting, received / 4));
    }

    synchronized boolean wantsPing(long now) {
        return wantsPing(now, sent - pinged < IDLE_BYTES ? IDLE_PAUSE : SECOND);
    }

    /// @param pause the time after which a ping is due without a [#step] of bytes
    synchronized boolean wantsPing(long now, long pause) {
        return pings.isEmpty() && (samples < FIRST_SAMPLES || now - pingedAt >= pause)
                || sent - pinged >= step() && pings.size() < MOST_PINGS;
    }

    /// A ping is about to be sent.
    synchronized void pinging(long now) {
        pings.add(new Sent(sent, sent - received, now));
        pinged = sent;
        pingedAt = now;
    }

    /// The receipt for the oldest ping has arrived.
    ///
    /// @return whether the sender may have been waiting for it
    synchronized boolean receipt(long now) {
        var ping = pings.poll();
        if (ping == null) {
            return false;
        }
        receiptAt = now;
        var wasFull = !hasRoom();
        var confirmed = ping.position() - received;
        var roundTrip = Math.max(1, now - ping.sentAt());
        received = ping.position();
        sample(roundTrip, ping.inFlight());
        var isLimit = wasFull || fullAt - ping.sentAt() >= 0;
        var isCalm = roundTrip - shortest < SLACK / 2;
        var rate = (double) ping.inFlight() / roundTrip;
        if (isLimit) {
            var fitting = isCalm ? MOST : (long) (rate * (shortest + SLACK));
            window = Math.clamp(fitting, window - confirmed, window + confirmed);
        }
        if (!isLimit || isCalm) {
            fluentAt = now;
        } else if (now - fluentAt >= roundTrip + SLOW_AFTER) {
            fullUntil = now + FULL_FOR;
            slowUntil = rate * SECOND < SLOW_RATE ? now + SLOW_FOR : slowUntil;
        }
        followThroughput(now, isLimit);
        window = Math.clamp(window, LEAST, MOST);
        return wasFull || samples <= FIRST_SAMPLES;
    }

    private void sample(long roundTrip, long inFlight) {
        var isFirst = samples++ == 0;
        shortest = isFirst ? roundTrip : Math.min(shortest, roundTrip);
        smoothed = samples <= FIRST_SAMPLES ? shortest : smoothed + (roundTrip - smoothed) / 4;
        if (roundTrip - shortest < SLACK / 4) {
            longer = 0;
        } else if (inFlight <= LEAST + 2 * LEAST_STEP) {
            shortestOfLonger = longer == 0 ? roundTrip : Math.min(shortestOfLonger, roundTrip);
            if (++longer == LONGER_SAMPLES) {
                shortest = shortestOfLonger;
                longer = 0;
            }
        }
    }

    /// While the window is not the limit, it keeps room above the throughput, and else shrinks.
    private void followThroughput(long now, boolean isLimit) {
        var time = now - measuredFrom;
        if (time < shortest + SLACK) {
            return;
        }
        if (!isLimit) {
            var ahead = shortest + Math.max(shortest, SLACK);
            var needed = (double) (received - receivedBefore) * ahead / time;
            var kept = window * Math.pow(KEPT, (double) time / SECOND);
            window = Math.max(INITIAL, (long) Math.max(needed, kept));
        }
        measuredFrom = now;
        receivedBefore = received;
    }

    /// The time for which a receipt has been due, since the ping or the receipt before.
    synchronized long unanswered(long now) {
        var oldest = pings.peek();
        return oldest == null ? 0 : Math.min(now - oldest.sentAt(), now - receiptAt);
    }

    /// The number of receipts.
    synchronized long receipts() {
        return samples;
    }

    synchronized boolean isDistant() {
        return samples >= FIRST_SAMPLES && shortest >= DISTANT;
    }

    /// Whether the line has recently been too slow for the data.
    synchronized boolean isSlow(long now) {
        return slowUntil - now > 0;
    }

    /// Whether the line carries much data, and has not recently been the limit for it.
    synchronized boolean isAmple(long now) {
        // A window that stays open shows that the sender is the limit now.
        return step() >= AMPLE_STEP
                && (now - fullAt > SLACK || fullUntil - now <= 0 && !isSlow(now));
    }

    synchronized Optional<Duration> roundTrip() {
        return samples == 0 ? Optional.empty() : Optional.of(Duration.ofNanos(smoothed));
    }
}
