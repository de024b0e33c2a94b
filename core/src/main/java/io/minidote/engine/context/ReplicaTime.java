package io.minidote.engine.context;

import io.minidote.base.Durations;
import io.minidote.clock.HybridClock;
import io.minidote.clock.HybridTime;
import io.minidote.membership.Membership;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import java.time.Duration;
import java.time.Instant;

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

    private final Settings settings;
    private final HybridClock hybrid;
    private final MachineClocks machines;

    private Instant now = Instant.EPOCH;
    private Instant steady = Instant.EPOCH;

    /// The members whose clocks are compared.
    private Membership compared = Membership.NONE;

    /// @param last the latest hybrid time in the saved state
    ReplicaTime(Settings settings, HybridTime last) {
        this.settings = settings;
        hybrid = new HybridClock(last, settings.maxDrift());
        machines = new MachineClocks(last.instant());
    }

    void pass(Input.Tick tick, Membership membership) {
        if (tick.now().isAfter(now)) {
            steady = steady.plus(Duration.between(now, tick.now()));
        }
        now = tick.now();
        if (!membership.equals(compared)) {
            compared = membership;
            machines.retain(compared::contains);
        }
        machines.tick(tick.clock(), steady);
        hybrid.tick(ofDay());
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
