package io.minidote.broadcast;

import io.minidote.base.Bytes;

/// A piece of an encoded state. The pieces of one state are decoded in their order.
///
/// @param percent the estimated part of the state that ends with this piece
public record StateChunk(End end, int percent, Bytes bytes) {

    /// No correct peer sends a longer one.
    public static final int MOST_BYTES = 1 << 20;

    /// The unit that ends with a piece.
    public enum End {
        /// The unit continues in the next piece.
        NOTHING,
        /// A unit of the state, which can be read by itself.
        UNIT,
        STATE
    }

    public boolean last() {
        return end == End.STATE;
    }
}
