package io.minidote.replica;

import java.time.Duration;

/// The waits that let clients without a clock change nodes.
///
/// @param catchUp `start.catch-up`; zero for no wait
/// @param barrier `connect.barrier`
/// @param handsBack `connect.hand-back`
public record FailoverSettings(Duration catchUp, BarrierMode barrier, boolean handsBack) {
    public static final FailoverSettings USUAL =
            new FailoverSettings(Duration.ofSeconds(30), BarrierMode.CHANGES, false);

    /// The times at which a new connection waits for the updates of the other members.
    public enum BarrierMode {
        /// After a start, a stall, or the loss or return of a member.
        CHANGES,
        ALWAYS,
        OFF
    }
}
