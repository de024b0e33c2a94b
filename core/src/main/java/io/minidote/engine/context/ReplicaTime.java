package io.minidote.engine.context;

import io.minidote.base.Durations;
import io.minidote.broadcast.CausalBroadcast;
import io.minidote.clock.HybridClock;
import io.minidote.clock.HybridTime;
import io.minidote.engine.peers.Presence;
import io.minidote.execution.WorkingState;
import io.minidote.membership.Membership;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.TreeSet;

/// The times of a replica, as of the latest tick. Each has one purpose:
///
/// | time | purpose | can go back |
/// |---|---|---|
/// | [#now] | deadlines of requests | if the node's timer does |
/// | [#steady] | waits and retries | never |
/// | [#ofDay] | the date that the members agree on | if a wrong clock is corrected |
/// | [#next] | timestamps of transactions | after a large correction |
/// | [#expiry] | the end of times to live | with the time of day |
public final class ReplicaTime {

    /// A hybrid time that is further ahead of the time of day comes from a wrong clock.
    private static final Duration AHEAD = Durations.times(MachineClocks.CLOSE, 2);

    private final String node;
    private final Settings settings;
    private final HybridClock hybrid;
    private final MachineClocks machines;

    private Instant now = Instant.EPOCH;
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
    ReplicaTime(String node, Settings settings, HybridTime last) {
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

    void pass(Input.Tick tick, WorkingState state, CausalBroadcast<?> broadcast, Presence peers) {
        if (tick.now().isAfter(now)) {
            steady = steady.plus(Duration.between(now, tick.now()));
        }
        now = tick.now();
        var withSleep = slept.isZero() ? steady : steady.plus(slept);
        if (!state.membership().equals(compared)) {
            if (compared.members().isEmpty()) {
                machines.recovered(
                        Duration.between(withSleep, latestInData(tick.clock(), broadcast)),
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
    private Instant latestInData(Instant clock, CausalBroadcast<?> broadcast) {
        var latest = replayed;
        for (var head : broadcast.heads().values()) {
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

    /// The time that deadlines are compared with.
    public Instant now() {
        return now;
    }

    /// The time that waiting is measured by.
    public Instant steady() {
        return steady;
    }

    /// The cluster's time of day.
    public Instant ofDay() {
        return machines.now();
    }

    /// The time of the next transaction.
    public HybridTime next() {
        return hybrid.next(ofDay());
    }

    /// The time that decides which keys have expired. It is the hybrid time as long as that is
    /// close to the time of day: keys that had expired at the time of a known event have then
    /// expired here, too.
    public HybridTime expiry() {
        var ofDay = HybridTime.at(ofDay());
        return hybrid.last().millis() - ofDay.millis() > AHEAD.toMillis()
                ? ofDay
                : ofDay.max(hybrid.last());
    }

    public HybridClock hybrid() {
        return hybrid;
    }

    public MachineClocks machines() {
        return machines;
    }

    /// The time in which a request is repeated `count` times.
    public Duration retries(int count) {
        return Durations.times(settings.limits().retryAfter(), count);
    }

    /// The time in which each peer is greeted `count` times: a second each, except in the
    /// simulator.
    public Duration greetings(int count) {
        return Durations.times(settings.limits().helloEvery(), count);
    }

    /// The time in which the clock is reported `count` times.
    public Duration reports(int count) {
        return Durations.times(settings.limits().reportEvery(), count);
    }
}
