package io.minidote.server.time;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.ClockComparison;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The times of a replica, as of the latest tick. Each has one purpose:
///
/// | time | purpose | can go back |
/// |---|---|---|
/// | [#now] | deadlines of requests | if the node's timer does |
/// | [#steady] | waits and retries | never |
/// | [#ofDay] | the date that the members agree on | if a wrong clock is corrected |
/// | [Time#next] | timestamps of transactions | after a large correction |
/// | [#expiry] | the end of times to live | with the time of day |
public interface Times {

    /// The time that deadlines are compared with.
    Instant now();

    /// The time that waiting is measured by.
    Instant steady();

    /// The cluster's time of day.
    Instant ofDay();

    /// The time that decides which keys have expired. It is the hybrid time as long as that is
    /// close to the time of day: keys that had expired at the time of a known event have then
    /// expired here, too.
    HybridTime expiry();

    // --- intervals

    /// The time in which a request is repeated `count` times.
    Duration retries(int count);

    /// The time in which each peer is greeted `count` times: a second each, except in the
    /// simulator.
    Duration greetings(int count);

    /// The time in which the clock is reported `count` times.
    Duration reports(int count);

    // --- the hybrid clock

    /// See [io.minidote.clock.HybridClock#last].
    HybridTime last();

    /// See [io.minidote.clock.HybridClock#latest].
    HybridTime latest();

    /// See [io.minidote.clock.HybridClock#horizon].
    HybridTime horizon();

    /// See [io.minidote.clock.HybridClock#notFollowed].
    long notFollowed();

    // --- the clocks of the machines

    /// See [MachineClocks#isAgreed].
    boolean isAgreed();

    /// See [MachineClocks#isInDoubt].
    boolean isInDoubt();

    /// See [MachineClocks#correction].
    Duration correction();

    /// See [MachineClocks#floor].
    Optional<Instant> floor();

    /// See [MachineClocks#at].
    Instant at(ReplicaId peer);

    /// See [MachineClocks#message].
    PeerMessage.TimeOfDay message();

    /// See [MachineClocks#compare].
    ClockComparison compare(ReplicaId self);
}
