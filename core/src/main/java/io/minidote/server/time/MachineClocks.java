package io.minidote.server.time;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.ClockComparison;
import io.minidote.server.peers.Presence;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the cluster's time of day from the clocks of the members' machines.
///
/// **A replica keeps its time, and moves it only as far as the clocks of more than half of all
/// members require.** A silent member counts with its last clock ([PeerClock]). So while most
/// clocks are right, the others move no time. A silence adds no clock, and so moves no time
/// forward.
///
/// Example: c is a day ahead of a and b. Two of three clocks are not later than noon, so all three
/// replicas say noon. When c is cut off, it still counts the clocks of a and b. Two members whose
/// clocks differ have no majority, and both keep the time that they had.
///
/// The rule needs a time to keep. Until a majority has agreed, a replica uses the [#firstTime].
///
/// Only the clocks of hubs count. An edge has the [UplinkTime] instead.
///
/// Each clock is kept as its difference to a steady time, which never jumps.
///
/// If silent members lost their vote, a cut would hand an outvoted node back to its wrong clock,
/// and its writes would replace live keys. The cost is that a wrong majority which was behind keeps
/// its effect until its members return or are forgotten.
public final class MachineClocks {

    /// The largest difference that the network may explain: such clocks count as equal.
    public static final Duration CLOSE = Duration.ofSeconds(1);

    private static final Duration SEARCH_EVERY = Duration.ofMillis(500);

    /// A longer time between two ticks means that this replica was frozen. Reports then have the
    /// same time to arrive.
    private static final Duration FROZEN = Duration.ofSeconds(3);

    private final Duration maxDrift;
    private final Map<ReplicaId, PeerClock> peers = new TreeMap<>();

    /// Null at a hub.
    private final @Nullable UplinkTime uplink;

    /// The number of members, or 0 before this replica knows any.
    private int members;

    private Instant steadyTime = Instant.EPOCH;
    private Instant clock;

    /// The time of the next search for silent peers.
    private Instant nextSearch = Instant.EPOCH;

    /// How far the cluster's time is ahead of the steady time.
    private Duration ahead;

    /// The clock of this machine at the last vote.
    private Duration voted;

    private boolean isVoteDue = true;
    private boolean hasVoted;

    /// Whether this machine's clock has been set ahead by more than `clock.max-drift`.
    private boolean hasJumped;

    /// Whether the clocks of most members have agreed since this replica started.
    private boolean hasAgreed;

    /// A clock that is less ahead was before the latest time in the data when this replica started.
    private Duration plausible = Duration.between(Instant.MAX, Instant.EPOCH);

    /// The last correction of this machine's clock before the start.
    private Duration storedCorrection = Duration.ZERO;

    /// @param clock the latest time known, until the first tick
    MachineClocks(Instant clock, Duration maxDrift, boolean isEdge) {
        uplink = isEdge ? new UplinkTime(maxDrift) : null;
        this.clock = clock;
        this.maxDrift = maxDrift;
        ahead = own();
        voted = ahead;
    }

    /// Gives the facts for the [#firstTime].
    ///
    /// @param latest how far the latest time in the data is ahead of the steady time
    /// @param correction the [StoredCorrection] of this node
    void recovered(Duration latest, Duration correction) {
        plausible = latest.minus(CLOSE);
        storedCorrection = correction;
    }

    /// @param count the number of nodes that are members
    /// @param isMember the clocks of other replicas are dropped
    void members(int count, Predicate<ReplicaId> isMember) {
        members = count;
        peers.keySet().removeIf(isMember.negate());
        isVoteDue = true;
    }

    /// @param clock the time of day as this machine has it
    /// @param steadyTime a time that never jumps
    void tick(Instant clock, Instant steadyTime, Presence presence) {
        if (steadyTime.isAfter(this.steadyTime.plus(FROZEN))) {
            nextSearch = steadyTime.plus(FROZEN);
        }
        this.clock = clock;
        this.steadyTime = steadyTime;
        var own = own();
        if (!steadyTime.isBefore(nextSearch)) {
            nextSearch = steadyTime.plus(SEARCH_EVERY);
            peers.forEach((peer, its) -> {
                if (!presence.hears(peer)) {
                    its.absent(own);
                }
            });
            isVoteDue = true;
        }
        if (isVoteDue || isFar(own.minus(voted))) {
            vote();
        } else if (!isFar(own.minus(ahead))) {
            ahead = own;
        }
    }

    /// Gives an edge the [#floor] that its node has stored.
    void floorFound(Instant floor) {
        if (uplink != null) {
            uplink.recovered(Duration.between(steadyTime, floor));
            vote();
        }
    }

    /// The earliest time at the next start of an edge; empty before its first uplink, and at a hub.
    public Optional<Instant> floor() {
        return uplink == null ? Optional.empty() : uplink.floor().map(steadyTime::plus);
    }

