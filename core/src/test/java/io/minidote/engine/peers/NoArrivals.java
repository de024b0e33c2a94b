package io.minidote.engine.peers;

import io.minidote.broadcast.Arrivals;

/// No data is on its way.
public enum NoArrivals implements Arrivals {
    INSTANCE;

    @Override
    public boolean isArriving(String peer) {
        return false;
    }

    @Override
    public boolean isArrivingInPieces(String peer) {
        return false;
    }
}
