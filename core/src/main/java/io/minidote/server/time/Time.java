package io.minidote.server.time;

import io.minidote.base.Durations;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridClock;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import io.minidote.replica.ClockComparison;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.server.peers.Presence;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The owner of the [Times] of a replica. They move with each tick, with the clocks that hubs
/// report, and with the timestamps of delivered transactions.
public final class Time implements Times {

    /// A hybrid time that is further ahead of the time of day comes from a wrong clock.
    private static final Duration AHEAD = Durations.times(MachineClocks.CLOSE, 2);

    private final String node;
    private final Settings settings;

    /// It gives each own transaction a later time than the one before, unless a clock was
    /// corrected.
    private final HybridClock hybrid;

    /// It moves the time of day only as far as the clocks of most hubs require.
    private final MachineClocks machines;

    private Instant now = Instant.EPOCH;

    /// It never goes back, and advances as far as [#now] does.
    private Instant steady = Instant.EPOCH;

    /// The total time for which the machine was suspended. [#steady] leaves it out.
    private Duration slept = Duration.ZERO;

    /// The latest remote time in the replayed log. It is followed once the time of day is known,
    /// unless it is too far ahead. That does no harm, because effects also win over those that they
    /// have seen.
    private HybridTime replayed = HybridTime.ZERO;

    /// The time of the last own transaction or snapshot before the start. An earlier one may be
    /// later, if the clock was wrong then.
    private HybridTime lastOwn;

    private @Nullable Instant foundFloor;

    /// The members whose clocks are compared.
    private Membership compared = Membership.NONE;

    /// @param last the latest hybrid time in the saved state
    public Time(String node, Settings settings, HybridTime last) {
        this.node = node;
        lastOwn = last;
        this.settings = settings;
        hybrid = new HybridClock(last, settings.maxDrift());
        machines = new MachineClocks(last.instant(), settings.maxDrift(), settings.isEdge());
    }

    /// A transaction has been replayed.
    public void replayed(HybridTime time, boolean isOwn) {
        if (isOwn) {
            hybrid.follow(time, time.instant());
            lastOwn = time;
        } else {
            replayed = replayed.max(time);
        }
    }

    /// The machine was suspended for this time before the next tick.
    public void slept(Duration time) {
        slept = slept.plus(time);
    }

    public void pass(Input.Tick tick, Recorded state, Presence peers) {
        if (tick.now().isAfter(now)) {
            steady = steady.plus(Duration.between(now, tick.now()));
        }
        now = tick.now();
        var withSleep = slept.isZero() ? steady : steady.plus(slept);
        if (!state.membership().equals(compared)) {
            if (compared.members().isEmpty()) {
                machines.recovered(
                        Duration.between(withSleep, latestInData(tick.clock(), state)),
                        StoredCorrection.read(state, node));
            }
            compare(state.membership());
        }
        machines.tick(tick.clock(), withSleep, peers);
        if (foundFloor != null) {
            machines.floorFound(foundFloor);
            foundFloor = null;
        }
        hybrid.tick(ofDay());
        hybrid.follow(replayed, ofDay());
        replayed = HybridTime.ZERO;
    }

    /// The next tick applies the stored floor, before an old date could set the hybrid time back.
    public void floorFound(Instant floor) {
        foundFloor = floor;
    }

    /// A time that has passed, by the recovered data or by the first data of a new replica. A
    /// remote time counts only up to the own clock, because either clock may be wrong.
    private Instant latestInData(Instant clock, Recorded state) {
        var latest = replayed;
        for (var head : state.heads().values()) {
            latest = latest.max(head.time());
        }
        return lastOwn.max(latest.instant().isAfter(clock) ? HybridTime.at(clock) : latest)
                .instant();
    }

    private void compare(Membership membership) {
        compared = membership;
        var nodes = new TreeSet<String>();
        compared.hubs().forEach(member -> nodes.add(member.name()));
        nodes.add(node);
        machines.members(compared.members().isEmpty() ? 0 : nodes.size(), compared::remains);
    }

    @Override
    public Instant now() {
        return now;
    }

    @Override
    public Instant steady() {
        return steady;
    }

    @Override
    public Instant ofDay() {
        return machines.now();
    }

    /// The time of the next transaction.
    public HybridTime next() {
        return hybrid.next(ofDay());
    }

    @Override
    public HybridTime expiry() {
        var ofDay = HybridTime.at(ofDay());
        return hybrid.last().millis() - ofDay.millis() > AHEAD.toMillis()
                ? ofDay
                : ofDay.max(hybrid.last());
    }

    @Override
    public Duration retries(int count) {
        return Durations.times(settings.limits().retryAfter(), count);
    }

    @Override
    public Duration greetings(int count) {
        return Durations.times(settings.limits().helloEvery(), count);
    }

    @Override
    public Duration reports(int count) {
        return Durations.times(settings.limits().reportEvery(), count);
    }

    // --- changes between ticks

    /// A timestamp of a peer has arrived.
    public void follow(HybridTime remote) {
        hybrid.follow(remote, ofDay());
    }

    /// An own transaction with this timestamp is committed.
    public void committed(HybridTime own) {
        hybrid.follow(own, own.instant());
    }

    /// Lets the hybrid time reach the time of day, for a view.
    public void reach() {
        hybrid.reach(ofDay());
    }

    /// A hub has reported its clock.
    public void heard(ReplicaId from, PeerMessage.TimeOfDay theirs) {
        machines.heard(from, theirs);
    }

    // --- the answers of the two clocks

    @Override
    public HybridTime last() {
        return hybrid.last();
    }

    @Override
    public HybridTime latest() {
        return hybrid.latest();
    }

    @Override
    public HybridTime horizon() {
        return hybrid.horizon();
    }

    @Override
    public long notFollowed() {
        return hybrid.notFollowed();
    }

    @Override
    public boolean isAgreed() {
        return machines.isAgreed();
    }

    @Override
    public boolean isInDoubt() {
        return machines.isInDoubt();
    }

    @Override
    public Duration correction() {
        return machines.correction();
    }

    @Override
    public Optional<Instant> floor() {
        return machines.floor();
    }

    @Override
    public Instant at(ReplicaId peer) {
        return machines.at(peer);
    }

    @Override
    public PeerMessage.TimeOfDay message() {
        return machines.message();
    }

    @Override
    public ClockComparison compare(ReplicaId self) {
        return machines.compare(self);
    }
}
