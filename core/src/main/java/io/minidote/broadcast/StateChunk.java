package io.minidote.broadcast;

import io.minidote.base.Bytes;

/// A piece of an encoded state. The pieces of one state are decoded in their order.
///
/// @param percent the estimated part of the state that ends with this piece
public record StateChunk(End end, int percent, Bytes bytes) {

    /// The size of each piece that does not end a unit. A receiver that continues after a restart
    /// counts its pieces by it.
    public static final int USUAL_BYTES = 64 << 10;

    /// No correct peer sends a longer one.
    public static final int MOST_BYTES = 1 << 20;

    /// The unit that ends with a piece.
    public enum End {
        /// The unit continues in the next piece.
        NOTHING,
        /// A unit of the state: one chunk of the donor's snapshot.
        UNIT,
        STATE
    }

    public boolean last() {
        return end == End.STATE;
    }
}
