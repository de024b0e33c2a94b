package io.minidote.torture.fault;

import java.time.Duration;

/// The result of an attempted fault.
///
/// @param from when it began, since the beginning of the run
/// @param to when it was repaired, or was found to be impossible
/// @param trouble the reason why it did not happen or was not repaired; empty if all went as
///   planned
public record FaultRecord(
        Fault fault, Duration from, Duration to, boolean happened, String trouble) {

    /// Whether the fault and this period have a moment in common.
    public boolean overlaps(Duration since, Duration until) {
        return from.compareTo(until) < 0 && since.compareTo(to) < 0;
    }
}
