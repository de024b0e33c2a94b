package io.minidote.engine.context;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.ClockComparison;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compares this machine's clock with the clocks of the peers' machines. The cluster's time is the
/// median of all clocks, so one wrong clock among three changes nothing at any replica.
///
/// Two clocks that differ have no majority. Both replicas then keep the time that they had agreed
/// on, or use the earlier clock if there was none. So the time to live of a key is the same at
/// both, and no key expires too early.
///
/// The clock of a silent peer does not count: it may have been corrected meanwhile.
///
/// A clock is kept as its difference to the steady time, which never jumps. A slow message makes
/// the sender's clock look late, so the message with the latest clock counts among the recent ones.
///
/// Reports may wait for minutes while a node is down, paused or starting. So a clock that looks
/// late is believed only when further reports confirm it. The first report of a peer counts for the
/// cluster's time at once, because this machine's clock may be ahead, but it causes no warning.
public final class MachineClocks {

    /// The largest difference that the network may explain: such clocks count as equal.
    public static final Duration CLOSE = Duration.ofSeconds(1);

    /// Time for which the message with the latest clock of a peer counts.
    private static final Duration BEST_FOR = Duration.ofSeconds(5);

    /// Time without a report after which a peer is silent.
    private static final Duration SILENT_AFTER = Duration.ofSeconds(5);

    private static final Duration SEARCH_EVERY = Duration.ofMillis(500);

    /// A longer time between two ticks means that this replica was frozen. Reports then have the
    /// same time to arrive.
    private static final Duration FROZEN = Duration.ofSeconds(3);

    /// Time for which reports must show the same late clock to confirm it.
    private static final Duration CONFIRM_FOR = Duration.ofSeconds(2);

    /// The largest difference between such reports. Reports that have waited in one queue differ by
    /// the second between them.
    private static final Duration SAME = Duration.ofMillis(500);

    /// @param ahead how far the peer's clock is ahead of the steady time
    /// @param agreed how far the time is ahead that the peer has agreed on with others
    /// @param at arrival of the message with that clock
    /// @param last arrival of the latest message
    /// @param isConfirmed false while a delay may explain `ahead`
    private record Heard(
            Duration ahead,
            Optional<Duration> agreed,
            Instant at,
            Instant last,
            boolean isConfirmed) {}

    /// The first of a peer's consecutive reports that show the same late clock.
    private record Late(Duration ahead, Instant since) {}

    private final Map<ReplicaId, Heard> peers = new TreeMap<>();
    private final Map<ReplicaId, Late> late = new TreeMap<>();

    /// The last clocks of silent peers. They only tell whether the next report is late.
    private final Map<ReplicaId, Heard> silent = new TreeMap<>();

    private Instant steadyTime = Instant.EPOCH;
    private Instant clock;

    /// The time of the next search for silent peers.
    private Instant nextSearch = Instant.EPOCH;

    /// How far the cluster's time is ahead of the steady time.
    private Duration ahead;

    /// The least and the most that any clock is ahead of the steady time. While they are close,
    /// there is nothing to compare.
    private Duration earliest;

    private Duration latest;

    /// The value of [#ahead] when there was last a peer to compare with.
    private Optional<Duration> agreed = Optional.empty();

    /// @param clock the latest time known, until the first tick
    MachineClocks(Instant clock) {
        this.clock = clock;
        ahead = own();
        earliest = ahead;
        latest = ahead;
    }

    /// @param clock the time of day as this machine has it
    /// @param steadyTime a time that never jumps
    void tick(Instant clock, Instant steadyTime) {
        if (steadyTime.isAfter(this.steadyTime.plus(FROZEN))) {
            nextSearch = steadyTime.plus(FROZEN);
        }
        this.clock = clock;
        this.steadyTime = steadyTime;
        if (!steadyTime.isBefore(nextSearch)) {
            nextSearch = steadyTime.plus(SEARCH_EVERY);
            dropSilent();
        }
        ahead = own();
        if (isFar(ahead.minus(earliest)) || isFar(latest.minus(ahead))) {
            var all = withOwn(peers.values().stream().map(Heard::ahead).toList());
            earliest = all.getFirst();
            latest = all.getLast();
            ahead = clusterAhead(all);
        }
        if (isCompared()) {
            agreed = Optional.of(ahead);
        }
    }

    /// A replica that is left with its own clock gives up an agreed time that contradicts it.
    private void dropSilent() {
        var since = steadyTime.minus(SILENT_AFTER);
        peers.forEach((peer, heard) -> {
            if (heard.last().isBefore(since)) {
                silent.put(peer, heard);
            }
        });
        if (peers.keySet().removeIf(silent::containsKey) && peers.isEmpty()) {
            agreed = agreed.filter(time -> !isFar(time.minus(own())));
        }
    }

    private Duration own() {
        return Duration.between(steadyTime, clock);
    }

    public static boolean isFar(Duration difference) {
        // Each turn asks this, and Duration.abs computes with BigDecimal.
        return difference.compareTo(CLOSE) > 0 || difference.plus(CLOSE).isNegative();
    }

