package io.minidote.broadcast;

/// Tells whose data is arriving. Other messages of such a peer may wait behind it.
public interface Inflow {

    /// Whether new data of the peer have arrived lately, or a piece of them.
    boolean isArriving(String peer);

    /// Whether a piece of a large message has arrived lately.
    boolean isArrivingInPieces(String peer);
}