    /// Handles a hub's report of its clock.
    public void heard(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        if (uplink != null) {
            // The clock of a hub without a majority may be as wrong as this one.
            var time = theirs.agreed().orElse(theirs.clock());
            if (theirs.agreed().isPresent() || uplink.floor().isEmpty()) {
                uplink.heard(Duration.between(steadyTime, time), ahead, steadyTime);
                vote();
            }
            return;
        }
        var reported = Duration.between(steadyTime, theirs.clock());
        var agreed = theirs.agreed().map(time -> Duration.between(steadyTime, time));
        // A node has one vote, also while its replica and that one's successor are both members.
        peers.keySet().removeIf(peer -> peer.name().equals(from.name()) && !peer.equals(from));
        peers.computeIfAbsent(from, _ -> new PeerClock(reported, maxDrift))
                .heard(reported, agreed, own(), steadyTime);
        if (hasAgreed) {
            isVoteDue |= isFar(reported.minus(ahead)); // after the other reports that have waited
        } else {
            vote(); // the next input may be a request
        }
    }

    /// Applies the rule. A time that is close to this machine's clock is replaced by that clock,
    /// which has no delay.
    private void vote() {
        isVoteDue = false;
        hasJumped |= hasVoted && own().minus(voted).compareTo(maxDrift) > 0;
        hasVoted = true;
        voted = own();
        var time = uplink == null ? timeOfMajority() : uplink.time(voted, storedCorrection);
        ahead = isFar(time.minus(voted)) ? time : voted;
    }

    private Duration timeOfMajority() {
        var time = hasAgreed ? ahead : firstTime();
        var majority = members / 2 + 1;
        // A delay makes a clock look earlier, so an unconfirmed one still shows that a time has
        // come.
        var all = sortedClocks(_ -> true);
        if (members > 0 && all.size() >= majority) {
            var atLeast = all.get(all.size() - majority);
            time = max(time, atLeast);
            var confirmed = sortedClocks(PeerClock::isConfirmed);
            if (confirmed.size() >= majority) {
                var atMost = confirmed.get(majority - 1);
                time = min(time, atMost);
                hasAgreed |= atMost.minus(atLeast).compareTo(maxDrift) <= 0;
            }
        }
        return time;
    }

    /// This machine's clock and those of some peers, the earliest first.
    private List<Duration> sortedClocks(Predicate<PeerClock> counts) {
        return Stream.concat(
                        Stream.of(own()),
                        peers.values().stream().filter(counts).map(PeerClock::ahead))
                .sorted()
                .toList();
    }

    /// The time of a replica that has seen no majority: the time that a peer has from one, or else
    /// the earliest clock, by which no key expires early. The own clock counts with and without its
    /// stored correction.
    ///
    /// Another clock before the latest time in the data does not count. So a peer that boots with
    /// an old date brings no expired keys back. A majority outweighs the data, which a wrong clock
    /// of this node may have stamped.
    private Duration firstTime() {
        var agreed = peers.values().stream().flatMap(peer -> peer.agreed().stream());
        var clocks =
                Stream.concat(
                        Stream.of(own().plus(storedCorrection)),
                        peers.values().stream().map(PeerClock::ahead));
        var earliest =
                clocks.filter(time -> time.compareTo(plausible) >= 0)
                        .reduce(own(), MachineClocks::min);
        return agreed.min(Comparator.naturalOrder()).orElse(earliest);
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private Duration own() {
        return Duration.between(steadyTime, clock);
    }

    public static boolean isFar(Duration difference) {
        // Each turn asks this, and Duration.abs computes with BigDecimal.
        return difference.compareTo(CLOSE) > 0 || difference.plus(CLOSE).isNegative();
    }

    /// The cluster's time of day.
    public Instant now() {
        return steadyTime.plus(ahead);
    }

    /// The time of day at a peer, less the delay of its messages. It is the cluster's time if the
    /// peer's clock is unknown or wrong.
    public Instant at(ReplicaId peer) {
        var heard = peers.get(peer);
        return heard == null || heard.isSilent() || isFar(heard.ahead().minus(ahead))
                ? now()
                : steadyTime.plus(heard.ahead());
    }

    /// How far the cluster's time is ahead of this machine's clock.
    public Duration correction() {
        return ahead.minus(own());
    }

    /// Whether the time comes from a majority, directly or through a peer.
    public boolean isAgreed() {
        return hasAgreed
                || uplink != null && uplink.follows()
                || peers.values().stream().anyMatch(peer -> peer.agreed().isPresent());
    }

    /// Whether the time has followed a jump ahead that no majority has confirmed.
    public boolean isInDoubt() {
        return hasJumped && !isAgreed();
    }

    /// The report of this machine's clock to peers. A time from another peer is not passed on, or
    /// two replicas could confirm it to each other for ever.
    public PeerMessage.TimeOfDay message() {
        return new PeerMessage.TimeOfDay(clock, hasAgreed ? Optional.of(now()) : Optional.empty());
    }

    /// Compares the confirmed clocks of the reachable members, for warnings and metrics.
    public ClockComparison compare(ReplicaId self) {
        var all = new TreeMap<ReplicaId, Duration>();
        peers.forEach((peer, heard) -> {
            if (heard.isConfirmed() && !heard.isSilent()) {
                all.put(peer, heard.ahead());
            }
        });
        all.put(self, own());
        // The first time may rest on a report that has waited, which is no reason for a warning.
        var isUnsure = !hasAgreed && !peers.values().stream().allMatch(PeerClock::isConfirmed);
        var cluster = isUnsure ? own() : ahead;
        all.replaceAll((_, each) -> each.minus(cluster));
        return new ClockComparison(all, maxDrift);
    }
}
