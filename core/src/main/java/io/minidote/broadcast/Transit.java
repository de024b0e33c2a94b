package io.minidote.broadcast;

import io.minidote.base.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Tells late data from lost data, without an assumption about the speed of a link.
///
/// A sender notes a [#mark] with its data. Before it repeats the data, it sends a
/// [PeerMessage.Probe], which queues behind them. The [PeerMessage.Echo] shows that the data have
/// *passed*: they have arrived or are lost. Only a request that follows the echo proves a loss.
///
/// A receiver waits as long as data of the peer [arrive][#isArriving], because the missing ones may
/// be behind them.
///
/// A link may continue a begun message on its next connection. So after an [#interrupted] backlog,
/// the sender waits for an echo before it sends any data. Otherwise a copy would follow that
/// message at each break, and take half of a thin link.
///
/// A link that reorders data can cause a needless repetition, but no loss.
public final class Transit implements Inflow {

    /// The round trip extends a timeout by at most this number of usual intervals: it may have been
    /// measured behind a backlog.
    private static final int MOST_INTERVALS = 4;

    private final class Line {
        /// The highest mark that has passed.
        long passed;

        /// The mark at the latest interruption of a backlog.
        long interrupted;

        /// The number of the latest probe.
        long probed;

        Instant nextProbe = Instant.MIN;

        /// The probe whose round trip is being measured, if it is above [#passed].
        long timed;

        Instant timedAt = Instant.MIN;

        /// The shortest one of this connection.
        Optional<Duration> roundTrip = Optional.empty();

        Duration patience = retryAfter;

        /// The latest arrival of new data, and of a piece of a large message.
        Instant data = Instant.MIN;

        Instant piece = Instant.MIN;
    }

    private final Duration retryAfter;

    /// Gives the latest contact with a connected peer.
    private final Function<String, Instant> lastContact;

    private final BiConsumer<String, PeerMessage> send;

    /// By the names of the peers.
    private final Map<String, Line> lines = new HashMap<>(); // never iterated

    /// The number of the next probe, to any peer.
    private long next;

    private Instant now = Instant.EPOCH;

    /// @param random keeps the numbers of probes apart from those before a restart
    public Transit(
            long random,
            Duration retryAfter,
            Function<String, Instant> lastContact,
            BiConsumer<String, PeerMessage> send) {
        this.lastContact = lastContact;
        next = (random >>> 2) + 1;
        this.retryAfter = retryAfter;
        this.send = send;
    }

    public void tick(Instant now) {
        this.now = now;
    }

    private Line line(String peer) {
        return lines.computeIfAbsent(peer, _ -> new Line());
    }

    // --- at the sender

    /// The mark of data that are sent now.
    public long mark() {
        return next;
    }

    /// Whether the data with this mark are known to have arrived or to be lost.
    public boolean hasPassed(String peer, long mark) {
        return line(peer).passed >= mark;
    }

    /// The same for data that the peer requests again. If the answer is no, a probe finds out.
    public boolean mayRepeat(String peer, long mark) {
        if (hasPassed(peer, mark)) {
            return true;
        }
        probe(peer);
        return false;
    }

    /// Sends a probe, unless one was sent a moment ago.
    void probe(String peer) {
        var line = line(peer);
        if (!now.isBefore(line.nextProbe)) {
            line.nextProbe = now.plus(retryAfter);
            line.probed = next++;
            if (line.timed <= line.passed) {
                line.timed = line.probed;
                line.timedAt = now;
            }
            send.accept(peer, new PeerMessage.Probe(line.probed));
        }
    }

    public void echoed(String peer, long number) {
        var line = line(peer);
        if (number <= line.passed || number > line.probed) {
            return;
        }
        line.passed = number;
        var took = Duration.between(line.timedAt, now);
        if (number == line.timed && line.roundTrip.map(it -> took.compareTo(it) < 0).orElse(true)) {
            var most = Durations.times(retryAfter, MOST_INTERVALS);
            line.roundTrip = Optional.of(took);
            line.patience = retryAfter.plus(took.compareTo(most) < 0 ? took : most);
        }
        if (number == line.probed) {
            // The requests that follow an echo must not cause the next probe, and so on for ever.
            line.nextProbe = now.plus(retryAfter.dividedBy(4));
        }
    }

    /// The link may have lost messages. The peer's answer to a probe shows which.
    public void lost(String peer) {
        line(peer).nextProbe = Instant.MIN;
        probe(peer);
    }

    /// The connection has ended during a backlog. Any data may still be on their way.
    public void interrupted(String peer) {
        var line = line(peer);
        line.passed = 0;
        line.interrupted = next;
    }

    /// Whether no echo has shown the outcome of an interruption yet.
    public boolean isInterrupted(String peer) {
        var line = line(peer);
        return line.passed < line.interrupted;
    }

    /// Whether data may be sent. If the answer is no, a probe finds out.
    public boolean maySend(String peer) {
        return mayRepeat(peer, line(peer).interrupted);
    }

    /// The connection has ended. So has everything that was on its way, unless a backlog was
    /// interrupted.
    public void disconnected(String peer) {
        var line = new Line();
        if (isInterrupted(peer)) {
            line.interrupted = next;
        } else {
            line.passed = next++;
        }
        lines.replace(peer, line);
    }

    void remove(String peer) {
        lines.remove(peer);
    }

    // --- at the receiver

    /// A message with new data has arrived.
    public void arrived(String peer) {
        line(peer).data = now;
    }

    /// A piece of a large message has arrived.
    public void arriving(String peer) {
        line(peer).piece = now;
    }

    /// The latest message has brought nothing new, so it is no reason to wait for the peer.
    public void arrivedInVain(String peer) {
        var line = line(peer);
        line.data = Instant.MIN;
        line.piece = Instant.MIN;
    }

    /// Whether any message of the peer has arrived lately.
    public boolean isHeard(String peer) {
        return isRecent(peer, lastContact.apply(peer));
    }

    @Override
    public boolean isArriving(String peer) {
        return isRecent(peer, line(peer).data) || isArrivingInPieces(peer);
    }

    @Override
    public boolean isArrivingInPieces(String peer) {
        return isRecent(peer, line(peer).piece);
    }

    private boolean isRecent(String peer, Instant then) {
        return now.isBefore(then.plus(patience(peer)));
    }

    /// Measures the round trip to a peer that is asked for data, unless it is known.
    public void measure(String peer) {
        if (line(peer).roundTrip.isEmpty()) {
            probe(peer);
        }
    }

    /// The time within which the answer to a request begins to arrive.
    public Duration patience(String peer) {
        return line(peer).patience;
    }
}
