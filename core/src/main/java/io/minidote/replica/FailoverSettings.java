package io.minidote.replica;

import java.time.Duration;

/// The waits that let clients without a clock change nodes.
///
/// @param catchUp `start.catch-up`; zero for no wait
/// @param barrier `connect.barrier`
/// @param handsBack `connect.hand-back`
/// @param reportsBacklog whether a catch-up or state transfer that outlasts `catchUp` makes the
///   node unready
public record FailoverSettings(
        Duration catchUp, BarrierMode barrier, boolean handsBack, boolean reportsBacklog) {
    public static final FailoverSettings USUAL =
            new FailoverSettings(Duration.ofSeconds(30), BarrierMode.CHANGES, false, true);

    /// With an explicit limit, after which the node is ready.
    public FailoverSettings(Duration catchUp, BarrierMode barrier, boolean handsBack) {
        this(catchUp, barrier, handsBack, false);
    }

    /// The times at which a new connection waits for the updates of the other members.
    public enum BarrierMode {
        /// After a start, a stall, or the loss or return of a member.
        CHANGES,
        ALWAYS,
        OFF
    }
}
