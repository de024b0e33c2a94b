package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.ClockComparison;
import java.util.List;

/// Logs when the clock of a member is further off than `clock.max-drift`, and when that is over.
///
/// For one thread.
final class ClockAlarm {

    private List<ReplicaId> far = List.of();

    void look(ClockComparison clocks) {
        if (!clocks.far().equals(far)) {
            far = clocks.far();
            clocks.trouble()
                    .ifPresentOrElse(
                            trouble -> LOG.warn("{}", trouble),
                            () -> LOG.info("the clocks of all members agree again"));
        }
    }
}
