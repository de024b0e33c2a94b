package io.minidote.link.tcp;

/// The compression that a distant line gets although it has room to spare. Bytes between sites cost
/// money, so a calm connection compresses everything. A busy one saves the processor's time
/// instead.
///
/// All times are values of [System#nanoTime].
final class PackingAllowance {
    /// The allowance grows by 500 kB a second.
    private static final long NANOS_PER_BYTE = 2_000;

    private static final long MOST_BYTES = 32 << 20;

    /// The fixed cost of compressing a frame, as bytes.
    private static final int FRAME_BYTES = 8 << 10;

    /// The time at which the allowance was zero, if it has grown since.
    private long emptyAt;

    PackingAllowance(long now) {
        emptyAt = now - MOST_BYTES * NANOS_PER_BYTE;
    }

    /// Charges a frame, and returns false if that is too much.
    boolean take(int bytes, long now) {
        var saved = Math.min(now - emptyAt, MOST_BYTES * NANOS_PER_BYTE);
        var left = saved - (bytes + FRAME_BYTES) * NANOS_PER_BYTE;
        if (left >= 0) {
            emptyAt = now - left;
        }
        return left >= 0;
    }
}
