package io.minidote.cli.server;

import java.util.Arrays;

/// Chooses the size of the young generation by the cost of collecting it.
///
/// A collection copies the objects in use, and these don't depend on the size. So twice the size
/// halves the collector's share of the time. The best size is the one at which one percent of the
/// time costs [#PRICE] percent of the resident memory.
final class YoungGeneration {

    static final long LEAST = 32 << 20;

    private static final double PRICE = 5;

    /// The resident memory of a node without heap and data.
    private static final long BESIDE_HEAP = 120 << 20;

    private final long most;

    /// A ring of the bytes that were allocated between the latest looks.
    private final long[] allocated = new long[HeapRoom.LOOKS];

    /// The same as bytes in a millisecond.
    private final long[] rates = new long[HeapRoom.LOOKS];

    private int oldest;

    /// A ring of the latest pauses in milliseconds. A short one counts: on a busy machine many take
    /// far longer than their work.
    private final double[] pauses = new double[9];

    private int oldestPause;

    YoungGeneration(long most) {
        this.most = most;
    }

    /// Notes the work since the previous look.
    void look(long bytes, long millis, long collections, long pausedMillis) {
        allocated[oldest] = bytes;
        rates[oldest] = bytes / Math.max(1, millis);
        oldest = (oldest + 1) % allocated.length;
        if (collections > 0) {
            pauses[oldestPause] = (double) pausedMillis / collections;
            oldestPause = (oldestPause + 1) % pauses.length;
        }
    }

    /// The bytes that were allocated in the latest looks.
    long recent() {
        return Arrays.stream(allocated).sum();
    }

    /// The fastest look decides, so a pause of the load changes nothing.
    ///
    /// @param data the bytes of the old objects, and those outside the heap
    long size(long data) {
        var pauseMillis = Arrays.stream(pauses).sorted().toArray()[pauses.length / 4];
        var perMilli = Arrays.stream(rates).max().orElseThrow();
        var best = (long) Math.sqrt(PRICE * (BESIDE_HEAP + data) * pauseMillis * perMilli);
        return Math.min(most, Math.max(LEAST, best));
    }
}