    /// The clocks of peers and that of this machine, in ascending order.
    private List<Duration> withOwn(Collection<Duration> others) {
        var all = new ArrayList<>(others);
        all.add(own());
        Collections.sort(all);
        return all;
    }

    /// The median of sorted clocks, or this machine's clock if that is close to it.
    private Duration clusterAhead(List<Duration> all) {
        var median = median(all);
        return isFar(median.minus(own())) ? median : own();
    }

    private Duration median(List<Duration> all) {
        var earlier = all.get((all.size() - 1) / 2);
        var later = all.get(all.size() / 2);
        var reference = reference();
        return isFar(later.minus(earlier))
                        && reference.isPresent()
                        && distance(later, reference.get())
                                        .compareTo(distance(earlier, reference.get()))
                                < 0
                ? later
                : earlier;
    }

    /// The time agreed on before. A replica that has just started takes that of its peers.
    private Optional<Duration> reference() {
        return agreed.or(() ->
                peers.values().stream()
                        .flatMap(heard -> heard.agreed().stream())
                        .min(Comparator.naturalOrder()));
    }

    private static Duration distance(Duration one, Duration other) {
        return one.minus(other).abs();
    }

    /// Handles a peer's report of its clock.
    public void heard(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        var ahead = Duration.between(steadyTime, theirs.clock());
        var agreed = theirs.agreed().map(time -> Duration.between(steadyTime, time));
        earliest = ahead.compareTo(earliest) < 0 ? ahead : earliest;
        latest = ahead.compareTo(latest) > 0 ? ahead : latest;
        var known = peers.containsKey(from) ? peers.get(from) : returned(from);
        // A clock that is corrected to the time of this machine needs no confirmation.
        var expected =
                known != null && known.isConfirmed() && known.ahead().compareTo(own()) < 0
                        ? known.ahead()
                        : own();
        var isConfirmed = confirm(from, ahead, expected);
        peers.put(
                from,
                known == null
                                || ahead.compareTo(known.ahead()) >= 0
                                || isCorrected(known.ahead(), ahead)
                                || isConfirmed && !steadyTime.isBefore(known.at().plus(BEST_FOR))
                        ? new Heard(ahead, agreed, steadyTime, steadyTime, isConfirmed)
                        : new Heard(
                                known.ahead(),
                                agreed,
                                known.at(),
                                steadyTime,
                                isConfirmed || known.isConfirmed()));
    }

    /// The last clock of a peer that was silent. One that was ahead may have been corrected, so
    /// this machine's clock stands in for it.
    private @Nullable Heard returned(ReplicaId peer) {
        var last = silent.remove(peer);
        return last == null || last.ahead().compareTo(own()) <= 0
                ? last
                : new Heard(own(), last.agreed(), last.at(), last.last(), last.isConfirmed());
    }

    /// Whether a clock has gone back to that of this machine, by more than a slow message explains.
    private boolean isCorrected(Duration before, Duration reported) {
        return before.minus(reported).compareTo(BEST_FOR) > 0 && !isFar(reported.minus(own()));
    }

    /// Notes a report, and returns false if a delay may explain its difference to `expected`.
    private boolean confirm(ReplicaId from, Duration reported, Duration expected) {
        if (reported.plus(CLOSE).compareTo(expected) >= 0) {
            late.remove(from);
            return true;
        }
        var first = late.get(from);
        if (first == null || distance(reported, first.ahead()).compareTo(SAME) > 0) {
            late.put(from, new Late(reported, steadyTime));
            return false;
        }
        return !steadyTime.isBefore(first.since().plus(CONFIRM_FOR));
    }

    /// Drops the clocks of replicas that are no members.
    void retain(Predicate<ReplicaId> members) {
        peers.keySet().removeIf(members.negate());
        late.keySet().removeIf(members.negate());
        silent.keySet().removeIf(members.negate());
    }

    /// The cluster's time of day.
    public Instant now() {
        return steadyTime.plus(ahead);
    }

    /// The time of day at a peer, less the delay of its messages. It is the cluster's time if the
    /// peer's clock is unknown or wrong.
    public Instant at(ReplicaId peer) {
        var heard = peers.get(peer);
        return heard == null || isFar(heard.ahead().minus(ahead))
                ? now()
                : steadyTime.plus(heard.ahead());
    }

    /// How far the cluster's time is ahead of this machine's clock.
    public Duration correction() {
        return ahead.minus(own());
    }

    /// Whether there is a peer to compare with.
    boolean isCompared() {
        return !peers.isEmpty();
    }

    /// The report of this machine's clock to peers.
    public PeerMessage.TimeOfDay message() {
        return new PeerMessage.TimeOfDay(clock, agreed.map(steadyTime::plus));
    }

    /// Compares the confirmed clocks, for warnings and metrics.
    public ClockComparison compare(ReplicaId self, Duration maxDrift) {
        var all = new TreeMap<ReplicaId, Duration>();
        peers.forEach((peer, heard) -> {
            if (heard.isConfirmed()) {
                all.put(peer, heard.ahead());
            }
        });
        var cluster = clusterAhead(withOwn(all.values()));
        all.put(self, own());
        all.replaceAll((_, each) -> each.minus(cluster));
        return new ClockComparison(all, maxDrift);
    }
}
