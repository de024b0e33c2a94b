package io.minidote.broadcast;

import io.minidote.base.Durations;
import io.minidote.clock.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The source of one origin at this replica, and the progress of that source.
final class OriginRoute {
    /// A lagging source is avoided for this number of greetings. The time doubles if it lags again.
    private static final int FIRST_AVOIDANCE = 4;

    private static final int LONGEST_AVOIDANCE = 64;

    private record Avoidance(Instant until, int greetings) {}

    final ReplicaId origin;

    /// See [SiteTopology#ranking].
    List<ReplicaId> ranking = List.of();

    /// Null while there is none.
    @Nullable ReplicaId source;

    /// Whether this replica is the entry of its site.
    boolean isEntry;

    /// See [Routing#delayed].
    boolean isDelayed;

    /// Whether earlier arrivals are still not on disk here, and may fill the window of the source.
    boolean isStalled;

    /// The latest change of the source.
    Instant chosen = Instant.MIN;

    /// The time since which this replica could be the entry and knows of none.
    @Nullable Instant vacant;

    /// The latest arrival of a new transaction.
    Instant arrived = Instant.MIN;

    /// The last event that was here at the latest comparison.
    long taken;

    /// The last event that peers had reported when the present wait began.
    private long target;

    /// The length of that wait.
    private Duration waited = Duration.ZERO;

    /// The time in which only [#bytes] have arrived.
    private Duration starved = Duration.ZERO;

    private long bytes;
    private final ExchangeLimits limits;
    private final Map<ReplicaId, Avoidance> avoided = new TreeMap<>();

    OriginRoute(ReplicaId origin, ExchangeLimits limits) {
        this.origin = origin;
        this.limits = limits;
    }

    /// A source that sends a sixteenth of a message in time may be limited by the line between the
    /// sites. A second entry would share that line.
    void arrived(Frame frame, Instant now) {
        arrived = now;
        bytes += frame.bytes().length();
        if (bytes >= limits.messageBytes() / 16) {
            excuse();
        }
    }

    /// Ends the time that counts against the source.
    void excuse() {
        starved = Duration.ZERO;
        bytes = 0;
    }

    /// Compares the events here with those that peers have reported.
    ///
    /// @return whether a short wait has just ended, so that few transactions are on their way
    boolean follow(long taken, long known, Duration passed) {
        this.taken = taken;
        if (taken < target && target <= known) {
            waited = waited.plus(passed);
            starved = starved.plus(passed);
            return false;
        }
        var wasShort = waited.compareTo(limits.retryAfter()) < 0;
        target = known;
        waited = Duration.ZERO;
        excuse();
        return wasShort;
    }

    boolean isStarvedFor(Duration time) {
        return starved.compareTo(time) >= 0;
    }

    void avoid(ReplicaId neighbour, Instant now) {
        avoided.values().removeIf(it -> after(it.until(), LONGEST_AVOIDANCE).isBefore(now));
        var before = avoided.get(neighbour);
        var greetings =
                before == null
                        ? FIRST_AVOIDANCE
                        : Math.min(2 * before.greetings(), LONGEST_AVOIDANCE);
        avoided.put(neighbour, new Avoidance(after(now, greetings), greetings));
    }

    boolean avoids(ReplicaId neighbour, Instant now) {
        var avoidance = avoided.get(neighbour);
        return avoidance != null && now.isBefore(avoidance.until());
    }

    private Instant after(Instant time, int greetings) {
        return time.plus(Durations.times(limits.helloEvery(), greetings));
    }
}
