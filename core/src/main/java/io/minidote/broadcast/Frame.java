package io.minidote.broadcast;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.clock.Dot;

/// One tagged transaction as bytes: logged, sent and relayed unchanged, at every replica.
///
/// The bytes build on the transaction of the same origin that ends just before `first`, so only a
/// reader that knows the `after` of that one can read them.
///
/// @param first the dot of the transaction's first change
/// @param dots how many dots it takes
public record Frame(Dot first, int dots, Bytes bytes) {

    /// No transaction takes more dots than this.
    public static final int MAX_DOTS = 1 << 20;

    /// The same for a transaction in parts.
    public static final int MAX_DOTS_IN_PARTS = 1 << 27;

    /// Estimated memory of the objects, maps and expanded clocks around a frame.
    private static final int OVERHEAD = 256;

    public Frame {
        Invariant.check(
                dots >= 1 && dots <= MAX_DOTS_IN_PARTS,
                "a transaction takes from 1 to %s dots, not %s",
                MAX_DOTS_IN_PARTS,
                dots);
    }

    /// Memory that the frame and its decoded transaction take, in bytes: far more than the length
    /// of a small frame.
    public int weight() {
        return bytes.length() + OVERHEAD;
    }

    /// The counter of the transaction's last dot.
    public long last() {
        return first.counter() + dots - 1;
    }
}
