package io.minidote.sim.near;

/// The promises that hold under the injected faults. A scenario sets them, never a hub.
///
/// @param isOneRedis whether P17 holds
/// @param keepsReads whether a read must show all that earlier reads have shown
/// @param isSilent whether each client of an untouched hub must get a result
/// @param longestWait in milliseconds, since the request or the latest fault
record Terms(boolean isOneRedis, boolean keepsReads, boolean isSilent, long longestWait) {

    /// Those of partitions and of overlapping faults.
    static final Terms BROKEN = new Terms(false, false, false, 7_000);

    static Terms silent(long longestWait) {
        return new Terms(true, true, true, longestWait);
    }

    static Terms cutLink(long longestWait) {
        return new Terms(true, true, false, longestWait);
    }

    static Terms failedPrimary(long longestWait) {
        return new Terms(true, false, false, longestWait);
    }

    Terms weakest(Terms other) {
        return new Terms(
                isOneRedis && other.isOneRedis,
                keepsReads && other.keepsReads,
                isSilent && other.isSilent,
                Math.max(longestWait, other.longestWait));
    }
}
